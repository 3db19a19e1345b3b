/** Types of drills. A drill causes a fault while a client measures. Each drill has a line in drill-list.ts. */

import type { ClusterConfig, FailoverConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import type { Host } from '../../hosts/host.ts';
import type { Budget } from '../../plan/impact/fault-budget.ts';
import type { Report } from '../../progress/progress.ts';
import type { NodeStatus } from '../../work/status/cluster-status.ts';
import type { Loss } from '../../work/status/take-away.ts';

export interface Drill {
  readonly name: string;
  /** Names the fault for people who do not know the cluster. */
  readonly title: string;
  /** A few words for the help. */
  readonly summary: string;
  /** Describes the fault, such as `stop the cluster on lan-master`. */
  readonly action: (node: string) => string;
  /** The part of the node that the cluster loses. */
  readonly loss: Loss;
  /** Allowed interruption until the page is back. */
  readonly budget: (failover: FailoverConfig) => Budget;
  /** `another node`: the drill fails when no other node takes over. */
  readonly successor: 'another node' | 'any node';
  /** Sentences about what stays broken when relais ends before the repair, and how to fix it. */
  readonly cleanupHint: string;
  /** Returns why this drill is not possible here; absent when it only needs a healthy cluster. */
  readonly check?: (context: DrillContext, holder: NodeStatus | undefined) => Promise<readonly Diagnostic[]>;
  /** Causes the fault on the node that has the address. @throws StepFailed, HostError */
  readonly inject: (context: DrillContext, node: string) => Promise<void>;
  /** Repairs the fault. Also called when `inject` failed, and again while the earlier state is not restored. */
  readonly restore: (context: DrillContext, node: string) => Promise<void>;
  /** Removes the safety measures of the drill when the earlier state is restored. */
  readonly cleanup: (context: DrillContext, node: string) => Promise<void>;
}

export interface DrillContext {
  readonly config: ClusterConfig;
  readonly service: ServiceConfig;
  /** Hosts by node name. A lost connection is opened again when it is needed. */
  readonly hosts: ReadonlyMap<string, Host>;
  /** Absent outside a lab. */
  readonly switches?: Switches;
  /** Watches the holders of an address from outside the nodes; absent outside a lab. */
  readonly watchHolders?: (ip: string) => Promise<HolderWatch>;
  readonly report: Report;
  /** When aborted, the drill repairs the fault immediately. */
  readonly signal: AbortSignal;
}

/** Faults that a lab can cause from outside a node. */
export interface Switches {
  /** Off: without any warning to the node. On: does not wait for the boot. */
  readonly power: Switch;
  /** The whole network: the node has no link. */
  readonly cable: Switch;
  /** Only Corosync's packets. Visitors and ssh still reach the node. */
  readonly traffic: Switch;
  /** All programs stop, but the kernel runs. */
  readonly processor: Switch;
}

export interface Switch {
  readonly off: (node: string) => Promise<void>;
  readonly on: (node: string) => Promise<void>;
}

/** Check for drills that need a server behind the service. */
export const withServer = async ({ service }: DrillContext): Promise<readonly Diagnostic[]> =>
  service.server === undefined
    ? [
        fault('drill/no-server', {
          place: service.place,
          message: `${service.name} has only an address: relais runs no server for it.`,
          remedy: 'Choose another drill: relais drill --help.',
        }),
      ]
    : [];

/** Watches an address from outside the nodes. */
export interface HolderWatch {
  readonly stop: () => Promise<HoldersSeen>;
}

export interface HoldersSeen {
  /** Longest time in which two hosts had the address. */
  readonly longestOverlapMs: number;
  readonly hosts: readonly string[];
  /** Holders of the address over time, in ms since the epoch by this machine's clock. */
  readonly turns: readonly { readonly atMs: number; readonly hosts: readonly string[] }[];
}
