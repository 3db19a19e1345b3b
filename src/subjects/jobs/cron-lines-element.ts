import type { JobConfig } from '../../config/job-config.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';

/** No line that `relais twin` gave a condition does the work of one of these jobs, too. */
export interface CronLinesElement {
  readonly kind: 'cron-lines';
  readonly node: string;
  readonly origin: Place;
  readonly jobs: readonly JobConfig[];
  /** The lines that still do. Blanks between their words may differ from the file. */
  readonly lines: readonly { readonly file: string; readonly line: string; readonly job: string }[];
}
