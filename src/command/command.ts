/** Describes commands as values. Nothing is executed here. */
import type { Secret } from './secret.ts';

/** A command with its stdin, user and environment. */
export interface Command {
  readonly kind: 'command';
  /** Program and arguments, never a shell line. Only `quote.ts` turns it into one. */
  readonly argv: readonly string[];
  /** Text for its stdin. A Secret or bytes are never shown. */
  readonly stdin?: string | Uint8Array | Secret;
  /** `root` uses sudo if the login is not root. */
  readonly as: 'root' | 'login';
  /** Additional environment. The locale is always C.UTF-8. */
  readonly env?: Readonly<Record<string, string>>;
  /** The host kills the command after this time, multiplied by its slowness, which scripts find in $RELAIS_SLOWNESS. The default is 30 000. */
  readonly timeoutMs?: number;
  /** Identifies the command in recordings and models of hosts if its text can change. The default is its words. */
  readonly name?: string;
  /** The body of a `look`, so that a host can run many of them in one process. */
  readonly look?: string;
  /** The query that this command runs and signs: see src/facts/answer.ts. */
  readonly signs?: Command;
}

/** A command that runs as root. */
export const command = (...argv: string[]): Command => ({ kind: 'command', argv, as: 'root' });

/** A POSIX sh script with positional parameters, run as root. Values go in as parameters, never into the text. */
export const script = (text: string, ...parameters: string[]): Command =>
  command('sh', '-c', text, 'relais', ...parameters);

/**
 * A query that reads files and waits for no daemon, as the body of a Perl sub (every Debian host has perl-base). It gets its
 * parameters in @ARGV, prints its answer, may set $code to an exit code, and returns. It must not exit, exec, or change the folder,
 * environment or files. It starts programs with open(…, "-|", …) or qx, so that it can catch their output.
 */
export const look = (body: string, ...parameters: string[]): Command => ({
  ...command('perl', '-e', `our $code = 0; sub {\n${body}\n}->(); exit $code;`, '--', ...parameters),
  look: body,
});

export const withStdin = (of: Command, stdin: string | Uint8Array | Secret): Command => ({ ...of, stdin });

export const withTimeout = (of: Command, timeoutMs: number): Command => ({ ...of, timeoutMs });

export const asLogin = (of: Command): Command => ({ ...of, as: 'login' });

export interface CommandResult {
  /** 124 after a timeout, as in timeout(1). */
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly elapsedMs: number;
}

/** For messages about a command that failed. */
export const describeExit = (exitCode: number): string =>
  exitCode === 124 ? 'it timed out, exit code 124' : `exit code ${exitCode}`;

/**
 * Shell code that creates a temporary folder, stores its name in the variable, and deletes it when the script ends, also after a
 * signal. The traps come first, because a signal can arrive right after the folder was created. It goes to the whole group, so mktemp and rm ignore it.
 */
export const scratchFolder = (variable: string, exitCode = 1): string => `${variable}=
trap 'trap "" HUP INT TERM; [ -z "$${variable}" ] || rm -rf "$${variable}"' EXIT
trap 'exit 143' HUP INT TERM
${variable}=$(trap '' HUP INT TERM; mktemp -d /run/relais.XXXXXX) || exit ${exitCode}`;
