/** All database engines. */
import type { ClusterConfig } from '../config/cluster-config.ts';
import type { Engine, UsedEngine } from './database/engine.ts';
import { mariadb } from './database/mariadb/mariadb.ts';
import { engineNamesOf, programOf, watchUnitOf } from './database/names.ts';
import { postgresql } from './database/postgresql/postgresql.ts';

export type { UsedEngine };

export const engines: readonly Engine[] = [mariadb, postgresql];

/** Units that must not start before their configuration is there: Debian starts each server as soon as its package is installed. */
export const databaseUnits: readonly string[] = engines.flatMap(({ units }) => units);

/** Gives each engine its names on the machines. These depend on the order: see database/names.ts. */
export const enginesNamed = (names: readonly (string | undefined)[]): readonly UsedEngine[] =>
  names.flatMap((name, at) => {
    const engine = engines.find((each) => each.name === name);
    const named = at === 0 ? {} : { suffix: `-${name}` };
    return engine === undefined
      ? []
      : { ...engine, ...named, program: programOf(named), watchUnit: watchUnitOf(named) };
  });

/** In the order of the file. Each node has one server of each, for all services. */
export const enginesOf = (config: Pick<ClusterConfig, 'services'>): readonly UsedEngine[] =>
  enginesNamed(engineNamesOf(config));

export const usedEngine = (config: Pick<ClusterConfig, 'services'>, name: Engine['name']): UsedEngine | undefined =>
  enginesOf(config).find((each) => each.name === name);

/** The field as relais.yaml has it. */
export const databaseLine = (names: readonly string[]): string =>
  `database: ${names.length === 1 ? names[0] : `[${names.join(', ')}]`}`;
