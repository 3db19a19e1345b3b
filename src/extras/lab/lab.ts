/** Types of labs: Debian hosts on this machine, as stored in lab.json. */

import type { Delegation } from '../../config/dns-records.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import { StepFailed } from '../../progress/run-step.ts';
import type { ProviderKind } from './providers/provider-api.ts';

export interface Lab {
  readonly name: string;
  readonly engine: EngineKind;
  readonly image: string;
  readonly debian: DebianRelease;
  /** The first network has the gateway; the others are further Corosync links. */
  readonly networks: readonly LabNetwork[];
  /** The nodes, in the file's order. */
  readonly hosts: readonly LabHost[];
  /** A host in the same network that is not a node. Drills and tests send their requests from it. */
  readonly client: LabHost;
  /** Reserved addresses for the services in the file, with prefix. */
  readonly services: readonly LabService[];
  readonly ssh: LabSsh;
  /** BMCs of the nodes, if requested. */
  readonly bmcs?: readonly BmcPlan[];
  /** Whether each node has a watchdog. */
  readonly watchdogs?: true;
  /** Whether its hosts have DRBD: see second-kernel/. */
  readonly volumes?: true;
  /** Providers of the file, whose APIs the lab answers. */
  readonly providers?: readonly LabProvider[];
  /** Present if each network is a separate place, and the client is in a further one: see sites/. */
  readonly sites?: LabSites;
  /** The relais.yaml of the lab, absolute. */
  readonly file?: string;
}

export interface LabSites {
  readonly distance: LabDistance;
  /** A node without addresses has that of its host. */
  readonly delegation?: Delegation | undefined;
}

/** Between any two sites. */
export interface LabDistance {
  readonly roundTripMs: number;
  /** The most that is added to each way. */
  readonly jitterMs: number;
  /** The share of lost packets, on each way. */
  readonly lossPercent: number;
}

export const usualDistance: LabDistance = { roundTripMs: 20, jitterMs: 0, lossPercent: 0 };

export type EngineKind = 'podman' | 'docker';

export interface LabNetwork {
  /** Such as 192.0.2.0/24. */
  readonly subnet: string;
  /** This machine's own address there. */
  readonly gateway: string;
  /** The bridge that acts as the switch. */
  readonly bridge: string;
}

export interface LabHost {
  readonly name: string;
  /** For ssh and the other nodes: its first address, unless it is behind NAT. */
  readonly address: string;
  /** For visitors, on eth0, in a network of 64 bits. */
  readonly ipv6?: string | undefined;
  readonly container: string;
  /** In order: eth0, eth1, … */
  readonly links: readonly LabLink[];
  /** The folder with its own disk. A host without one keeps what it has not synced over a power cut. */
  readonly disk?: string;
  /** Makes it a virtual machine, which has no `disk`. */
  readonly vm?: LabVm;
}

/** `installer`: as Debian's installer leaves a machine. `cloud`: as a provider's image. */
export const vmKinds = ['installer', 'cloud'] as const;

export type VmKind = (typeof vmKinds)[number];

interface LabVm {
  readonly kind: VmKind;
  readonly memoryMb: number;
  /** With its disk, and the logs of its console and of QEMU. */
  readonly folder: string;
}

export type VmHost = LabHost & { readonly vm: LabVm };

export const isVm = (host: LabHost): host is VmHost => host.vm !== undefined;

export interface LabService {
  readonly name: string;
  /** With prefix: 192.0.2.101/24. */
  readonly address: string;
}

export interface LabLink {
  readonly interface: string;
  /** With prefix: 192.0.2.10/24. */
  readonly addresses: readonly string[];
  readonly mac: string;
  readonly bridge: string;
  /** The outside end of its cable. */
  readonly outside: string;
}

export interface LabProvider {
  readonly kind: ProviderKind;
  /** Addresses without prefix, which the provider routes to one of the nodes. */
  readonly addresses: readonly string[];
}

interface LabSsh {
  readonly user: string;
  readonly port: number;
  readonly identityFile: string;
  readonly knownHostsFile: string;
}

/** Options for a lab. Missing addresses are chosen automatically. */
export interface LabPlan {
  /** At most 40 letters, digits, - and _. */
  readonly name: string;
  readonly debian: DebianRelease;
  /** Default: the installed one, podman before docker. */
  readonly engine?: EngineKind;
  readonly hosts: readonly HostPlan[];
  /** Additional Debian packages in the image. Their services are not started. */
  readonly packages?: readonly string[];
  /** Services of the file, whose addresses no host gets. */
  readonly services?: readonly ServicePlan[];
  /** BMCs from the file; without any, none is started. */
  readonly bmcs?: readonly BmcPlan[];
  /** Set for `fencing: watchdog` in the file. */
  readonly watchdogs?: true;
  /** Set for a file with mirrored volumes, which need DRBD. */
  readonly volumes?: true;
  /** Providers of the file. */
  readonly providers?: readonly LabProvider[];
  /** For nodes without a common network. */
  readonly sites?: Pick<LabSites, 'delegation'> | undefined;
  /** The relais.yaml of the lab, absolute. */
  readonly file?: string;
}

export interface HostPlan {
  readonly name: string;
  /** The address first, then those of further Corosync links. */
  readonly addresses?: readonly string[];
  /** The address that the lab translates to the first one. */
  readonly outside?: string | undefined;
  readonly ipv6?: string | undefined;
  readonly vm?: { readonly kind: VmKind; readonly memoryMb?: number };
}

/** A BMC, which switches a host on and off from outside. */
export interface BmcPlan {
  readonly host: string;
  readonly ip: string;
  /** Default: 623. */
  readonly port?: number;
  readonly username: string;
  readonly password: string;
}

/**
 * Behaviour of a BMC. `hang`: never answers. `lie`: reports the host as off without switching it off. `deaf`: accepts every command but does
 * nothing. `wrong-password`: rejects the login.
 */
export const bmcModes = ['ok', 'hang', 'lie', 'deaf', 'wrong-password'] as const;

export type BmcMode = (typeof bmcModes)[number];

/** Login of BMCs that are not in a file. */
export const labBmcLogin = { username: 'relais', password: 'relais-lab' } as const;

interface ServicePlan {
  readonly name: string;
  /** With prefix: 192.0.2.10/24. */
  readonly address?: string;
}

/** The client host's name in every lab. */
export const clientName = 'client';

/** Debian releases for labs. */
export type DebianRelease = '12' | '13';

export const defaultRelease: DebianRelease = '13';

export const codenames: Readonly<Record<DebianRelease, string>> = { '12': 'bookworm', '13': 'trixie' };

export const isDebianRelease = (text: string): text is DebianRelease => Object.hasOwn(codenames, text);

/** Packages that an apply installs for a web site. Labs can have them in their image, to save time. */
export const clusterPackages: readonly string[] = [
  'corosync',
  'pacemaker',
  'pacemaker-cli-utils',
  'resource-agents',
  'apache2',
  'curl',
];

/** An error of a lab, with a diagnostic for the admin. */
export class LabError extends StepFailed {
  override readonly name = 'LabError';

  constructor(code: string, rest: Parameters<typeof fault>[1]) {
    super(fault(code, rest));
    if (rest.detail !== undefined) this.message += `\n${rest.detail}`;
  }
}
