/** Reads what a machine reports of its PostgreSQL, for a plan and for checks. */
import { type Command, type CommandResult, look } from '../../../command/command.ts';
import { programText } from '../../../command/program-text.ts';
import type { DatabaseElement } from '../database-element.ts';

export interface Machine {
  readonly element: DatabaseElement;
  readonly seen: MachineSeen;
}

export interface MachineSeen {
  /** Digest of the authority that signed its certificate; '' where it has none. */
  readonly authority: string;
  /** It has the authority's own key, and can sign for others. */
  readonly signs: boolean;
  /** Addresses of the machines whose keys it has. */
  readonly keys: readonly string[];
  /** The database's own user can read what it needs of them. */
  readonly isReadable: boolean;
  readonly isEnabled: boolean;
  /** Patroni runs, or the arbiter's store. */
  readonly isRunning: boolean;
  /** Digest of what that read when it started; '' where it does not run. */
  readonly started: string;
  /** The arbiter has a store, whether it runs or not. */
  readonly hasStore: boolean;
  /** Things that an apply can add, so that the node could serve the same data, such as `locale de_DE.UTF-8`. */
  readonly lacks: readonly string[];
  /** Names of databases that an apply made there. */
  readonly made: readonly string[];
  readonly servers: readonly ServerSeen[];
}

/** A PostgreSQL server as Debian has it, such as 17/main. */
export interface ServerSeen {
  readonly version: string;
  readonly name: string;
  /** PostgreSQL knows copies of the same data by it. */
  readonly system: string;
  /** Somebody's databases: what every new server has is none. */
  readonly databases: number;
  readonly bytes: number;
  /** Patroni has looked after it. */
  readonly isMember: boolean;
  readonly isRunning: boolean;
  readonly port: number;
  /** It accepts writes. */
  readonly isPrimary: boolean;
}

/** Nothing is installed there yet, or it did not answer. */
export const nothingSeen: MachineSeen = {
  ...{ authority: '', signs: false, keys: [], isReadable: false, isEnabled: false, isRunning: false },
  ...{ started: '', hasStore: false, lacks: [], made: [], servers: [] },
};

const program = programText(import.meta.url, './machine-seen.pl');

export const askMachine = (part: 'data' | 'vote', folder: string, address: string, unit: string): Command => ({
  ...look(program, part, folder, address, unit),
  name: 'database-machine',
});

export const readMachine = ({ stdout }: Pick<CommandResult, 'stdout'>): MachineSeen => {
  const lines = stdout.split('\n').map((line) => line.split(' '));
  const valuesOf = (kind: string): readonly string[] =>
    lines.flatMap(([first, value = '']) => (first === kind ? [value] : []));
  const has = (kind: string): boolean => valuesOf(kind).length > 0;
  return {
    authority: valuesOf('authority')[0] ?? '',
    signs: has('signs'),
    keys: valuesOf('key'),
    isReadable: has('readable'),
    isEnabled: has('enabled'),
    isRunning: has('runs'),
    started: valuesOf('started')[0] ?? '',
    hasStore: has('store'),
    lacks: lines.flatMap(([first, ...words]) => (first === 'lacks' ? [words.join(' ')] : [])),
    made: valuesOf('made'),
    servers: lines.flatMap(
      ([kind, version = '', name = '', system = '', databases, bytes, isMember, isRunning, port, isPrimary]) =>
        kind === 'server'
          ? [
              {
                ...{ version, name, system, databases: Number(databases), bytes: Number(bytes) },
                ...{ isMember: isMember === '1', isRunning: isRunning === '1', port: Number(port) },
                isPrimary: isPrimary === '1',
              },
            ]
          : [],
    ),
  };
};
