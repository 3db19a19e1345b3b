/** The program that brings a backup back on a new machine, and what it prints: see node/head.py. */
import path from 'node:path';
import * as z from 'zod';
import { type Command, command, script, withStdin, withTimeout } from '../../command/command.ts';
import { writeFile } from '../../command/file.ts';
import { programText } from '../../command/program-text.ts';
import type { OffsiteConfig } from '../../config/cluster-config.ts';
import { installScript, installTimeoutMs } from '../../plan/elements/packages.ts';
import { accessFiles, offsiteProgram } from '../../subjects/offsite/node-files.ts';
import { ownName } from '../../subjects/own-names.ts';

/** Not the places of the nodes' own program: an apply tries the store only when it writes those. */
const folder = '/run/relais-restore';
const program = `${folder}/restore.py`;

export const restoreHome = '/var/lib/relais-restore';

export const restoreText = [
  programText(import.meta.url, './node/head.py'),
  programText(import.meta.url, './node/find.py'),
  programText(import.meta.url, './node/put-files.py'),
  programText(import.meta.url, './node/put-server.py'),
  programText(import.meta.url, './node/put-database.py'),
].join('\n\n');

export type Access = Pick<OffsiteConfig, 'store' | 'password' | 's3'>;

export const sendProgram = (access: Access): readonly Command[] => [
  command('install', '-d', '-m', '700', folder),
  ...[...accessFiles(access), { path: program, content: restoreText }].map(({ path: at, content }) => {
    const name = at === offsiteProgram ? 'offsite.py' : path.posix.basename(at);
    if (typeof content === 'object' && content.kind === 'digest') throw new Error(`${name} is unknown.`);
    return writeFile(`${folder}/${name}`, content, { mode: 0o600, owner: 'root:root' });
  }),
];

export const removeProgram: Command = command('rm', '-rf', folder);

/** Afterwards the machine is a node like any other, on which no restore continues. */
export const endRestore: Command = script('cd "$1" && rm -rf state.json opened*.json log log-*', restoreHome);

export const installPackages = (names: readonly string[]): Command =>
  withTimeout(script(installScript, ...names), installTimeoutMs);

/** Prints those that are missing, and that this machine's sources have. */
export const knownPackages = (names: readonly string[]) =>
  withTimeout(
    script(
      `LC_ALL=C apt-cache policy "$@" | awk '/^[^ ]/ { name = $1; sub(/:$/, "", name) }
  /Installed:/ { is_missing = $2 == "(none)" }
  /Candidate:/ && is_missing && $2 != "(none)" { print name }'`,
      ...names,
    ),
    300_000,
  );

type Verb =
  | 'sources'
  | 'server'
  | 'jobs'
  | 'start'
  | 'find'
  | 'inspect'
  | 'newest'
  | 'begin'
  | 'settings'
  | 'files'
  | 'database'
  | 'unlock';

export const order = (verb: Verb, values: object = {}): Command =>
  withTimeout(withStdin(command('python3', '-B', program, verb), JSON.stringify(values)), 48 * 3_600_000);

/** For the verbs that enable the admin's units. Those of relais come back with an apply. */
export const unitsOrder = (verb: 'jobs' | 'start', values: object = {}): Command =>
  order(verb, { ofRelais: ownName.source, ...values });

/** For readOutput. */
export const packContent = (link: string) => ({
  text: 'exec python3 -B "$1" pack',
  parameters: [program],
  stdin: JSON.stringify({ link }),
});

/** Seconds since 1970, and the same as the new machine shows it. */
const moment = { id: z.string(), at: z.number(), time: z.string() };

const database = z.looseObject({ ...moment, to: z.number().nullable(), bytes: z.number() }).nullable();

export const foundSchema = z.object({
  files: z.looseObject({ ...moment, site: z.string() }),
  database,
  /** Null if the old machines had one, and never sent a backup of it. */
  secondDatabase: database.optional(),
  /** Newer snapshots that can't be used. */
  passed: z.array(z.object({ kind: z.string(), time: z.string(), why: z.string() })),
  about: z.object({
    settings: z.object({
      cluster: z.string().regex(/^\w[\w.-]*$/),
      /** The one that sent the files. */
      node: z.string(),
      nodes: z.array(z.string()),
      addresses: z.array(z.string()),
      folders: z.array(z.object({ path: z.string(), kind: z.string() })),
      engine: z.string().optional(),
      secondEngine: z.string().optional(),
      keepDays: z.number(),
      hasSiteDefaults: z.boolean().optional(),
    }),
    /** Those of the machine itself. */
    ownAddresses: z.array(z.string()).default([]),
    debian: z.string(),
    architecture: z.string(),
    /** Those that somebody had asked for. */
    packages: z.array(z.string()),
    /** Folders that had lost their files, with the last snapshot that has them. */
    emptied: z.record(z.string(), z.string()).default({}),
    count: z.number(),
    bytes: z.number(),
  }),
  /** relais.yaml as it was applied. */
  file: z.string().nullable(),
  /** See src/subjects/offsite/own-files.ts. */
  ownFiles: z.record(z.string(), z.string()),
  newest: z.array(z.string()),
});

export type Found = z.output<typeof foundSchema>;

/** Bytes. */
export const sizeOfDatabases = ({ database, secondDatabase }: Found): number =>
  (database?.bytes ?? 0) + (secondDatabase?.bytes ?? 0);

export const inspectedSchema = z.object({
  /** Folders of the backup that have files here. */
  filled: z.array(z.string()),
  databases: z.array(z.string()),
  answering: z.array(z.string()),
  /** Bytes. */
  free: z.number(),
});

export type Inspected = z.output<typeof inspectedSchema>;

/** How far an earlier run came on a machine. */
export const stateSchema = z.object({
  run: z.string().regex(/^[\w-]+$/),
  /** Host names, in the order of the command. */
  machines: z.array(z.string()),
  done: z.array(z.string()),
});

export const lastLineOf = (stdout: string): unknown => JSON.parse(stdout.trimEnd().split('\n').at(-1) ?? '');
