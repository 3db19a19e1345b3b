/** Types of hosts that run commands. Implementations: ssh, local, recorded. All pass test/support/host-contract.ts. */

import type { Command, CommandResult } from '../command/command.ts';
import type { Secret } from '../command/secret.ts';

export interface RunOptions {
  /** Cancels the command, and ends its remote process. */
  readonly signal?: AbortSignal;
  /** Receives each line of stdout and stderr immediately, safe to print. */
  readonly onLine?: (line: string) => void;
  /**
   * When the connection is lost: `end` (default) terminates the command, `finish` lets it run until its end or time limit. A cancel always
   * terminates it.
   */
  readonly whenLost?: 'end' | 'finish';
  /**
   * Replaces the command's own standard input. Each piece can be reused when the next one is requested. When reading the input fails, the
   * command is terminated before the end of its input, and the error is thrown.
   */
  readonly input?: AsyncIterable<Uint8Array>;
}

export interface AskOptions extends Omit<RunOptions, 'input'> {
  /** `side by side`: up to four commands run in parallel, for independent queries. Default: `in order`. */
  readonly order?: 'in order' | 'side by side';
}

export interface WriteOptions {
  /** Such as 0o644. */
  readonly mode: number;
  /** `user:group`, such as `root:root`. */
  readonly owner: string;
}

export interface Host {
  /** The node's name in the file. */
  readonly name: string;
  /**
   * Runs one command. A non-zero exit code is a result, not an error. Calls may overlap.
   * @throws HostError when the host could not be reached, refused the login, or the connection was lost (outcome unknown).
   */
  run(command: Command, options?: RunOptions): Promise<CommandResult>;
  /** Runs all commands in one round trip. Each has its own result; a failure does not stop the others. */
  ask(commands: readonly Command[], options?: AskOptions): Promise<readonly CommandResult[]>;
  /** Reads a file as root. Returns undefined when it does not exist. @throws HostError also `file-refused` */
  read(path: string): Promise<Uint8Array | undefined>;
  /** Writes a file atomically (temporary file, fsync, rename). Creates missing folders (0755). @throws HostError also `file-refused` */
  write(path: string, content: Uint8Array | string | Secret, options: WriteOptions): Promise<void>;
  /** Number of round trips so far. */
  readonly roundTrips: number;
  /** The factor for time limits: 1 for an ordinary server, and more while the host is slow. See slowness.ts. */
  readonly slowness?: number;
  close(): Promise<void>;
}

/** Why a host could not be used. */
export type HostErrorReason =
  /** Host or user contain characters that a shell would interpret, so ssh was not started. */
  | 'bad-destination'
  | 'unreachable'
  /** A machine answers, but nothing listens on its ssh port. */
  | 'connection-refused'
  | 'name-unknown'
  | 'auth-refused'
  | 'host-key-unknown'
  | 'host-key-changed'
  | 'sudo-refused'
  /** The login works, but there is no perl, which every Debian has. */
  | 'no-debian'
  /** The controller has no OpenSSH client. */
  | 'no-ssh-client'
  /** The connection was lost during a command, whose result is unknown. */
  | 'lost'
  | 'output-too-large'
  /** A query failed on the host, so that nobody knows what is there. The first line of the detail is what was asked, the others what its program printed. */
  | 'no-answer'
  /** ssh is connected, but reading files takes too long: a disk hangs, or the host is overloaded. */
  | 'hangs'
  /** A file could not be read or written: the disk is full or read-only, or the path is a folder. */
  | 'file-refused'
  | 'cancelled';

/** Details of the login attempt, for messages. */
export interface LoginAttempt {
  readonly user: string;
  readonly address: string;
  readonly port: number;
  /** Private key files that exist and were offered. */
  readonly keys: readonly string[];
  /** Keys in ssh-agent, such as `ED25519 anna@desk`. */
  readonly agentKeys: readonly string[];
  readonly knownHostsFile: string;
  /** Whether ssh has a ProxyJump or ProxyCommand for it. */
  readonly isProxied?: boolean;
}

export class HostError extends Error {
  override readonly name = 'HostError';
  readonly host: string;
  readonly reason: HostErrorReason;
  /** Output of ssh, sudo or the tool, for the diagnostic's detail. */
  readonly detail: string;
  readonly login?: LoginAttempt;

  constructor(host: string, reason: HostErrorReason, detail: string, login?: LoginAttempt) {
    super(`${host}: ${reason}: ${detail}`);
    this.host = host;
    this.reason = reason;
    this.detail = detail;
    if (login !== undefined) {
      this.login = login;
    }
  }
}
