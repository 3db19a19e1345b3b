/** The program that brings a backup back on a new machine: see src/node/relais/offsite/restore/main.py. */

import path from 'node:path';
import { type Command, command, script, withStdin, withTimeout } from '../../command/command.ts';
import { writeFile } from '../../command/file.ts';
import { entryPoint, installPackage } from '../../command/node-package.ts';
import { runPaths } from '../../command/run-paths.ts';
import type { OffsiteConfig } from '../../config/cluster-config.ts';
import type { Found, Orders } from '../../contracts/restore.ts';
import { installScript, installTimeoutMs } from '../../plan/elements/packages.ts';
import { accessFiles } from '../../subjects/offsite/node-files.ts';
import { ownName } from '../../subjects/own-names.ts';

/** Not the places of the nodes' own program: an apply tries the store only when it writes those, and a rehearsal leaves nothing. */
const folder = runPaths.restore;
const program = `${folder}/restore`;

export const restoreHome = '/var/lib/relais-restore';

export type Access = Pick<OffsiteConfig, 'store' | 'password' | 's3'>;

export const sendProgram = (access: Access): readonly Command[] => [
  command('install', '-d', '-m', '700', folder),
  installPackage(folder),
  ...[...accessFiles(access), { path: program, content: entryPoint('offsite.restore.main', folder) }].map(
    ({ path: at, content }) => {
      const name = path.posix.basename(at);
      if (typeof content === 'object' && content.kind === 'digest') throw new Error(`${name} is unknown.`);
      return writeFile(`${folder}/${name}`, content, { mode: 0o600, owner: 'root:root' });
    },
  ),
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

/** /run may not allow to execute a file. */
const python = ['python3', '-BIS', program] as const;

type Order =
  { [Verb in keyof Orders]: [Verb, Orders[Verb]] }[keyof Orders] | ['sources' | 'newest' | 'database' | 'unlock'];

export const order = (...[verb, values]: Order): Command =>
  withTimeout(withStdin(command(...python, verb), JSON.stringify(values ?? {})), 48 * 3_600_000);

/** For the verbs that enable the admin's units. Those of relais come back with an apply. */
export const ofRelais = ownName.source;

/** For readOutput. */
export const packContent = (link: string) => ({
  text: 'exec "$@" pack',
  parameters: python,
  stdin: JSON.stringify({ link } satisfies Orders['pack']),
});

/** Bytes. */
export const sizeOfDatabases = ({ database, secondDatabase }: Found): number =>
  (database?.bytes ?? 0) + (secondDatabase?.bytes ?? 0);

export const lastLineOf = (stdout: string): unknown => JSON.parse(stdout.trimEnd().split('\n').at(-1) ?? '');
