/** One copy from a node to another. */
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import type { Host } from '../../hosts/host.ts';
import type { Report } from '../../progress/progress.ts';

export interface OpenNode extends NodeConfig {
  readonly host: Host;
}

export interface Levelling {
  readonly config: ClusterConfig;
  readonly source: OpenNode;
  readonly target: OpenNode;
  /** Paths, packages and the word `firewall`. Empty: everything. */
  readonly only: readonly string[];
  /** The target is not in the cluster yet. */
  readonly isNew: boolean;
  /** Opens a new connection to the target. @throws HostError */
  readonly logInAgain: () => Promise<Host>;
  readonly report: Report;
  readonly signal: AbortSignal;
}
