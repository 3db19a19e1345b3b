/** Reads the state of the cluster, from its nodes and as a visitor. */
import { setTimeout as pass } from 'node:timers/promises';
import type { ClusterConfig } from '../config/cluster-config.ts';
import type { Diagnostic } from '../diagnostic/diagnostic.ts';
import type { ClusterStatus } from '../work/status/cluster-status.ts';
import { limitsFor, observeStatus } from '../work/status/observe-status.ts';
import type { ActionEnvironment } from './action-context.ts';
import { openArbiterClock } from './arbiter-clock.ts';
import { hostFault, hostsOnDemand } from './open-hosts.ts';
import { type PageAsker, pageAsker } from './page-asker.ts';

interface StatusOptions {
  /** After this time, a silent node counts as not reached, and one that has let relais log in after three times as long. Default: 10000, and more for a slow node. */
  readonly limitMs?: number;
  /** Requests a page as a visitor does; default: from this machine. */
  readonly askPage?: PageAsker;
  /** `confirmed`, the default: report RED only when a second check finds it, too. `first`: report it immediately, for callers that check again anyway. */
  readonly red?: 'confirmed' | 'first';
}

interface WatchOptions extends StatusOptions {
  /** Interval between checks; default: 2000. */
  readonly everyMs?: number;
}

const usualLimitMs = 10_000;

const pageTimeoutMs = 1500;

/** Enough time for a killed daemon to restart, or for an address to move. */
const secondLookMs = 1500;

/** Reads the status once. @returns undefined when the action was aborted */
export const readStatus = async (
  config: ClusterConfig,
  wishes: StatusOptions,
  context: ActionEnvironment,
): Promise<ClusterStatus | undefined> => {
  for await (const status of watchStatus(config, wishes, context)) return status;
  return undefined;
};

/** Reads the status repeatedly on the same connections, until the caller stops iterating or the action is aborted. */
export async function* watchStatus(
  config: ClusterConfig,
  { everyMs = 2000, limitMs, askPage, red = 'confirmed' }: WatchOptions,
  context: ActionEnvironment,
): AsyncGenerator<ClusterStatus, void, void> {
  const { signal } = context;
  const patience = Math.max(1, (limitMs ?? 0) / usualLimitMs);
  await using open = hostsOnDemand(config, context, patience);
  let wasRed = red === 'first';
  await using arbiterClock = openArbiterClock(config, context);
  for (;;) {
    const status = await observeStatus(config, open.hosts, {
      askPage: askPage ?? pageAsker(patience * pageTimeoutMs),
      explain: (error) => hostFault(error, config.nodes),
      limits: { ...limitsFor(limitMs ?? usualLimitMs), isFixed: limitMs !== undefined },
      signal,
      askArbiterClock: arbiterClock.ask,
    }).catch((error: unknown) => {
      if (signal.aborted) return undefined;
      throw error;
    });
    if (status === undefined || signal.aborted) return;
    // Without any reachable node, a second check would show nothing new.
    const isDoubtful = status.verdict === 'red' && !wasRed && status.viewOf !== undefined;
    wasRed = red === 'first' || status.verdict === 'red';
    if (isDoubtful) {
      await pass(secondLookMs, undefined, { signal }).catch(() => {});
      continue;
    }
    yield { ...status, findings: status.findings.map((finding) => adviseToWait(finding, status.workUnderWay)) };
    await pass(everyMs, undefined, { signal }).catch(() => {});
    if (signal.aborted) return;
  }
}

/** While an apply is running, a second one would only wait for it. Other advice is kept, because the apply may need it. */
export const adviseToWait = (finding: Diagnostic, work: ClusterStatus['workUnderWay']): Diagnostic =>
  work?.doing === 'apply' && /^[^.]*\brelais apply\b[^.]*\.?$/.test(finding.remedy.replaceAll('relais.yaml', ''))
    ? { ...finding, remedy: 'Wait until the running apply has finished. Then check again: relais status' }
    : finding;
