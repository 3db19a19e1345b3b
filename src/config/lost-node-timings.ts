/** How long the arbiter and the watchdogs wait for a lost node. Both follow from the timings of Corosync. */
import type { ClusterConfig, FailoverConfig } from './cluster-config.ts';

interface DeviceTimings {
  /** The nodes send a heartbeat every 0.8 × this time. corosync-qnetd counts a node as lost after 1.5 × that interval. */
  readonly timeoutMs: number;
  /** How long Corosync waits for the arbiter's vote when a node is lost. */
  readonly syncTimeoutMs: number;
}

/**
 * The timeout equals the token, so that the arbiter and the other nodes detect a lost node at the same time. The minimum is 1250 ms, because
 * corosync-qnetd accepts no heartbeat below 1000 ms. The maximum is 3000 ms, so that the arbiter has detected a dead node (1.2 × timeout) before
 * Corosync stops waiting for its vote after 4000 ms. sbd does not trust a device whose sync_timeout is not below the 5 s of its watchdog.
 */
export const deviceTimings = ({ tokenMs }: Pick<FailoverConfig, 'tokenMs'>): DeviceTimings => ({
  timeoutMs: Math.min(3000, Math.max(1250, tokenMs)),
  syncTimeoutMs: 4000,
});

export interface WatchdogTimings {
  /** SBD_WATCHDOG_TIMEOUT: how long the watchdog waits for a signal of sbd before it resets the machine. */
  readonly watchdogS: number;
  /** stonith-watchdog-timeout: after this time, the other nodes assume that a lost node was reset. pacemaker-controld(7) */
  readonly lostNodeS: number;
  /** SBD_DELAY_START: how long a node that has booted waits before it starts Pacemaker. */
  readonly startDelayS: number;
}

interface Timed {
  readonly failover: Pick<FailoverConfig, 'tokenMs' | 'consensusMs'>;
  readonly pacemaker?: ClusterConfig['pacemaker'];
}

/** sbd counts a daemon of the cluster as lost after 3 s of silence (its -I) and a cycle of 1 s, both rounded up. */
const unheardS = 5;

/**
 * - sbd does not trust a quorum device whose sync_timeout is above that of the watchdog ("quorum using qdevice is distrusted"). Pacemaker then does not start.
 * - A lost node knows after sync_timeout at the latest that it has no quorum. sbd then feeds its watchdog for `unheardS` more. The other nodes start to count
 *   when they have the arbiter's vote.
 * - A node that boots within seconds would be a member again too early: Pacemaker stops on a node that was "allegedly just fenced".
 */
export const watchdogTimings = ({ failover, pacemaker }: Timed): WatchdogTimings => {
  const { timeoutMs, syncTimeoutMs } = deviceTimings(failover);
  const watchdogS = Math.max(5, Math.floor((syncTimeoutOf(pacemaker) ?? syncTimeoutMs) / 1000) + 1);
  const lostNodeS = 2 * watchdogS + unheardS;
  // Includes one second for Pacemaker's decision.
  const noticedS = 1 + Math.ceil((failover.tokenMs + failover.consensusMs + 1.2 * timeoutMs) / 1000);
  return { watchdogS, lostNodeS, startDelayS: lostNodeS + noticedS };
};

/** Returns the value under corosync: in the file. */
const syncTimeoutOf = (pacemaker: ClusterConfig['pacemaker']): number | undefined => {
  const given = ['quorum', 'device', 'sync_timeout'].reduce<unknown>(
    (value, key) =>
      typeof value === 'object' && value !== null ? (value as Readonly<Record<string, unknown>>)[key] : undefined,
    pacemaker?.corosync?.whole,
  );
  return typeof given === 'string' && /^\d+$/.test(given) ? Number(given) : undefined;
};
