/**
 * A subject's part in the commands that follow its installation. Only `beforeReboot` and `recovery` are optional: "nothing" is an answer that has to be written down.
 * test/lifecycle.test.ts compares the answers with what the subjects install, and prints them in docs/decisions/lifecycle.md.
 */
import { type Command, withTimeout } from '../command/command.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import type { Diagnostic } from '../diagnostic/diagnostic.ts';
import type { Host } from '../hosts/host.ts';
import type { Change } from '../plan/element-kind.ts';
import type { Compared } from './compared.ts';
import type { Part } from './hand-over/parts.ts';
import type { Input } from './inputs.ts';
import type { PlainFile } from './plain-server.ts';
import type { StatusPart } from './status-part.ts';

export interface Lifecycle {
  /** For `backup`, `restore`, `logs`, `report`, `upgrade`, a hand-over and the removal of a node. */
  readonly inventory: ((config: ClusterConfig) => Inventory) | 'nothing';
  /** For `move`, `standby`, `reboot` and `upgrade`: a check that may refuse them. */
  readonly beforeMove: BeforeMove | 'nothing';
  /** For `reboot` and `upgrade`: runs on a node without services, before it restarts. */
  readonly beforeReboot?: (config: ClusterConfig) => readonly { readonly title: string; readonly command: Command }[];
  /** For `recover`: the code of its finding that waits for an admin, and the command with which a node goes on without the lost ones. */
  readonly recovery?: { readonly code: string; readonly choose: (config: ClusterConfig) => readonly Command[] };
  /** For `rotate-key`. */
  readonly newKeys: NewKeys | 'nothing';
  /** For `leave`. `ends`: only a cluster needs it, so nobody has to be told. */
  readonly standalone: Standalone | 'ends';
  readonly status: StatusPart | 'nothing';
}

// ---- What it has on the nodes ----
export interface Inventory {
  readonly data: readonly Data[];
  readonly units: readonly Unit[];
  /** Also those of a subject that the file no longer uses, because a node may still have them. */
  readonly secrets: readonly Secrets[];
  readonly inputs: readonly Input[];
  readonly logs: readonly Log[];
  /** They run or write on one node only, and move with an address. */
  readonly parts: readonly Part[];
}

/** Spread it, and add what the subject has. */
export const emptyInventory: Inventory = { data: [], units: [], secrets: [], inputs: [], logs: [], parts: [] };

export type Data = Folder | Rows;

/** A database. The backups get its rows from the server, because a copy of its live files would be corrupt. */
interface Rows {
  readonly what: string;
  readonly kind: 'rows';
}

/** A folder that the backups off the site have. */
export interface Folder {
  /** For the manual: `the copied folders`. */
  readonly what: string;
  readonly path: string;
  /**
   * `copied`: Syncthing's marker has to be in it. `also`: it has to be there. `if there`: it may be missing. `mirrored`: it is read from a snapshot of the
   * volume that has its name, or of `volume`.
   */
  readonly kind: 'copied' | 'also' | 'if there' | 'mirrored';
  readonly volume?: string;
  readonly except?: readonly string[] | undefined;
  /** A program on the nodes that fills the folder. It runs before each look at the files, so it has to be quick when nothing has changed. */
  readonly filledBy?: string;
  /** Runs on each new machine when the folder is back, before the apply. */
  readonly afterRestore?: { readonly title: string; readonly command: Command };
}

export interface Unit {
  /** With its suffix. `*` stands for any instance. */
  readonly name: string;
  /** `serves`: visitors connect to it. `works`: a job or a worker. `stores`: a database server. `assists`: it copies data, or looks after something. */
  readonly role: 'serves' | 'works' | 'stores' | 'assists';
  /** The admin has written its file on the nodes, so only a backup can restore it. */
  readonly isOfAdmin?: boolean;
  /** An account that relais does not make, so only a backup can restore it. */
  readonly user?: string | undefined;
}

export const assistants = (...names: readonly string[]): readonly Unit[] =>
  names.map((name) => ({ name, role: 'assists' }));

/** A file or folder with keys or passwords that a removed node has to lose. Files of the last apply are deleted there anyway. */
export interface Secrets {
  /** For the manual: `the ACME account`. */
  readonly what: string;
  readonly path: string;
}

export interface Log {
  /** The name that `relais logs` accepts: `web`, or `web:queue` for a part, which `web` includes. */
  readonly of: string;
  readonly units: readonly string[];
  /** SYSLOG_IDENTIFIER in the journal. */
  readonly identifiers: readonly string[];
  readonly files: readonly string[];
  /** It has a line every few seconds, which would hide all others: the log of its service does not include it. */
  readonly isVerbose?: boolean;
}

// ---- Before services leave a node ----
export interface BeforeMove {
  /** For the manual; completes "A move waits until …". */
  readonly until: string;
  /** The stages come in this order. `database` may take hours. `last` is repeated after a standby, because requests write until then. */
  readonly stage: 'asks' | 'database' | 'last';
  /** @returns undefined if the move does not concern the subject */
  readonly waitOf: (move: Move) => Wait | undefined;
}

export interface Move {
  readonly config: ClusterConfig;
  readonly from: string;
  /** Absent if the node gives up everything, to any other node. */
  readonly to?: string | undefined;
  /** Names of the services that leave. */
  readonly services: readonly string[];
  /** The other members of the cluster, in standby or not. */
  readonly members: readonly string[];
  /** The nodes that may get the services. */
  readonly targets: readonly string[];
  /** @throws Error for a name that is not a node's */
  readonly hostOf: (node: string) => Host;
  readonly signal: AbortSignal;
  /** Called after the database has moved, with how long no node accepted writes. */
  readonly onDatabasePause?: ((ms: number) => void) | undefined;
}

export interface Wait {
  /** Ends the id of its step. */
  readonly id: string;
  readonly title: string;
  /** @returns why the services have to stay. @throws HostError */
  readonly run: (onLine: (text: string) => void) => Promise<Diagnostic | undefined>;
}

// ---- When its keys are replaced ----
export interface NewKeys {
  /** For the manual: `the key of each node`. */
  readonly what: string;
  /** The cluster is healthy, and matches its file. Visitors have to be served all the time: see src/plan/replace-keys.ts. */
  readonly changes: (cluster: Pick<Compared, 'config' | 'desired' | 'actual'>) => readonly Change[];
}

// ---- Without a cluster ----
export interface Standalone {
  /** For the manual: what becomes of it. */
  readonly summary: string;
  /** Names all that the following depend on. `relais leave` refuses a file in which these differ from the applied one. */
  readonly parts: Lines;
  /** Says what stays on the kept node. */
  readonly stays?: Lines;
  readonly ends?: Lines;
  /** Runs on the kept node before anything is changed. If it fails, its first line is the reason, and the rest the remedy. */
  readonly check?: (config: ClusterConfig) => Command | undefined;
  /** Runs on the kept node after the cluster has ended. It can be run again. */
  readonly step?: (config: ClusterConfig) => StandaloneStep | undefined;
  /** Files that the kept node needs afterwards. Timers among them are started, in place of those with `relais` in their name. @param config as it was applied */
  readonly files?: (config: ClusterConfig) => readonly PlainFile[];
  /** Runs on the kept node when it has these files. */
  readonly afterFiles?: (config: ClusterConfig) => readonly Command[];
  /** Runs on each other node, before its servers are stopped. */
  readonly onOthers?: (config: ClusterConfig) => readonly Command[];
  /** Runs on a node that an apply has removed, at the end of that apply. */
  readonly onRemoved?: (config: ClusterConfig) => readonly Command[];
}

type Lines = (config: ClusterConfig) => readonly string[];

export interface StandaloneStep {
  /** Ends the id of the step. */
  readonly id: string;
  readonly title: string;
  readonly commands: readonly Command[];
  /** Says what visitors notice; absent if they notice nothing. */
  readonly noticed?: string;
}

/** Commands have names, by which tests and recordings know them. */
export const leaveCommand = (name: string, command: Command, timeoutMs = 60_000): Command => ({
  ...withTimeout(command, timeoutMs),
  name: `leave: ${name}`,
});
