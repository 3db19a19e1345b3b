/** Where data are: databases, folders that programs write, SQLite files, and containers. */
import { programText } from '../../../command/program-text.ts';
import { lookBy, numberOf, poolsProgram, timeOf } from './rows.ts';

export interface DatabaseServer {
  /** `mariadb`, `mysql`, `postgresql`, `redis`, … */
  readonly engine: string;
  /** Of PostgreSQL with the name of its cluster: `17/main`. */
  readonly version: string;
  readonly isRunning: boolean;
  readonly databases: readonly { readonly name: string; readonly bytes: number }[];
  /** MariaDB's tables that a copy can't be trusted with, as `database.table`. `why` is an engine, or `no primary key`. */
  readonly unsafeTables?: readonly { readonly name: string; readonly why: string }[];
}

export const databases = lookBy(
  'databases',
  programText(import.meta.url, './databases.pl'),
  (rows): readonly DatabaseServer[] => {
    const all = rows('database', 3);
    const unsafeTables = rows('table', 2).map(([name = '', why = '']) => ({ name, why }));
    return rows('server', 3).map(([engine = '', version = '', state]) => ({
      ...{ engine, version, isRunning: state === 'answers' },
      ...(engine === 'mariadb' && unsafeTables.length > 0 && { unsafeTables }),
      databases: all.flatMap(([of, name = '', bytes = '']) =>
        version !== '' && of === version ? [{ name, bytes: numberOf(bytes) }] : [],
      ),
    }));
  },
);

export interface DataFolder {
  readonly path: string;
  readonly owner: string;
  readonly group: string;
  /** Such as `0755`. */
  readonly mode: string;
  /** Without folders in it that have another owner. */
  readonly files: number;
  readonly bytes: number;
  /** When the newest file was changed. */
  readonly newest: string;
  /** A program runs as its owner, so it may write there. */
  readonly isWritten: boolean;
}

interface Folders {
  readonly folders: readonly DataFolder[];
  readonly sqlite: readonly { readonly file: string; readonly owner: string; readonly bytes: number }[];
  /** Data folders of a MariaDB or PostgreSQL that runs, if they are not in their usual place. They are not among the folders. */
  readonly ofDatabases: readonly string[];
  /** File systems of other machines. */
  readonly mounts: readonly { readonly folder: string; readonly type: string; readonly source: string }[];
  /** `false`: there were more files than could be looked at in 20 seconds. */
  readonly isComplete: boolean;
}

export const folders = lookBy(
  'folders',
  poolsProgram + programText(import.meta.url, './folders.pl'),
  (rows): Folders => {
    return {
      folders: rows('folder', 8)
        .map(([path = '', owner = '', group = '', mode = '', files = '', bytes = '', newest = '', runs]) => ({
          ...{ path, owner, group, mode, files: numberOf(files), bytes: numberOf(bytes), newest: timeOf(newest) },
          isWritten: runs === '1',
        }))
        .toSorted((a, b) => (a.path < b.path ? -1 : 1)),
      sqlite: rows('sqlite', 3).map(([file = '', owner = '', bytes = '']) => ({ file, owner, bytes: numberOf(bytes) })),
      ofDatabases: rows('of-database', 1).map(([path = '']) => path),
      mounts: rows('mount', 3).map(([folder = '', type = '', source = '']) => ({ folder, type, source })),
      isComplete: rows('incomplete', 0).length === 0,
    };
  },
);

export interface Container {
  readonly engine: string;
  readonly name: string;
  readonly image: string;
  readonly state: string;
  /** For one of Docker Compose. */
  readonly compose?: {
    readonly project: string;
    readonly folder: string;
    readonly files: readonly string[];
    readonly isRunning: boolean;
    /** Those that it publishes. */
    readonly ports: readonly number[];
    /** Folders of the machine into which it may write, without Docker's own volumes. */
    readonly writes: readonly string[];
  };
}

export const containers = lookBy(
  'containers',
  programText(import.meta.url, './containers.pl'),
  (rows): readonly Container[] =>
    rows('container', 4).map(([engine = '', name = '', image = '', state = '']) => {
      const own = (kind: string, width: number) =>
        rows(kind, width).filter(([of]) => engine === 'docker' && of === name);
      const [[, project, folder = '', files = '', runs, ports = ''] = []] = own('compose', 6);
      if (project === undefined) return { engine, name, image, state };
      const compose = {
        ...{ project, folder, files: files.split(','), isRunning: runs === 'true' },
        ports: ports.split(' ').filter(Boolean).map(numberOf),
        writes: own('writes', 2).map(([, path = '']) => path),
      };
      return { engine, name, image, state, compose };
    }),
);
