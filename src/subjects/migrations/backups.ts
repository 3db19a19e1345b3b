/** The backups before a migration, and the commands that restore them. */
import { command } from '../../command/command.ts';
import { quote } from '../../command/quote.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { Host } from '../../hosts/host.ts';
import type { StepContext } from '../../work/steps/step-context.ts';
import { backupsProgram } from '../database/backups/backups-fact.ts';
import { makeBackup } from '../database/backups/make-backup.ts';
import { backupsOf } from '../database/backups/wanted-backups.ts';
import type { UsedEngine } from '../database/engine.ts';
import { databaseOf } from '../database/names.ts';
import { enginesOf } from '../database-engines.ts';
import { definitionOf, type Migration, migrateProgram } from './migration.ts';
import type { MigrationRun } from './migration-element.ts';
import { sqliteWayBack } from './sqlite-backups.ts';

/** A stack says which one it uses. Other applications may use each of their service. */
export const enginesFor = (migration: Migration, config: ClusterConfig): readonly UsedEngine[] =>
  enginesOf(config).filter(({ name }) =>
    migration.root === undefined
      ? definitionOf(migration)?.account?.engine === name
      : databaseOf(migration.service ?? {}, name) !== undefined,
  );

export const backedUpFor = (migration: Migration, config: ClusterConfig): readonly UsedEngine[] =>
  backupsOf(config) === undefined ? [] : enginesFor(migration, config);

/** Returns their names by engine, or why one has failed. It waits for a nightly backup. */
export const makeBackups = async (
  migration: Migration,
  host: Host,
  { config, signal, onLine, onOutput }: StepContext,
): Promise<MigrationRun['backups'] | string> => {
  const names: Record<string, string> = {};
  for (const engine of backedUpFor(migration, config)) {
    onLine(`makes a backup on ${host.name}`);
    const answer = await makeBackup(engine, host, { signal }, () => onLine('waits for another backup'));
    const name = /"name":"([\d-]+)"/.exec(answer.stdout)?.[1];
    if (answer.exitCode !== 0 || name === undefined) return answer.stderr;
    for (const line of answer.stderr.match(/^.* is deleted: .*$/gm) ?? []) onOutput?.(host.name, line);
    names[engine.name] = name;
  }
  return names;
};

/** Only the last two before successful migrations stay, so that deploys do not displace the nightly ones. */
export const markPassed = async (
  migration: Migration,
  { backups, sqlite }: MigrationRun,
  host: Host | undefined,
  config: ClusterConfig,
): Promise<void> => {
  for (const engine of backedUpFor(migration, config))
    await host?.run(command(backupsProgram(engine), 'passed', backups[engine.name] ?? '', migration.name));
  if (sqlite !== undefined) await host?.run(command(migrateProgram, 'passed', migration.id, sqlite.name));
};

/** Returns lines for a remedy. */
export const wayBack = (migration: Migration, run: MigrationRun, config: ClusterConfig): string => {
  const { backups, firstBackups } = run;
  const ofServers = enginesFor(migration, config).flatMap(({ name: engine }) => {
    if (backups[engine] === undefined) return [];
    const { names = [] } = databaseOf(migration.service ?? {}, engine) ?? {};
    const { ofSite, service } = migration;
    if (ofSite !== undefined && ofSite.databaseEngine !== engine) return [];
    // With several sites, the only name may be that of another one's database.
    const only = names.length === 1 && (service?.server?.sites.length ?? 0) < 2 ? names[0] : undefined;
    const database = definitionOf(migration)?.account?.database ?? ofSite?.database ?? only;
    const ofEngine = enginesOf(config).length > 1 ? ` --engine ${engine}` : '';
    return [
      database === undefined
        ? `If it has a database in ${engine}, name that, and no other site’s: relais backup restore DATABASE --from ${backups[engine]}${ofEngine}`
        : `relais backup restore ${quote(database)} --from ${backups[engine]}${ofEngine}`,
      ...(firstBackups?.[engine] ? [`The backup before the first attempt is ${firstBackups[engine]}.`] : []),
    ];
  });
  const commands = [...sqliteWayBack(migration, run), ...ofServers];
  if (commands.length === 0) return 'relais made no backup before it.';
  return [
    'To restore the tables as they were before it, without the rows written since:',
    ...commands,
    ...(ofServers.length === 0
      ? []
      : ['relais backup restore keeps the replaced tables, and leaves those that the migration has added.']),
  ].join('\n');
};
