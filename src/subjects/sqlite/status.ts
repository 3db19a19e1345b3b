/** The part of `relais status` about SQLite. ../uploads/findings.ts reports these codes, since one program watches files and databases. */
import type { StatusPart } from '../status-part.ts';

export const status: StatusPart = {
  findings: {},
  afterApply: { lasts: ['status/entries-kept'] },
  meanings: {
    'Files that programs write': [
      ['status/entries-kept', 'an SQLite database lacks rows that only one node had'],
      ['status/database-not-copied', 'an SQLite database is no longer replicated'],
    ],
  },
};
