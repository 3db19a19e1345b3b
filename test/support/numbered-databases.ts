/** For benches and tests of a whole site, by engine: what relais.yaml says, the pages that write numbered rows, and how to look for them on a node. */
import type { Lab } from '../../src/extras/lab/lab.ts';
import { packagesOf } from './host-kinds.ts';
import { findLostRows, makeRowsTable, pagesForRows } from './numbered-rows.ts';
import { findLostInPostgresql, makeRowsInPostgresql, pagesForPostgresql } from './rows-in-postgresql.ts';

export interface NumberedDatabase {
  /** The value of `database:`. */
  readonly field: string;
  readonly phpPackage: string;
  /** Of the hosts' image. */
  readonly packages: readonly string[];
  /** The program that writes rows, by file name. */
  readonly pages: Readonly<Record<string, string>>;
  /** Shell text for a node that accepts writes. */
  readonly makeTable: string;
  readonly findLost: (lab: Lab, node: string, acknowledged: readonly number[]) => Promise<readonly number[]>;
  /** Shell text that prints the process ids of the server. */
  readonly processes: string;
}

export const databases = {
  mariadb: {
    field: 'mariadb',
    phpPackage: 'php-mysql',
    packages: packagesOf('mariadb'),
    pages: pagesForRows,
    makeTable: `mariadb --no-defaults <<'END'\n${makeRowsTable}\nEND`,
    findLost: findLostRows,
    processes: 'pidof mariadbd',
  },
  postgresql: {
    field: '{ engine: postgresql, names: [relais_rows] }',
    phpPackage: 'php-pgsql',
    packages: packagesOf('postgresql'),
    pages: pagesForPostgresql,
    makeTable: makeRowsInPostgresql,
    findLost: findLostInPostgresql,
    processes: 'pidof postgres',
  },
} as const satisfies Readonly<Record<string, NumberedDatabase>>;

export type DatabaseName = keyof typeof databases;

export const isDatabaseName = (name: string): name is DatabaseName => Object.hasOwn(databases, name);
