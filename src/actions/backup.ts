/** Backups of the database: which there are, one more, and what comes back from one. */
import type { CommandResult } from '../command/command.ts';
import { type Diagnostic, fault, isFault, warning } from '../diagnostic/diagnostic.ts';
import { visible } from '../diagnostic/text-width.ts';
import type { Host } from '../hosts/host.ts';
import {
  askRole,
  type Kept,
  makeBackup,
  readKept,
  readTried,
  restoreCommands,
  type TriedTable,
} from '../subjects/database/backups/backup-commands.ts';
import { type Backup, backups as backupsFact } from '../subjects/database/backups/backups-fact.ts';
import { type Away, newestAway, newestFirst, type OnNode } from '../subjects/database/backups/judge-backups.ts';
import type { Engine } from '../subjects/database/engine.ts';
import {
  type Moment,
  type Moments,
  momentSchema,
  startMoment,
  stopTest,
} from '../subjects/offsite/offsite-commands.ts';
import type { ActionEnvironment } from './action-context.ts';
import type { BackedUp } from './backed-up.ts';
import { describeGaps } from './backup-gaps.ts';
import { askMoments, lastSentence, noStore, notSetUp, sendersOf, sendToStore } from './offsite.ts';
import { hostFault, openHosts } from './open-hosts.ts';

export interface FoundBackup extends Backup {
  readonly node: string;
  readonly folder: string;
}

interface FoundBackups {
  /** The newest first. */
  readonly backups: readonly FoundBackup[];
  /** Absent without a store, or if it can't be read. */
  readonly moments?: Moments | undefined;
  readonly diagnostics: readonly Diagnostic[];
}

export const listBackups = async (config: BackedUp, context: ActionEnvironment): Promise<FoundBackups> => {
  if ((config.database ?? config.store) === undefined) return { backups: [], diagnostics: [noDatabase(config)] };
  await using open = await openHosts(config, context);
  const seen = await askBackups(open.hosts, context);
  const away = newestAway(seen);
  const stored = config.store === undefined ? undefined : await askMoments(open.hosts, context);
  return {
    backups: backupsIn(seen),
    moments: stored?.found,
    diagnostics: [
      ...open.failures.map((error) => hostFault(error, config.nodes)),
      ...(away === undefined ? [] : [warning('backup/newest-away', onNodeAway(away))]),
      ...(stored?.diagnostics ?? []),
      ...config.notes,
    ],
  };
};

const askBackups = async (
  hosts: ReadonlyMap<string, Host>,
  { signal }: ActionEnvironment,
): Promise<readonly OnNode[]> => {
  const answers = await Promise.all(
    [...hosts].map(async ([name, host]) => {
      const seen = backupsFact.read(await host.run(backupsFact.ask, { signal }));
      return seen === undefined ? [] : [{ host: name, ...seen }];
    }),
  );
  return answers.flat();
};

const backupsIn = (seen: readonly OnNode[]): readonly FoundBackup[] =>
  seen
    .flatMap(({ host, folder, backups }) => backups.map((backup) => ({ ...backup, node: host, folder })))
    .toSorted((a, b) => newestFirst(a, b) || (a.node < b.node ? -1 : 1));

const onNodeAway = ({ node, at }: Away): Parameters<typeof warning>[1] => ({
  message: `The newest backup, of ${new Date(at * 1000).toISOString().slice(0, 16).replace('T', ' ')} UTC, is on ${visible(node)}, which does not answer.`,
  remedy: `Start ${visible(node)} if you need it.`,
});

interface Made {
  /** Absent where none was made. */
  readonly made?: { readonly node: string; readonly backup: Backup };
  /** The store off the site that has got everything. */
  readonly sentTo?: string | undefined;
  readonly diagnostics: readonly Diagnostic[];
}

/** On a node without visitors, if there is one. */
export const backUpNow = async (
  config: BackedUp,
  context: ActionEnvironment,
  begin: (node: string) => void,
): Promise<Made> => {
  if ((config.database ?? config.store) === undefined) return { diagnostics: [noDatabase(config)] };
  await using open = await openHosts(config, context);
  const failures = open.failures.map((error) => hostFault(error, config.nodes));
  // Nodes that are away do not keep the others from their backup.
  const send = async (from?: Host): Promise<Made> => {
    const faults = config.store === undefined ? [] : await sendToStore(open.hosts, context, from);
    const sentTo = faults.length === 0 ? config.store : undefined;
    return {
      sentTo,
      diagnostics: [...asWarnings(failures), ...faults, ...(config.store === undefined ? config.notes : [])],
    };
  };
  if (config.database === undefined) return await send();
  const roles = new Map(
    await Promise.all(
      [...open.hosts].map(
        async ([node, host]) => [node, (await host.run(askRole, { signal: context.signal })).stdout.trim()] as const,
      ),
    ),
  );
  const node = ['standby', 'serving'].flatMap((wanted) =>
    [...roles].flatMap(([name, role]) => (role === wanted ? [name] : [])),
  )[0];
  const host = open.hosts.get(node ?? '');
  if (node === undefined || host === undefined) return { diagnostics: [...failures, noneReady(roles)] };
  begin(node);
  const answer = await host.run(makeBackup, { signal: context.signal, whenLost: 'finish' });
  if (answer.exitCode !== 0) return { diagnostics: [...failures, notMade(node, answer)] };
  const backup = { ...(JSON.parse(answer.stdout) as Backup), isGood: true };
  return { made: { node, backup }, ...(await send(host)) };
};

const asWarnings = (faults: readonly Diagnostic[]): readonly Diagnostic[] =>
  faults.map((each) => ({ ...each, severity: 'warning' }));

export interface RestoreWishes {
  /** `all`, a database, or `database.table`. */
  readonly what: string;
  /** The beginning of a backup's name, such as 2026-12-22; the newest good one when absent. */
  readonly from?: string | undefined;
  /** Instead of a nightly backup: a time as the nodes read it, or `before-drop`. */
  readonly when?: string | undefined;
  /** A new database next to the others; what is there is replaced when absent. */
  readonly into?: string | undefined;
}

export interface Trial {
  readonly backup: FoundBackup;
  /** A newer one is on a node that does not answer. */
  readonly newer?: Away | undefined;
  /** Present if the log was applied to that backup. */
  readonly moment?: Moment | undefined;
  readonly tables: readonly TriedTable[];
}

interface RestoreEnd {
  readonly trial?: Trial;
  /** Absent where nothing was brought back. */
  readonly kept?: Kept;
  readonly diagnostics: readonly Diagnostic[];
}

interface Steering {
  /** @param backup absent where a moment is wanted */
  readonly begin: (node: string, backup?: FoundBackup) => void;
  readonly decide: (trial: Trial) => Promise<boolean>;
}

/**
 * Starts the backup in a second database server on its node, and reads it there. Nothing that runs is touched before `decide` returns true.
 * @throws HostError when the node is lost during that time
 */
export const restoreBackup = async (
  wishes: RestoreWishes,
  config: BackedUp,
  context: ActionEnvironment,
  { begin, decide }: Steering,
): Promise<RestoreEnd> => {
  const { what, when, into } = wishes;
  if (config.database === undefined) return { diagnostics: [noDatabase(config)] };
  const { engine, folder } = config.database;
  if (when !== undefined && config.store === undefined)
    return { diagnostics: [noStore(config, 'Going back to a moment')] };
  const odd = [what, into ?? ''].find((name) => !isName(name));
  if (odd !== undefined) return { diagnostics: [badName(odd)] };
  if (what === 'all' && into !== undefined) return { diagnostics: [allInto()] };
  await using open = await openHosts(config, context);
  const failures = open.failures.map((error) => hostFault(error, config.nodes));
  const started =
    when === undefined
      ? await startNightly(wishes, engine, open.hosts, context, begin)
      : await startAt({ what, when, folder }, engine, open.hosts, context, begin);
  if ('code' in started) return { diagnostics: [...(started.host ? asWarnings(failures) : failures), started] };
  const { host, trial } = started;
  const { backup } = trial;
  const diagnostics = asWarnings(failures);
  const { restoreTried, endTrial } = restoreCommands(engine.backups, backup.folder);
  try {
    const broken = trial.tables.filter((table) => table.fault !== undefined);
    if (broken.length > 0) return { trial, diagnostics: [...diagnostics, unreadable(backup, broken)] };
    if (!(await decide(trial))) return { trial, diagnostics };
    // An interruption of relais is not one of the change: half of the tables would be back.
    const restored = await host.run(restoreTried(what, into), { whenLost: 'finish' });
    if (restored.exitCode !== 0) return { trial, diagnostics: [...diagnostics, notRestored(backup, what, restored)] };
    const kept = readKept(restored.stdout);
    return { trial, kept, diagnostics: [...diagnostics, ...describeGaps(what, kept)] };
  } finally {
    await host.run(endTrial, { whenLost: 'finish' });
  }
};

/** A second server that runs, or why there is none. */
type Started = { readonly host: Host; readonly trial: Trial } | Diagnostic;

const startNightly = async (
  { what, from }: RestoreWishes,
  engine: Engine,
  hosts: ReadonlyMap<string, Host>,
  context: ActionEnvironment,
  begin: Steering['begin'],
): Promise<Started> => {
  const seen = await askBackups(hosts, context);
  // The nodes may have had another database server before.
  const all = backupsIn(seen).filter((each) => (each.engine ?? 'mariadb') === engine.name);
  const away = newestAway(seen);
  const backup = all.find(({ isGood, name }) => isGood && name.startsWith(from ?? ''));
  const host = hosts.get(backup?.node ?? '');
  if (backup === undefined || host === undefined) return noBackup(all, from, away);
  begin(backup.node, backup);
  await host.run(stopTest, { signal: context.signal });
  const { tryBackup } = restoreCommands(engine.backups, backup.folder);
  const tried = await host.run(tryBackup(backup, what), { signal: context.signal });
  if (tried.exitCode !== 0) return notTried(backup, tried);
  const newer = from === undefined && away !== undefined && away.at > backup.at ? away : undefined;
  return { host, trial: { backup, newer, tables: readTried(tried.stdout) } };
};

const startAt = async (
  { what, when, folder }: { readonly what: string; readonly when: string; readonly folder: string },
  engine: Engine,
  hosts: ReadonlyMap<string, Host>,
  context: ActionEnvironment,
  begin: Steering['begin'],
): Promise<Started> => {
  const [host] = await sendersOf(hosts, context);
  if (host === undefined) return notSetUp();
  const { signal } = context;
  begin(host.name);
  await host.run(stopTest, { signal });
  const started = await host.run(startMoment(what, when), { signal });
  if (started.exitCode !== 0) return noMoment(host.name, started);
  const moment = momentSchema.parse(JSON.parse(started.stdout));
  const { showTried, endTrial } = restoreCommands(engine.backups, folder);
  // Not interrupted: the second server has to be ended whatever happens.
  const shown = await host.run(showTried(`The state of ${moment.time}`, what));
  if (shown.exitCode === 0) {
    const backup = { ...moment.base, node: host.name, folder };
    return { host, trial: { backup, moment, tables: readTried(shown.stdout) } };
  }
  await host.run(endTrial, { whenLost: 'finish' });
  return noMoment(host.name, shown);
};

const noMoment = (host: string, answer: CommandResult): Diagnostic =>
  fault('backup/no-moment', {
    host,
    message: `${lastSentence(answer)} Nothing was changed.`,
    remedy: 'Correct that, or take another moment: relais backup list',
  });

/** One that the shell's and the database's quoting can't turn into anything else. */
const isName = (text: string): boolean => /^[^\p{C}`'"\\/]*$/u.test(text) && text.length < 130;

export const failed = ({ diagnostics }: { readonly diagnostics: readonly Diagnostic[] }): boolean =>
  diagnostics.some(isFault);

const noDatabase = ({ title, place }: BackedUp): Diagnostic =>
  fault('backup/no-database', {
    place,
    message: `${title} has no database of which backups are made.`,
    remedy:
      'Give the service one: database: mariadb, or postgresql. If it has “backups: no”, take that out. Then run relais apply.',
  });

const noneReady = (roles: ReadonlyMap<string, string>): Diagnostic =>
  fault('backup/no-node', {
    message: `No backup can be made: the database is ready on no node${roles.size === 0 ? '' : ` (${[...roles].map(([node, role]) => `${node}: ${visible(role) || 'not set up'}`).join(', ')})`}.`,
    remedy: 'See what is wrong with it: relais status',
  });

const notMade = (host: string, answer: CommandResult): Diagnostic =>
  fault('backup/not-made', {
    host,
    message: `No backup was made: ${lastSentence(answer)}`,
    remedy: 'Correct that, and run the same command again. Earlier backups are still there: relais backup list',
  });

const badName = (name: string): Diagnostic =>
  fault('backup/bad-name', {
    message: `“${visible(name)}” can’t be the name of a database or table.`,
    remedy: 'Give a database, or a table with its database: shop, or shop.orders.',
  });

const allInto = (): Diagnostic =>
  fault('backup/all-into', {
    message: '--as restores one database, or one table, into a new database. “all” has several.',
    remedy: 'Name one: relais backup restore shop --as shop_old',
  });

const noBackup = (all: readonly FoundBackup[], from: string | undefined, away: Away | undefined): Diagnostic => {
  if (away !== undefined && all.every(({ isGood }) => !isGood)) {
    const { message } = onNodeAway(away);
    const remedy = `Start ${visible(away.node)}, then run the same command again.`;
    return fault('backup/none', { message, remedy });
  }
  return fault('backup/none', {
    message:
      from === undefined
        ? 'There is no good backup.'
        : `There is no good backup whose name begins with ${visible(from)}.`,
    remedy:
      all.length === 0
        ? 'Make one, for the next time: relais backup now'
        : `There are ${all
            .filter(({ isGood }) => isGood)
            .slice(0, 5)
            .map(({ name }) => name)
            .join(', ')}: relais backup list`,
  });
};

const notTried = ({ name, node: host }: FoundBackup, answer: CommandResult): Diagnostic =>
  fault('backup/not-tried', {
    host,
    message: `The backup ${name} on ${host} is not restored: ${lastSentence(answer)} Nothing was changed.`,
    remedy: 'Correct that, or take another backup by --from: relais backup list',
  });

const unreadable = ({ name, node: host }: FoundBackup, tables: readonly TriedTable[]): Diagnostic =>
  fault('backup/unreadable', {
    host,
    message: `${name} has tables that can’t be read: ${tables.map((each) => `${each.database}.${each.table} (${visible(each.fault ?? '')})`).join(', ')}. Nothing was changed.`,
    remedy: 'Take another backup by --from: relais backup list',
  });

const notRestored = ({ name, node: host }: FoundBackup, what: string, answer: CommandResult): Diagnostic =>
  fault('backup/not-restored', {
    host,
    message: `${what} did not come back from ${name}: ${lastSentence(answer)}`,
    remedy: 'Correct that, and run the same command again.',
  });
