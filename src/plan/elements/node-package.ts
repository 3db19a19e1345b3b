/** The Python package and the programs of relais on a node. They are installed and switched as a whole: src/node/relais/install.py. */
import { posix } from 'node:path';
import { script } from '../../command/command.ts';
import { installPackage, packageDigest, packageFolder, programsFolder } from '../../command/node-package.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';
import { type Element, type FileElement, type NodePackageElement, sha256Of, textOf } from '../element.ts';
import type { Change, ElementKind } from '../element-kind.ts';
import { changedPrograms } from '../record/made.ts';

/** Returns the package with the programs among these elements of a node, and then the other elements. */
export const packPrograms = (node: string, origin: Place, elements: readonly Element[]): readonly Element[] => {
  const programs = new Map(elements.filter(isProgram).map((each) => [each.path, each]));
  const others = elements.filter((each) => !isProgram(each));
  return [
    { kind: 'node-package', node, origin, digest: packageDigest(), programs: [...programs.values()] },
    // Agents start programs, so they follow at once.
    ...others.filter(isAgent),
    ...others.filter((each) => !isAgent(each)),
  ];
};

const isProgram = (element: Element): element is FileElement =>
  element.kind === 'file' && posix.dirname(element.path) === programsFolder && element.mode === 0o755;

const isAgent = (element: Element): boolean => element.kind === 'file' && element.of === 'agent';

const link = `${packageFolder()}/current`;

/** $1 the link, then the programs. It reads the files themselves, so that a plan also finds one that somebody has edited. */
const digests = `(cd "$1" 2>/dev/null || exit 0
  printf 'modules '; find relais -name '*.py' -print0 | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum)
shift
for path; do shift; [ ! -f "$path" ] || set -- "$@" "$path"; done
[ $# = 0 ] || { stat -L -c '%a %U:%G %n' -- "$@" && sha256sum -- "$@"; }`;

export const nodePackageKind: ElementKind<NodePackageElement> = {
  kind: 'node-package',
  id: () => 'node-package',
  question: () => 'which programs of relais it has',
  query: ({ programs }) => script(digests, link, ...programs.map(({ path }) => path)),
  read: ({ stdout }, desired) => {
    if (stdout === '') return undefined;
    const rows = stdout.split('\n').map((line) => line.split(/ +/));
    const programs = desired.programs.flatMap((program): readonly FileElement[] => {
      const [[mode, owner = ''] = [], [sha256 = ''] = []] = rows.filter((row) => row.at(-1) === program.path);
      const content = { kind: 'digest', sha256 } as const;
      return mode === undefined ? [] : [{ ...program, mode: Number.parseInt(mode, 8), owner, content }];
    });
    return { ...desired, digest: rows.find(([word]) => word === 'modules')?.[1] ?? '', programs };
  },
  change: (desired, actual) => {
    const { node, origin, digest, programs } = desired;
    const changed = changedPrograms(desired, actual).map(([{ path }, seen]) => `${seen ? '~' : '+'} ${path}`);
    if (actual?.digest === digest && changed.length === 0) return undefined;
    const title = `the programs of relais in ${programsFolder}`;
    const texts = Object.fromEntries(programs.map((each) => [posix.basename(each.path), textOf(each)]));
    const detail = actual?.digest === digest ? changed : [];
    return {
      difference: { node, change: actual === undefined ? 'add' : 'change', title, detail, origin },
      steps: [
        {
          ...{ id: stepId(node), node, wave: 'files', title: `install ${title}`, origin },
          action: { kind: 'run', commands: [installPackage(programsFolder, texts)] },
          backupTargets: [link, ...programs.map(({ path }) => path)].map((path) => ({ kind: 'path', path })),
        },
      ],
    };
  },
};

const stepId = (node: string): string => `${node}/node-package`;

/** Whether an observed file is the link to a program of the package. */
export const isProgramLink = (seen: Element): boolean =>
  seen.kind === 'file' && posix.dirname(seen.path) === programsFolder && sha256Of(seen.content) === '';

/**
 * A program may start at any moment after the switch, so the settings files that are new come before it. The former programs do not know these files, and
 * keep their own until the end of the apply.
 */
export const newSettingsFirst = (changes: readonly Change[]): readonly Change[] => {
  const ids = new Set(changes.flatMap(({ steps }) => steps.map(({ id }) => id)));
  const isEarly = ({ difference: { node, change, title } }: Change): boolean =>
    ids.has(stepId(node)) && change === 'add' && title.startsWith('/etc/relais/');
  return [...changes.filter(isEarly), ...changes.filter((each) => !isEarly(each))];
};
