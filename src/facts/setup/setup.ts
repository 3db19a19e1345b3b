/** The setup of a node beyond relais.yaml, and the parts of it that another node lacks. setup.py finds it. */
import { type Command, command, script, withStdin, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { defineFact } from '../fact.ts';
import { ofHardware, ofNetwork, ofNode, usualPackages } from './of-machine.ts';
import { type Origin, type OriginQuestion, originInput, originText } from './origin.ts';

export const setupProgram = '/usr/local/lib/relais/setup';

export const setupText = programText(import.meta.url, './setup.py');

/** The keys are paths. Two machines have the same mark for the same path, content, mode and owner. */
type Marks = Readonly<Record<string, string>>;

export interface Setup {
  readonly debian: string;
  /** The one that starts at boot, by the name of its unit; '' if none does. */
  readonly firewall: string;
  readonly installed: readonly string[];
  /** Packages that were not installed only for another one. */
  readonly chosen: readonly string[];
  /** Crontabs, and the files and links in /etc that people have changed or added. */
  readonly own: Marks;
  /** The marks of the other files in /etc. */
  readonly packaged: readonly string[];
  /**
   * Folders with programs and pages. null: a large one has not been read yet. `default`: it has only the page of a new web server.
   * `too large`: it is not read.
   */
  readonly folders: Readonly<Record<string, string | null>>;
  /** A node whose last apply was that of an earlier version has neither this nor the next two. */
  readonly origin?: Origin;
  /** For files that bind to an address of the machine: their marks without that address. */
  readonly adapted?: Marks;
  /** For the folders in /usr/local: the mark of each name in them. */
  readonly programs?: Readonly<Record<string, Marks>>;
}

export interface SetupDetails extends Setup {
  /** The content of each folder; `folders` has only those that are too large. A folder in it has the mark `folder`. */
  readonly files: Readonly<Record<string, Marks>>;
  /** The folders that have an ACL, with its mark. Those of packages are not in `files`. */
  readonly acls?: Marks;
  /** Paths that something else looks after. */
  readonly skipped: readonly string[];
}

/** See src/config/exempt.ts. */
type Exempt = Readonly<Record<'mayDiffer' | 'skipped', readonly string[]>> & OriginQuestion;

/** The settings of setup.py. */
export const setupSettings = ({ mayDiffer, skipped, ...question }: Exempt, program?: string): string =>
  `${JSON.stringify({ ofMachine: ofNode.source, mayDiffer: mayDiffer.filter((each) => each.startsWith('/')), skipped, origin: originInput(question), program })}\n`;

const isObject = (value: unknown): boolean => typeof value === 'object' && value !== null;

/** @returns undefined for a text that setup.py has not printed */
export const readSetup = <T extends Setup>(text: string): T | undefined => {
  try {
    const { installed, chosen, packaged, own, folders, debian, firewall, ...rest } = JSON.parse(text) as T;
    const isWhole =
      [installed, chosen, packaged].every(
        (list) => Array.isArray(list) && list.every((each) => typeof each === 'string'),
      ) &&
      [own, folders].every(isObject) &&
      (rest.origin === undefined ||
        [rest.origin.machine, rest.origin.image, rest.origin.preinstalled, rest.origin.bound].every(Array.isArray)) &&
      [debian, firewall].every((each) => typeof each === 'string');
    return isWhole ? ({ installed, chosen, packaged, own, folders, debian, firewall, ...rest } as T) : undefined;
  } catch {
    return undefined;
  }
};

/** Undefined on a node whose last apply was that of an earlier version. */
export const setupSummary = defineFact<Setup | undefined>({
  name: 'setup',
  ask: script('[ ! -x "$1" ] || [ ! -e /etc/relais/setup.json ] || exec "$1" summary', setupProgram),
  read: ({ stdout }) => readSetup(stdout),
});

/** Prints `SetupDetails`. It reads every file, and needs nothing of relais on the machine. */
export const setupDetails = (exempt: Exempt): Command =>
  withTimeout(
    withStdin(command('nice', 'python3', '-BIc', setupText, 'details'), setupSettings(exempt, originText)),
    3_600_000,
  );

export interface Lack {
  readonly kind: 'package' | 'setting' | 'folder' | 'firewall';
  /** A path, or the name of the package or of the firewall. */
  readonly name: string;
  /** Both machines have their own version of it. */
  readonly differs: boolean;
}

/** The regular expression for an entry of `mayDiffer:`. */
export const expressionOf = (pattern: string): string => pattern.replaceAll(/[^\w*/]/g, '\\$&').replaceAll('*', '.*');

export const isNamedIn = (patterns: readonly string[], { kind, name }: Pick<Lack, 'kind' | 'name'>): boolean =>
  patterns.some((each) => new RegExp(`^${expressionOf(each)}(/|$)`, 's').test(kind === 'firewall' ? kind : name));

/** Modules also count when they have come with another package. */
const isModule = (name: string): boolean => /^(php[\d.]*-|libapache2-mod-|libnginx-mod-)/.test(name);

export const isForEachMachine = (name: string): boolean => ofHardware.test(name) || ofNetwork.test(name);

const isRead = (mark: string | null | undefined): boolean => mark !== null && mark !== 'too large';

export const tooLargeIn = ({ folders }: Setup): readonly string[] =>
  Object.keys(folders).filter((path) => folders[path] === 'too large');

export const mainCf = '/etc/postfix/main.cf';

/** Postfix only recommends it, and can't log in to a relay without it. */
export const saslPackage = 'libsasl2-modules';

/** A copy of such a file would give a program an address that its machine lacks, or take its address away. */
export const isBound = (name: string, ...setups: readonly Setup[]): boolean =>
  setups.some(({ origin }) => origin?.bound.includes(name));

/** Jobs and the times in a database follow the time zone, whoever has chosen it. */
export const isUnused = ({ name, kind }: Lack, { origin }: Setup): boolean =>
  kind !== 'firewall' && name !== '/etc/localtime' && name !== saslPackage && (origin?.image.includes(name) ?? false);

/** Apart from those that came with the image of either machine. */
const hasOtherPrograms = (target: Setup, source: Setup, folder: string): boolean => {
  const [here, there = {}] = [source.programs?.[folder], target.programs?.[folder]];
  if (!here || !target.programs) return true;
  return Object.keys({ ...here, ...there }).some(
    (path) => here[path] !== there[path] && !(path in here ? source : target).origin?.machine.includes(path),
  );
};

/** Returns what `source` has, and `target` does not have in the same way. The source's own things are not among them. */
export const lackedBy = (target: Setup, source: Setup, mayDiffer: readonly string[]): readonly Lack[] => {
  const [installed, chosen] = [new Set(target.installed), new Set(source.chosen)];
  const marks = new Set([...target.packaged, ...Object.values(target.own)]);
  const lacks: readonly Lack[] = [
    ...Object.entries(source.folders)
      .filter(([name, mark]) => mark !== 'default' || name in target.folders)
      .filter(([name, mark]) => isRead(mark) && isRead(target.folders[name]) && target.folders[name] !== mark)
      .filter(([name]) => hasOtherPrograms(target, source, name))
      .map(([name]) => ({ kind: 'folder' as const, name, differs: name in target.folders })),
    ...source.installed
      .filter((name) => !installed.has(name) && !isForEachMachine(name))
      .filter(
        (name) =>
          isModule(name) ||
          (name === saslPackage && mainCf in source.own) ||
          (chosen.has(name) && !usualPackages.test(name)),
      )
      .map((name) => ({ kind: 'package' as const, name, differs: false })),
    ...Object.entries(source.own)
      .filter(([, mark]) => !marks.has(mark))
      .filter(([name]) => source.adapted?.[name] === undefined || source.adapted[name] !== target.adapted?.[name])
      .map(([name]) => ({ kind: 'setting' as const, name, differs: name in target.own }))
      .toSorted((a, b) => (a.name < b.name ? -1 : 1)),
    ...(source.firewall !== '' && target.firewall === ''
      ? [{ kind: 'firewall' as const, name: source.firewall, differs: false }]
      : []),
  ];
  return lacks.filter((lack) => !isNamedIn(mayDiffer, lack) && !source.origin?.machine.includes(lack.name));
};

const lackText = ({ kind, name }: Lack): string =>
  kind === 'package' ? `the package ${name}` : kind === 'firewall' ? `a firewall (${name})` : name;

export const firstOf = (names: readonly string[], most: number): string =>
  `${visible(names.slice(0, most).join(', '))}${names.length > most ? ` and ${names.length - most} more` : ''}`;

export const lacksText = (lacks: readonly Lack[], most: number): string => firstOf(lacks.map(lackText), most);
