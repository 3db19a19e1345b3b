/** A machine's report of its database, for plans and checks. */
import { type Command, type CommandResult, look } from '../../../command/command.ts';
import { programText } from '../../../command/program-text.ts';
import type { DatabaseElement } from '../database-element.ts';
import { keysFolderOf } from '../names.ts';
import { configurationFile } from './configuration.ts';
import { dataFolder, unsafeTables } from './node/program.ts';

export interface MachineSeen {
  /** Digest of the group's key and certificate; '' where there are none. */
  readonly keys: string;
  /** The server's own user can read them. */
  readonly isReadable: boolean;
  /** The server runs, whether as a member of the group or not. */
  readonly isRunning: boolean;
  readonly isEnabled: boolean;
  /** It holds the address of a service that has the database. */
  readonly isServing: boolean;
  /** Digests of the configuration and of the keys with which it was started as a member; '' for one that runs by itself. */
  readonly started: { readonly configuration: string; readonly keys: string };
  /** As src/node/relais/mariadb/server.py has it: `ready`, `copying`, …; '' where nobody looks after it. */
  readonly state: string;
  /** The history (uuid) that its data belong to; '' for data that never were in a group. */
  readonly history: string;
  /** How far it was in that history when it was stopped in order; -1 where nobody knows. */
  readonly position: number;
  /** It has run without the group since it left, so nobody knows what was written there alone. */
  readonly hasRunAlone: boolean;
  /** When a file of these databases was last written, in seconds since 1970; 0 where there is none. */
  readonly changedAt: number;
  /** Somebody's databases: what every server has is none. One without tables has 0 bytes. */
  readonly databases: readonly { readonly name: string; readonly bytes: number }[];
  /** Tables that are not InnoDB, by their files: `shop/old@002dstats`. */
  readonly unsafeTables?: readonly string[];
  readonly lacksTimeZones?: boolean;
}

/** Nothing is installed there yet. */
export const nothingSeen: MachineSeen = {
  ...{ keys: '', isReadable: false, isRunning: false, isEnabled: false, isServing: false, state: '' },
  ...{ started: { configuration: '', keys: '' }, history: '', position: -1, databases: [] },
  ...{ hasRunAlone: false, changedAt: 0 },
};

const program = `${dataFolder}\n${unsafeTables}\n${programText(import.meta.url, './machine-seen.pl')}`;

export const askMachine = (machine: Pick<DatabaseElement, 'part' | 'cluster' | 'suffix'>): Command => ({
  ...look(program, machine.part, machine.cluster, keysFolderOf(machine), configurationFile),
  name: `database-machine${machine.suffix ?? ''}`,
});

export const readMachine = ({ stdout }: Pick<CommandResult, 'stdout'>): MachineSeen => {
  const lines = stdout.split('\n').map((line) => line.split(' '));
  const wordsOf = (kind: string): readonly string[] => lines.find(([first]) => first === kind)?.slice(1) ?? [];
  const has = (kind: string): boolean => lines.some(([first]) => first === kind);
  const [configuration = '', keys = ''] = wordsOf('started');
  return {
    keys: wordsOf('keys')[0] ?? '',
    isReadable: has('readable'),
    isRunning: has('runs'),
    isEnabled: has('enabled'),
    isServing: has('serves'),
    started: { configuration, keys },
    state: wordsOf('state')[0] ?? '',
    history: wordsOf('history')[0] ?? '',
    position: Number(wordsOf('position')[0] ?? -1),
    hasRunAlone: has('alone'),
    changedAt: Number(wordsOf('changed')[0] ?? 0),
    unsafeTables: lines.flatMap(([kind, file = '']) => (kind === 'unsafe' ? [file] : [])),
    lacksTimeZones: has('no-zones'),
    databases: lines.flatMap(([kind, bytes, ...name]) =>
      kind === 'database' ? [{ name: name.join(' '), bytes: Number(bytes) }] : [],
    ),
  };
};
