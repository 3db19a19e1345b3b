/** Finds the machines that an apply adds to a cluster that relais has set up before. */
import type { ClusterConfig } from '../config/cluster-config.ts';
import { ownership } from './corosync-members.ts';
import { namesThere, type Observed } from './observed.ts';

export const newNodes = (
  config: ClusterConfig,
  observed: Observed,
): { readonly members: readonly string[]; readonly added: readonly string[] } => {
  const ownerOf = (node: string) => ownership(observed.get(node)?.corosyncConf ?? '', config.cluster).kind;
  const there = namesThere(config, observed);
  // The record has a CIB once the first apply has ended.
  const members = there.filter((node) => /^(ours|by-hand)$/.test(ownerOf(node)) && observed.get(node)?.applied?.cib);
  const added = there.filter((node) => /^(none|debian-default)$/.test(ownerOf(node)));
  return { members, added: members.length === 0 ? [] : added };
};
