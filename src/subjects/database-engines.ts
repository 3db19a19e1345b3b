/** All database engines. */
import type { ClusterConfig } from '../config/cluster-config.ts';
import type { Engine } from './database/engine.ts';
import { mariadb } from './database/mariadb/mariadb.ts';
import { postgresql } from './database/postgresql/postgresql.ts';

export const engines: readonly Engine[] = [mariadb, postgresql];

/** Units that must not start before their configuration is there: Debian starts each server as soon as its package is installed. */
export const databaseUnits: readonly string[] = engines.flatMap(({ units }) => units);

/** All services of a file have the same one. Undefined where none has a database. */
export const engineOf = ({ services }: Pick<ClusterConfig, 'services'>): Engine | undefined => {
  const [first] = services.flatMap(({ database }) => database ?? []);
  return engines.find(({ name }) => name === first?.engine);
};
