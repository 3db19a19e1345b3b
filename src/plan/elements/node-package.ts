/** The Python package of relais on a node. It is installed and switched as a whole: src/node/relais/install.py. */
import { script } from '../../command/command.ts';
import { installPackage, packageFolder } from '../../command/node-package.ts';
import type { NodePackageElement } from '../element.ts';
import type { ElementKind } from '../element-kind.ts';

const link = `${packageFolder()}/current`;

/** It reads the modules themselves, so that a plan also finds one that somebody has edited. */
const digestOfModules = `cd "$1" 2>/dev/null || exit 0
find relais -name '*.py' -print0 | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum`;

export const nodePackageKind: ElementKind<NodePackageElement> = {
  kind: 'node-package',
  id: () => 'node-package',
  question: () => 'which programs of relais it has',
  query: () => script(digestOfModules, link),
  read: ({ stdout }, desired) => (stdout === '' ? undefined : { ...desired, digest: stdout.slice(0, 64) }),
  change: ({ node, origin, digest }, actual) => {
    if (actual?.digest === digest) return undefined;
    const title = `the programs of relais in ${packageFolder()}`;
    return {
      difference: { node, change: actual === undefined ? 'add' : 'change', title, origin },
      steps: [
        {
          ...{ id: `${node}/node-package`, node, wave: 'files', title: `install ${title}`, origin },
          action: { kind: 'run', commands: [installPackage()] },
          backupTargets: [{ kind: 'path', path: link }],
        },
      ],
    };
  },
};
