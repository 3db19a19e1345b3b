/** `jobs:` of a service, completed. */
import type { Place } from '../diagnostic/diagnostic.ts';

/** The command of a job or a worker. */
export interface CommandLine {
  /** A line for sh(1). */
  readonly run: string;
  readonly user: string;
  /** An absolute path on the nodes. */
  readonly folder: string;
  /** The path on the nodes of its program's environment file. */
  readonly environment?: string | undefined;
}

export interface JobConfig extends CommandLine {
  readonly name: string;
  /** As in the file: `07:00`, or `every 5 minutes`. */
  readonly when: string;
  /** The same as a calendar event of systemd.time(7). */
  readonly calendar: string;
  /** `run` has the command that enters it. */
  readonly container?: string;
  /** It may run again if a failure cut it off. */
  readonly repeat: boolean;
  readonly place: Place;
}
