/** The database of a soak's site, by engine: what its project says, and how acknowledged rows are looked for on a node. */
import type { Lab } from '../../src/extras/lab/lab.ts';
import { packagesOf } from '../../test/support/host-kinds.ts';
import { findLostRows, makeRowsTable, pagesForRows } from '../../test/support/numbered-rows.ts';
import {
  findLostInPostgresql,
  makeRowsInPostgresql,
  pagesForPostgresql,
} from '../../test/support/rows-in-postgresql.ts';

export interface SoakDatabase {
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
  /** How much longer writes may be missing than pages. */
  readonly mostWriteDelayS: number;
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
    mostWriteDelayS: 10,
  },
  postgresql: {
    field: '{ engine: postgresql, names: [relais_rows] }',
    phpPackage: 'php-pgsql',
    packages: packagesOf('postgresql'),
    pages: pagesForPostgresql,
    makeTable: makeRowsInPostgresql,
    findLost: findLostInPostgresql,
    processes: 'pidof postgres',
    mostWriteDelayS: 10,
  },
} as const satisfies Readonly<Record<string, SoakDatabase>>;

export type DatabaseName = keyof typeof databases;

export const isDatabaseName = (name: string): name is DatabaseName => Object.hasOwn(databases, name);
