/** The part of `relais status` about jobs. */
import type { FactValues } from '../../facts/fact.ts';
import type { StatusPart } from '../status-part.ts';
import { jobRows } from './job-status.ts';
import { jobStates } from './jobs-fact.ts';
import { jobFindings, jobStatusOf } from './judge-jobs.ts';
import { pausedJobs } from './pause.ts';

const facts = { jobs: jobStates };

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts> {}
}

export const status: StatusPart = {
  facts,
  summary: (observed) => ({ jobs: jobStatusOf(observed) }),
  rows: { label: 'jobs', of: ({ jobs = [] }) => jobRows(jobs) },
  findings: { work: [pausedJobs, jobFindings] },
  afterApply: { lasts: ['status/job-failed', 'status/job-cut-off', 'status/jobs-paused'] },
  explains: ({ code, message }, all) =>
    (code === 'status/job-late' || (code === 'status/disabled' && /^\S+-(jobs|worker-\S+) /.test(message))) &&
    all.some((each) => each.code === 'status/jobs-paused'),
  meanings: {
    'Jobs and programs': [
      ['status/job-failed', 'a [job](programs.md#jobs) failed'],
      ['status/job-cut-off', 'a failure or a move ended a [job](programs.md#jobs), and its result is unknown'],
      ['status/job-late', 'a [job](programs.md#jobs) has not run at its time'],
      [
        'status/jobs-paused',
        'jobs and workers are paused [after a restore](backups.md#disaster-recovery-both-machines-are-lost)',
      ],
      ['status/jobs-unknown', 'no node reports whether the [jobs](programs.md#jobs) have run'],
    ],
  },
};
