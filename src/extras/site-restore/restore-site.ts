/** Takes one site back to a moment, while the others keep serving. See docs/decisions/backups.md */
import { randomBytes } from 'node:crypto';
import type { ActionContext } from '../../actions/action-context.ts';
import { backedUpIn } from '../../actions/backed-up.ts';
import { lockReached } from '../../actions/lock-nodes.ts';
import { noStore } from '../../actions/offsite.ts';
import { hostFault, openHosts } from '../../actions/open-hosts.ts';
import { restoreBackup, type Trial } from '../../actions/restore-backup.ts';
import { command, script } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { toAsciiName } from '../../config/site-names.ts';
import { type Diagnostic, isFault } from '../../diagnostic/diagnostic.ts';
import { HostError } from '../../hosts/host.ts';
import type { Kept } from '../../subjects/database/backups/backup-commands.ts';
import { restoreLock } from '../../subjects/database/backups/backup-commands.ts';
import { migrationsOf } from '../../subjects/migrations/migration.ts';
import { isRunningOn } from '../../subjects/migrations/record.ts';
import { stillRuns } from '../../subjects/migrations/run-migration.ts';
import { findSite, type OneSite, sitesOf } from '../../subjects/migrations/site-parts.ts';
import {
  type RestoreRecord,
  readRestores,
  restoreCommand,
  waysOut,
  writeRestore,
} from '../../subjects/offsite/site-restores.ts';
import { chooseWork, type Wish } from './choose-work.ts';
import { applyFront, isClosed, refuseOtherChanges } from './maintenance-page.ts';
import { type PastState, preparePast } from './past-state.ts';
import { keepPresent, replaceParts } from './replace-parts.ts';
import { callAll, findActive, homeOf, refusal, runOn, type SiteNodes, Stopped } from './site-nodes.ts';

export type Proposal =
  | { readonly kind: 'replace'; readonly state: PastState; readonly trial: Trial | undefined }
  | { readonly kind: 'open' | 'abandon' };

interface Steering {
  /** Nothing that is in use is changed before it returns true. */
  readonly decide: (site: OneSite, proposal: Proposal) => Promise<boolean>;
  readonly onStep: (title: string) => void;
}

/** It is filled during the run, so that a failure can report how far that came. */
export interface Outcome {
  site?: OneSite;
  record?: RestoreRecord | undefined;
  state?: PastState;
  tables?: Kept | undefined;
  isFinished?: boolean;
  diagnostics: readonly Diagnostic[];
}

interface Run extends SiteNodes, Steering {
  readonly outcome: Outcome;
}

export const restoreSite = async (
  named: string,
  wish: Wish,
  config: ClusterConfig,
  context: ActionContext,
  steering: Steering,
): Promise<Outcome> => {
  const site = findSite(config, toAsciiName(named));
  if ('code' in site) return { diagnostics: [site] };
  if (config.backups === undefined) return { diagnostics: [noStore(backedUpIn(config), 'Restoring a site')] };
  await using open = await openHosts(config, context);
  const hosts = [...open.hosts.values()];
  const [first] = hosts;
  if (first === undefined || (open.failures.length > 0 && wish !== 'abandon'))
    return { diagnostics: open.failures.map((error) => hostFault(error, config.nodes)) };
  const outcome: Outcome = { site, diagnostics: [] };
  try {
    outcome.record = (await readRestores(hosts)).get(site.parts.name);
    const active = wish === 'abandon' ? first : await findActive(site, hosts);
    const isFinished = await carryOut({ ...site, ...steering, config, context, hosts, active, outcome }, wish);
    return { ...outcome, isFinished };
  } catch (error) {
    if (context.signal.aborted) return outcome;
    if (error instanceof Stopped) return { ...outcome, diagnostics: error.diagnostics };
    if (error instanceof HostError) return { ...outcome, diagnostics: [hostFault(error, config.nodes)] };
    throw error;
  }
};

/** Returns false if the admin has declined. */
const carryOut = async (run: Run, wish: Wish): Promise<boolean> => {
  const { parts, config, outcome } = run;
  const work = chooseWork(wish, outcome.record);
  if (work.kind === 'refuse') {
    const remedy = `Type instead: ${restoreCommand(parts.name, config)} ${work.instead}`;
    throw refusal('site-restore/wrong-option', `${parts.name} ${work.why}.`, remedy);
  }
  // A site that is half restored differs from any file.
  const isResumed = (outcome.record?.stage ?? 'done') !== 'done';
  if (!isResumed) await refuseOtherWork(run);
  if (!isResumed) await refuseOtherChanges(run);
  if (work.kind === 'replace') {
    if (!(await replace(run, work.target))) return false;
  } else {
    if (!(await run.decide(run, work))) return false;
    await using _ = await lock(run);
    await endTrial(run);
    await note(run, { ...work.record, stage: work.kind === 'abandon' ? 'done' : 'opening' });
  }
  run.onStep(`Starting ${parts.name}`);
  try {
    await callAll(run, 'resume');
  } finally {
    await callAll(run, 'release');
  }
  if (work.kind === 'abandon') return true;
  if (isResumed) await refuseOtherChanges(run);
  await applyFront(run, 'as in the file');
  await using _ = await lock(run);
  if (outcome.record !== undefined) await note(run, { ...outcome.record, stage: 'done' });
  for (const host of run.hosts) await runOn(run, host, script('rm -rf -- "$1"/fetched-*', homeOf(run)));
  return true;
};

const replace = async (run: Run, target: RestoreRecord['target'] | string): Promise<boolean> => {
  const { database, config, context, outcome, onStep } = run;
  await using held = new AsyncDisposableStack();
  const scratch = `${homeOf(run)}/fetched-${randomBytes(4).toString('hex')}`;
  held.defer(async () => {
    await Promise.allSettled(run.hosts.map((host) => host.run(command('rm', '-rf', '--', scratch))));
  });
  if (outcome.record?.trial !== undefined) {
    await using _ = await lock(run);
    await endTrial(run);
  }
  onStep('Reading the files of that moment');
  const state = await preparePast(run, target, scratch);
  outcome.state = state;
  const decide = async (trial?: Trial): Promise<boolean> => {
    if (!(await run.decide(run, { kind: 'replace', state, trial }))) return false;
    await closeAndKeep(run, { target: state.target, trial: trial?.backup.node }, held);
    if (database !== undefined) onStep(`Replacing the database ${database.name}`);
    return true;
  };
  if (database !== undefined) {
    const { name: what, engine } = database;
    const wishes = { what, engine, when: `@${state.target.at}`, newerTables: 'set aside' } as const;
    const begin = (node: string): void => onStep(`Reading the database of that moment on ${node}`);
    const { kept, diagnostics } = await restoreBackup(wishes, backedUpIn(config), context, { begin, decide });
    if (diagnostics.some(isFault)) throw new Stopped(...diagnostics);
    if (kept === undefined) return false;
    Object.assign(outcome, { tables: kept, diagnostics });
  } else if (!(await decide())) return false;
  onStep('Replacing the version and the files');
  await replaceParts(run, state);
  const { kept } = outcome.record ?? {};
  const isUndone = state.target.node !== undefined && kept?.at === state.target.at;
  await note(run, { stage: 'opening', target: state.target, kept: isUndone ? undefined : kept });
  return true;
};

/** The apply takes the lock itself. In between, the record keeps other applies and restores out. */
const closeAndKeep = async (run: Run, aim: Pick<RestoreRecord, 'target' | 'trial'>, held: AsyncDisposableStack) => {
  const { stage, kept } = run.outcome.record ?? {};
  const isHalfReplaced = stage === 'replacing';
  {
    await using _ = await lock(run);
    await refuseOtherWork(run);
    await note(run, { ...aim, kept, stage: isHalfReplaced ? 'replacing' : 'closing' });
  }
  run.onStep(`Closing ${run.parts.name}`);
  // An undo must not depend on an apply, which fails while the restored version does not answer.
  if (!(isHalfReplaced || stage === 'opening') || !(await isClosed(run))) {
    if (stage === 'closing') await callAll(run, 'resume');
    if ((stage ?? 'done') !== 'done') await refuseOtherChanges(run);
    await applyFront(run, 'closed');
  }
  held.use(await lock(run));
  await callAll(run, 'pause');
  await note(run, { ...aim, stage: 'replacing', kept: isHalfReplaced ? kept : await keepPresent(run) });
};

const note = async ({ outcome, parts, hosts }: Run, next: Omit<RestoreRecord, 'format' | 'site' | 'serial'>) => {
  const trial = ['closing', 'replacing'].includes(next.stage) ? next.trial : undefined;
  outcome.record = { ...next, trial, format: 1, site: parts.name, serial: (outcome.record?.serial ?? 0) + 1 };
  await writeRestore(outcome.record, hosts);
};

const lock = async ({ hosts, config, context, outcome, parts }: Run): Promise<AsyncDisposable> => {
  const byName = new Map(hosts.map((host) => [host.name, host]));
  const taken = await lockReached(byName, config, { doing: 'rollback', waitMs: 30_000 }, context);
  if (!('release' in taken)) throw new Stopped(taken);
  if ((await readRestores(hosts)).get(parts.name)?.serial === outcome.record?.serial)
    return { [Symbol.asyncDispose]: taken.release };
  await taken.release();
  throw refusal('site-restore/overtaken', `Somebody else restores ${parts.name}.`, 'Wait until that has ended.');
};

/** The node finishes a restore of the database even if relais is killed. */
const endTrial = async (run: Run): Promise<void> => {
  const host = run.hosts.find(({ name }) => name === run.outcome.record?.trial);
  const end = script('flock "$1" true && { systemctl stop relais-backup-trial 2>/dev/null || :; }', restoreLock);
  if (host !== undefined) await runOn(run, host, end);
};

/** The applies of this restore would open another site that is half restored. */
const refuseOtherWork = async ({ config, hosts, parts }: Run): Promise<void> => {
  const records = await readRestores(hosts);
  for (const { name } of sitesOf(config).map((each) => each.parts))
    if (name !== parts.name && (records.get(name)?.stage ?? 'done') !== 'done')
      throw refusal('site-restore/other-site', `The restore of ${name} is not finished.`, waysOut(name, config));
  const migration = migrationsOf(config).find(({ id }) => id === parts.migration);
  for (const host of hosts)
    if (migration && (await isRunningOn(host, migration.id))) throw new Stopped(stillRuns(migration, host.name));
};
