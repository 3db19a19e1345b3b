/** The part of `relais status` about the backups off the site. */
import type { FactValues } from '../../facts/fact.ts';
import type { StatusPart } from '../status-part.ts';
import { offsiteFindings, offsiteStatusOf } from './judge-offsite.ts';
import { offsiteSeen } from './offsite-fact.ts';
import { offsiteRows } from './offsite-status.ts';
import { siteRestores, unfinishedRestores } from './site-restores.ts';

const facts = { offsite: offsiteSeen, siteRestores };

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts> {}
}

export const status: StatusPart = {
  facts,
  summary: (observed) => ({ offsite: offsiteStatusOf(observed) }),
  rows: { label: 'backups', of: ({ offsite }) => (offsite === undefined ? [] : offsiteRows(offsite)) },
  findings: { copies: [offsiteFindings], pages: [unfinishedRestores] },
  afterApply: { lasts: ['status/site-restore-unfinished'] },
  meanings: {
    Backups: [
      ['status/offsite-late', 'the [store](backups.md#off-site-backups) lacks recent changes'],
      ['status/offsite-trouble', 'the store is nearly full, a clock is wrong, or a part is not sent'],
      ['status/offsite-test-failed', 'the weekly restore failed, or is overdue', '`relais backup test`'],
      ['status/site-restore-unfinished', 'the [restore of a site](backups.md#restore-one-site) has not ended'],
    ],
  },
};
