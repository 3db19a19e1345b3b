/** `workers:` of a service, completed. */
import type { Place } from '../diagnostic/diagnostic.ts';
import type { CommandLine } from './job-config.ts';

export interface WorkerConfig {
  readonly name: string;
  /** Its systemd unit, with the suffix. */
  readonly unit: string;
  /** Absent if the unit is the admin's own. */
  readonly command?: CommandLine;
  /** Paths on the nodes of the folders and environment files that it reads at its start. */
  readonly reads: readonly string[];
  /** It runs on every node, not only on the one with the address. */
  readonly everywhere: boolean;
  readonly place: Place;
}
