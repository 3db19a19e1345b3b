/** The field `sync:` of a service: a path, or a path with exceptions and the number of days for deleted files. */
import * as z from 'zod';
import { textOf } from '../../config/grammar/grammar.ts';
import { described } from '../../config/schema/fields.ts';
import { allHomes } from '../../config/volume-config.ts';
import { whyNotCopied } from './folder-rules.ts';

/** The nodes are asked whether it is a folder, and who owns it. */
const folder = (...others: readonly string[]) =>
  textOf({
    code: 'config/bad-synced-folder',
    why: (text) =>
      (/^(\/[\w][\w.-]*)+$/.test(text) && text.length <= 200) || others.includes(text)
        ? whyNotCopied(text)
        : 'is not the whole path of a folder such as /var/www/uploads',
    pattern: '^/[^/]+',
    remedy: 'Write the path on the nodes of the folder into which the program writes: /var/www/uploads.',
  });

/** Rejects signs with a special meaning (!, #, (?i), //): docs.syncthing.net, "Ignoring Files". */
const pattern = textOf({
  code: 'config/bad-except',
  why: (text) =>
    /^\/?[\w*?.][\w*?./ -]{0,199}$/.test(text) ? undefined : 'is not a name or a pattern such as cache or *.log',
  pattern: '^/?[A-Za-z0-9_*?.]',
  remedy: 'Write names in the folder, with * for any characters: except: [cache, "*.log"].',
});

export const exceptSchema = described(
  z.array(pattern).min(1).max(50),
  'Names that get no backups and no old versions, such as caches and logs, with * for any characters. File replication does not copy them either.',
  ['cache', '*.log'],
);

const storePath = textOf({
  code: 'config/bad-store',
  why: (text) =>
    /^(\/|(\/(?!\.\.?(\/|$))[^/\p{C}\p{Zl}\p{Zp}]+)+)$/u.test(text) && text.length <= 1000
      ? undefined
      : 'is not a path from the top of the folder',
  pattern: '^/',
  remedy: 'Write it like this: stores: { /search/index: unprotected }.',
});

export const storesSchema = described(
  z.record(storePath, z.enum(['rebuilt', 'unprotected'])),
  'Names embedded stores, such as a search index. It only keeps a container with one from overlap: yes. A mirrored volume keeps each store whole, and file replication protects none.',
  { '/search/index': 'unprotected' },
);

const days = textOf({
  code: 'config/bad-keep-deleted',
  why: (text) => (/^[1-9]\d{0,3} days?$/.test(text) ? undefined : 'is not a number of days'),
  pattern: '^[1-9][0-9]{0,3} days?$',
  remedy: 'Write a number and “days”: keep-deleted: 30 days.',
});

const longForm = z.strictObject({
  folder: described(folder(), 'The path of the folder on the nodes.', '/srv/nextcloud/data'),
  site: described(
    z.string(),
    'The site that writes there. If it has a user, the folder belongs to that user.',
    'shop.test',
  ).optional(),
  except: exceptSchema.optional(),
  stores: storesSchema.optional(),
  'keep-deleted': described(
    days,
    'How long the nodes keep deleted and replaced files. Default: 30 days.',
    '90 days',
  ).optional(),
});

export const syncSchema = described(
  z
    .array(z.union([folder(allHomes), longForm]))
    .min(1)
    .max(200),
  'Folders on the nodes into which programs write, such as uploads. By default, they are on a mirrored volume, so the other node has each write before the visitor has an answer. /home/* stands for the home of each account that has a password and no sudo, also of later ones. Folders of database servers are not allowed.',
  ['/var/www/uploads'],
);

export type SyncContent = z.output<typeof syncSchema>;

export interface SyncOptions {
  readonly folder: string;
  readonly site?: string;
  readonly except: readonly string[];
  readonly stores?: Readonly<z.output<typeof storesSchema>>;
  /** The default is 30. */
  readonly keepDays?: number;
}

export const pathOf = (one: SyncContent[number]): string => (typeof one === 'string' ? one : one.folder);

/** Returns only the folders that have options. */
export const optionsOf = (content: SyncContent = []): readonly SyncOptions[] =>
  content.flatMap((one) => {
    if (typeof one === 'string') return [];
    const keepDays = Number.parseInt(one['keep-deleted'] ?? '', 10);
    return [
      {
        folder: one.folder,
        ...(one.site !== undefined && { site: one.site }),
        except: one.except ?? [],
        ...(one.stores && { stores: one.stores }),
        ...(keepDays > 0 ? { keepDays } : {}),
      },
    ];
  });
