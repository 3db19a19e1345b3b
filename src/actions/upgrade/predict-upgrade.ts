/** Finds what `relais upgrade` would do, and whether the cluster allows it. */
import { fileWord } from '../../command/quote.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault, isFault } from '../../diagnostic/diagnostic.ts';
import { releasesDiffer, releaseUnfinished } from '../../facts/releases.ts';
import { HostError } from '../../hosts/host.ts';
import type { Effect } from '../../plan/impact/impact.ts';
import { onceItLasts, stream } from '../../progress/progress.ts';
import { StepFailed } from '../../progress/run-step.ts';
import type { ClusterStatus } from '../../work/status/cluster-status.ts';
import { obstaclesTo } from '../../work/status/take-away.ts';
import type { ActionContext } from '../action-context.ts';
import { hostFault, hostsOnDemand } from '../open-hosts.ts';
import { pageAsker } from '../page-asker.ts';
import { lookAndPredict } from '../planned-work/planned-work.ts';
import { hostOf, lookAgain, type WorkContext } from '../planned-work/work-step.ts';
import { lookAtArbiter } from './arbiter.ts';
import { hasWorkInPlace } from './data-changes.ts';
import { lookForUpgrades, type Upgradable } from './upgrade-node.ts';

export type UpgradePrediction =
  /** Nodes that need an upgrade, in the order in which they get it. */
  | {
      readonly kind: 'fit';
      readonly nodes: readonly Upgradable[];
      /** The packages of the cluster that have a newer version on the arbiter. */
      readonly arbiter: readonly string[];
      /** Interruptions for visitors when services leave each node. */
      readonly interruptions: readonly Effect[];
    }
  | { readonly kind: 'refused'; readonly diagnostics: readonly Diagnostic[] }
  | { readonly kind: 'interrupted' };

/** Asks apt for upgrades on all nodes, and simulates each standby with Pacemaker. Changes only apt's package lists. */
export const predictUpgrade = async (
  config: ClusterConfig,
  { keepArbiter }: { readonly keepArbiter?: true },
  context: ActionContext,
): Promise<UpgradePrediction> => {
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
          const [nodes, arbiter] = await Promise.all([
            upgradables({ config, hosts }, before, 'new', context),
            keepArbiter ? [] : lookAtArbiter(config, context),
          ]);
          const unfit = nodes.length + arbiter.length === 0 ? [] : checkCluster(config, before, nodes);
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
          const last = nodes.at(-1);
          if (last && hasWorkInPlace(last) && nodes.some(({ changes }) => changes.length > 0))
            interruptions.push({ of: 'cluster', name: 'the sites with programs', effect: 'interrupted', says: [] });
          return context.signal.aborted ? { kind: 'interrupted' } : { kind: 'fit', nodes, arbiter, interruptions };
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
export const upgradables = async (
  { config, hosts }: Pick<WorkContext, 'config' | 'hosts'>,
  { services }: ClusterStatus,
  lists: 'new' | 'known',
  { signal }: ActionContext,
): Promise<readonly Upgradable[]> => {
  const found = await Promise.all(
    config.nodes.map(({ name }) => lookForUpgrades(hostOf({ hosts }, name), config, lists, signal)),
  );
  const served = (node: string): number => services.filter(({ carriers }) => carriers.includes(node)).length;
  return found
    .filter(
      ({ packages, reboot, upgrade, outdated, isClosed }) =>
        packages.length + outdated.length > 0 || reboot === 'needed' || upgrade === 'begun' || isClosed,
    )
    .toSorted(
      (one, other) =>
        Number(other.upgrade === 'begun') - Number(one.upgrade === 'begun') || served(one.node) - served(other.node),
    );
};

/** Requires all nodes to be online, except one that an earlier upgrade left in standby. */
export const checkCluster = (
  config: ClusterConfig,
  status: ClusterStatus,
  upgrades: readonly Upgradable[],
): readonly Diagnostic[] => {
  const { nodes, findings } = status;
  // Only the rest of the upgrade brings its sites back.
  if (upgrades.some(({ isClosed }) => isClosed)) return [];
  const begun = new Set(upgrades.flatMap(({ node, upgrade }) => (upgrade === 'begun' ? [node] : [])));
  const away = nodes.filter(({ name, state }) => state !== 'online' && !begun.has(name));
  const faults = findings.filter(isFault);
  // Any upgrade may restart Corosync, or ask for a reboot.
  const first = upgrades[0]?.node ?? '';
  if (away.length === 0 && faults.length === 0) return first ? obstaclesTo('shutdown', first, config, status) : [];
  return [
    fault('upgrade/not-well', {
      message: `Upgrade not started: ${away.length === 0 ? 'the cluster is not healthy' : away.map(({ name, state }) => `${name} is ${state === 'standby' ? 'in standby' : state}`).join(', ')}. Nothing was changed.`,
      remedy: `To see how to fix this: relais status${fileWord(config.file)}`,
    }),
    ...faults,
  ];
};
