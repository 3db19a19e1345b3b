/** Waits for a cluster that matches the file but does not serve everything yet, for example after a reboot. */
import type { Diagnostic } from '../diagnostic/diagnostic.ts';
import { settleStep } from '../plan/settle-step.ts';
import type { ClusterStatus } from '../work/status/cluster-status.ts';
import { settle } from '../work/steps/settle.ts';
import type { ActionEnvironment } from './action-context.ts';
import { hostFault } from './open-hosts.ts';
import { pageAsker } from './page-asker.ts';
import type { ClusterSnapshot } from './plan.ts';

/** A node joins some seconds after its boot, and Pacemaker needs up to 20 s to choose its DC (dc-deadtime). */
const mostWaitMs = 30_000;

type LookedAt = Pick<ClusterSnapshot, 'config' | 'hosts'> & { readonly before?: Pick<ClusterStatus, 'findings'> };

/**
 * Waits until the cluster is healthy, can't become healthy without help, or half a minute is over.
 * @param onLine receives what it waits for
 * @returns why the cluster is not healthy
 */
export const awaitWell = async (
  { config, hosts, before }: LookedAt,
  onLine: (line: string) => void,
  context: ActionEnvironment,
): Promise<Diagnostic | undefined> => {
  const step = settleStep(config);
  return await settle(
    step,
    { kind: 'settle' },
    {
      config,
      hosts,
      archiveOf: () => {
        throw new Error('Nothing is brought here.');
      },
      askPage: context.askPage ?? pageAsker(),
      signal: context.signal,
      mostWaitMs,
      known: before?.findings ?? [],
      explain: (error) => hostFault(error, config.nodes),
      onNotice: () => {},
      onLine,
    },
  );
};
