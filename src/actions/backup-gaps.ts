/** Names the parts that a backup does not hold, and those that did not come back from one. */

import type { ClusterConfig } from '../config/cluster-config.ts';
import { writtenFoldersOf } from '../config/mirrored-folders.ts';
import { countText } from '../diagnostic/count-text.ts';
import { type Diagnostic, fault, note } from '../diagnostic/diagnostic.ts';
import { visible } from '../diagnostic/text-width.ts';
import type { Kept, LostNumbers } from '../subjects/database/backups/backup-commands.ts';
import { authorityFolder } from '../subjects/tls/program.ts';

/** Without a store, backups are of the database alone. Nobody should learn that after a fire. */
export const listLeftOut = ({
  services,
  backups,
}: Pick<ClusterConfig, 'services' | 'backups'>): readonly Diagnostic[] => {
  const folders = [...new Set(services.flatMap(writtenFoldersOf))].toSorted();
  const left = [...folders, ...(services.some(({ tls }) => tls?.issuer === 'own') ? [authorityFolder] : [])];
  if (left.length === 0 || backups !== undefined) return [];
  return [
    note('backup/database-alone', {
      message: `Backups hold the database alone. They do not hold ${left.join(', ')}.`,
      remedy: 'To keep everything off-site, write this line at the top of the file, and apply it: backups: arbiter',
    }),
  ];
};

const mostNamed = 30;

/** Compares with all that the backup has: an error, since a program may need what is missing. */
export const describeGaps = (what: string, { missing, rights }: Kept): readonly Diagnostic[] => {
  const named = missing
    .slice(0, mostNamed)
    .map(({ what: part, why }) => visible(why === undefined ? part : `${part} (${why.replace(/\.$/, '')})`));
  const more = missing.length - named.length;
  return [
    ...(missing.length === 0
      ? []
      : [
          fault('backup/incomplete', {
            message: `${visible(what)} is back, but not all of it. Missing: ${named.join('; ')}${more === 0 ? '' : `; and ${more} more`}.`,
            remedy: 'Correct the cause, and run the same command again. The old tables are kept.',
          }),
        ]),
    ...rights.map((right) =>
      note('backup/right-left-out', {
        message: `An account that was there has a right less than in the backup: ${visible(right)}`,
        remedy: 'If a program needs it, run that statement in the database.',
      }),
    ),
  ];
};

/** Says which numbers no new row gets, so that an invoice of a lost order does not come to stand below another one. */
export const describeNumbers = ({ table, from, to, isKnown }: LostNumbers): string => {
  const range = `${countText(from)} to ${countText(to)}`;
  if (isKnown && from === to)
    return `${visible(table)}: the row with the number ${countText(to)} is missing or was never written. No new row gets this number.`;
  return isKnown
    ? `${visible(table)}: rows with the numbers ${range} are missing or were never written. No new row gets these numbers.`
    : `${visible(table)}: rows that were entered after the backup are missing. They had numbers from ${countText(from)} on; new rows begin after ${countText(to)}.`;
};
