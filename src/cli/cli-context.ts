/** The terminal, working folder and environment that a verb runs in. */
import type { Labs } from '../actions/action-context.ts';
import type { Diagnostic } from '../diagnostic/diagnostic.ts';

export interface StepLog {
  /** Makes the file, with all that was written so far. @returns false if it can't, so that the caller shows all */
  open(): boolean;
  write(text: string): void;
}

export interface CliContext {
  /** Standard output: only results. */
  readonly out: (text: string) => void;
  /** Standard error: progress, diagnostics, hints. */
  readonly err: (text: string) => void;
  /** Receives every diagnostic that is printed, for callers that also need them as data. */
  readonly told?: (diagnostics: readonly Diagnostic[]) => void;
  /** Present if quick steps go only to a log. `show` is standard error without that log. */
  readonly steps?: { readonly log: StepLog; readonly show: (text: string) => void };
  /** Present if a note is printed only once. It has the messages of those that were. */
  readonly noted?: Set<string>;
  /** Colours are wanted: TTY, NO_COLOR and FORCE_COLOR considered. */
  readonly colour: boolean;
  /** Current width of the terminal behind standard error; undefined or absent when there is none. */
  readonly columns?: () => number | undefined;
  /** Whether somebody can answer questions. */
  readonly interactive: boolean;
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The labs on this machine, for actions. */
  readonly labs?: Labs;
  /** The relais.yaml of this command, as soon as it is known. Suggested commands name it. */
  readonly about?: { file: string };
  /** Aborted by the first Ctrl-C (SIGINT) or SIGTERM. */
  readonly signal: AbortSignal;
  /** Sets the message for a second Ctrl-C, which ends the process immediately: it says what stays half done. */
  readonly lastWords?: (text: string | undefined) => void;
  /** Sets the exit code: 0 ok, 1 failure, 2 usage, 130 interrupted. */
  readonly exit: (code: number) => void;
}
