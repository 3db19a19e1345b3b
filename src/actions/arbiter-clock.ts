/** Reads the arbiter's clock for a status. The nodes report whether it votes, so a failed login is no finding. */
import { setTimeout as pass } from 'node:timers/promises';
import { arbiterHost, type ClusterConfig } from '../config/cluster-config.ts';
import { HostError } from '../hosts/host.ts';
import { askClockOffset, type ClockOffset } from '../work/clock-offset.ts';
import type { ActionEnvironment } from './action-context.ts';
import { machinesOf } from './open-arbiter.ts';
import { hostsOnDemand } from './open-hosts.ts';

interface ArbiterClock extends AsyncDisposable {
  readonly ask: (nodesAnswered: Promise<unknown>) => Promise<ClockOffset | undefined>;
}

/** The arbiter has as long as the nodes take, and at least this. */
const leastWaitMs = 1500;

/** `status --watch` must not repeat a refused login until fail2ban locks the admin out. */
const retryAfterMs = 600_000;

export const openArbiterClock = (config: ClusterConfig, context: ActionEnvironment): ArbiterClock => {
  const open = hostsOnDemand({ ...config, nodes: machinesOf(config).slice(config.nodes.length) }, context);
  const host = open.hosts.get(arbiterHost);
  let nextTryMs = 0;
  const ask: ArbiterClock['ask'] = async (nodesAnswered) => {
    if (host === undefined || performance.now() < nextTryMs) return undefined;
    const tooLate = new AbortController();
    let isDone = false;
    void Promise.allSettled([nodesAnswered, pass(leastWaitMs, undefined, { ref: false })]).then(
      () => isDone || tooLate.abort(),
    );
    try {
      return await askClockOffset(host, { signal: AbortSignal.any([context.signal, tooLate.signal]) });
    } catch (error) {
      if (!(error instanceof HostError)) throw error;
      nextTryMs = performance.now() + retryAfterMs;
      return undefined;
    } finally {
      isDone = true;
    }
  };
  return { ask, [Symbol.asyncDispose]: open[Symbol.asyncDispose] };
};
