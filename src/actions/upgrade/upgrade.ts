/** Upgrades Debian's packages on all nodes, one after the other, while the others serve. Continues an interrupted upgrade. */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import type { Host } from '../../hosts/host.ts';
import { stream } from '../../progress/progress.ts';
import { runStep, StepFailed } from '../../progress/run-step.ts';
import { type Lock, takeLock } from '../../work/lock/take-lock.ts';
import type { Verdict } from '../../work/status/cluster-status.ts';
import type { ActionContext } from '../action-context.ts';
import { lockReached } from '../lock-nodes.ts';
import { hostsOnDemand } from '../open-hosts.ts';
import { pageAsker } from '../page-asker.ts';
import { untilCaughtUp } from '../planned-work/catch-up.ts';
import { inDowntime } from '../planned-work/downtime.ts';
import { leaveNode, resumeNode, untilWell } from '../planned-work/leave-node.ts';
import { countMoveCosts, type MoveCosts } from '../planned-work/move-costs.ts';
import { lookAndPredict } from '../planned-work/planned-work.ts';
import { awaitMember, rebootNode } from '../planned-work/reboot-node.ts';
import { type Unserved, unservedSince } from '../planned-work/unserved.ts';
import { askBehindPassword, type VisitorsSaw, watchVisitors } from '../planned-work/watch-visitors.ts';
import {
  hostOf,
  lookAgain,
  mustRun,
  outcomeOf,
  type WorkContext,
  type WorkOutcome,
} from '../planned-work/work-step.ts';
import { namesOf } from '../planned-work/work-text.ts';
import { upgradeArbiter } from './arbiter.ts';
import { changeData, changesText, forgetChanges, hasWorkInPlace } from './data-changes.ts';
import { checkCluster, upgradables } from './predict-upgrade.ts';
import { makePoint, type RestorePoint, readPoint, writePoint } from './restore-point.ts';
import {
  askReboot,
  clearMark,
  type DataChange,
  databaseUnits,
  readChanges,
  restartCluster,
  restartOutdated,
  setMark,
  type Upgradable,
  upgradePackages,
} from './upgrade-node.ts';

export interface UpgradeResult extends WorkOutcome, MoveCosts {
  readonly nodes: readonly UpgradedNode[];
  readonly visitors: readonly VisitorsSaw[];
  readonly unserved?: Unserved;
  /** The name of what `relais upgrade --undo` goes back to. */
  readonly restorePoint?: string;
  /** For how long visitors got the maintenance page. */
  readonly maintenancePageMs?: number;
  readonly verdict: Verdict;
  readonly headline: string;
  readonly elapsedMs: number;
}

interface UpgradedNode {
  readonly node: string;
  readonly packages: readonly string[];
  readonly outcome: 'upgraded' | 'upgraded and rebooted' | 'unfinished' | 'not reached';
}

export type Locked<Result> =
  | { readonly kind: 'carried out'; readonly result: Result }
  | { readonly kind: 'locked'; readonly by: Diagnostic }
  | { readonly kind: 'interrupted' };

interface UpgradeOptions {
  readonly waitMs?: number;
  /** `as predicted`: stop before a standby or a maintenance page that could not be predicted. Default: `yes`. */
  readonly interruptions?: 'yes' | 'as predicted';
  /** The packages to upgrade there. */
  readonly arbiter?: readonly string[];
}

/** @throws HostError when a node is lost before anything was changed */
export const carryOutUpgrade = (
  config: ClusterConfig,
  options: UpgradeOptions,
  context: ActionContext,
): Promise<Locked<UpgradeResult>> =>
  underLock(config, options.waitMs ?? 0, context, (on) => upgradeCluster(on, options, context));

export const underLock = async <Result>(
  config: ClusterConfig,
  waitMs: number,
  context: ActionContext,
  work: (on: WorkContext) => Promise<Result>,
): Promise<Locked<Result>> => {
  await using open = hostsOnDemand(config, context);
  const { hosts } = open;
  const askPage = context.askPage ?? pageAsker();
  const lock = await lockReached(hosts, config, { doing: 'upgrade', waitMs }, context);
  if (!('release' in lock)) return context.signal.aborted ? { kind: 'interrupted' } : { kind: 'locked', by: lock };
  const locks: Lock[] = [lock];
  const lockAgain = async (host: Host): Promise<void> => {
    const taken = await takeLock(new Map([[host.name, host]]), lock.holder, { signal: context.signal });
    if (!('release' in taken)) throw new StepFailed(taken);
    locks.push(taken);
  };
  try {
    const result = await context.follow(
      stream(async (report) =>
        work({ config, hosts, report, askPage, lockAgain, before: await lookAgain({ config, hosts, askPage }) }),
      ),
    );
    return { kind: 'carried out', result };
  } finally {
    context.leaves?.(undefined);
    await Promise.all(locks.map((each) => each.release()));
  }
};

const askEveryMs = 100;

/** What is known when the work ends, in whichever way. */
interface Reached {
  readonly nodes: Map<string, UpgradedNode>;
  point?: RestorePoint | undefined;
  closedMs?: number;
}

const upgradeCluster = async (
  on: WorkContext,
  { interruptions = 'yes', arbiter = [] }: UpgradeOptions,
  context: ActionContext,
): Promise<UpgradeResult> => {
  const began = performance.now();
  const visitors = await watchVisitors(on.config, { everyMs: askEveryMs, askPage: askBehindPassword(on) });
  const [reached, costs]: [Reached, ReturnType<typeof countMoveCosts>] = [{ nodes: new Map() }, countMoveCosts(on)];
  const ended = await outcomeOf(
    async () => {
      const found = await upgradables(on, on.before, 'known', context);
      const [unfit] = found.length + arbiter.length === 0 ? [] : checkCluster(on.config, on.before, found);
      if (unfit !== undefined) throw new StepFailed(unfit);
      for (const { node, packages } of found) reached.nodes.set(node, { node, packages, outcome: 'not reached' });
      const applications = new Map(found.map((each) => [hostOf(on, each.node), each.applications]));
      const last = await readPoint(on);
      if (last?.state === 'undoing') throw new StepFailed(undoUnfinished);
      if (last?.state === 'open' || found.some(({ packages }) => packages.length > 0))
        reached.point = await makePoint(applications, on, context);
      await upgradeNodes(found, reached, interruptions, costs.context, context);
      if (reached.point) await writePoint(on, { ...reached.point, state: 'finished' });
      if (arbiter.length > 0) await upgradeArbiter(arbiter, on, context);
    },
    on.config,
    context,
  );
  const now = await lookAgain(on);
  return {
    ...{ nodes: [...reached.nodes.values()], ...ended, verdict: now.verdict, headline: now.headline },
    ...{ visitors: await visitors.end(), ...costs.sum() },
    ...(reached.point && { restorePoint: reached.point.name }),
    ...(reached.closedMs && { maintenancePageMs: reached.closedMs }),
    ...(await unservedSince(began, on.hosts, now)),
    elapsedMs: Math.round(performance.now() - began),
  };
};

const undoUnfinished = fault('upgrade/undo-unfinished', {
  message: 'The undo of the last upgrade has not finished. Nothing was changed.',
  remedy: 'Finish it first: relais upgrade --undo',
});

/** A node whose packages need other data stays in standby, until the last node has changed the real data. */
const upgradeNodes = async (
  found: readonly Upgradable[],
  reached: Reached,
  interruptions: UpgradeOptions['interruptions'],
  on: WorkContext,
  context: ActionContext,
): Promise<void> => {
  const [waiting, changes]: [UpgradedNode[], DataChange[]] = [[], []];
  const resumeWaiting = async (): Promise<void> => {
    for (const each of waiting.splice(0)) {
      await bringBack(each.node, on, context);
      reached.nodes.set(each.node, each);
    }
  };
  for (const each of found) {
    const { node, packages } = each;
    context.signal.throwIfAborted();
    const serves = on.before.services.some(({ carriers }) => carriers.includes(node));
    const isLast = each === found.at(-1);
    if (isLast && reached.point && (each.isClosed || (changes.length > 0 && hasWorkInPlace(each)))) {
      if (interruptions !== 'yes' && !each.isClosed && found.every((one) => one.changes.length === 0))
        throw new StepFailed(needsPage(changes, waiting));
      reached.nodes.set(node, { node, packages, outcome: 'unfinished' });
      Object.assign(reached, await changeData(each, changes, reached.point, on, context));
    }
    if (isLast) await resumeWaiting();
    // While one node was in standby, Pacemaker could not simulate the standby of another.
    const isForetold = found[0]?.upgrade !== 'begun' || each.upgrade === 'begun';
    if (!isForetold && interruptions === 'as predicted') await mustGoUnnoticed(node, on, context);
    reached.nodes.set(node, { node, packages, outcome: 'unfinished' });
    await inDowntime(node, on, async () => {
      // The node that serves then has the new packages already, and needs what their scripts do to the data.
      const apart = isLast && serves ? [] : each.applications;
      waiting.push({ node, packages, outcome: await upgradeInStandby(each, apart, on, context) });
      // The node that serves may have begun to fail.
      if (found.every(({ isClosed }) => !isClosed)) await untilWell(on, context);
      changes.push(...(await readChanges(hostOf(on, node))));
      if (isLast || changes.length === 0) await resumeWaiting();
    });
  }
};

const needsPage = (changes: readonly DataChange[], waiting: readonly UpgradedNode[]): Diagnostic =>
  fault('upgrade/changes-data', {
    message: `The new packages change ${changesText(changes)}. Visitors have to get a maintenance page meanwhile, and relais has not asked you about this yet. Until then, ${waiting.map(({ node }) => node).join(' and ')} stays in standby, and can't take over.`,
    remedy: 'To confirm and continue: relais upgrade --yes',
  });

/** @throws StepFailed when visitors would notice the standby of the node */
const mustGoUnnoticed = async (node: string, { config, hosts }: WorkContext, context: ActionContext): Promise<void> => {
  const leave = await lookAndPredict({ kind: 'standby', node }, config, hosts, context);
  const noticed = leave.kind === 'fit' ? leave.impact.effects.filter(({ effect }) => effect === 'interrupted') : [];
  if (noticed.length === 0) return;
  throw new StepFailed(
    fault('upgrade/next-interrupts', {
      host: node,
      message: `${node} is next, but visitors of ${namesOf(noticed)} would notice its upgrade. relais has not asked you about this yet, so ${node} was not changed.`,
      remedy: 'To confirm and continue: relais upgrade',
    }),
  );
};

/** With its reboot. */
const upgradeInStandby = async (
  found: Upgradable,
  apart: readonly string[],
  on: WorkContext,
  context: ActionContext,
): Promise<UpgradedNode['outcome']> => {
  const { node } = found;
  const host = hostOf(on, node);
  // An existing standby is from an earlier upgrade: checkCluster refuses any other.
  if (on.before.nodes.find(({ name }) => name === node)?.state !== 'standby') {
    await mustRun(host, setMark);
    await leaveNode(node, 'forever', on, context).catch(async (error: unknown) => {
      // leaveNode has ended the standby.
      if (error instanceof StepFailed) await mustRun(host, clearMark);
      throw error;
    });
  }
  context.leaves?.(`${node} is in standby, and apt may still run there. To continue: relais upgrade`);
  if (found.packages.length > 0) await upgradePackages(host, found, apart, on);
  context.signal.throwIfAborted();
  // Before the next question: the libraries that it still uses would ask for a reboot.
  for (const unit of databaseUnits(on.config)) await mustRun(host, restartOutdated(unit));
  const isRebooted = await askReboot(host);
  if (isRebooted) await rebootNode(node, on, context);
  else {
    await runStep(
      on.report,
      { id: `${node}/restart`, title: `restart the cluster software on ${node} if it was upgraded` },
      () => mustRun(host, restartCluster),
    );
    await awaitMember(node, on, context);
  }
  return isRebooted ? 'upgraded and rebooted' : 'upgraded';
};

/** Throws when the cluster is not healthy afterwards, so that the next node is not changed. */
export const bringBack = async (node: string, on: WorkContext, context: ActionContext): Promise<void> => {
  await mustRun(hostOf(on, node), forgetChanges);
  await resumeNode(node, on);
  await untilWell(on, context);
  await untilCaughtUp(node, on, context);
  await mustRun(hostOf(on, node), clearMark);
};
