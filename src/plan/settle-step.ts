/** The last step of every apply. It succeeds only if the cluster is complete and the pages answer. */

import { addressId } from '../config/address-id.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { visitedAt } from '../config/door.ts';
import type { Step } from './step.ts';

/** @param missing names of unreachable nodes, @param leaving names of nodes that are removed from the cluster afterwards. */
export const settleStep = (
  config: ClusterConfig,
  missing: readonly string[] = [],
  leaving: readonly string[] = [],
): Step => ({
  id: 'cluster/settle',
  node: 'cluster',
  wave: 'settle',
  title: `wait until all nodes${missing.length === 0 ? '' : ` except ${missing.join(', ')}`} are online, all resources run and the page answers`,
  action: { kind: 'settle', ...(leaving.length === 0 ? {} : { leaving }) },
  origin: config.place,
});

/** Returns each site and its address, except for services that the plan stops. Returns none if the cluster will have no quorum. */
export const answeringSites = (
  { services }: ClusterConfig,
  steps: readonly Step[],
): readonly { readonly site: string; readonly ip: string }[] => {
  const settle = steps.flatMap(({ action }) => (action.kind === 'settle' ? [action] : []))[0];
  if (settle === undefined || settle.quorum === 'lost') return [];
  return services
    .filter((service) => settle.resting?.includes(addressId(service)) !== true)
    .flatMap(({ address, server }) =>
      (server?.sites ?? []).map(({ serverName }) => ({ site: serverName, ip: visitedAt(address) })),
    );
};
