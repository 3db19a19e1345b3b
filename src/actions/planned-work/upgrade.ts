/** Upgrades Debian's packages on all nodes, one after the other, while the others serve. Continues an interrupted upgrade. */
import { fileWord } from '../../command/quote.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault, isFault } from '../../diagnostic/diagnostic.ts';
import { releasesDiffer, releaseUnfinished } from '../../facts/releases.ts';
import { HostError } from '../../hosts/host.ts';
import type { Effect } from '../../plan/impact/impact.ts';
import { onceItLasts, stream } from '../../progress/progress.ts';
import { runStep, StepFailed } from '../../progress/run-step.ts';
import { enginesOf } from '../../subjects/database-engines.ts';
import { unitsInCluster } from '../../subjects/updates/updates.ts';
import type { ClusterStatus, Verdict } from '../../work/status/cluster-status.ts';
import { obstaclesTo } from '../../work/status/take-away.ts';
import type { ActionContext } from '../action-context.ts';
import { lockReached } from '../lock-nodes.ts';
import { hostFault, hostsOnDemand } from '../open-hosts.ts';
import { pageAsker } from '../page-asker.ts';
import { untilCaughtUp } from './catch-up.ts';
import { inDowntime } from './downtime.ts';
import { leaveNode, resumeNode, untilWell } from './leave-node.ts';
import { countMoveCosts, type MoveCosts } from './move-costs.ts';
import { lookAndPredict } from './planned-work.ts';
import { awaitMember, rebootNode } from './reboot-node.ts';
import { type Unserved, unservedSince } from './unserved.ts';
import {
  askReboot,
  clearMark,
  lookForUpgrades,
  restartCluster,
  restartOutdated,
  setMark,
  type Upgradable,
  upgradePackages,
} from './upgrade-node.ts';
import { askBehindPassword, type VisitorsSaw, watchVisitors } from './watch-visitors.ts';
import { hostOf, lookAgain, mustRun, outcomeOf, type WorkContext, type WorkOutcome } from './work-step.ts';
import { namesOf } from './work-text.ts';

type UpgradePrediction =
  /** Nodes that need an upgrade, in the order in which they get it. */
  | {
      readonly kind: 'fit';
      readonly nodes: readonly Upgradable[];
      /** Interruptions for visitors when services leave each node. */
      readonly interruptions: readonly Effect[];
    }
  | { readonly kind: 'refused'; readonly diagnostics: readonly Diagnostic[] }
  | { readonly kind: 'interrupted' };

export interface UpgradeResult extends WorkOutcome, MoveCosts {
  readonly nodes: readonly UpgradedNode[];
  readonly visitors: readonly VisitorsSaw[];
  readonly unserved?: Unserved;
  readonly verdict: Verdict;
  readonly headline: string;
  readonly elapsedMs: number;
}

interface UpgradedNode {
  readonly node: string;
  readonly packages: readonly string[];
  readonly outcome: 'upgraded' | 'upgraded and rebooted' | 'unfinished' | 'not reached';
}

type UpgradeEnd =
  | { readonly kind: 'carried out'; readonly result: UpgradeResult }
  | { readonly kind: 'locked'; readonly by: Diagnostic }
  | Exclude<UpgradePrediction, { readonly kind: 'fit' }>;

/** Asks apt for upgrades on all nodes, and simulates each standby with Pacemaker. Changes only apt's package lists. */
export const predictUpgrade = async (config: ClusterConfig, context: ActionContext): Promise<UpgradePrediction> => {
  await using open = hostsOnDemand(config, context);
  const { hosts } = open;
  const askPage = context.askPage ?? pageAsker();
  return await context.follow(
    stream((report) =>
      onceItLasts('look for upgrades on the nodes', report, async (): Promise<UpgradePrediction> => {
        try {
          const before = await lookAgain({ config, hosts, askPage });
          const between = before.findings.filter(({ code }) => code === releaseUnfinished || code === releasesDiffer);
          if (between.length > 0)
            return { kind: 'refused', diagnostics: between.map((each) => ({ ...each, severity: 'error' })) };
          const nodes = await upgradables({ config, hosts }, before, context);
          const unfit = nodes.length === 0 ? [] : checkCluster(config, before, nodes);
          if (unfit.length > 0) return { kind: 'refused', diagnostics: unfit };
          const leaves = [];
          // A node that an earlier upgrade left in standby is finished first, and serves again before the next one starts.
          const unfinished = nodes.filter(({ upgrade }) => upgrade === 'begun');
          for (const { node } of unfinished.length > 0 ? unfinished : nodes)
            leaves.push(await lookAndPredict({ kind: 'standby', node }, config, hosts, context));
          const refused = leaves.flatMap((each) => (each.kind === 'refused' ? each.diagnostics : []));
          if (refused.length > 0) return { kind: 'refused', diagnostics: refused };
          const interruptions = leaves.flatMap((each) =>
            each.kind === 'fit' ? each.impact.effects.filter(({ effect }) => effect === 'interrupted') : [],
          );
          return context.signal.aborted ? { kind: 'interrupted' } : { kind: 'fit', nodes, interruptions };
        } catch (error) {
          if (context.signal.aborted) return { kind: 'interrupted' };
          if (error instanceof StepFailed) return { kind: 'refused', diagnostics: [error.diagnostic] };
          if (error instanceof HostError) return { kind: 'refused', diagnostics: [hostFault(error, config.nodes)] };
          throw error;
        }
      }),
    ),
  );
};

/** Nodes without services come first, so that each service moves only once. */
const upgradables = async (
  { config, hosts }: Pick<WorkContext, 'config' | 'hosts'>,
  { services }: ClusterStatus,
  { signal }: ActionContext,
): Promise<readonly Upgradable[]> => {
  const units = [...unitsInCluster(config), ...databaseUnits(config)];
  const found = await Promise.all(
    config.nodes.map(({ name }) => lookForUpgrades(hostOf({ hosts }, name), units, signal)),
  );
  const served = (node: string): number => services.filter(({ carriers }) => carriers.includes(node)).length;
  return found
    .filter(
      ({ packages, reboot, upgrade, outdated }) =>
        packages.length + outdated.length > 0 || reboot === 'needed' || upgrade === 'begun',
    )
    .toSorted(
      (one, other) =>
        Number(other.upgrade === 'begun') - Number(one.upgrade === 'begun') || served(one.node) - served(other.node),
    );
};

/** The units that run the database servers. */
const databaseUnits = (config: ClusterConfig): readonly string[] =>
  enginesOf(config).flatMap(({ units }) => units.slice(0, 1));

/** Requires all nodes to be online, except one that an earlier upgrade left in standby. */
const checkCluster = (
  config: ClusterConfig,
  status: ClusterStatus,
  upgrades: readonly Upgradable[],
): readonly Diagnostic[] => {
  const { nodes, findings } = status;
  const begun = new Set(upgrades.flatMap(({ node, upgrade }) => (upgrade === 'begun' ? [node] : [])));
  const away = nodes.filter(({ name, state }) => state !== 'online' && !begun.has(name));
  const faults = findings.filter(isFault);
  // Any upgrade may restart Corosync, or ask for a reboot.
  const first = upgrades[0]?.node ?? '';
  if (away.length === 0 && faults.length === 0) return obstaclesTo('shutdown', first, config, status);
  return [
    fault('upgrade/not-well', {
      message: `Upgrade not started: ${away.length === 0 ? 'the cluster is not healthy' : away.map(({ name, state }) => `${name} is ${state === 'standby' ? 'in standby' : state}`).join(', ')}. Nothing was changed.`,
      remedy: `To see how to fix this: relais status${fileWord(config.file)}`,
    }),
    ...faults,
  ];
};

interface UpgradeOptions {
  readonly waitMs?: number;
  /** `as predicted`: stop before a standby that could not be predicted and that visitors would notice. Default: `yes`. */
  readonly interruptions?: 'yes' | 'as predicted';
}

/** @throws HostError when a node is lost before anything was changed */
export const carryOutUpgrade = async (
  config: ClusterConfig,
  { waitMs = 0, interruptions = 'yes' }: UpgradeOptions,
  context: ActionContext,
): Promise<UpgradeEnd> => {
  await using open = hostsOnDemand(config, context);
  const { hosts } = open;
  const askPage = context.askPage ?? pageAsker();
  const lock = await lockReached(hosts, config, { doing: 'upgrade', waitMs }, context);
  if (!('release' in lock)) return context.signal.aborted ? { kind: 'interrupted' } : { kind: 'locked', by: lock };
  try {
    const result = await context.follow(
      stream(async (report) => {
        const before = await lookAgain({ config, hosts, askPage });
        return await upgradeAll({ config, before, hosts, report, askPage }, interruptions, context);
      }),
    );
    return { kind: 'carried out', result };
  } finally {
    context.leaves?.(undefined);
    await lock.release();
  }
};

const askEveryMs = 100;

const upgradeAll = async (
  on: WorkContext,
  interruptions: UpgradeOptions['interruptions'],
  context: ActionContext,
): Promise<UpgradeResult> => {
  const began = performance.now();
  const visitors = await watchVisitors(on.config, { everyMs: askEveryMs, askPage: askBehindPassword(on) });
  let nodes: readonly UpgradedNode[] = [];
  const costs = countMoveCosts(on);
  const ended = await outcomeOf(
    async () => {
      const found = await upgradables(on, on.before, context);
      const [unfit] = found.length === 0 ? [] : checkCluster(on.config, on.before, found);
      if (unfit !== undefined) throw new StepFailed(unfit);
      nodes = found.map(({ node, packages }) => ({ node, packages, outcome: 'not reached' }));
      const told = (node: string, outcome: UpgradedNode['outcome']): void => {
        nodes = nodes.map((each) => (each.node === node ? { ...each, outcome } : each));
      };
      for (const each of found) {
        context.signal.throwIfAborted();
        // While one node was in standby, Pacemaker could not simulate the standby of another.
        const isForetold = found[0]?.upgrade !== 'begun' || each.upgrade === 'begun';
        if (!isForetold && interruptions === 'as predicted') await mustGoUnnoticed(each.node, on, context);
        told(each.node, 'unfinished');
        await inDowntime(each.node, on, async () => told(each.node, await upgradeNode(each, costs.context, context)));
      }
    },
    on.config,
    context,
  );
  const now = await lookAgain(on);
  return {
    ...{ nodes, ...ended, visitors: await visitors.end(), verdict: now.verdict, headline: now.headline },
    ...costs.sum(),
    ...(await unservedSince(began, on.hosts, now)),
    elapsedMs: Math.round(performance.now() - began),
  };
};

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

/** Keeps the node in standby until its upgrade and reboot are done. Throws when the cluster is not healthy afterwards, so that the next node is not changed. */
const upgradeNode = async (
  found: Upgradable,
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
  if (found.packages.length > 0) await upgradePackages(host, found, on);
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
  await resumeNode(node, on);
  await untilWell(on, context);
  await untilCaughtUp(node, on, context);
  await mustRun(host, clearMark);
  return isRebooted ? 'upgraded and rebooted' : 'upgraded';
};
