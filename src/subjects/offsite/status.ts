/** The part of `relais status` about the backups off the site. */
import type { FactValues } from '../../facts/fact.ts';
import { inMessage, type StatusPart } from '../status-part.ts';
import { offsiteFindings, offsiteStatusOf } from './judge-offsite.ts';
import { offsiteSeen } from './offsite-fact.ts';
import { offsiteRows } from './offsite-status.ts';

const facts = { offsite: offsiteSeen };

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts> {}
}

export const status: StatusPart = {
  facts,
  summary: (observed) => ({ offsite: offsiteStatusOf(observed) }),
  rows: { label: 'backups', of: ({ offsite }) => (offsite === undefined ? [] : offsiteRows(offsite)) },
  findings: { copies: [offsiteFindings] },
  meanings: {
    Backups: [
      ['status/offsite-late', 'the [store](backups.md#off-site-backups) lacks recent changes', inMessage],
      ['status/offsite-trouble', 'the store is nearly full, a clock is wrong, or a part is not sent', inMessage],
      ['status/offsite-test-failed', 'the weekly restore failed, or is overdue', '`relais backup test`'],
    ],
  },
};
