/** Cron jobs. */
import { programText } from '../../../command/program-text.ts';
import { defineFact } from '../../../facts/fact.ts';
import { askCronJobs, exactJob, type JobFields, jobNameFor, readCronJobs } from '../../../subjects/jobs/cron-job.ts';
import { lookBy } from './rows.ts';
import { hideSecrets } from './secrets.ts';

export interface CronJob {
  readonly file: string;
  readonly user: string;
  /** As in crontab(5), or `daily` and the like. */
  readonly when: string;
  /** Without passwords. */
  readonly command: string;
  /** The package that brought it; absent for those of people. */
  readonly package?: string;
}

export const jobs = lookBy('cron jobs', programText(import.meta.url, './jobs.pl'), (rows): readonly CronJob[] =>
  rows('job', 5).map(([file = '', user = '', when = '', command = '', from = '']) => ({
    ...{ file, user, when, command: hideSecrets(command) },
    ...(from !== '' && { package: from }),
  })),
);

/** A line of a crontab, and the job for relais.yaml that does the same. */
export interface PossibleJob extends Omit<CronJob, 'package'> {
  readonly name: string;
  readonly fields: JobFields;
}

/** Lines with a password are left out: relais.yaml is no place for one. */
export const possibleJobs = defineFact({
  name: 'possible jobs',
  ask: askCronJobs,
  read: ({ stdout }): readonly PossibleJob[] => {
    const taken = new Set<string>();
    return readCronJobs(stdout).flatMap((job) => {
      const fields = exactJob(job);
      const texts = [job.text, ...job.variables];
      if (fields === undefined || texts.some((text) => hideSecrets(text) !== text)) return [];
      const name = jobNameFor(job, taken);
      taken.add(name);
      return [{ file: job.file, user: job.user, when: job.when, command: job.text, name, fields }];
    });
  },
});
