/** Lists all that the page shows, and how often the nodes are asked for each part. */
import type { ActionContext } from '../../actions/action-context.ts';
import { drillsOf } from '../../actions/drill-records.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { DrillResult } from '../../work/drill-result.ts';
import type { ClusterStatus } from '../../work/status/cluster-status.ts';
import { Feed } from './feed.ts';
import { followStatus } from './follow-status.ts';
import { type Machine, readMachines } from './machines.ts';
import { type Past, readPast } from './marks.ts';
import { fitNodes, type Safety, safetyOf } from './safety.ts';
import { readVisitors, type Visitors } from './visitors.ts';

export interface Live {
  readonly status: ClusterStatus;
  readonly safety: readonly Safety[];
  /** The nodes that could serve visitors. */
  readonly fit: readonly string[];
  /** Newest first. */
  readonly drills: readonly DrillResult[];
}

interface Parts {
  readonly visitors: Visitors;
  readonly past: Past;
  readonly machines: readonly Machine[];
}

export type Dashboard = Parts & { readonly live: Live };

export type DashboardFeed = Feed<Live, Parts>;

export const makeFeed = (config: ClusterConfig, context: ActionContext): DashboardFeed =>
  new Feed<Live, Parts>({
    visitors: { ask: () => readVisitors(config, context), everyMs: 30_000, keyOf: whoAnswers },
    past: {
      ask: () => readPast(config, context),
      everyMs: 600_000,
      keyOf: (live) => whoAnswers(live) + whoServes(live),
    },
    machines: { ask: () => readMachines(config, context), everyMs: 600_000, keyOf: whoAnswers },
  });

const whoAnswers = ({ status }: Live): string => status.nodes.map(({ ssh }) => ssh === 'reached').join();

const whoServes = ({ status: { services, workUnderWay } }: Live): string =>
  JSON.stringify([services.map(({ carriers, holders }) => [carriers, holders]), workUnderWay?.doing]);

const mostDrills = 20;

export async function* followLive(config: ClusterConfig, context: ActionContext): AsyncGenerator<Live, void, void> {
  for await (const status of followStatus(config, context)) {
    const drills = (await drillsOf(config, context.env))
      .filter(({ format }) => format === 'relais.drill/1')
      .slice(-mostDrills)
      .reverse()
      .map(({ details: _details, records: _records, ...result }) => result as DrillResult);
    yield { status, safety: safetyOf(config, status, drills), fit: fitNodes(config, status), drills };
  }
}
