/** The parts that one database engine brings. The files beside this one ask the engines that the file names; a new one is a folder and a line in database-engines.ts. */
import type { Command, CommandResult } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { Change } from '../../plan/element-kind.ts';
import type { Part } from '../hand-over/parts.ts';
import type { Installation } from '../subject.ts';
import type { EngineName } from './database-config.ts';
import type { DatabaseElement } from './database-element.ts';
import type { Named } from './names.ts';

export interface Engine extends Omit<Installation, 'constraints' | 'resources' | 'changes' | 'alerts'> {
  /** As the field `database:` has it. */
  readonly name: EngineName;
  /** For people: `PostgreSQL`. */
  readonly title: string;
  /** Debian's units that must not start before their configuration is there. */
  readonly units: readonly string[];
  /** Units of relais next to its watcher. */
  readonly otherUnits?: readonly string[];
  /** One question for a node or the arbiter; its answer is kept as it was read. */
  readonly ask: (element: DatabaseElement) => Command;
  readonly read: (answer: CommandResult) => unknown;
  /** @param elements of the nodes that can be reached, in the file's order. @param seenOn what `read` returned there; undefined where nothing answered */
  readonly changes: (
    config: ClusterConfig,
    elements: readonly DatabaseElement[],
    seenOn: (machine: string) => unknown,
    arbiter: 'reached' | 'away',
  ) => readonly Change[];
  /** For `rotate-key`. */
  readonly newKeys: (config: ClusterConfig) => Change;
  /** Shell command on a node: prints something as long as requests of visitors use it, which a restart would cut off. */
  readonly uses: (named: Named) => string;
  /** How strongly the address goes to a node on which it accepts writes, if the service has another engine, too. */
  readonly scoreNextToOther: string;
  /** For how long no node accepts writes while another one begins to; absent where all nodes always do. */
  readonly handOverMs?: number;
  /** Its part in a hand-over; absent where all nodes accept writes. */
  readonly commands?: (named: Named) => Part['commands'];
  /** For how long queries wait on all nodes when one joins or leaves the group in order. */
  readonly regroupMs?: number;
  /** Patterns of packages whose upgrade restarts it: `relais upgrade` does that, one node after the other. */
  readonly heldPackages?: readonly string[];
  /** On a node, while none accepts writes: prints how far its data go. See actions/newest-data.ts. */
  readonly position: (named: Named) => Command;
  /** Run on the arbiter before a node goes on without those that are lost for good. */
  readonly forgetGroup?: (config: ClusterConfig) => Command;
  readonly lostVote?: LostVote;
  readonly backups: EngineBackups;
  /** The program that makes it a single server, with the verbs `prepare`, `restart` and `tidy`. `stop` ends it on another node. The unit of its watcher follows the verb. */
  readonly single: { readonly program: readonly string[]; readonly hasStop: boolean };
}

/** An engine of a file, or of a single server. */
export interface UsedEngine extends Engine, Named {
  readonly program: string;
  readonly watchUnit: string;
}

/**
 * For an engine whose arbiter remembers which node has the newest data. The nodes' program then has the verbs `stand-aside` and `follow`.
 */
export interface LostVote {
  /** On the arbiter: prints `present`, `lost`, or `unprepared` where an apply has to set it up first. */
  readonly ask: (config: ClusterConfig) => Command;
  /** On the arbiter: begins without anything. */
  readonly begin: (config: ClusterConfig) => Command;
}

/** How a server is copied while it runs, and how a copy is read again: see backups/. */
export interface EngineBackups {
  readonly packages: readonly string[];
  /** Program on each node, which the program `backups` starts with `sql TEXT`, `size` and `copy FOLDER LOG`. */
  readonly copyProgram: string;
  /** SQL that prints the name of each database. */
  readonly listDatabases: string;
  /**
   * Sent to the node with the backup. Further words are the folder of the backups, and `try NAME WHAT`, `show NAME WHAT`, `restore WHAT [AS]` or `end`:
   * `try` starts the backup in a second server and prints its tables, see backup-commands.ts.
   */
  readonly restoreProgram: readonly string[];
}
