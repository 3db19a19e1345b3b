/** Converts a failover profile to Corosync's timings (see docs/decisions/relais-yaml.md). */
import type { Place } from '../diagnostic/diagnostic.ts';
import type { FailoverConfig } from './cluster-config.ts';
import { parseDuration } from './grammar/grammar.ts';
import { deviceTimings } from './lost-node-timings.ts';
import type { FileContent } from './schema/file-schema.ts';

type Written = NonNullable<FileContent['failover']>;
type Figures = Omit<FailoverConfig, 'budgetNodeLostMs' | 'budgetPlannedMs' | 'place'>;

type Votes = 'of the nodes' | 'with an arbiter';

/** @param votes whether there is an arbiter. @param fencedMs how long fencing a lost node takes before another one takes over. */
export const readFailover = (
  written: Written | undefined,
  nodeCount: number,
  votes: Votes,
  place: Place,
  fencedMs: (figures: Figures) => number = () => 0,
): FailoverConfig => {
  const figures = figuresOf(written ?? 'balanced', nodeCount, votes);
  const budget = typeof written === 'object' ? parseDuration(written.budget ?? '') : undefined;
  return {
    ...figures,
    budgetNodeLostMs:
      budget ??
      budgetOf(figures.tokenMs, figures.consensusMs) +
        (votes === 'of the nodes' ? 0 : decisionMs(figures)) +
        fencedMs(figures),
    budgetPlannedMs: 300,
    place,
  };
};

/** The default of Corosync, which corosync.conf(5) requires for more than two nodes. */
export const consensusOf = (tokenMs: number): number => Math.ceil(1.2 * tokenMs);

/** The loss is detected after token + consensus. Then Pacemaker elects a DC, decides, and starts the address. */
export const budgetOf = (tokenMs: number, consensusMs: number): number => tokenMs + consensusMs + takeoverMs;

/** The arbiter votes for the remaining nodes when it has detected the loss itself: see deviceTimings. */
const decisionMs = (figures: Pick<Figures, 'tokenMs'>): number => Math.round(1.2 * deviceTimings(figures).timeoutMs);

/** Measured by drills on two busy cores. An idle machine needs a third of it. */
const takeoverMs = 1000;

/** With an arbiter, a token that is shorter than its decision is no faster, but healthy nodes may be lost (docs/decisions/arbiter.md). */
const figuresOf = (written: Written, nodeCount: number, votes: Votes): Figures => {
  const isAlone = votes === 'of the nodes';
  switch (written) {
    case 'fast':
      return { profile: 'fast', ...quickLoss(isAlone ? 300 : 1250, nodeCount), monitorMs: 1000 };
    case 'balanced':
      return { profile: 'balanced', ...quickLoss(isAlone ? 1000 : 1500, nodeCount), monitorMs: 5000 };
    case 'patient':
      return { profile: 'patient', tokenMs: 3000, consensusMs: 3600, monitorMs: 10_000 };
    default: {
      const tokenMs = parseDuration(written.token) ?? 0;
      return {
        profile: 'custom',
        tokenMs,
        consensusMs: parseDuration(written.consensus ?? '') ?? consensusOf(tokenMs),
        monitorMs: parseDuration(written.monitor ?? '') ?? 5000,
      };
    }
  }
};

/** With intervals as short as the token, knet would lose healthy links under load. So its pings get their own values. */
const quickLoss = (tokenMs: number, nodeCount: number) => ({
  tokenMs,
  // After a loss, the remaining one of two nodes needs no agreement. corosync accepts a consensus below the token.
  consensusMs: nodeCount <= 2 ? 60 : consensusOf(tokenMs),
  knetPingIntervalMs: 250,
  knetPingTimeoutMs: 1000,
});
