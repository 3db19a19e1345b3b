/** The database of a soak's site, by engine. */
import { packagesOf } from '../../test/support/host-kinds.ts';
import type { Probe } from '../../test/support/probes/probe.ts';
import { type Engine, rowsIn } from '../../test/support/probes/tables.ts';

export interface SoakDatabase {
  readonly engine: Engine;
  readonly rows: Probe;
  /** Of the hosts' image. */
  readonly packages: readonly string[];
  /** Shell text that prints the process ids of the server. */
  readonly processes: string;
}

const databaseOf = (engine: Engine, server: string): SoakDatabase => ({
  engine,
  rows: rowsIn[engine],
  packages: packagesOf(engine),
  processes: `pidof ${server}`,
});

export const databases = {
  mariadb: databaseOf('mariadb', 'mariadbd'),
  postgresql: databaseOf('postgresql', 'postgres'),
} as const;

export type DatabaseName = keyof typeof databases;

export const isDatabaseName = (name: string): name is DatabaseName => Object.hasOwn(databases, name);
