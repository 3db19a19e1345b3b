/** The part of `relais status` about nodes that may lack data. */
import type { FactValues } from '../../facts/fact.ts';
import type { StatusPart } from '../status-part.ts';
import { currency } from './current-fact.ts';
import { isExplained, nodesBehind, recordSilent } from './findings.ts';

const facts = { currency };

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts> {}
}

export const status: StatusPart = {
  facts,
  findings: { writes: [nodesBehind], takeover: [recordSilent] },
  preventsTakeover: ['status/catching-up'],
  preventsFailover: ['status/record-silent'],
  catchesUp: ['status/catching-up'],
  // An apply may be what brings the newer node, or the arbiter, back.
  afterApply: { harmless: ['status/behind'] },
  explains: isExplained,
  meanings: {
    'Files that programs write': [
      [
        'status/behind',
        'no running node is known to have the newest files and sessions, so sites with data answer 503',
        'see [A node that is behind](uploads.md#a-node-that-is-behind)',
      ],
      ['status/refuses-visitors', 'the active node answers 503 for sites with data, until it has the newest data'],
      ['status/catching-up', 'a node can’t take over before it has the newest files and sessions'],
      ['status/record-silent', 'the arbiter can’t record which nodes are current'],
    ],
  },
};
