/** Predicts the impact of a plan on the services, by a simulation with Pacemaker. */

import { preflight } from '../checks/preflight.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import type { Diagnostic } from '../diagnostic/diagnostic.ts';
import type { Host } from '../hosts/host.ts';
import { withExpectations } from '../plan/impact/expectations.ts';
import type { DrilledGaps } from '../plan/impact/expected-gap.ts';
import { impactOf } from '../plan/impact/impact-of.ts';
import { plannedState, predictionQuery } from '../plan/impact/planned-state.ts';
import type { Observed } from '../plan/observed.ts';
import { isEmpty, type Plan } from '../plan/plan.ts';
import type { State } from '../plan/state.ts';
import type { Report } from '../progress/progress.ts';
import { runStep } from '../progress/run-step.ts';
import { predict } from '../work/predict.ts';
import type { ActionEnvironment } from './action-context.ts';
import { drillsOf } from './drill-records.ts';

export interface PredictionInput {
  readonly config: ClusterConfig;
  readonly desired: State;
  readonly observed: Observed;
  readonly hosts: ReadonlyMap<string, Host>;
}

export interface PredictedPlan {
  /** The plan with its impact. */
  readonly plan: Plan;
  readonly diagnostics: readonly Diagnostic[];
}

/** Needs one round trip. @throws HostError when the host is lost */
export const predictImpact = async (
  plan: Plan,
  { config, desired, observed, hosts }: PredictionInput,
  context: ActionEnvironment,
): Promise<PredictedPlan> => {
  if (isEmpty(plan)) return { plan, diagnostics: [] };
  const planned = plannedState(config, desired, observed, plan.steps);
  const [{ predicted, diagnostics }, drilled] = await Promise.all([
    predict(predictionQuery(planned), config, hosts, context.signal),
    drilledGaps(config, context.env),
  ]);
  const impact = impactOf(planned, predicted, drilled);
  const steps = withExpectations(planned, predicted.transition, impact);
  return { plan: { ...plan, steps, impact }, diagnostics };
};

/** Reads the measured interruption of each service from its latest stop-cluster drill, if there was one. */
export const drilledGaps = async (
  config: Parameters<typeof drillsOf>[0],
  env: ActionEnvironment['env'],
): Promise<DrilledGaps> => {
  const gaps = new Map<string, { readonly moveMs: number; readonly backMs?: number; readonly day: string }>();
  for (const { drill, service, startedAt, takeover, back } of await drillsOf(config, env)) {
    const moveMs = takeover?.gapEnded === 'answered' ? takeover.longestGapMs : undefined;
    if (drill !== 'stop-cluster' || service === undefined || typeof moveMs !== 'number') continue;
    // Without a preferred node, the address does not move back.
    const backMs = back?.gapEnded === 'answered' && back.move !== undefined ? back.longestGapMs : undefined;
    gaps.set(service, { moveMs, backMs, day: (startedAt ?? '').slice(0, 10) });
  }
  return gaps;
};

/** Checks the hosts for problems before anything is changed. */
export const runPreflight = async (
  config: ClusterConfig,
  { hosts, desired, arbiter }: Pick<PredictionInput, 'hosts' | 'desired'> & { readonly arbiter?: Host | undefined },
  plan: Plan,
  report: Report,
  context: ActionEnvironment,
): Promise<readonly Diagnostic[]> =>
  runStep(report, { id: 'plan/preflight', title: 'check the nodes for problems' }, () =>
    preflight(config, hosts, [], () => {}, {
      signal: context.signal,
      desired: provesServers(plan) ? desired : undefined,
      opened: openedIn(plan),
      storeHost: arbiter,
    }),
  );

const provesServers = ({ steps }: Plan): boolean => steps.some(({ sources }) => sources !== undefined);

export const openedIn = ({ steps }: Plan): ReadonlySet<string> =>
  new Set(steps.flatMap(({ id, node, wave }) => (id === `${node}/firewall` && wave === 'prepare' ? [node] : [])));
