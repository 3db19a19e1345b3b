/**
 * A page that is late on all nodes is no reason to refuse a move. But the node with the visitors reports it last: see
 * relais/websites/health/other_nodes.py. Until then it looks better than the others, and Pacemaker would bring the address back to it.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { ClusterStatus } from '../../work/status/cluster-status.ts';

/** A busy node excuses a late page for 30 seconds. */
const [mostLooks, pauseMs] = [15, 3000];

/** Returns the first status in which the nodes agree about a late page; the last one if they never do. */
export const untilNodesAgree = async (
  look: () => Promise<ClusterStatus>,
  signal: AbortSignal,
): Promise<ClusterStatus> => {
  for (let looks = 1; ; looks++) {
    const status = await look();
    if (looks === mostLooks || !isAboutToReport(status)) return status;
    await pause(pauseMs, undefined, { signal });
  }
};

/** Whether visitors wait for a page that only nodes without visitors have reported. */
const isAboutToReport = ({ findings, services }: ClusterStatus): boolean => {
  const silent = findings.flatMap(({ code, host = '' }) => (code === 'status/instance-silent' ? [host] : []));
  return (
    findings.some(({ code }) => code === 'status/late-page') &&
    silent.length > 0 &&
    services.some(({ carriers }) => carriers.some((node) => !silent.includes(node)))
  );
};
