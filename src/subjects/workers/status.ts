/** The part of `relais status` about workers. */
import type { FactValues } from '../../facts/fact.ts';
import type { StatusPart } from '../status-part.ts';
import { failingWorkers } from './findings.ts';
import { failedWorkers } from './workers-fact.ts';

const facts = { failedWorkers };

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts> {}
}

export const status: StatusPart = {
  facts,
  findings: { work: [failingWorkers] },
  meanings: {
    'Jobs and programs': [['status/worker-failed', 'a [worker](programs.md#workers) ends with an error']],
  },
};
