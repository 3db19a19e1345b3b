/** The part of `relais status` about work that is late. */
import type { FactValues } from '../../facts/fact.ts';
import type { StatusPart } from '../status-part.ts';
import { lateWork } from './late-fact.ts';
import { late } from './late-findings.ts';
import { machineThen } from './look-back.ts';

const facts = { late: lateWork };

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts> {}
}

export const status: StatusPart = {
  facts,
  required: { late: 'whether work is late' },
  lookBack: machineThen,
  findings: { work: [late] },
  afterApply: { lasts: ['status/late'] },
  meanings: {
    Nodes: [['status/late', 'a backup, a copy, a renewal or an update is overdue']],
  },
};
