/** The setup of a node beyond relais.yaml, and the parts of it that another node lacks. src/node/relais/setup/ finds it. */

import { posix } from 'node:path';
import * as z from 'zod';
import { type Command, command, script, withStdin, withTimeout } from '../../command/command.ts';
import { sentProgram } from '../../command/node-package.ts';
import { programText } from '../../command/program-text.ts';
import {
  etcSchema,
  folderDetailsSchema,
  folderSummarySchema,
  machineSchema,
  type settingsSchema,
} from '../../contracts/setup.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { defineFact } from '../fact.ts';
import { parsed } from '../json-answer.ts';
import { isSwitch, ofHardware, ofNetwork, ofNode, usualPackages } from './of-machine.ts';
import { type OriginQuestion, originInput, originText } from './origin.ts';

export const setupProgram = '/usr/local/lib/relais/setup';

/** Lets programs read settings that were copied. */
export const reloadText = programText(import.meta.url, './reload.sh');

const summarySchema = z.object({ ...machineSchema.shape, ...etcSchema.shape, ...folderSummarySchema.shape });
const detailsSchema = summarySchema.extend(folderDetailsSchema.shape);

export type Setup = Readonly<z.output<typeof summarySchema>>;
export type SetupDetails = Readonly<z.output<typeof detailsSchema>>;

/** See src/config/exempt.ts. */
type Exempt = Readonly<Record<'mayDiffer' | 'skipped', readonly string[]>> & OriginQuestion;

export const setupSettings = ({ mayDiffer, skipped, ...question }: Exempt, program?: string): string =>
  `${JSON.stringify({ ofMachine: ofNode.source, mayDiffer: mayDiffer.filter((each) => each.startsWith('/')), skipped, origin: originInput(question), program } satisfies z.output<typeof settingsSchema>)}\n`;

/** Both return undefined for a text that the program has not printed. */
export const readSetup = (text: string): Setup | undefined => summarySchema.safeParse(parsed(text)).data;
export const readSetupDetails = (text: string): SetupDetails | undefined => detailsSchema.safeParse(parsed(text)).data;

/** Undefined on a node whose last apply was that of an earlier version. */
export const setupSummary = defineFact<Setup | undefined>({
  name: 'setup',
  ask: script('[ ! -x "$1" ] || [ ! -e /etc/relais/setup.json ] || exec "$1" summary', setupProgram),
  read: ({ stdout }) => readSetup(stdout),
});

/** Prints `SetupDetails`. It reads every file, and needs nothing of relais on the machine. */
export const setupDetails = (exempt: Exempt): Command =>
  withTimeout(
    withStdin(command('nice', ...sentProgram('setup.commands'), 'details'), setupSettings(exempt, originText)),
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
export const modules = /^(php[\d.]*-|libapache2-mod-|libnginx-mod-)/;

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

/** Whether somebody has changed a setting on `one` after `other` got its version of it, or last changed its links of that kind. */
export const isNewerOn = (one: Setup, other: Setup, name: string): boolean => {
  const rival = name in other.own ? name : isSwitch(name) ? posix.dirname(name) : '';
  return (one.changedAt?.[name] ?? 0) > (other.changedAt?.[rival] ?? Number.POSITIVE_INFINITY);
};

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
          modules.test(name) ||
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
