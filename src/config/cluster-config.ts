/** The checked and completed content of relais.yaml. Every part has its place in the file. */
import type { Secret } from '../command/secret.ts';
import type { Diagnostic, Place } from '../diagnostic/diagnostic.ts';
import type { PacemakerPart } from '../pacemaker/read-sections.ts';
import type { ComposeConfig } from '../subjects/compose/compose-schema.ts';
import type { DatabaseConfig } from '../subjects/database/database-config.ts';
import type { Store } from '../subjects/offsite/store-address.ts';
import type { ProviderName } from '../subjects/provider-kinds.ts';
import type { SyncOptions } from '../subjects/uploads/synced-folder-schema.ts';
import type { JobConfig } from './job-config.ts';
import type { MigrateConfig } from './schema/migrate-schema.ts';
import type { ExpectedUrl, SiteConfig } from './site-config.ts';
import type { MirroredFolder } from './volume-config.ts';
import type { WorkerConfig } from './worker-config.ts';

export interface ClusterConfig {
  /** The path of the file, as given. */
  readonly file: string;
  readonly cluster: string;
  /** In the order of the file, which sets Corosync's nodeids from 1. */
  readonly nodes: readonly NodeConfig[];
  /** The third vote, on a machine that is not a node. */
  readonly arbiter?: ArbiterConfig;
  readonly fencing: FencingConfig;
  /** Risks that the admin knows. */
  readonly accept?: readonly string[];
  readonly failover: FailoverConfig;
  readonly services: readonly ServiceConfig[];
  /** Programs without an address. They run on every node, for other programs on the same node. */
  readonly backends: readonly BackendConfig[];
  readonly notify: readonly NotifyConfig[];
  /** Backups off the site. */
  readonly backups?: OffsiteConfig;
  /** `backups: none` */
  readonly hasNoBackups?: true;
  /** The line that keeps all jobs and workers from running. */
  readonly jobsPausedAt?: Place;
  /** Providers of rented servers, in the order of the file. Absent if it has none. */
  readonly providers?: readonly ProviderConfig[];
  /** Each node writes metrics for node_exporter. */
  readonly metrics?: 'textfile';
  /** `unattended`: Debian upgrades the cluster's packages automatically. Absent: relais upgrade does it. */
  readonly updates?: 'unattended';
  /** `manual`: only `relais level` copies changes to the spares. */
  readonly level?: 'manual';
  /** Paths and packages by which the nodes are not compared, both with `*`, and the word `firewall`. */
  readonly mayDiffer?: readonly string[];
  /** IDs of objects from others that relais may take over. */
  readonly adopt?: 'all' | readonly string[];
  /** Sections with Pacemaker's own objects and properties. */
  readonly pacemaker?: PacemakerPart;
  readonly place: Place;
}

export interface NodeConfig {
  readonly name: string;
  /** The address at which the other nodes and ssh reach it, IPv4 or IPv6. */
  readonly address: string;
  /** One address per Corosync link, link 0 first. Default: only the address. */
  readonly links: readonly string[];
  /** Where visitors reach it, if the nodes have no common network. Default: only the address. */
  readonly public?: readonly string[];
  /** The machine's real address, if a router translates `address` one to one. */
  readonly private?: string;
  readonly ssh: SshConfig;
  /** The nodeid in Corosync and the CIB, if the file has one. */
  readonly nodeid?: number;
  /** The reason why this machine does not exist, if that is known without a connection. */
  readonly absence?: Diagnostic;
  readonly place: Place;
}

/** The arbiter's name in plans, progress and records. */
export const arbiterHost = 'arbiter';

export interface ArbiterConfig {
  /** The address at which the nodes reach its corosync-qnetd, on TCP 5403. */
  readonly address: string;
  /** Absent if somebody else manages it. Then only the nodes connect to it, and relais does not log in. */
  readonly ssh?: SshConfig;
  /** The reason why this machine does not exist, if that is known without a connection. */
  readonly absence?: Diagnostic;
  readonly place: Place;
}

export interface SshConfig {
  /** The destination for ssh(1). It may be a name in ~/.ssh/config. */
  readonly host: string;
  /** Default: as in the ssh configuration. */
  readonly user?: string;
  readonly port?: number;
  readonly identityFile?: string;
  /** Another known_hosts than the admin's own (labs have one each). */
  readonly knownHostsFile?: string;
}

export interface FencingConfig {
  /** `devices`: the file has them under `fencing`. `watchdog`: a lost node resets itself. `pacemaker`: resources and properties define it. */
  readonly kind: 'none' | 'devices' | 'watchdog' | 'pacemaker';
  /** The devices under `fencing`. */
  readonly devices: readonly FenceDeviceConfig[];
  readonly place: Place;
}

export interface FenceDeviceConfig {
  /** The ID of its resource. */
  readonly id: string;
  /** Such as fence_ipmilan. */
  readonly agent: string;
  /** The nodes that it switches off. */
  readonly nodes: readonly string[];
  readonly password?: PasswordConfig;
  readonly place: Place;
}

export type PasswordConfig =
  | Secret
  | { readonly kind: 'env'; readonly name: string; readonly place: Place }
  /** An absolute path on the controller. */
  | { readonly kind: 'file'; readonly path: string; readonly place: Place };

/** Corosync's timings (corosync.conf(5), totem) and the longest gap that a client may see. */
export interface FailoverConfig {
  readonly profile: 'fast' | 'balanced' | 'patient' | 'custom';
  readonly tokenMs: number;
  readonly consensusMs: number;
  readonly knetPingIntervalMs?: number;
  readonly knetPingTimeoutMs?: number;
  /** The longest gap when a node loses power, in ms. */
  readonly budgetNodeLostMs: number;
  /** The longest gap during a planned move, in ms. */
  readonly budgetPlannedMs: number;
  /** Interval of the service's health check, in ms. */
  readonly monitorMs: number;
  readonly place: Place;
}

export interface ServiceConfig {
  readonly name: string;
  /** Its first address. */
  readonly address: ServiceAddress;
  /** Addresses that move with the first one, such as its IPv6 address. */
  readonly moreAddresses: readonly ServiceAddress[];
  /** The node that serves it when all nodes work. */
  readonly prefer?: string;
  /** The server behind the address. Absent if relais does not manage it. */
  readonly server?: ServerConfig;
  /** HTTPS for its sites. */
  readonly tls?: TlsConfig;
  /** Absolute paths of folders on the nodes. Syncthing copies them from the node with the address to the others. */
  readonly sync?: readonly string[];
  /** Options of these folders. */
  readonly syncOptions?: readonly SyncOptions[];
  /** The folders that the file itself names under `sync:`. */
  readonly syncEntries?: readonly { readonly folder: string; readonly place: Place }[];
  /** Where `sync:` has `/home/*`. */
  readonly homes?: Place | undefined;
  /** Volumes that are mounted only on the node with the address, and mirrored block by block. Their folders are not in `sync`. */
  readonly mirrored?: readonly MirroredFolder[] | undefined;
  /** Folders of `sync` whose volume is set up, so that the next apply can move their files onto it. */
  readonly prepared?: readonly MirroredFolder[];
  /** The database servers of its programs, with the same data on every node. Absent without any. */
  readonly databases?: readonly DatabaseConfig[];
  /** Commands that run at their times on the node with the address. */
  readonly jobs?: readonly JobConfig[];
  /** Programs without a port, on the node with the address or on every node. */
  readonly workers?: readonly WorkerConfig[];
  /** Programs find Valkey at localhost, and its data follow the address. */
  readonly valkey?: Place;
  /** Its addresses have their own sshd, with one host key. */
  readonly ssh?: Place;
  /** IDs of other objects in the CIB that this service replaces. */
  readonly replaces?: readonly string[];
  readonly place: Place;
}

/** `backups:` at the top of the file. */
export interface OffsiteConfig {
  readonly store: Store;
  readonly password: PasswordConfig;
  /** Only for S3. */
  readonly s3?: { readonly id: PasswordConfig; readonly key: PasswordConfig; readonly region?: string | undefined };
  readonly keepDays: number;
  /** Paths on the nodes. */
  readonly also: readonly string[];
  readonly place: Place;
}

/** One target for notices. */
export interface NotifyConfig {
  readonly kind: 'mail' | 'ntfy' | 'slack' | 'mattermost' | 'teams' | 'webhook' | 'command';
  /** Secret, because a URL with a token is like a password. */
  readonly target: PasswordConfig;
  readonly place: Place;
}

/** The interface of a provider of rented servers. */
export interface ProviderConfig {
  readonly kind: ProviderName;
  /** Another address of its interface than the usual one. */
  readonly url?: string;
  /** Its secrets by the names of their fields, such as `token`. */
  readonly secrets: Readonly<Record<string, PasswordConfig>>;
  /** Its other fields. */
  readonly settings: Readonly<Record<string, string>>;
  readonly place: Place;
}

export interface BackendConfig {
  readonly name: string;
  readonly server: ServerConfig;
  readonly place: Place;
}

export interface ServiceAddress {
  readonly ip: string;
  /** The length of the network prefix, such as 24. */
  readonly prefix: number;
  /** Its interface. Default: the interface in the same network. */
  readonly nic?: string;
  /** The provider that sends its visitors to one of the servers. Absent if ARP does. */
  readonly provider?: ProviderName;
  /** Present if this address is inside the tunnel between the nodes, and visitors come to their own addresses. */
  readonly door?: DoorConfig;
  readonly place: Place;
}

/** See door.ts. */
export interface DoorConfig {
  /** The name that is delegated to the nodes, in lower case. Absent if a front of somebody else chooses the node. */
  readonly name?: string | undefined;
  readonly nodes: readonly DoorOfNode[];
}

export interface DoorOfNode {
  readonly node: string;
  /** Where its visitors come: one address for each family, IPv4 first. */
  readonly addresses: readonly string[];
}

/** Returns all addresses that visitors use. A program without an address has none. */
export const addressesOf = ({
  address,
  moreAddresses = [],
}: Partial<Pick<ServiceConfig, 'address' | 'moreAddresses'>>): readonly ServiceAddress[] =>
  address === undefined ? [] : [address, ...moreAddresses];

export interface TlsConfig {
  /** auto: an ACME authority; own: one of the cluster; files: the admin's own certificate. */
  readonly issuer: 'auto' | 'own' | 'files';
  /** Absolute paths on the controller. */
  readonly cert?: string;
  readonly key?: string;
  readonly email?: string;
  /** The directory URL of the ACME authority. Default: Let's Encrypt. */
  readonly directory?: string;
  /** The key of the admin's account at the authority: its ID, and the absolute path of its file on the controller. */
  readonly eab?: { readonly id: string; readonly key: string };
  /** The CA certificate for the directory URL: an absolute path on the controller. Absent for a public authority. */
  readonly ca?: string;
  /** Whether http also serves the sites, or redirects to https. */
  readonly http: 'redirect' | 'serve';
  /** Whether browsers must use only https (RFC 6797). */
  readonly hsts: 'yes' | 'no';
  readonly place: Place;
}

export interface ServerConfig {
  /** The name of the ServiceKind, which is also its field in the file: `nginx`. */
  readonly kind: string;
  readonly sites: readonly SiteConfig[];
  /** Other Debian packages that its sites need. */
  readonly packages: readonly string[];
  /** Other modules of the server that its sites need. */
  readonly modules: readonly string[];
  /** The networks whose forwarded headers it believes, such as `198.51.100.0/24`. Never empty. */
  readonly trustedProxies?: readonly string[];
  /** The systemd unit with its suffix, for kinds without a fixed unit. */
  readonly unit?: string;
  /** The absolute path on the controller of the admin's own configuration. */
  readonly conf?: string;
  /** Files of the program that relais copies: absolute paths on the controller. */
  readonly files?: { readonly unit?: string; readonly environment?: string; readonly folder?: string };
  readonly compose?: ComposeConfig | undefined;
  /** Its own, or those of its sites. Absent without any. */
  readonly migrations?: readonly MigrateConfig[];
  /** The URL that a healthy program answers on its node, in addition to the pages of the sites. */
  readonly expect?: ExpectedUrl;
  /** Ports that visitors use instead of the usual ones: `8080`, `53/udp`. */
  readonly ports: readonly string[];
  /** It runs only on the node with the address. */
  readonly once?: true;
  readonly place: Place;
}
