/** Type of `relais status --output json`: the state of a cluster, as its nodes and a visitor see it. */
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import type { FencingGrade } from '../../plan/impact/fencing-grade.ts';
import type { BackupsStatus } from '../../subjects/database/backups/backups-status.ts';
import type { DatabaseStatus } from '../../subjects/database/database-status.ts';
import type { JobStatus } from '../../subjects/jobs/job-status.ts';
import type { OffsiteStatus } from '../../subjects/offsite/offsite-status.ts';
import type { ProviderName } from '../../subjects/provider-kinds.ts';
import type { VisitorsStatus } from '../../subjects/visitors/visitors-status.ts';
import type { WorkUnderWay } from '../lock/lock-holder.ts';

export interface ClusterStatus {
  readonly format: 'relais.status/1';
  readonly cluster: string;
  readonly verdict: Verdict;
  /** The verdict in a sentence. */
  readonly headline: string;
  /** Whether the file has `notify:`. */
  readonly alerts?: 'set up' | 'nobody';
  /** The node whose view of the cluster is shown; absent when no node answered for the cluster. */
  readonly viewOf?: string;
  /** The relais command that is changing the nodes now, if any. */
  readonly workUnderWay?: WorkUnderWay;
  /** The nodes of the file, in its order; then nodes that only the cluster has. */
  readonly nodes: readonly NodeStatus[];
  readonly quorum?: QuorumStatus;
  /** Absent with a single node, or when no node could report the state of the cluster. */
  readonly fencing?: FencingStatus;
  /** The arbiter; absent when the cluster uses none. */
  readonly arbiter?: ArbiterStatus;
  readonly resources: readonly ResourceStatus[];
  readonly services: readonly ServiceStatus[];
  /** Absent when the file has no database. */
  readonly database?: DatabaseStatus;
  readonly backups?: BackupsStatus;
  /** The same for the second engine of the file. */
  readonly secondDatabase?: DatabaseStatus;
  readonly secondBackups?: BackupsStatus;
  /** Absent when the file has no store for backups. */
  readonly offsite?: OffsiteStatus;
  /** Absent when the file has no jobs. */
  readonly jobs?: readonly JobStatus[];
  /** The last minute of each node that counts its visitors. */
  readonly visitors?: readonly VisitorsStatus[];
  /** The folders that Syncthing copies. Their problems are findings. */
  readonly replicatedFolders?: readonly FolderStatus[];
  /** The folders on mirrored volumes. */
  readonly mirroredFolders?: readonly FolderStatus[];
  /** Problems and risks with their remedies, the worst first. */
  readonly findings: readonly Diagnostic[];
}

/** green: everything in the file works. yellow: visitors are served, but something is wrong. red: visitors are not served, or data is at risk. */
export type Verdict = 'green' | 'yellow' | 'red';

export interface FolderStatus {
  readonly folder: string;
  /** Those that answered, and report that they replicate it. */
  readonly nodes: readonly string[];
}

export interface NodeStatus {
  readonly name: string;
  /** Absent for a node that is not in the file. */
  readonly address?: string;
  /** `reached`, or why ssh could not reach the node. */
  readonly ssh: 'reached' | 'not-asked' | string;
  readonly state: NodeState;
  readonly dc: 'yes' | 'no';
  readonly corosync: UnitState;
  readonly pacemaker: UnitState;
  /** Whether the cluster's daemons start at boot. */
  readonly startsAtBoot: 'yes' | 'no' | 'unknown';
  /** Service addresses on its interfaces. */
  readonly carries: readonly string[];
  /** Corosync links that are down, such as `link 0 to lan-slave`. */
  readonly linksDown: readonly string[];
  /** Hardware addresses of its interfaces, lower case. */
  readonly macs: readonly string[];
  /** Certificates that its servers show to visitors. */
  readonly certificates: readonly CertificateStatus[];
}

export interface CertificateStatus {
  readonly site: string;
  readonly issuer: string;
  readonly names: readonly string[];
  /** ISO 8601. */
  readonly until: string;
  readonly daysLeft: number;
}

/** Pacemaker's terms; `unknown` when no node could report the state. */
export type NodeState =
  'online' | 'standby' | 'maintenance' | 'pending' | 'stopping' | 'offline' | 'unclean' | 'unknown';

/** systemd's ActiveState, or `unknown`. */
export type UnitState = 'active' | 'activating' | 'deactivating' | 'inactive' | 'failed' | 'unknown';

export interface QuorumStatus {
  readonly quorate: 'yes' | 'no';
  readonly votes: number;
  readonly expected: number;
  readonly needed: number;
  /** votequorum's flags, such as 2Node and WaitForAll. */
  readonly flags: readonly string[];
}

/** How well nodes that lose contact are kept from holding one address, by the active configuration. */
export interface FencingStatus extends FencingGrade {
  readonly nodes: readonly {
    readonly node: string;
    /** Ids of the devices that can switch it off. */
    readonly devices: readonly string[];
    /** When `relais drill fence` last switched it off and on; ISO 8601. */
    readonly provenAt?: string;
    /** When `relais drill fence` last failed; absent after a later success. */
    readonly failedAt?: string;
  }[];
}

export interface ArbiterStatus {
  /** As corosync.conf names it. */
  readonly host: string;
  /** State on each reached node that runs Corosync. */
  readonly nodes: readonly {
    readonly node: string;
    readonly state: 'votes' | 'does not vote' | 'not running';
    /** State as corosync-qdevice prints it: Connected, Connecting, Connect failed. */
    readonly said?: string;
  }[];
}

export interface ResourceStatus {
  readonly id: string;
  /** Such as ocf:heartbeat:IPaddr2. */
  readonly agent: string;
  /** The group, clone or bundle it belongs to. */
  readonly within?: string;
  /** Its group and clone, for the labels of ha_cluster_exporter. */
  readonly group?: string;
  readonly clone?: string;
  /** The nodes where it is active, with its role (Started, Promoted, Unpromoted, Starting, Stopping) and trouble there. */
  readonly active: readonly {
    readonly node: string;
    readonly role: string;
    readonly trouble?: ResourceStatus['trouble'];
  }[];
  readonly management: 'managed' | 'unmanaged';
  /** Absent when it is healthy. */
  readonly trouble?: 'failed' | 'blocked' | 'orphaned' | 'disabled';
  /** A running operation, such as Starting or Monitoring. */
  readonly pending?: string;
  /** `unmanaged`: not in the file, so relais does not change it. */
  readonly owner?: 'unmanaged';
}

export interface ServiceStatus {
  readonly name: string;
  readonly address: string;
  /** Nodes that hold its addresses according to Pacemaker. */
  readonly holders: readonly string[];
  /** Nodes that have the address on an interface. */
  readonly carriers: readonly string[];
  /** Further addresses that move with it. */
  readonly moreAddresses: readonly { readonly address: string; readonly carriers: readonly string[] }[];
  readonly prefer?: string;
  /** Its addresses that a provider of rented servers moves, as the provider reports them. */
  readonly routed?: readonly RoutedAddress[];
  /** One for each site at each address. */
  readonly pages: readonly PageStatus[];
  /** For nodes in two places, whose `address` is in the tunnel: where visitors come, for people. */
  readonly visitedAt?: string;
  /** For those nodes: the first page at each address of each node. */
  readonly doors?: readonly DoorStatus[];
}

export interface DoorStatus {
  readonly node: string;
  readonly address: string;
  readonly answer: PageAnswer;
}

export interface RoutedAddress {
  readonly address: string;
  /** As under `providers` in the file. */
  readonly provider: ProviderName;
  /** The node that gets its visitors, `server ID` for another server, or `nobody`. Absent when the provider did not answer. */
  readonly holder?: string;
  /** Why the provider did not answer. */
  readonly error?: string;
  /** Why the provider refused the last change, such as a move, within two minutes. */
  readonly refused?: string;
  /** The node that asked the provider, and when (ISO 8601). */
  readonly askedFrom: string;
  readonly at: string;
}

export interface PageStatus {
  readonly address: string;
  readonly site: string;
  readonly answer: PageAnswer;
  /** The file closes the site. relais gets the maintenance page with HTTP 200, and visitors with 503. */
  readonly isClosed?: true;
}

export type PageAnswer =
  | {
      readonly kind: 'answered';
      readonly status: number;
      /** The node that served it, from a header. */
      readonly node?: string;
      /** The site that served it, from a header. */
      readonly servedSite?: string;
      readonly bytes: number;
      readonly elapsedMs: number;
      /** `this machine`, or a node when this machine can't reach the address. */
      readonly askedFrom: string;
    }
  | {
      readonly kind: 'failed';
      readonly reason: string;
      /** Something answered, but not with a page. */
      readonly heard?: 'something';
      readonly askedFrom: string;
    };

export const isFenceDevice = ({ agent }: Pick<ResourceStatus, 'agent'>): boolean => agent.startsWith('stonith:');
