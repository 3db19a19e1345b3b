/** The backup of SQLite before a migration: see src/node/relais/migrations/sqlite_backups.py */

import { command, withTimeout } from '../../command/command.ts';
import { quote } from '../../command/quote.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { writtenFoldersOf } from '../../config/mirrored-folders.ts';
import { sqliteCopiesSchema } from '../../contracts/migration.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { Host } from '../../hosts/host.ts';
import type { StepContext } from '../../work/steps/step-context.ts';
import { type Migration, migrateProgram } from './migration.ts';
import type { MigrationRun, SqliteBackup } from './migration-element.ts';
import { sitesOf } from './site-parts.ts';

/** A service without a site may write into each of its folders. */
export const foldersOf = ({ id, service }: Migration, config: ClusterConfig): readonly string[] => {
  const sites = sitesOf(config).filter(({ parts }) => parts.migration === id);
  if (sites.length > 0) return [...new Set(sites.flatMap(({ parts }) => parts.folders))];
  return writtenFoldersOf(service ?? {});
};

/** Returns undefined without a database, or why it has failed. */
export const backUpSqlite = async (
  migration: Migration,
  host: Host,
  { config, signal, onOutput }: StepContext,
): Promise<SqliteBackup | string | undefined> => {
  const folders = foldersOf(migration, config);
  if (folders.length === 0) return undefined;
  const backUp = withTimeout(command(migrateProgram, 'back-up', migration.id, ...folders), 3_600_000);
  const { exitCode, stdout, stderr } = await host.run(backUp, { signal });
  if (exitCode !== 0) return stderr;
  if (stderr !== '') onOutput?.(host.name, stderr.trim());
  return stdout === '' ? undefined : { node: host.name, ...sqliteCopiesSchema.parse(JSON.parse(stdout)) };
};

const mostShown = 5;

/** A folder may be shared with other sites, so each database has its own command. */
export const sqliteWayBack = ({ id }: Migration, { sqlite, firstSqlite: first }: MigrationRun): readonly string[] => {
  const earlier =
    first === undefined ? [] : [`SQLite’s backup before the first attempt is ${first.name}, on ${first.node}.`];
  if (sqlite === undefined) return earlier;
  const { node, name, databases } = sqlite;
  const restore = `as root on ${node}: ${migrateProgram} restore ${id} ${name}`;
  return [
    ...databases.slice(0, mostShown).map((path) => `${restore} ${quote(visible(path))}`),
    ...(databases.length > mostShown ? [`Without the last word, it lists all ${databases.length} databases.`] : []),
    ...earlier,
  ];
};
