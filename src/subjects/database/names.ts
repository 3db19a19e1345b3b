/**
 * The names of an engine's programs, units and folders on the machines. The first engine of a file has the plain names. The second one has its own
 * name after each: `relais-database-postgresql.service`. So a running database keeps all its names when another one is added.
 */
import type { ClusterConfig, ServiceConfig } from '../../config/cluster-config.ts';
import type { DatabaseConfig, EngineName } from './database-config.ts';

type Services = Pick<ClusterConfig, 'services'>;

/** In the order of the file. */
export const engineNamesOf = ({ services }: Services): readonly EngineName[] => [
  ...new Set(services.flatMap(({ databases = [] }) => databases.map(({ engine }) => engine))),
];

export const databaseOf = (
  { databases }: Pick<ServiceConfig, 'databases'>,
  name: EngineName,
): DatabaseConfig | undefined => databases?.find(({ engine }) => engine === name);

export const usersOf = ({ services }: Services, name: EngineName): readonly ServiceConfig[] =>
  services.filter((service) => databaseOf(service, name) !== undefined);

export interface Named {
  /** Absent for the first engine; otherwise `-mariadb` or `-postgresql`. */
  readonly suffix?: string;
}

export const namedIn = (config: Services, name: EngineName): Named =>
  engineNamesOf(config).indexOf(name) > 0 ? { suffix: `-${name}` } : {};

/** It has the verbs `state`, `watch` and `hand-over`, and others that depend on the engine. */
export const programOf = ({ suffix = '' }: Named): string => `/usr/local/lib/relais/database${suffix}`;

export const watchUnitOf = ({ suffix = '' }: Named): string => `relais-database${suffix}.service`;

/** The node attribute that is 1 where the database accepts writes. */
export const readyAttributeOf = ({ suffix = '' }: Named): string => `database${suffix}-ready`;

/** An arbiter may serve several clusters, and no cluster has a + in its name. */
export const keysFolderOf = ({ cluster, suffix = '' }: Named & Pick<ClusterConfig, 'cluster'>): string =>
  `/etc/relais/database/${cluster}${suffix.replace('-', '+')}`;

/** The ports of a vote on the arbiter are among the 1000 from this one. */
export const firstVotePort = ({ suffix }: Named): number => (suffix === undefined ? 24_000 : 25_000);
