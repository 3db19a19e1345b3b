/** A step of an apply on one node. It is data, so that `apply` does exactly what `plan` shows. */
import type { Command } from '../command/command.ts';
import type { Secret } from '../command/secret.ts';
import type { Place } from '../diagnostic/diagnostic.ts';
import type { CibEdit } from '../formats/cib/edit/edit-cib.ts';
import type { PinnedImage } from '../subjects/compose/stack.ts';
import type { MigrateAction } from '../subjects/migrations/migration-element.ts';
import type { Unadvised } from './agents/advise.ts';

/** The waves of an apply, in order. Within a wave, all nodes run their steps at the same time, except in those of `oneByOne`. */
export const waves = [
  'packages',
  'move-data',
  'stage',
  'note',
  'shared',
  'certificates',
  'trust-keys',
  'use-keys',
  'drop-keys',
  'standby-on',
  'stop',
  'prepare',
  'files',
  'migrate',
  'proof',
  'key',
  'reload',
  'rejoin',
  'restart',
  'sizes',
  'device',
  'database',
  'maintenance-on',
  'down',
  'start',
  'maintenance-off',
  'first-migrate',
  'configure',
  'clean-up',
  'standby-off',
  'settle',
  'fetch',
  'remember',
] as const;

export type Wave = (typeof waves)[number];

/** Waves in which each node waits for the one before it. The first failed step ends the wave. */
export const oneByOne: ReadonlySet<Wave> = new Set([
  'trust-keys',
  'use-keys',
  'drop-keys',
  'migrate',
  'device',
  'database',
  'rejoin',
  'restart',
  'sizes',
]);

/** Runs commands in order. The first one that fails ends the step. */
export interface RunAction {
  readonly kind: 'run';
  readonly commands: readonly Command[];
}

/** Starts the new version of programs while their visitors are on other nodes. If one does not answer, the step fails and the node gets the old version back. */
export interface RestartAction {
  readonly kind: 'restart';
  readonly servers: readonly RestartedServer[];
  /** `others serve`: a server that answers only on this node is not changed. */
  readonly meanwhile: 'others serve' | 'interrupted';
}

export interface RestartedServer {
  /**
   * `restart`: the cluster runs it there. `start`: the cluster has stopped trying to start it there. `unmanaged`: it runs, but the cluster does not know it yet.
   * `reload`, `await`: a web server in front of the others, which answers again when they do. With `reload` it also reads its configuration.
   */
  readonly how: 'restart' | 'start' | 'unmanaged' | 'reload' | 'await';
  readonly unit: string;
  /** Its node attribute, and its resource. */
  readonly ready: string;
  readonly resource: string;
  /** The answer that is expected of the new version, if the cluster does not know it yet: see expectationText in src/plan/servers/unit-agent.ts. */
  readonly expects: string;
}

/** Replaces one file at once. */
export interface WriteAction {
  readonly kind: 'write';
  readonly path: string;
  readonly content: string | Secret;
  readonly mode: number;
  readonly owner: string;
  /** The path for a copy of an existing file that is not from relais. */
  readonly keepAs?: string;
  /** For a CIB: resources that get the operations that their agents advise, once the agents are installed. */
  readonly advise?: readonly Unadvised[];
}

/** Creates the cluster's key on this node, or copies it from another node without writing it to the controller's disk. */
export interface AuthkeyAction {
  readonly kind: 'authkey';
  readonly from: 'new' | { readonly node: string };
  /** Stored next to the current key, which it replaces later. */
  readonly to?: 'next';
}

/** Gets the cluster's certificate for its arbiter: signed there, or copied from another node without writing it to the controller's disk. */
export interface CertificateAction {
  readonly kind: 'certificate';
  readonly cluster: string;
  readonly from: 'arbiter' | { readonly node: string };
}

/** Creates secret files on this node if there are none, and copies them to other nodes without writing them to the controller's disk. */
export interface ShareAction {
  readonly kind: 'share';
  readonly make?: Command;
  readonly folder: string;
  readonly files: readonly string[];
  /** Names of the nodes that get them. */
  readonly to: readonly string[];
}

/** Writes the configuration for copied folders. `@NODE@` in it stands for the id of that node's key. See src/subjects/uploads/. */
export interface DeviceIdsAction {
  readonly kind: 'device-ids';
  readonly user: string;
  readonly path: string;
  readonly text: string;
}

/** Gives these nodes the same images of containers. */
export interface ImagesAction {
  readonly kind: 'images';
  readonly service: string;
  readonly images: readonly PinnedImage[];
  readonly nodes: readonly string[];
}

/** Sends a folder and then serves it. */
export interface TreeAction {
  readonly kind: 'tree';
  readonly root: string;
  readonly link: string;
  readonly digest: string;
  /** The owner of the folder, if a program writes there. */
  readonly owner?: string | undefined;
  /** A unit is started from it. */
  readonly program?: true | undefined;
}

/** Changes the live CIB in one patch, if its configuration is still the one of the plan. */
export interface CommitAction {
  readonly kind: 'commit';
  /** Digest of the live configuration in the plan. The commit is refused if it has changed. */
  readonly basis: string;
  /** The edits from that configuration to the desired one, without XML sources, so that they are plain data. */
  readonly edits: readonly CibEdit[];
}

/** Asks the node's Pacemaker whether it accepts a CIB, before it is used. Changes nothing. */
export interface VerifyAction {
  readonly kind: 'verify';
  /** The CIB as XML. */
  readonly cib: string;
  /** The same as for the file with this CIB. */
  readonly advise?: WriteAction['advise'];
}

/** Waits until resources have stopped on all nodes, or reports why one has not. */
export interface AwaitStoppedAction {
  readonly kind: 'await-stopped';
  /** Ids of primitives. */
  readonly resources: readonly string[];
  /** Longer than the time limits of their stop operations. */
  readonly timeoutMs: number;
}

/** Waits until the cluster is healthy: nodes online, quorum, resources on the right nodes, and pages that answer. */
export interface SettleAction {
  readonly kind: 'settle';
  /** Ids of primitives that must not run, because the file says so or an admin stopped them. */
  readonly resting?: readonly string[];
  /** The plan ends quorum permanently, and the admin has allowed this. */
  readonly quorum?: 'lost';
  /** Addresses that belong to no service of the file. If a page answered before the apply, it must answer after it. */
  readonly addresses?: readonly string[];
  /** Nodes that leave. The cluster forgets them when it is healthy. */
  readonly leaving?: readonly string[];
}

export type Action =
  | RunAction
  | RestartAction
  | WriteAction
  | AuthkeyAction
  | CertificateAction
  | ShareAction
  | DeviceIdsAction
  | ImagesAction
  | MigrateAction
  | TreeAction
  | CommitAction
  | VerifyAction
  | AwaitStoppedAction
  | SettleAction;

export interface Step {
  /** Unique in its plan: `lan-master/packages`. */
  readonly id: string;
  readonly node: string;
  readonly wave: Wave;
  /** An imperative for people: "install corosync, pacemaker". */
  readonly title: string;
  readonly action: Action;
  /** The things that its commands replace, if the action does not show them: see backupTargetsOf in src/work/history/journal.ts. */
  readonly backupTargets?: readonly BackupTarget[];
  /** A failure may cut off the admin's connection, or the cluster from its services. */
  readonly risk?: 'admin' | 'cluster';
  /** The effect on visitors. */
  readonly serviceImpact?: ServiceImpact;
  readonly origin?: Place;
  /** Path on the node → the admin's file with this content, so that an error in one of its lines points there. */
  readonly sources?: Readonly<Record<string, string>>;
}

/** A thing that a step replaces on its node. It is saved before the apply's first step there, so that a rollback can restore it. */
export type BackupTarget =
  /** A file or a link, or that there is none. */
  | { readonly kind: 'path'; readonly path: string }
  /** A folder: its content or, if that is large, only whether it existed. */
  | { readonly kind: 'folder'; readonly path: string; readonly keep: 'content' | 'absence' }
  /** Whether a systemd unit starts at boot, and whether it runs. */
  | { readonly kind: 'unit'; readonly unit: string }
  /** The active rules of all firewalls. */
  | { readonly kind: 'firewall' };

/** The effect of a step outside the CIB on visitors. Pacemaker itself predicts the effect of a change of the CIB. */
export interface ServiceImpact {
  /** All services of one kind of server, one site, a service, a resource, a node, or the whole cluster. */
  readonly of:
    | 'cluster'
    | { readonly server: string }
    | { readonly site: string }
    | { readonly service: string }
    | { readonly resource: string }
    | { readonly node: string };
  /** `stops`: permanently. */
  readonly effect: 'unnoticed' | 'interrupted' | 'stops';
  /** Words before "on NODE": "nginx is reloaded gracefully". */
  readonly says: string;
  /** The step runs on one node, but affects all of them. */
  readonly where?: 'everywhere';
}
