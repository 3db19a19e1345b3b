/** Turns off the cron lines that have become jobs. Until that apply they keep running, and a rollback turns them on again. */

import { command } from '../../command/command.ts';
import { sentProgram } from '../../command/node-package.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { ElementKind } from '../../plan/element-kind.ts';
import { ownName } from '../own-names.ts';
import { type CronJob, cronJobsProgram, isReplacedBy, readCronJobs } from './cron-job.ts';
import type { CronLinesElement } from './cron-lines-element.ts';

const query = {
  ...command('perl', '-e', `if (-e '/usr/local/bin/only-beside') {\n${cronJobsProgram}}`, ownName.source),
  name: 'cron-lines',
};

/** A user's own crontab has no field for the user. */
const lineOf = ({ file, when, user, text }: CronJob): string =>
  [when, ...(file.startsWith('/etc/') ? [user] : []), text].join(' ');

export const cronLinesKind: ElementKind<CronLinesElement> = {
  kind: 'cron-lines',
  question: () => 'which cron jobs it has',
  id: () => 'cron lines',
  query: () => query,
  read: ({ stdout }, desired) => ({
    ...desired,
    lines: readCronJobs(stdout).flatMap((cronJob) => {
      const job = desired.jobs.find((each) => isReplacedBy(each, cronJob));
      return job === undefined ? [] : [{ file: cronJob.file, line: lineOf(cronJob), job: job.name }];
    }),
  }),
  change: ({ node, origin }, actual) => {
    const lines = actual?.lines ?? [];
    if (lines.length === 0) return undefined;
    const files = [...new Set(lines.map(({ file }) => file))];
    const detail = lines.map(({ file, job }) => `${visible(file)}: now the job ${job}`);
    const turnOff = sentProgram('jobs.turn_off_cron');
    const commands = lines.map(({ file, line, job }) => command(...turnOff, file, line, job));
    return {
      difference: { node, change: 'change', title: 'cron lines that are jobs now become comments', detail, origin },
      steps: [
        {
          // Just before the timers are written: a job is due from then on.
          ...{ id: `${node}/cron lines`, node, wave: 'files', title: 'turn off cron lines that are jobs now', origin },
          action: { kind: 'run', commands },
          backupTargets: files.map((path) => ({ kind: 'path', path })),
        },
      ],
    };
  },
};
