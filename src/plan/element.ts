/** An element is one thing that a node must have. Desired and observed elements have the same type. */

import { createHash } from 'node:crypto';
import type { Command } from '../command/command.ts';
import type { Secret } from '../command/secret.ts';
import type { Place } from '../diagnostic/diagnostic.ts';
import type { Alert } from '../formats/cib/model/cib.ts';
import type { Constraint } from '../formats/cib/model/constraints.ts';
import type { Resource } from '../formats/cib/model/resources.ts';
import type { StackElement } from '../subjects/compose/stack.ts';
import type { DatabaseElement } from '../subjects/database/database-element.ts';
import type { CronLinesElement } from '../subjects/jobs/cron-lines-element.ts';
import type { MigrationElement } from '../subjects/migrations/migration-element.ts';
import type { ProgramElement } from '../subjects/packaged/program-element.ts';
import type { SiteUsersElement } from '../subjects/site-users/users-element.ts';
import type { SizesElement } from '../subjects/sizes/sizes-element.ts';
import type { CopiedFoldersElement } from '../subjects/uploads/copied-folders-element.ts';
import type { BoundFoldersElement, VolumeElement } from '../subjects/volume/volume-element.ts';

interface OnNode {
  readonly node: string;
  /** The line of the file that requires it. */
  readonly origin: Place;
}

/** Debian packages that must be installed. */
export interface PackagesElement extends OnNode {
  readonly kind: 'packages';
  /** `a|b c`: package a, or b and c if the node's release does not have a. */
  readonly names: readonly string[];
  /** Observed only: installed packages that apt would upgrade for the missing ones. */
  readonly upgrades?: readonly string[];
  /** Observed only: the installation reads newer lists first, so apt may upgrade others. */
  readonly hasOldLists?: true;
  /** Observed only: an installation by relais is running there, or was interrupted. */
  readonly unfinished?: true;
}

/** A whole file that relais owns. */
export interface FileElement extends OnNode {
  readonly kind: 'file';
  readonly path: string;
  /** A secret is written but never shown. An observed secret has only its digest. A desired digest '' means: leave the file as it is. */
  readonly content: string | Secret | ContentDigest;
  /** Such as 0o644. */
  readonly mode: number;
  /** `user:group`. */
  readonly owner: string;
  /** The path at which somebody else's file is kept before it is replaced. */
  readonly keepAs?: string;
  /**
   * The program that reads it: `corosync`, `systemd`, `agent`, `fencing`, or the name of a kind of service. A change for `systemd`, `agent`
   * or `fencing` needs no other step.
   */
  readonly of: string;
  /** The systemd unit that must be restarted to read it. */
  readonly restarts?: string;
  /** The admin's file on the controller of which this is a copy. Errors are reported for that file. */
  readonly source?: string;
}

/** Observed only, for a file whose text was not read. */
export interface ContentDigest {
  readonly kind: 'digest';
  /** In hex; '' if the file could not be read. */
  readonly sha256: string;
}

export const sha256Of = (content: FileElement['content']): string => {
  if (typeof content === 'object' && content.kind === 'digest') return content.sha256;
  return createHash('sha256')
    .update(typeof content === 'string' ? content : content.reveal())
    .digest('hex');
};

/** Returns the text of a file that may be shown; '' for secrets and other elements. */
export const textOf = (element: Element | undefined): string =>
  element?.kind === 'file' && typeof element.content === 'string' ? element.content : '';

/** A symbolic link, such as one in sites-enabled. `target: ''`: there must be no link. */
export interface LinkElement extends OnNode {
  readonly kind: 'link';
  readonly path: string;
  readonly target: string;
  /** The name of the kind of service that reads it. */
  readonly of: string;
  /** It stays when relais no longer needs it, because other programs may use it. */
  readonly keep?: 'always';
}

/** The marked lines of relais in a file that has other lines too. */
export interface BlockElement extends OnNode {
  readonly kind: 'block';
  readonly path: string;
  /** Part of the markers, so that several clusters can have blocks in the same file. */
  readonly label: string;
  readonly lines: readonly string[];
  /** Ignored on machines without this file. */
  readonly only?: 'where installed';
}

/** A systemd unit: whether it starts at boot, and whether it runs now. */
export interface UnitElement extends OnNode {
  readonly kind: 'unit';
  readonly unit: string;
  readonly enabled: boolean;
  /** `by-cluster`: Pacemaker starts and stops it; sbd starts and stops with Corosync. */
  readonly active: boolean | 'by-cluster';
  /**
   * `patient`: its first start may fail because another program is still starting or busy, so it is tried for a minute. `with quorum`: without
   * quorum, Pacemaker would stop what visitors use on this node. `before databases`: they need it to reach each other.
   */
  readonly start?: 'patient' | 'with quorum' | 'before databases';
  /** Pacemaker, on a node where no service should begin. Alone, it would take their addresses at once. */
  readonly isLast?: true;
  /** Ignored on machines without this unit, because other releases have another name for it. */
  readonly only?: 'where installed';
  /** The same program in later releases. Ignored on machines with one of these units, which an upgrade of Debian leaves this unit beside. */
  readonly replacedBy?: readonly string[];
  /** Observed only, for a unit that the cluster starts and stops: it runs now. */
  readonly runs?: true;
}

/** Secret files that are the same on all nodes. Only their digest is known. */
export interface SharedElement extends OnNode {
  readonly kind: 'shared';
  /** For people: `the certificate authority of the cluster`. */
  readonly title: string;
  readonly folder: string;
  /** Names of the files in the folder. One is `purpose`. */
  readonly files: readonly string[];
  /** The purpose of the files, such as domains, separated by commas. They are made again if something new is needed. */
  readonly purpose: string;
  /** For people: the effect if existing files are replaced. */
  readonly anew?: string;
  /** Makes them on a node. */
  readonly make: Command;
  /** The digest of all files, in hex. '' means: the files that the cluster already has. */
  readonly sha256: string;
}

/** A certificate with its key. The node makes or fetches it itself. */
export interface ServerCertificateElement extends OnNode {
  readonly kind: 'server-certificate';
  /** PEM file with certificate, chain and key. */
  readonly path: string;
  /** What it is made for: see lineOf in src/subjects/tls/program.ts. */
  readonly line: string;
  /** Its line in the list of certificates. */
  readonly assignments: string;
  /** The shell program that makes it. */
  readonly program: string;
  readonly issuer: 'own' | 'auto';
  /** The name of the kind of service that reads it. */
  readonly of: string;
}

/** The cluster's shared key. Only its digest is known. */
export interface AuthkeyElement extends OnNode {
  readonly kind: 'authkey';
  /** sha256 of the key in hex. '' means: the key that the cluster already has. */
  readonly sha256: string;
  /** sha256 of the next key, if a rotation was interrupted. */
  readonly nextSha256?: string;
  readonly mode: number;
  readonly owner: string;
}

/** Certificates with which the arbiter and the nodes identify each other: corosync-qdevice(8), model net. */
export interface CertificateElement extends OnNode {
  readonly kind: 'certificate';
  /** `arbiter`: the arbiter's certificate authority. `cluster`: the cluster's certificate, which that authority signed. */
  readonly of: 'arbiter' | 'cluster';
  /** Fingerprint of the authority. '' means: the one that the arbiter already has. */
  readonly authority: string;
  /** The name of the cluster in the certificate. */
  readonly cluster: string;
  /** Observed only on an arbiter: addresses of connected nodes from a cluster with that name. */
  readonly clients?: readonly string[];
  /** Only on an arbiter. A cluster without TLS does not ask for it. */
  readonly tls?: ArbiterTls | undefined;
}

/** Whether corosync-qnetd requires certificates: see the facts in src/subjects/arbiter/require-tls.sh. */
export interface ArbiterTls {
  readonly state: 'required' | 'optional' | 'stopped' | 'unknown';
  readonly isWritten: boolean;
  readonly isChosen: boolean;
  /** Names of clusters. */
  readonly plain: readonly string[];
  readonly needed: readonly string[];
}

/** A folder of content. Each version has its own folder, and a link is switched to it atomically. */
export interface TreeElement extends OnNode {
  readonly kind: 'tree';
  /** The link that is switched, such as /srv/relais/inform.test/current. */
  readonly link: string;
  /** Digest of all names, modes and bytes. */
  readonly digest: string;
  /** The source folder on the controller. */
  readonly root: string;
  /** The service that it belongs to. */
  readonly service: string;
  /** The systemd unit that must be restarted to read it. Web servers need no restart. */
  readonly restarts?: string;
  /** The owner of the folder if the program writes into it, such as www-data. */
  readonly owner?: string;
}

/** Ports that must be open in the node's firewall, if one is active. */
export interface FirewallElement extends OnNode {
  readonly kind: 'firewall';
  readonly openings: readonly Opening[];
  /** `other clusters`: rules that relais made for these stay. `nothing`: no rule of relais stays except for these openings. */
  readonly beside?: 'other clusters' | 'nothing';
}

export interface Opening {
  readonly protocol: 'tcp' | 'udp';
  /** One port, or a range such as 5404-5405. */
  readonly ports: string;
  /** Only from these addresses. Empty: from anywhere. */
  readonly from: readonly string[];
  /** Others than the cluster use this port too, as the admin uses ssh. So it is never closed. */
  readonly isShared?: true;
}

/** A time service keeps the clock. */
export interface ClockElement extends OnNode {
  readonly kind: 'clock';
  /** The running unit; '' if none runs; `the host's` in a container, which uses the clock of its host. */
  readonly service: string;
}

/** The Python package of relais, with the programs that this node needs. */
export interface NodePackageElement extends OnNode {
  readonly kind: 'node-package';
  /** Of its modules; '' if there are none. */
  readonly digest: string;
  /** Each path is a link into the package. */
  readonly programs: readonly FileElement[];
}

/** Adds the programs of the package as files. The record names each, so that an apply can remove one, and status can tell which was changed. */
export const withPrograms = (elements: ReadonlyMap<string, Element>): ReadonlyMap<string, Element> => {
  const found = elements.get('node-package');
  const programs = found?.kind === 'node-package' ? found.programs : [];
  return new Map([...elements, ...programs.map((each) => [`file ${each.path}`, each] as const)]);
};

export type Element =
  | NodePackageElement
  | PackagesElement
  | FileElement
  | LinkElement
  | BlockElement
  | UnitElement
  | AuthkeyElement
  | CertificateElement
  | SharedElement
  | ServerCertificateElement
  | TreeElement
  | FirewallElement
  | ClockElement
  | CopiedFoldersElement
  | DatabaseElement
  | MigrationElement
  | ProgramElement
  | CronLinesElement
  | SiteUsersElement
  | SizesElement
  | StackElement
  | VolumeElement
  | BoundFoldersElement;

/** Everything that a service needs: Pacemaker objects, and packages and other elements on the nodes. */
export interface Expansion {
  /** Debian packages, on every node. */
  readonly packages: readonly string[];
  readonly resources: readonly Resource[];
  readonly constraints: readonly Constraint[];
  readonly alerts: readonly Alert[];
  /** Everything that the nodes themselves must have. */
  readonly elements: readonly Element[];
}
