/** The part of `relais status` about what visitors get. */
import type { FactValues } from '../../facts/fact.ts';
import type { StatusPart } from '../status-part.ts';
import { visitorsNotServed } from './findings.ts';
import { visitorsThen } from './look-back.ts';
import { visited } from './visitors-fact.ts';
import { visitorRows } from './visitors-status.ts';

const facts = { visited };

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts> {}
}

export const status: StatusPart = {
  facts,
  summary: ({ answers }) => {
    const visitors = [...answers].flatMap(([node, answer]) =>
      answer.kind === 'reached' && typeof answer.visited === 'object' ? [{ node, ...answer.visited.minute }] : [],
    );
    return visitors.length === 0 ? {} : { visitors };
  },
  rows: { label: 'visitors', of: ({ visitors = [] }) => visitorRows(visitors) },
  lookBack: visitorsThen,
  findings: { writes: [visitorsNotServed] },
  afterApply: { lasts: ['status/visitors-lost', 'status/connections-full'] },
  meanings: {
    Services: [
      ['status/rush', 'more visitors come than the node can serve, and some are [refused](rush.md)'],
      ['status/queue-blocked', 'all workers of PHP, or a program, wait for something'],
      ['status/visitors-get-errors', 'real requests keep [failing](rush.md#the-last-minute)'],
      ['status/visitors-wait', 'nearly all requests of one kind are abandoned or late'],
      ['status/visitors-lost', 'many requests of the last minute were refused, or most failed'],
      ['status/connections-full', 'nginx has reached its [limit of connections](rush.md)'],
      ['status/visitors-not-counted', 'the node that serves does not count what visitors get'],
    ],
  },
};
