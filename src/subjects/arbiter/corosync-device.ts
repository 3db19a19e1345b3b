/** The section of corosync.conf with which the nodes ask the arbiter: corosync-qdevice(8), corosync-qnetd(8). */

import type { ClusterConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { deviceTimings } from '../../config/lost-node-timings.ts';
import { type CorosyncSection, section } from '../../formats/corosync/conf.ts';

/** @param ids the nodeid of each node, by its name. */
export const arbiterDevice = (
  { arbiter, failover, services }: ClusterConfig,
  ids: ReadonlyMap<string, number>,
): readonly CorosyncSection[] => {
  if (arbiter === undefined) return [];
  const { timeoutMs, syncTimeoutMs } = deviceTimings(failover);
  const preferred = ids.get(services.find(({ prefer }) => prefer !== undefined)?.prefer ?? '');
  // Decides if both halves serve, or none. By default, the half with the lowest nodeid wins.
  const breaksTie = preferred !== undefined && preferred !== Math.min(...ids.values());
  return [
    section(
      'device',
      { model: 'net', votes: '1', timeout: String(timeoutMs), sync_timeout: String(syncTimeoutMs) },
      section('net', {
        // By default, it would also connect to a server without TLS, which could be any machine.
        tls: 'required',
        host: arbiter.address,
        algorithm: 'ffsplit',
        ...(breaksTie ? { tie_breaker: String(preferred) } : {}),
      }),
      ...services.slice(0, 1).map(whoeverServes),
    ),
  ];
};

/**
 * The half that serves continues, and the other one stops: corosync-qnetd compares the result of this command before it breaks a tie. Each node runs it when
 * another node is lost or returns. It succeeds on the node with the address. With several services, the first one counts, because only one node can have it.
 */
const whoeverServes = ({ address }: ServiceConfig): CorosyncSection =>
  section('heuristics', {
    mode: 'sync',
    // corosync-qdevice splits it into words and starts no shell. ip(8) also succeeds if it does not find the address.
    exec_serves: `/bin/sh -c "ip -oneline address show to ${address.ip} | grep -q ."`,
  });
