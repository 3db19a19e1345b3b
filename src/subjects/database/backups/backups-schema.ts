/** `backups:` of a database: what is kept, when they are made, and where. */
import * as z from 'zod';
import { textOf } from '../../../config/grammar/grammar.ts';
import { described } from '../../../config/schema/fields.ts';

const time = textOf({
  code: 'config/bad-backup-time',
  why: (text) => (/^([01]\d|2[0-3]):[0-5]\d$/.test(text) ? undefined : 'is not a time of day'),
  pattern: '^([01][0-9]|2[0-3]):[0-5][0-9]$',
  remedy: 'Write hours and minutes in quotation marks: at: "04:30".',
});

/** Folders that are emptied at a boot, or belong to the database or to the system. */
const unfit = [
  ...['/dev', '/etc', '/proc', '/run', '/sys', '/tmp', '/usr'],
  ...['/var/lib/mysql', '/var/lib/postgresql', '/var/run', '/var/tmp'],
];

const folder = textOf({
  code: 'config/bad-backup-folder',
  why: (text) => {
    if (!/^(\/[\w][\w.-]*){2,}$/.test(text) || text.length > 200)
      return 'is not the whole path of a separate folder such as /var/backups/relais';
    const taken = unfit.find((each) => text === each || text.startsWith(`${each}/`));
    return taken === undefined ? undefined : `is in ${taken}, where backups do not stay or do harm`;
  },
  pattern: '^(/[^/]+){2,}$',
  remedy: 'Name a folder for backups alone, on a disk with room: folder: /var/backups/relais.',
});

export const backupsSchema = described(
  z.union([
    z.literal(['no', 'off', false]),
    z.strictObject({
      keep: described(
        z.int().min(1).max(3650),
        'How many days a backup is kept. If the disk is too small, the oldest backups are deleted earlier, but never the last good one. Default: 14.',
        14,
      ).optional(),
      at: described(time, 'The time of the backup, by the clock of the nodes. Default: 04:30.', '04:30').optional(),
      folder: described(
        folder,
        'The folder for backups on the node that makes them. Default: /var/backups/relais.',
        '/var/backups/relais',
      ).optional(),
    }),
  ]),
  'Nightly backups of the database. no: none are made. Default: every night at 04:30, kept for 14 days.',
  { keep: 30, at: '03:15' },
);

type BackupsContent = z.output<typeof backupsSchema>;

export interface BackupSettings {
  /** Days. */
  readonly keep: number;
  /** Such as 04:30. */
  readonly at: string;
  readonly folder: string;
}

/** Summer time begins between 0:00 and 4:00, whatever the country: such a time is missing in that night. */
export const usual: BackupSettings = { keep: 14, at: '04:30', folder: '/var/backups/relais' };

export const isUsual = (settings: BackupSettings | undefined): boolean =>
  settings?.keep === usual.keep && settings.at === usual.at && settings.folder === usual.folder;

/** Undefined where none are to be made. */
export const backupSettings = (content: BackupsContent | undefined): BackupSettings | undefined =>
  content === undefined || typeof content === 'object' ? { ...usual, ...content } : undefined;
