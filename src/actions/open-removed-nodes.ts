/** Opens the nodes that were removed from the file, to stop the cluster on them. */

import path from 'node:path';
import type { ClusterConfig, NodeConfig, SshConfig } from '../config/cluster-config.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import type { Host, HostError, HostErrorReason } from '../hosts/host.ts';
import { openHosts } from '../hosts/open-hosts.ts';
import type { RemovedNode } from '../plan/removed-members.ts';
import { askHosts, mergeHistory, readRecord } from '../work/history/list-history.ts';
import type { ActionEnvironment } from './action-context.ts';
import { hostFault } from './open-hosts.ts';
import { specOfText } from './read-config.ts';

export interface OpenRemovedNodes {
  /** Open hosts by name, without those that can't be reached. */
  readonly hosts: ReadonlyMap<string, Host>;
  readonly nodes: readonly RemovedNodeLogin[];
  /** Faults when a removed node may still be running. */
  readonly diagnostics: readonly Diagnostic[];
  readonly close: () => Promise<void>;
}

interface RemovedNodeLogin {
  readonly name: string;
  readonly address: string;
  readonly ssh: SshConfig;
}

const nobody: OpenRemovedNodes = { hosts: new Map(), nodes: [], diagnostics: [], close: async () => {} };

/** @param hosts of the file */
export const openRemovedNodes = async (
  removedNodes: readonly RemovedNode[],
  config: ClusterConfig,
  hosts: ReadonlyMap<string, Host>,
  context: ActionEnvironment,
): Promise<OpenRemovedNodes> => {
  if (removedNodes.length === 0) return nobody;
  const former = await formerLogins(removedNodes, config, hosts, context);
  const logins = (
    await Promise.all(removedNodes.map((node) => loginOf(node, former.get(node.name), config.file, context)))
  ).flat();
  const {
    hosts: open,
    unreachable,
    close,
  } = await openHosts(logins, {
    signal: context.signal,
    startHost: context.startHost,
  });
  return {
    hosts: open,
    nodes: logins.filter(({ name }) => open.has(name)),
    diagnostics: checkRemovedNodesAreOff(
      // A node that has already left the cluster need not be stopped.
      unreachable.filter(({ host }) =>
        removedNodes.some(({ name, address }) => name === host && address !== undefined),
      ),
      logins,
      config,
    ),
    close,
  };
};

/** Uses the login from the last file that had the node. Without one, uses its Corosync address and the defaults of ssh. */
const loginOf = async (
  { name, address }: RemovedNode,
  former: Pick<RemovedNodeLogin, 'address' | 'ssh'> | undefined,
  file: string,
  { cwd, labs }: ActionEnvironment,
): Promise<readonly RemovedNodeLogin[]> => {
  const known = address ?? former?.address;
  if (known === undefined) return [];
  const ofLab = await labs?.loginTo(known, path.resolve(cwd, file));
  return [{ name, address: known, ssh: { host: known, ...ofLab, ...former?.ssh } }];
};

/** Older logins are probably outdated. */
const mostRead = 20;

/** Searches the history for the logins of removed nodes. @throws HostError when a host is lost */
export const formerLogins = async (
  wanted: readonly { readonly name: string }[],
  { cluster, file }: ClusterConfig,
  hosts: ReadonlyMap<string, Host>,
  context: ActionEnvironment,
): Promise<ReadonlyMap<string, NodeConfig>> => {
  const found = new Map<string, NodeConfig>();
  for (const entry of mergeHistory(await askHosts(hosts)).slice(0, mostRead)) {
    const missing = wanted.filter(({ name }) => !found.has(name));
    if (missing.length === 0) break;
    const then = await specOfText((await readRecord(entry, hosts)).file, file, context);
    if (then?.cluster !== cluster) continue;
    for (const node of then.nodes) if (missing.some(({ name }) => name === node.name)) found.set(node.name, node);
  }
  return found;
};

/**
 * Reasons that count as "off". A closed port is how an admin says that another machine has the address now. The cluster itself reports
 * a removed node that is still a member.
 */
const nothingThere: readonly HostErrorReason[] = ['unreachable', 'connection-refused', 'name-unknown', 'cancelled'];

/** @param failures of the removed nodes @param logins that were tried */
export const checkRemovedNodesAreOff = (
  failures: readonly HostError[],
  logins: readonly RemovedNodeLogin[],
  config: ClusterConfig,
): readonly Diagnostic[] =>
  failures
    .filter(({ reason }) => !nothingThere.includes(reason))
    .flatMap((error) => {
      const login = logins.find(({ name }) => name === error.host);
      return [
        hostFault(error, login ? [{ ...login, place: config.place }] : []),
        notGone(error.host, login?.ssh.host ?? error.host, config),
      ];
    });

const notGone = (name: string, host: string, config: ClusterConfig): Diagnostic =>
  fault('plan/removed-node-not-off', {
    message: `${name} was removed from ${config.file}, so relais has to stop the cluster on it. A machine answers there, but relais can't log in.`,
    remedy: `Fix the login problem above, or switch the machine off. Then run the same command again. If another machine has this address now, make ssh fail for this apply: write "Host ${host}" with "Port 9" into ~/.ssh/config.`,
    host: name,
    place: config.place,
  });
