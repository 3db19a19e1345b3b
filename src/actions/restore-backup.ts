/** Restores a table or a database from a nightly backup, or as it was at a moment. */

import type { CommandResult } from '../command/command.ts';
import { type Moment, momentSchema } from '../contracts/offsite.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { visible } from '../diagnostic/text-width.ts';
import type { Host } from '../hosts/host.ts';
import {
  type Kept,
  readKept,
  readTried,
  restoreCommands,
  type TriedTable,
} from '../subjects/database/backups/backup-commands.ts';
import { type Away, newestAway } from '../subjects/database/backups/judge-backups.ts';
import type { UsedEngine } from '../subjects/database-engines.ts';
import { startMoment, stopTest } from '../subjects/offsite/offsite-commands.ts';
import type { ActionEnvironment } from './action-context.ts';
import type { BackedUp } from './backed-up.ts';
import { askBackups, asWarnings, backupsIn, type FoundBackup, noDatabase, onNodeAway } from './backup.ts';
import { describeGaps } from './backup-gaps.ts';
import { chooseEngine } from './choose-engine.ts';
import { lastSentence, noStore, notSetUp, sendersOf } from './offsite.ts';
import { hostFault, openHosts } from './open-hosts.ts';

export interface RestoreOptions {
  /** `all`, a database, or `database.table`. */
  readonly what: string;
  /** The beginning of a backup's name, such as 2026-12-22; the newest good one when absent. */
  readonly from?: string | undefined;
  /** Instead of a nightly backup: a time as the nodes read it, or `before-drop`. */
  readonly when?: string | undefined;
  /** A new database next to the others; what is there is replaced when absent. */
  readonly into?: string | undefined;
  /** Needed only if there are two, and the name does not tell. */
  readonly engine?: string | undefined;
  /** By default, MariaDB's tables stay if the backup does not have them. */
  readonly newerTables?: 'set aside' | undefined;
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
  wishes: RestoreOptions,
  config: BackedUp,
  context: ActionEnvironment,
  { begin, decide }: Steering,
): Promise<RestoreEnd> => {
  const { what, when, into, newerTables } = wishes;
  if (config.databases.length === 0) return { diagnostics: [noDatabase(config)] };
  if (when !== undefined && config.store === undefined)
    return { diagnostics: [noStore(config, 'Going back to a moment')] };
  const odd = [what, into ?? ''].find((name) => !isName(name));
  if (odd !== undefined) return { diagnostics: [badName(odd)] };
  if (what === 'all' && into !== undefined) return { diagnostics: [allInto()] };
  await using open = await openHosts(config, context);
  const failures = open.failures.map((error) => hostFault(error, config.nodes));
  const chosen = await chooseEngine(wishes, config, open.hosts, context);
  if ('code' in chosen) return { diagnostics: [...asWarnings(failures), chosen] };
  const { engine, folder } = chosen;
  const started =
    when === undefined
      ? await startNightly(wishes, engine, open.hosts, context, begin)
      : await startAt({ what, when, folder, newerTables }, engine, open.hosts, context, begin);
  if ('code' in started) return { diagnostics: [...(started.host ? asWarnings(failures) : failures), started] };
  const { host, trial } = started;
  const { backup } = trial;
  const diagnostics = asWarnings(failures);
  const { restoreTried, endTrial } = restoreCommands(engine.backups, backup.folder, newerTables);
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
  { what, from }: RestoreOptions,
  engine: UsedEngine,
  hosts: ReadonlyMap<string, Host>,
  context: ActionEnvironment,
  begin: Steering['begin'],
): Promise<Started> => {
  const { seen, unread } = await askBackups(engine, hosts, context);
  // The nodes may have had another database server before.
  const all = backupsIn(seen).filter((each) => (each.engine ?? 'mariadb') === engine.name);
  const away = newestAway(seen);
  // A later backup of the same minute has the whole name of the first one at its beginning.
  const meant = all.some(({ name }) => name === from) ? all.filter(({ name }) => name === from) : all;
  const backup = meant.find(({ isGood, name }) => isGood && name.startsWith(from ?? ''));
  const host = hosts.get(backup?.node ?? '');
  if (backup === undefined || host === undefined) return unread[0] ?? noBackup(all, from, away);
  begin(backup.node, backup);
  await host.run(stopTest, { signal: context.signal });
  const { tryBackup } = restoreCommands(engine.backups, backup.folder);
  const tried = await host.run(tryBackup(backup, what), { signal: context.signal });
  if (tried.exitCode !== 0) return notTried(backup, tried);
  const newer = from === undefined && away !== undefined && away.at > backup.at ? away : undefined;
  return { host, trial: { backup, newer, tables: readTried(tried.stdout) } };
};

const startAt = async (
  { what, when, folder, newerTables }: RestoreOptions & { readonly when: string; readonly folder: string },
  engine: UsedEngine,
  hosts: ReadonlyMap<string, Host>,
  context: ActionEnvironment,
  begin: Steering['begin'],
): Promise<Started> => {
  const [host] = await sendersOf(hosts, context);
  if (host === undefined) return notSetUp();
  const { signal } = context;
  begin(host.name);
  await host.run(stopTest, { signal });
  const started = await host.run(startMoment(what, when, engine), { signal });
  if (started.exitCode !== 0) return noMoment(host.name, started);
  const moment = momentSchema.parse(JSON.parse(started.stdout));
  const { showTried, endTrial } = restoreCommands(engine.backups, folder, newerTables);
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
