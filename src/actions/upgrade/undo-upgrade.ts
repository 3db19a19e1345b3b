/** `relais upgrade --undo`: brings back the packages of the restore point, and the data that their successors have changed. */
import { command } from '../../command/command.ts';
import { sentProgram } from '../../command/node-package.ts';
import { addressId } from '../../config/address-id.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault, isFault } from '../../diagnostic/diagnostic.ts';
import { upgradeMarker } from '../../facts/packages.ts';
import { runStep, StepFailed } from '../../progress/run-step.ts';
import type { ActionContext } from '../action-context.ts';
import { backedUpIn } from '../backed-up.ts';
import { hostsOnDemand } from '../open-hosts.ts';
import { awaitLastMove, moveAddress } from '../planned-work/move-address.ts';
import { untilReadyToLeave } from '../planned-work/ready-to-leave.ts';
import {
  hostOf,
  lookAgain,
  mustRun,
  outcomeOf,
  type WorkContext,
  type WorkOutcome,
} from '../planned-work/work-step.ts';
import { restoreBackup } from '../restore-backup.ts';
import { forgetChanges, startApplications } from './data-changes.ts';
import { close, open } from './maintenance-page.ts';
import { downgrade, runApt } from './packages.ts';
import { listReplaced, mustKeep, type RestorePoint, readPoint, sqliteFolder, writePoint } from './restore-point.ts';
import { bringBack, type Locked, underLock } from './upgrade.ts';
import { countOf } from './upgrade-node.ts';

export interface Undo {
  readonly point: RestorePoint;
  readonly nodes: readonly {
    readonly node: string;
    readonly packages: readonly { readonly file: string; readonly name: string }[];
    /** The upgrade has put it in standby. */
    readonly isBegun: boolean;
  }[];
}

/** @returns undefined without a restore point. @throws HostError */
export const predictUndo = async (config: ClusterConfig, context: ActionContext): Promise<Undo | undefined> => {
  await using nodes = hostsOnDemand(config, context);
  return await lookAtPoint(nodes);
};

const lookAtPoint = async (on: Pick<WorkContext, 'hosts'>): Promise<Undo | undefined> => {
  const point = await readPoint(on);
  if (point === undefined || point.state === 'undone') return undefined;
  const nodes = [...on.hosts].map(async ([node, host]) => {
    const lines = (await mustKeep(host, listReplaced)).matchAll(/^(\S+) (\S+)$/gm);
    const packages = [...lines].map(([, file = '', name = '']) => ({ file, name }));
    return { node, packages, isBegun: (await host.read(upgradeMarker)) !== undefined };
  });
  return { point, nodes: await Promise.all(nodes) };
};

export interface UndoResult extends WorkOutcome {
  /** Where the replaced rows are. */
  readonly kept: readonly string[];
  readonly headline: string;
}

/** @param shown what the admin has confirmed */
export const carryOutUndo = (
  shown: Undo,
  config: ClusterConfig,
  waitMs: number,
  context: ActionContext,
): Promise<Locked<UndoResult>> =>
  underLock(config, waitMs, context, async (on) => {
    const kept: string[] = [];
    const ended = await outcomeOf(() => undo(shown, kept, on, context), config, context);
    return { ...ended, kept, headline: (await lookAgain(on)).headline };
  });

const undo = async (shown: Undo, kept: string[], on: WorkContext, context: ActionContext): Promise<void> => {
  const now = await lookAtPoint(on);
  if (now?.point.serial !== shown.point.serial) throw new StepFailed(overtaken);
  const { migrated, backups } = now.point;
  const lacking = migrated?.databases.find(({ engine }) => backups[engine] === undefined);
  if (lacking !== undefined) throw new StepFailed(noBackup(lacking.name));
  if (migrated?.sqlite.length) await moveTo(migrated.node, on, context);
  const isInStandby = (node: string) => on.before.nodes.some(({ name, state }) => name === node && state === 'standby');
  const online = now.nodes.filter(({ node }) => !isInStandby(node));
  const hosts = online.map(({ node }) => hostOf(on, node));
  const needsPage = now.point.migrated !== undefined || online.some(({ packages }) => packages.length > 0);
  context.leaves?.('Visitors may get a maintenance page. To continue: relais upgrade --undo');
  let point = await writePoint(on, { ...now.point, state: 'undoing' });
  if (needsPage)
    await runStep(on.report, { id: 'close', title: 'show a maintenance page' }, () =>
      Promise.all(hosts.map((host) => mustRun(host, close))),
    );
  if (point.migrated !== undefined) {
    await restoreData(point, kept, on, context);
    point = await writePoint(on, { ...point, migrated: undefined });
  }
  await Promise.all(
    now.nodes.flatMap(({ node, packages }) => {
      const files = packages.map(({ file }) => file);
      const title = `downgrade ${countOf(files)} on ${node}`;
      return files.length === 0 ? [] : runApt(hostOf(on, node), title, downgrade(on.config, files), failedOn(node), on);
    }),
  );
  if (needsPage || now.point.state === 'undoing') await startApplications(hosts, on, context);
  await Promise.all([...on.hosts.values()].map((host) => mustRun(host, open)));
  for (const { node, isBegun } of now.nodes)
    await (isBegun ? bringBack(node, on, context) : mustRun(hostOf(on, node), forgetChanges));
  await writePoint(on, { ...point, state: 'undone' });
};

/** Only that node has the copies of SQLite, and only the one that serves has the real files. */
const moveTo = async (node: string, on: WorkContext, context: ActionContext): Promise<void> => {
  for (const { name, carriers } of on.before.services) {
    if (carriers.includes(node) || !on.config.services.some((each) => each.name === name && each.mirrored?.length))
      continue;
    await untilReadyToLeave({ from: carriers[0] ?? '', to: node, services: [name] }, on, context);
    await runStep(on.report, { id: 'move', title: `move ${name} to ${node}` }, async () => {
      await moveAddress(addressId({ name }), node, on);
      await awaitLastMove(on);
    });
  }
  await mustServe(node, on);
};

const mustServe = async (node: string, on: WorkContext): Promise<void> => {
  const withVolume = new Set(on.config.services.flatMap(({ name, mirrored }) => (mirrored?.length ? name : [])));
  const { services } = await lookAgain(on);
  const away = services.find(({ name, carriers }) => withVolume.has(name) && !carriers.includes(node));
  if (away !== undefined) throw new StepFailed(servesElsewhere(away.name, node));
};

const restoreData = async (
  { migrated, backups }: RestorePoint,
  kept: string[],
  on: WorkContext,
  context: ActionContext,
): Promise<void> => {
  if (migrated?.sqlite.length) {
    const { node, sqlite } = migrated;
    await mustServe(node, on);
    await runStep(on.report, { id: 'sqlite', title: `restore ${sqlite.join(', ')}` }, () =>
      mustKeep(hostOf(on, node), command(...sentProgram('upgrade.sqlite_copies'), 'restore', sqliteFolder)),
    );
    kept.push(`${sqliteFolder} on ${node}`);
  }
  for (const { engine, name } of migrated?.databases ?? [])
    await runStep(on.report, { id: 'database', title: `restore the database ${name}` }, async () => {
      const options = { what: name, engine, from: backups[engine], newerTables: 'set aside' } as const;
      const steering = { begin: () => {}, decide: async () => true };
      const end = await restoreBackup(options, backedUpIn(on.config), context, steering);
      const failure = end.diagnostics.find(isFault);
      if (failure !== undefined) throw new StepFailed(failure);
      kept.push(...(end.kept?.databases.map((each) => `the database ${each}`) ?? []));
    });
};

const overtaken = fault('upgrade/overtaken', {
  message: 'Another upgrade has changed the restore point. Nothing was changed.',
  remedy: 'To see what an undo does now: relais upgrade --undo --dry-run',
});

const failedOn = (host: string): Diagnostic =>
  fault('upgrade/downgrade-failed', {
    host,
    message: `dpkg could not install the former packages on ${host}.`,
    remedy: 'Fix the error below on that node. To continue: relais upgrade --undo',
  });

const servesElsewhere = (service: string, host: string): Diagnostic =>
  fault('upgrade/serves-elsewhere', {
    host,
    message: `${host} has the copies of SQLite, and does not serve ${service}.`,
    remedy: `To see why: relais status. Then: relais upgrade --undo`,
  });

const noBackup = (name: string): Diagnostic =>
  fault('upgrade/no-backup', {
    message: `The upgrade has changed the database ${name}, of which this cluster makes no backups.`,
    remedy: 'Restore it from a backup of your own.',
  });
