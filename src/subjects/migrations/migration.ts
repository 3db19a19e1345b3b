/** The migrations of a file, each with its application. */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { MigrateConfig } from '../../config/schema/migrate-schema.ts';
import type { Served } from '../../config/served.ts';
import type { Stack, StackDefinition } from '../compose/stack.ts';
import { type Application, applicationOfServer, applicationOfSite } from './application.ts';

export interface Migration extends Application, MigrateConfig {
  /** In the names of its files and its unit on the nodes. */
  readonly id: string;
  /** Its folder on the controller. Absent for a stack. */
  readonly root?: string | undefined;
  /** The admin's files for its unit. */
  readonly files?: NonNullable<Served['server']>['files'] | undefined;
  /** Known only if the file was read from a disk. */
  readonly stack?: Stack | undefined;
}

export const migrationsOf = (config: ClusterConfig): readonly Migration[] =>
  [...config.services, ...config.backends].flatMap((served) =>
    (served.server?.migrations ?? []).map((migrate): Migration => {
      const site = served.server?.sites.find(({ serverName }) => serverName === migrate.site);
      if (site !== undefined && site.stack === undefined && 'address' in served)
        return {
          ...migrate,
          ...applicationOfSite(site, served),
          id: site.serverName,
          root: [...site.roots.values()][0],
        };
      const own = config.backends.find(({ name }) => name === site?.stack) ?? served;
      const { compose, files } = own.server ?? {};
      return {
        ...{ ...migrate, ...applicationOfServer(own, config), root: files?.folder, files, stack: compose?.stack },
        id: compose === undefined ? own.name : `compose-${own.name}`,
      };
    }),
  );

export const definitionOf = ({ stack }: Migration): StackDefinition | undefined => {
  const text = stack?.definition.reveal();
  return text ? (JSON.parse(text) as StackDefinition) : undefined;
};

/** Returns its name in compose.yaml, or undefined if that is unknown or not clear. */
export const containerOf = (migration: Migration): string | undefined => {
  const { name: stack, container } = migration;
  const [first, second] = (definitionOf(migration)?.containers ?? []).filter(({ name, ports }) =>
    container === undefined ? ports.length > 0 : [name, `${stack}-${name}`].includes(container),
  );
  return second === undefined ? first?.name : undefined;
};

export const migrateProgram = '/usr/local/lib/relais/migrate';

export const migrationUnit = (id: string): string => `relais-migrate-${id}.service`;

/** The unit's own files are replaced only at its restart, which is after the migration. */
export const nextFile = (id: string, kind: 'service' | 'env'): string => `/etc/relais/migrate/${id}.${kind}`;
