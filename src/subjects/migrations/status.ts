/** The part of `relais status` about migrations. */
import type { FactValues } from '../../facts/fact.ts';
import type { StatusPart } from '../status-part.ts';
import { migrationRecords, unfinishedMigrations } from './findings.ts';

const facts = { migrationRecords };

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts> {}
}

export const status: StatusPart = {
  facts,
  findings: { work: [unfinishedMigrations] },
  afterApply: { lasts: ['status/migration-unfinished', 'status/migration-failed'] },
  meanings: {
    Database: [
      ['status/migration-unfinished', '`migrate:` has begun, and its end is unknown'],
      ['status/migration-failed', 'the last `migrate:` has failed'],
    ],
  },
};
