/** Finds the nodes that the cluster still knows, and that are no longer in the file. */
import type { ClusterConfig } from '../config/cluster-config.ts';
import { attributeOf, elementOf, elementsOf } from '../formats/xml/element.ts';
import { parseXml } from '../formats/xml/parse-xml.ts';
import type { FoundCluster } from './compare.ts';
import { corosyncMembers, type Member } from './corosync-members.ts';
import type { Observed } from './observed.ts';

export interface RemovedNode extends Omit<Member, 'address'> {
  /** The address of link 0, if corosync.conf still has it. */
  readonly address?: string;
}

/** Returns the removed members, because an apply must also connect to them. */
export const removedMembers = (
  config: ClusterConfig,
  observed: Observed,
  cluster: FoundCluster,
): readonly RemovedNode[] => {
  const named = new Set(config.nodes.map(({ name }) => name));
  const members = [...cluster.members.values()].filter(({ name }) => !named.has(name));
  const left = leftBehind(config, observed, cluster).filter(({ name }) => members.every((one) => one.name !== name));
  return [...members, ...left];
};

/**
 * Finds nodes that an interrupted apply has left in the cluster. Only if relais wrote corosync.conf, because in others members may have
 * no names.
 */
const leftBehind = (
  config: ClusterConfig,
  observed: Observed,
  { live, owners }: FoundCluster,
): readonly RemovedNode[] => {
  const conf = live && observed.get(live.node)?.corosyncConf;
  if (live === undefined || conf === undefined || owners.get(live.node)?.kind !== 'ours') return [];
  const members = corosyncMembers(conf);
  const named = new Set([...config.nodes, ...members].map(({ name }) => name));
  const ids = new Set(members.map(({ nodeid }) => nodeid));
  const active = new Set(live.state === 'running' ? nodesTakingPart(live.text) : []);
  return live.cib.configuration.nodes.flatMap(({ id, uname = '', type = 'member' }) =>
    type !== 'member' || uname === '' || named.has(uname) || ids.has(Number(id)) || active.has(uname)
      ? []
      : [{ name: uname, nodeid: Number(id) }],
  );
};

/**
 * Returns the names of the nodes that are members of Corosync according to the CIB's status.
 * `in_ccm` is "true", or since 2.1.8 the time of joining. Otherwise it is "false" or "0".
 */
export const nodesTakingPart = (text: string): readonly string[] =>
  elementsOf(elementOf(parseXml(text, 'cib').root, 'status'), 'node_state').flatMap((state) => {
    const uname = attributeOf(state, 'uname');
    return uname !== undefined && /^(?:true|[1-9]\d*)$/.test(attributeOf(state, 'in_ccm') ?? '') ? [uname] : [];
  });
