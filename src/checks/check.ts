/** Types of the checks that run before anything is changed. */

import type { ClusterConfig, NodeConfig } from '../config/cluster-config.ts';
import type { Diagnostic } from '../diagnostic/diagnostic.ts';
import type { HostFacts } from '../facts/fact-list.ts';
import type { Link } from '../facts/network.ts';
import type { Host, HostError, RunOptions } from '../hosts/host.ts';
import { sameIp, sameNetwork } from '../net/ip.ts';
import type { AgentLibrary, AgentsSeen } from '../plan/agents/agents-seen.ts';
import type { State } from '../plan/state.ts';

export interface Check {
  /** The check is skipped with fewer reachable nodes; default: 1. */
  readonly leastNodes?: number;
  /** A check that is not for a file is not shown either. Default: it is for all. */
  readonly isFor?: (config: ClusterConfig) => boolean;
  readonly id: string;
  /** Title for progress, such as "clocks agree". */
  readonly title: string;
  /** @returns problems, in the file's order. @throws HostError when a connection is lost */
  readonly run: (input: CheckInput) => readonly Diagnostic[] | Promise<readonly Diagnostic[]>;
}

export interface CheckInput {
  readonly config: ClusterConfig;
  /** Options for commands on the hosts, with the signal that cancels them. */
  readonly options: RunOptions;
  /** Known metadata of the agents in the file; absent when agents are not checked. */
  readonly agents?: AgentsToCheck;
  /** State of the nodes after the apply; absent when it changes no server configuration. */
  readonly desired?: State | undefined;
  /** Present only in `relais check`, if the login has succeeded. */
  readonly arbiter?: Host | undefined;
  /** The same in a plan, too. */
  readonly storeHost?: Host | undefined;
  /** Why the login to the arbiter failed; empty when it succeeded, absent when it was not tried. */
  readonly arbiterAway?: readonly Diagnostic[] | undefined;
  /** Names of nodes whose firewall the plan opens; absent without a plan. */
  readonly opened?: ReadonlySet<string>;
  /** The reachable nodes, in the file's order. */
  readonly nodes: readonly CheckedNode[];
  readonly unreachable: readonly HostError[];
}

export interface AgentsToCheck {
  readonly agents: readonly string[];
  readonly library: AgentLibrary;
  /** @param seen by node name. @param equipped nodes with all packages of the file */
  readonly judge: (
    seen: ReadonlyMap<string, AgentsSeen>,
    equipped: ReadonlySet<string>,
  ) => readonly Diagnostic[] | Promise<readonly Diagnostic[]>;
}

export interface CheckedNode {
  readonly node: NodeConfig;
  readonly host: Host;
  readonly facts: HostFacts;
  /** Metadata of the agents in the file. */
  readonly agents: AgentsSeen;
  /** How far its clock is ahead of this machine's, in ms; undefined when it is unknown. */
  readonly clockAheadMs: number | undefined;
}

/** Finds the interface with this address. */
export const linkWith = (links: readonly Link[], ip: string): Link | undefined =>
  links.find((link) => link.addresses.some((address) => sameIp(address.ip, ip)));

/** Finds the interface in the network of this address, where IPaddr2 would set it. */
export const linkOfNetwork = (links: readonly Link[], ip: string): Link | undefined =>
  links.find(
    (link) =>
      !link.loopback &&
      link.addresses.some((address) => !sameIp(address.ip, ip) && sameNetwork(address.ip, ip, address.prefix)),
  );
