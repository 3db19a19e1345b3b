/** The part of `relais status` about the nightly backups. */
import type { FactValues } from '../../../facts/fact.ts';
import type { StatusPart } from '../../status-part.ts';
import { backups, secondBackups } from './backups-fact.ts';
import { allBackupsRows } from './backups-status.ts';
import { backupFindings } from './findings.ts';
import { backupsOn, backupsStatusOf } from './judge-backups.ts';

const facts = { backups, secondBackups };

declare module '../../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts> {}
}

export const status: StatusPart = {
  facts,
  summary: (observed) => ({
    backups: backupsStatusOf(backupsOn(observed, 'backups')),
    secondBackups: backupsStatusOf(backupsOn(observed, 'secondBackups')),
  }),
  rows: { label: 'backups', of: allBackupsRows },
  findings: { database: [backupFindings] },
  meanings: {
    Backups: [
      ['status/backup-failed status/backup-damaged', 'the last backup failed, or is damaged', '`relais backup now`'],
      ['status/backup-missing', 'a node has no recent backup', '`systemctl start relais-backup` on that node'],
      [
        'status/backup-in-future',
        'a backup has a date in the future',
        '`timedatectl` shows whether the clock is right',
      ],
    ],
  },
};
