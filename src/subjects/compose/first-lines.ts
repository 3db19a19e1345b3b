/** For `relais init ./compose.yaml`: the lines that a first relais.yaml needs for this file. */
import path from 'node:path';
import { stringify } from 'yaml';
import { folderOf } from '../../config/stack-names.ts';
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import { isBuiltFrom } from './build.ts';
import { type ComposeConfig, freeFolder } from './compose-schema.ts';
import type { Disk } from './disk.ts';
import { keepsFilesOfRoot } from './images.ts';
import { isEngineSocket, needsAnswer } from './mounts.ts';
import { embeddedDatabaseOf } from './overlap.ts';
import { readCompose } from './read-compose.ts';
import { type Reading, within } from './reading.ts';
import { isOwnServer, readServices } from './sort-services.ts';
import { labelledPort } from './visited-port.ts';
import { ownersOf, writes } from './volume-owner.ts';

const meanings = {
  sync: 'replicated to the other node; no: it may be lost',
  no: 'not replicated; sync: visitors need it',
  copy: 'settings, which each apply copies',
} as const;

const ofOverlap = 'zero-downtime deploys; two versions run for some seconds';

const plain = (text: string): string => stringify(text, { lineWidth: 0 }).trimEnd();

export interface FirstLines {
  readonly engine: 'mariadb' | 'postgresql' | undefined;
  /** `database:` and `valkey:`, next to the address, if the stack is not behind a site. */
  readonly ofService: readonly string[];
  /** `compose:` with its fields. */
  readonly own: readonly string[];
  /** It has `sync` volumes, and can do without a mirrored volume. */
  readonly isCopied: boolean;
  /** The same as the value of a site, with a comment. Absent if it needs more explanation or room. */
  readonly inOneLine?: string;
}

export type NewStack = 'behind a site' | 'without a site';

/** @param file absolute. @param shown as relais.yaml names it. @param newStack absent for one that Docker runs already */
export const firstLines = (file: string, shown: string, disk: Disk, newStack?: NewStack): FirstLines | Diagnostic => {
  const compose = readCompose(file, shown, undefined, disk);
  if ('code' in compose) return compose;
  const empty: ComposeConfig = { file, volumes: {}, writesAs: {}, without: [], keep: [], extensions: [], pulled: '' };
  const reading: Reading = { name: 'web', wishes: empty, compose, disk, refuse: () => {} };
  const services = readServices(reading);
  const programs = services.filter((each) => each.role === undefined || isOwnServer(each, empty));
  const open = programs.flatMap(({ name, volumes }) =>
    within(reading, name, () => volumes.filter((each) => !isEngineSocket(each) && needsAnswer(each, reading))).flat(),
  );
  const answerFor = ({ key, to, isReadOnly }: (typeof open)[number]): ComposeConfig['volumes'][string] => {
    const isSettings = isReadOnly || to.startsWith('/etc/');
    if (isSettings && key.startsWith('.') && disk.hasContent(path.resolve(compose.folder, key))) return 'copy';
    // The nodes have it, and no container changes it.
    if (key.startsWith('/') && open.every((each) => each.key !== key || each.isReadOnly)) return 'no';
    // Also a folder that is called cache may have a database.
    return 'sync';
  };
  // It gets no line, so that `relais check` explains it. `relais adopt` would fill it.
  const hidesProgram = (key: string): boolean =>
    newStack !== undefined &&
    programs.some(
      ({ fields, volumes }) => volumes.some((each) => each.key === key) && isBuiltFrom(fields, key, compose.folder),
    );
  const volumes = Object.fromEntries(
    open
      .toSorted((a, b) => Number(b.isReadOnly) - Number(a.isReadOnly))
      .map((each) => [each.key, answerFor(each)] as const)
      .filter(([key, answer]) => answer === 'copy' || !hidesProgram(key)),
  );
  const wishes = { ...empty, volumes };
  const kinds = services.map(({ role }) => role?.kind);
  const database = kinds.find((kind) => kind === 'postgresql' || kind === 'mariadb');
  const withRoot = programs.filter((each) => keepsFilesOfRoot(each.reference) && writes(each, wishes));
  // A mirrored volume keeps the owner of each file.
  const asAny = kinds.includes('other database')
    ? []
    : [...new Set([...ownersOf(programs, wishes).demoted, ...withRoot.map(({ name }) => name)])];
  const [port] = newStack === 'behind a site' ? within(reading, '', () => labelledPort(programs)) : [];
  const ofService = [
    ...(database === undefined
      ? []
      : [`database: ${database} # instead of the one in ${path.basename(file)}: the same data on every node`]),
    ...(kinds.includes('valkey') ? ['valkey: yes # instead of its Redis'] : []),
  ];
  const mayOverlap =
    newStack === 'behind a site' &&
    !Object.values(volumes).includes('sync') &&
    !kinds.includes('other database') &&
    programs.every((each) => embeddedDatabaseOf(each, services, wishes) === undefined);
  const names = otherNames(Object.keys(volumes));
  const written = (key: string, answer: string): string =>
    names.has(key) ? `{ as: ${answer}, name: ${names.get(key)} }` : answer;
  const own = [
    'compose:',
    `  file: ${plain(shown)}`,
    ...(port === undefined ? [] : [`  port: ${plain(port)} # as in its labels for Traefik`]),
    ...(mayOverlap ? [`  overlap: yes # ${ofOverlap}`] : []),
    ...(Object.keys(volumes).length === 0 ? [] : ['  volumes:']),
    ...Object.entries(volumes).map(
      ([key, answer]) => `    ${plain(key)}: ${written(key, answer)} # ${meanings[answer]}`,
    ),
    ...(asAny.length === 0 ? [] : ['  writes-as: # any: it may run as root']),
    ...asAny.map((name) => `    ${plain(name)}: any`),
  ];
  const inOneLine =
    port === undefined && asAny.length + names.size === 0
      ? oneLine({ file: shown, ...(mayOverlap && { overlap: 'yes' }) }, volumes, kinds.includes('valkey'))
      : undefined;
  const isCopied = Object.values(volumes).includes('sync') && !kinds.includes('other database');
  return { engine: database, ofService, own, isCopied, ...(inOneLine && { inOneLine }) };
};

/** `data` and `./data` need two folders. */
const otherNames = (keys: readonly string[]): ReadonlyMap<string, string> => {
  const [folders, names] = [keys.map((key) => folderOf(key)), new Map<string, string>()];
  for (const [at, key] of keys.entries())
    if (folders.indexOf(folderOf(key)) < at) names.set(key, freeFolder(key, [...folders, ...names.values()]));
  return names;
};

const oneLine = (
  fields: { readonly file: string; readonly overlap?: 'yes' },
  volumes: ComposeConfig['volumes'],
  hasValkey: boolean,
): string | undefined => {
  const answers = [...new Set(Object.values(volumes))];
  const compose = answers.length > 0 ? { ...fields, volumes } : fields.overlap ? fields : fields.file;
  const value = stringify({ compose }, { collectionStyle: 'flow', lineWidth: 0 }).trimEnd();
  if (value.length > 90 || answers.length > 1) return undefined;
  const comments = [
    ...(fields.overlap ? [`overlap: ${ofOverlap}`] : []),
    ...answers.map((answer) => `${answer}: ${meanings[answer]}`),
    ...(hasValkey ? ['Valkey replaces its Redis'] : []),
  ];
  return comments.length === 0 ? value : `${value} # ${comments.join('. ')}`;
};
