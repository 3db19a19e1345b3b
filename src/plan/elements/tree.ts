/** The content of a site or a program: which version a node serves, and whether it is complete. See site_content/site.py. */
import { posix } from 'node:path';
import { look, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import type { TreeElement } from '../element.ts';
import type { ElementKind } from '../element-kind.ts';
import { writersWords } from './site-content.ts';

const body = programText(import.meta.url, './tree.pl');

export const treeKind: ElementKind<TreeElement> = {
  kind: 'tree',
  question: ({ link }) => `which content is at ${link}`,
  id: (element) => `tree ${element.link}`,
  // A site with a million files takes long, so its query runs alone, and other queries do not wait for it.
  query: (desired) => withTimeout(look(body, desired.link, ...writersWords(writersOf(desired))), 120_000),
  read: (answer, desired) => {
    if (answer.exitCode === 3) {
      return undefined;
    }
    // A version that was changed by hand has no digest.
    const isSound = answer.exitCode === 0 || answer.exitCode === 6;
    const digest = isSound ? (answer.stdout.trim().split('.')[0] ?? '') : '';
    return { ...desired, digest, ...(answer.exitCode === 6 && { owner: 'root' }) };
  },
  change: (desired, actual) => {
    if (actual?.digest === desired.digest && actual.owner === desired.owner) {
      return undefined;
    }
    const { node, link, root, digest, owner, origin } = desired;
    const site = posix.dirname(link);
    const former =
      actual === undefined
        ? []
        : [actual.digest === '' ? '-changed by hand on the node' : `-version ${actual.digest.slice(0, 12)}`];
    const detail =
      actual?.digest === digest
        ? [`+writable for the user ${owner}: ${site}/live`]
        : [...former, `+version ${digest.slice(0, 12)}`];
    return {
      difference: {
        node,
        change: actual === undefined ? 'add' : 'change',
        title: `content of ${site} from ${root}`,
        detail,
        origin,
      },
      steps: [
        {
          id: `${node}/tree ${link}`,
          node,
          wave: 'files',
          title: `copy the content of ${posix.basename(site)}`,
          action: { kind: 'tree', root, link, digest, ...writersOf(desired) },
          origin,
        },
      ],
    };
  },
};

const writersOf = ({ owner, restarts }: TreeElement) => ({
  ...(owner !== undefined && { owner }),
  ...(restarts !== undefined && { program: true as const }),
});
