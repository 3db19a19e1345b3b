/** After `relais twin` with a new address, visitors come to the first machine itself until the DNS is changed. Pacemaker does not know them. */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { Effect, Impact } from './impact.ts';
import type { PlannedWork } from './planned-work.ts';

/** For that time, `twin` writes `prefer:` next to the sites that it has taken over. */
export const withFormerAddress = (impact: Impact, work: PlannedWork, { nodes, services }: ClusterConfig): Impact => {
  if (work.kind !== 'standby' && work.kind !== 'reboot') return impact;
  const node = nodes.find(({ name }) => name === work.node);
  const isVisited = services.some(
    ({ prefer, address, server }) =>
      prefer === work.node &&
      address.door === undefined &&
      server?.sites.some(({ replaces }) => replaces !== undefined),
  );
  if (node === undefined || !isVisited) return impact;
  const says = [
    `visitors who still come to ${node.address} get no answer until it is back (if the DNS names the service address, remove prefer:)`,
  ];
  const effect: Effect = { of: 'node', name: node.name, effect: 'interrupted', says };
  return { ...impact, effects: [...impact.effects, effect] };
};
