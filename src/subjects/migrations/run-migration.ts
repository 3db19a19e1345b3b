/** The step that migrates. All nodes know of a run before it begins, so no later apply repeats it unasked. */
import { command, withTimeout } from '../../command/command.ts';
import { type Diagnostic, fault, note } from '../../diagnostic/diagnostic.ts';
import { FolderChanged } from '../../hosts/folder-content.ts';
import type { Host } from '../../hosts/host.ts';
import type { StepContext } from '../../work/steps/step-context.ts';
import type { Runner } from '../subject.ts';
import { makeBackups, markPassed, wayBack } from './backups.ts';
import { type Migration, migrateProgram, migrationsOf, migrationUnit } from './migration.ts';
import type { MigrateAction, MigrationRecord, MigrationRun } from './migration-element.ts';
import { isRunningOn, readRecord, writeRecord } from './record.ts';
import { backUpSqlite } from './sqlite-backups.ts';
import { findPrimary, prepareStart } from './start-migration.ts';

interface Work {
  readonly migration: Migration;
  /** `next`: an older version serves. */
  readonly code: 'next' | 'in place';
  readonly nodes: readonly Host[];
  readonly context: StepContext;
}

export const runMigration: Runner<MigrateAction> = async ({ wave }, { id, version }, context) => {
  const migration = migrationsOf(context.config).find((each) => each.id === id);
  if (migration === undefined) throw new Error(`The file has no migration ${id}.`);
  const nodes = context.config.nodes.flatMap(({ name }) => context.hosts.get(name) ?? []);
  const work: Work = { migration, nodes, context, code: wave === 'migrate' ? 'next' : 'in place' };
  const { last } = await readRecord(id, nodes);
  if (last?.state === 'begun') {
    context.onOutput?.(last.node, `An earlier apply began a migration of ${migration.name}. It is not started again.`);
    const failure = await awaitEnd(last, work);
    if (failure !== undefined) return failure;
  }
  const record = await readRecord(id, nodes);
  if (record.done.includes(version)) return void (await writeRecord(id, record, nodes));
  const begun = await begin(version, record, work);
  return 'state' in begun ? await awaitEnd(begun, work) : begun;
};

const begin = async (version: string, record: MigrationRecord, work: Work): Promise<MigrationRun | Diagnostic> => {
  const { migration, code, nodes, context } = work;
  const host = await findPrimary(migration, nodes, context);
  if (host === undefined) return notStarted(work, 'no node has both its address and a database that accepts writes');
  const start = await prepareStart(migration, code, host, context).catch((error: unknown) => {
    if (error instanceof FolderChanged) return `${migration.root} changed while it was being copied.`;
    throw error;
  });
  if (typeof start === 'string') return notStarted(work, `${host.name} could not prepare it`, start);
  const backups = await makeBackups(migration, host, context);
  if (typeof backups === 'string') return notStarted(work, `the backup on ${host.name} failed`, backups);
  const sqlite = await backUpSqlite(migration, host, context);
  if (typeof sqlite === 'string') return notStarted(work, `the backup of SQLite on ${host.name} failed`, sqlite);
  if ((await findPrimary(migration, nodes, context)) !== host) return notStarted(work, `its service left ${host.name}`);
  const tried = record.last?.state === 'failed' ? record.last : undefined;
  const first = {
    firstBackups: tried?.firstBackups ?? tried?.backups,
    firstSqlite: tried?.firstSqlite ?? tried?.sqlite,
  };
  if (tried) context.onOutput?.(host.name, `The last migration of ${migration.name} failed. It runs again.`);
  const last: MigrationRun = { state: 'begun', version, node: host.name, backups, sqlite, ...first };
  await writeRecord(migration.id, { ...record, serial: record.serial + 1, last }, nodes);
  // Even after an error it may run. Only the record tells.
  const { exitCode, stderr } = await host.run(start, { whenLost: 'finish' });
  if (exitCode !== 0) context.onOutput?.(host.name, stderr.trim());
  return last;
};

const awaitEnd = async (run: MigrationRun, work: Work): Promise<Diagnostic | undefined> => {
  const { migration, nodes, context } = work;
  const { id } = migration;
  const host = context.hosts.get(run.node);
  const onLine = (line: string): void => context.onOutput?.(run.node, line);
  const follow = withTimeout(command(migrateProgram, 'follow', id), 12 * 3_600_000);
  const followed = await host?.run(follow, { signal: context.signal, onLine }).catch((error: unknown) => {
    onLine(`The migration of ${migration.name} may still run. ${untilEnd(migration, run.node)}`);
    throw error;
  });
  if (host !== undefined && (await isRunningOn(host, id))) return stillRuns(migration, run.node);
  const record = await readRecord(id, nodes);
  await writeRecord(id, record, nodes);
  if (record.last?.state === 'begun') return unknownEnd(run, work);
  if (record.last?.state === 'failed') return failed(run, work, followed?.stdout ?? '');
  await markPassed(migration, run, host, context.config);
  context.onNotice(migrated(run, work));
  return undefined;
};

// ---- Messages ----
const oldServes = ({ code }: Work): string => (code === 'next' ? ' The old version keeps serving.' : '');

const untilEnd = ({ id }: Migration, node: string): string =>
  `The next apply waits for it. To stop it, on ${node}: systemctl stop ${migrationUnit(id)}`;

export const stillRuns = (migration: Migration, node: string): Diagnostic =>
  fault('migrate/still-runs', {
    ...{ host: node, place: migration.place, remedy: untilEnd(migration, node) },
    message: `The migration of ${migration.name} still runs on ${node}.`,
  });

const notStarted = (work: Work, why: string, output = ''): Diagnostic =>
  fault('migrate/not-started', {
    ...{ place: work.migration.place, ...(output.trim() !== '' && { detail: output.trim().slice(-1000) }) },
    message: `The migration of ${work.migration.name} was not started: ${why}.${oldServes(work)}`,
    remedy:
      'Correct the cause, then run relais apply again. If the file adds a database, apply that with the old version first.',
  });

const failed = (run: MigrationRun, work: Work, output: string): Diagnostic =>
  fault('migrate/failed', {
    ...{ host: run.node, place: work.migration.place, detail: output.trimEnd().split('\n').slice(-6).join('\n') },
    message: `The migration of ${work.migration.name} failed on ${run.node}.${oldServes(work)}`,
    remedy: `Edit the migration that its output names, then run relais apply again. It may have changed some tables.\n${wayBack(work.migration, run, work.context.config)}`,
  });

const unknownEnd = (run: MigrationRun, { migration, context }: Work): Diagnostic =>
  fault('migrate/unknown-end', {
    ...{ host: run.node, place: migration.place },
    message: `A migration of ${migration.name} began on ${run.node}, and it is unknown whether it is complete.`,
    remedy: `Look at the database, and type one of these before the next apply:
relais migration again ${migration.name}
relais migration done ${migration.name}
${wayBack(migration, run, context.config)}`,
  });

const migrated = (run: MigrationRun, { migration, context }: Work): Diagnostic =>
  note('migrate/done', {
    host: run.node,
    message: `${migration.name} is migrated. A rollback does not undo that.`,
    remedy: wayBack(migration, run, context.config),
  });
