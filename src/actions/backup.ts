/** Backups of the database: lists them, and makes one. */

import { type CommandResult, withTimeout } from '../command/command.ts';
import type { Moments } from '../contracts/offsite.ts';
import { type Diagnostic, fault, isFault, warning } from '../diagnostic/diagnostic.ts';
import { visible } from '../diagnostic/text-width.ts';
import { appliedFile } from '../facts/last-apply.ts';
import type { Host } from '../hosts/host.ts';
import { type Backup, backupsFactOf, backupsProgram } from '../subjects/database/backups/backups-fact.ts';
import { type Away, newestAway, newestFirst, type OnNode } from '../subjects/database/backups/judge-backups.ts';
import { askRole, isAnotherRunning, makeBackup } from '../subjects/database/backups/make-backup.ts';
import type { UsedEngine } from '../subjects/database-engines.ts';
import type { ActionEnvironment } from './action-context.ts';
import type { BackedUp } from './backed-up.ts';
import { askMoments, lastSentence, sendToStore } from './offsite.ts';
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
  if (config.databases.length === 0 && config.store === undefined)
    return { backups: [], diagnostics: [noDatabase(config)] };
  await using open = await openHosts(config, context);
  const asked = await Promise.all(config.databases.map(({ engine }) => askBackups(engine, open.hosts, context)));
  const seen = asked.flatMap((each) => each.seen);
  if (seen.length === 0 && config.place !== undefined && (await haveNoCluster(open.hosts)))
    return {
      backups: [],
      diagnostics: [...open.failures.map((error) => hostFault(error, config.nodes)), noCluster(config)],
    };
  const away = asked.flatMap((each) => newestAway(each.seen) ?? [])[0];
  const stored = config.store === undefined ? undefined : await askMoments(open.hosts, context);
  return {
    backups: backupsIn(seen),
    moments: stored?.found,
    diagnostics: [
      ...open.failures.map((error) => hostFault(error, config.nodes)),
      ...asked.flatMap(({ unread }) => unread),
      ...(away === undefined ? [] : [warning('backup/newest-away', onNodeAway(away))]),
      ...(stored?.diagnostics ?? []),
      ...config.notes,
    ],
  };
};

const haveNoCluster = async (hosts: ReadonlyMap<string, Host>): Promise<boolean> => {
  const records = await Promise.all([...hosts.values()].map((host) => host.read(appliedFile)));
  return records.length > 0 && records.every((record) => record === undefined);
};

export const withoutCluster = 'backup/no-cluster';

const noCluster = ({ title, place, databases: [database], store }: BackedUp): Diagnostic =>
  warning(withoutCluster, {
    place,
    message: `The machines of ${title} are not a cluster of relais, so it makes no backups there.`,
    remedy: [
      'For a new cluster: relais apply',
      ...(database === undefined
        ? []
        : [`After relais leave, the node that was kept has its dumps in ${database.folder}.`]),
      ...(store === undefined ? [] : [`The store keeps what it has got: relais restore --from ${store} root@NEW`]),
    ].join('\n'),
  });

export const askBackups = async (
  engine: UsedEngine,
  hosts: ReadonlyMap<string, Host>,
  { signal }: ActionEnvironment,
): Promise<{ readonly seen: readonly OnNode[]; readonly unread: readonly Diagnostic[] }> => {
  const unread: Diagnostic[] = [];
  const backupsFact = backupsFactOf(engine);
  const answers = await Promise.all(
    [...hosts].map(async ([name, host]) => {
      // `status` waits less, and may leave them out.
      const answer = await host.run(withTimeout(backupsFact.ask, 120_000), { signal });
      const seen = backupsFact.read(answer);
      if (seen === undefined && answer.exitCode !== 0) unread.push(notListed(name, engine, answer));
      return seen === undefined ? [] : [{ host: name, ...seen }];
    }),
  );
  return { seen: answers.flat(), unread };
};

const notListed = (host: string, engine: UsedEngine, { stderr }: CommandResult): Diagnostic =>
  fault('backup/not-listed', {
    host,
    message: `${host} did not list its backups.`,
    remedy: `See why on ${host}: ${backupsProgram(engine)} state`,
    detail: stderr.trim().slice(-500),
  });

export const backupsIn = (seen: readonly OnNode[]): readonly FoundBackup[] =>
  seen
    .flatMap(({ host, folder, backups }) => backups.map((backup) => ({ ...backup, node: host, folder })))
    .toSorted((a, b) => newestFirst(a, b) || (a.node < b.node ? -1 : 1));

export const onNodeAway = ({ node, at }: Away): Parameters<typeof warning>[1] => ({
  message: `The newest backup, of ${new Date(at * 1000).toISOString().slice(0, 16).replace('T', ' ')} UTC, is on ${visible(node)}, which does not answer.`,
  remedy: `Start ${visible(node)} if you need it.`,
});

interface Made {
  /** One of each database, as far as they were made. */
  readonly made: readonly FoundBackup[];
  /** The store off the site that has got everything. */
  readonly sentTo?: string | undefined;
  readonly diagnostics: readonly Diagnostic[];
}

/** On a node without visitors, if there is one. */
export const backUpNow = async (
  config: BackedUp,
  context: ActionEnvironment,
  say: (line: string) => void,
): Promise<Made> => {
  if (config.databases.length === 0 && config.store === undefined)
    return { made: [], diagnostics: [noDatabase(config)] };
  await using open = await openHosts(config, context);
  const failures = open.failures.map((error) => hostFault(error, config.nodes));
  const [made, faults]: [FoundBackup[], Diagnostic[]] = [[], []];
  for (const { engine } of config.databases) {
    const result = await backUpOne(engine, open.hosts, context, say);
    if ('code' in result) faults.push(result);
    else made.push(result);
  }
  if (faults.length > 0) return { made, diagnostics: [...failures, ...faults] };
  // Each node that has made one sends it. Nodes that are away do not keep the others from that.
  const senders = [...new Set(made.map(({ node }) => open.hosts.get(node)))];
  if (config.store !== undefined)
    for (const from of senders.length === 0 ? [undefined] : senders)
      faults.push(...(await sendToStore(open.hosts, context, from)));
  return {
    made,
    sentTo: faults.length === 0 ? config.store : undefined,
    diagnostics: [...asWarnings(failures), ...faults, ...(config.store === undefined ? config.notes : [])],
  };
};

export const backUpOne = async (
  engine: UsedEngine,
  hosts: ReadonlyMap<string, Host>,
  { signal }: ActionEnvironment,
  say: (line: string) => void,
): Promise<FoundBackup | Diagnostic> => {
  const roles = new Map(
    await Promise.all(
      [...hosts].map(
        async ([node, host]) => [node, (await host.run(askRole(engine), { signal })).stdout.trim()] as const,
      ),
    ),
  );
  const node = ['standby', 'serving'].flatMap((wanted) =>
    [...roles].flatMap(([name, role]) => (role === wanted ? [name] : [])),
  )[0];
  const host = hosts.get(node ?? '');
  if (node === undefined || host === undefined) return noneReady(roles);
  say(`Making a backup on ${node} …`);
  const sayWaiting = (): void => say('Another backup is running. Waiting up to ten minutes for its end …');
  const answer = await makeBackup(engine, host, { signal, whenLost: 'finish' }, sayWaiting);
  if (answer.exitCode !== 0) return notMade(node, answer);
  return { ...(JSON.parse(answer.stdout) as Backup), isGood: true, node, folder: '' };
};

export const asWarnings = (faults: readonly Diagnostic[]): readonly Diagnostic[] =>
  faults.map((each) => ({ ...each, severity: 'warning' }));

export const failed = ({ diagnostics }: { readonly diagnostics: readonly Diagnostic[] }): boolean =>
  diagnostics.some(isFault);

export const noDatabase = ({ title, place }: BackedUp): Diagnostic =>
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
    remedy: `${isAnotherRunning(answer) ? 'Wait until it has ended' : 'Correct that'}, and run the same command again. Earlier backups are still there: relais backup list`,
  });
