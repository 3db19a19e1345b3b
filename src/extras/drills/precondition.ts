/** Checks whether a drill is allowed now: on an unhealthy cluster, it would cause an outage. */

import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import type { ClusterStatus } from '../../work/status/cluster-status.ts';
import { obstaclesTo } from '../../work/status/take-away.ts';
import type { Drill, DrillContext } from './drill.ts';

type Permission =
  | { readonly kind: 'granted'; readonly holder: string }
  | { readonly kind: 'refused'; readonly diagnostics: readonly Diagnostic[] };

/** @param client the host that asks for the page */
export const seekPermission = async (
  drill: Drill,
  context: DrillContext,
  status: ClusterStatus,
  client: string,
): Promise<Permission> => {
  const { service } = context;
  const refusals: Diagnostic[] = [];
  const refuse = (code: string, message: string, remedy: string): void => {
    refusals.push(fault(code, { place: service.place, message, remedy }));
  };
  if (status.nodes.some(({ name, address }) => client === name || client === address)) {
    refuse(
      'drill/client-is-node',
      `${client} is a node of the cluster, so it can't measure a fault of the cluster.`,
      'Use another machine in that network: --client [user@]host.',
    );
  }
  const faults = status.findings.filter(({ severity }) => severity === 'error');
  if (faults.length > 0) {
    refuse(
      'drill/not-healthy',
      'The cluster is not healthy, so a drill would be an outage.',
      'Fix the other problems first.',
    );
    refusals.push(...faults);
  }
  const online = status.nodes.filter(({ state, ssh }) => state === 'online' && ssh === 'reached');
  if (online.length < 2 && faults.length === 0) {
    const others = status.nodes
      .filter((node) => !online.includes(node))
      .map(({ name, state }) => `${name} is ${state}`);
    refuse(
      'drill/nobody-to-take-over',
      `No other node could take over: fewer than two nodes are online and reachable by ssh (${others.join(', ')}).`,
      'Bring all nodes back first. To see their problems: `relais status`.',
    );
  }
  const holder = status.services.find(({ name }) => name === service.name)?.carriers[0];
  const node = online.find(({ name }) => name === holder);
  if (node === undefined && refusals.length === 0) {
    refuse('drill/no-holder', `No reachable node holds ${service.address.ip}.`, 'To see the reason: `relais status`.');
  }
  refusals.push(...((await drill.check?.(context, node)) ?? []));
  const unapplied = status.findings.filter(({ code }) => code === 'status/not-applied');
  if (unapplied.length > 0) {
    refuse('drill/not-applied', 'The cluster does not match the file.', 'Apply the file first: relais apply');
    refusals.push(...unapplied);
  }
  const obstacles =
    refusals.length > 0 || holder === undefined ? [] : obstaclesTo(drill.loss, holder, context.config, status);
  if (obstacles.length > 0) {
    refuse(
      'drill/stand-by-cold',
      'The cluster could not take over now, so a drill would be an outage.',
      'Fix the other problems first.',
    );
    refusals.push(...obstacles);
  }
  return refusals.length > 0 || holder === undefined
    ? { kind: 'refused', diagnostics: refusals }
    : { kind: 'granted', holder };
};
