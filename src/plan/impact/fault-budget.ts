/** The longest allowed interruption for each kind of fault, computed from `failover` in the file, and from what the service's programs write. */
import type { ClusterConfig, FailoverConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { enginesOf } from '../../subjects/database-engines.ts';

export interface Budget {
  /** The longest time without a page, in ms. */
  readonly gapMs: number;
  /** Allowed number of failed requests. `in the gap`: all requests during the gap, and no others. */
  readonly failedRequests: number | 'in the gap';
}

/** Visitors wait that long at most until the other node has the last files (docs/uploads.md), or until requests have ended in another place. */
const filesMs = 3000;

/** The figures of the file, with the time in which files and databases are handed over before the address. */
export const limitsOf = (
  config: Pick<ClusterConfig, 'failover' | 'services'>,
  {
    sync = [],
    mirrored = [],
    databases = [],
    address,
  }: Pick<ServiceConfig, 'sync' | 'mirrored' | 'databases'> & Partial<Pick<ServiceConfig, 'address'>>,
): FailoverConfig => {
  const used = enginesOf(config).filter(({ name }) => databases.some(({ engine }) => engine === name));
  const handOverMs = Math.max(0, ...used.map((engine) => engine.handOverMs ?? engine.regroupMs ?? 0));
  const { failover } = config;
  return {
    ...failover,
    budgetPlannedMs:
      failover.budgetPlannedMs +
      (sync.length + mirrored.length === 0 && address?.door === undefined ? 0 : filesMs) +
      handOverMs,
  };
};

/** The client of a drill gives up after that time. Browsers are more patient. */
export const requestTimeoutMs = 2000;

/** Both nodes are healthy. The kernel repeats requests that arrive during the move, so none fails. */
const plannedMove = ({ budgetPlannedMs }: FailoverConfig): Budget => ({
  gapMs: budgetPlannedMs,
  failedRequests: budgetPlannedMs > requestTimeoutMs ? 'in the gap' : 0,
});

/** The other nodes have to detect the loss and agree on it. */
const nodeLost = ({ budgetNodeLostMs }: FailoverConfig): Budget => ({
  gapMs: budgetNodeLostMs,
  failedRequests: 'in the gap',
});

/** What a page may be away for at most after each fault, by the name of the drill that causes it. The least severe is first. */
export const faultBudgets = {
  standby: plannedMove,
  'stop-cluster': plannedMove,
  // The address is checked every 2 s, and restored within a second.
  'network-restart': () => ({ gapMs: 3000, failedRequests: 'in the gap' }),
  // The next health check detects it, and the address or the server is back within half a second.
  'kill-server': ({ monitorMs }) => ({ gapMs: monitorMs + 500, failedRequests: 'in the gap' }),
  // The health check that times out may have started one interval after the fault.
  'freeze-server': ({ monitorMs }) => ({ gapMs: 2 * monitorMs + 1000, failedRequests: 'in the gap' }),
  // Detection takes as long as for a server that hangs.
  'error-page': ({ monitorMs }) => ({ gapMs: 2 * monitorMs + 1000, failedRequests: 'in the gap' }),
  'kill-corosync': nodeLost,
  // The address is checked every 2 s.
  'stuck-address': (failover) => ({ ...nodeLost(failover), gapMs: nodeLost(failover).gapMs + 2000 }),
  'power-off': nodeLost,
  'freeze-node': nodeLost,
  'pull-cable': nodeLost,
  isolate: nodeLost,
} satisfies Readonly<Record<string, (failover: FailoverConfig) => Budget>>;

/**
 * The return of a node is a planned move between two healthy nodes. But it can happen at any moment, so it may interrupt one open
 * request.
 */
export const wayBack = (failover: FailoverConfig): Budget => {
  const { gapMs, failedRequests } = plannedMove(failover);
  return { gapMs, failedRequests: failedRequests === 0 ? 1 : failedRequests };
};

/** Prints a duration: `0.3 s`, `5.5 s`, `24 s`. */
export const printMs = (ms: number): string => {
  const digits = ms < 1000 ? 100 : 10;
  return `${Math.round((ms / 1000) * digits) / digits} s`;
};
