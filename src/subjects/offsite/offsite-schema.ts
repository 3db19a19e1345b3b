/** The schema of `backups:` at the top of the file: where backups go off the site. */
import * as z from 'zod';
import { textOf } from '../../config/grammar/grammar.ts';
import { described, path } from '../../config/schema/fields.ts';
import { variable } from '../../config/schema/password-source.ts';
import { nameOnArbiter, readStore } from './store-address.ts';

const store = (orWord?: 'none') =>
  textOf({
    code: 'config/bad-store',
    why: (text) => {
      if (text === orWord) return undefined;
      const read = nameOnArbiter(text, '') === undefined ? readStore(text) : undefined;
      if (typeof read === 'string') return read;
      return read?.kind === 'arbiter' ? 'is the name for relais restore' : undefined;
    },
    pattern: `^(${orWord === undefined ? '' : `${orWord}|`}arbiter(/.+)?|(sftp|s3|s3\\+http)://.+)$`,
    remedy: 'Write arbiter, arbiter/NAME, sftp://USER@HOST/FOLDER or s3://HOST/BUCKET/FOLDER.',
  });

const source = (what: string, name: string, file: string) =>
  z.union([
    z.strictObject({ env: described(variable, `The environment variable with the ${what}.`, name) }),
    z.strictObject({
      file: described(path(`Write the path of a file with the ${what}.`), `The file with the ${what}.`, file),
    }),
  ]);

/** They have no files, have them only for a moment, or have the backups themselves. */
const unfit = /^\/(dev|proc|run|sys|var\/(run|cache|lib\/(mysql|postgresql|relais[\w-]*)))(\/|$)|^\/var(\/lib)?$/;

export const whyNotBackedUp = (text: string): string | undefined => {
  if (!/^(\/\w[\w.-]*)+$/.test(text) || text.length > 200)
    return 'is not the whole path of a folder such as /srv/invoices';
  return unfit.test(text) ? 'has files of the system, of a database server or of relais' : undefined;
};

const folder = textOf({
  code: 'config/bad-backup-also',
  why: whyNotBackedUp,
  pattern: '^/[^/]+',
  remedy: 'Write the path on the nodes of a folder with your own files: also: [/srv/invoices].',
});

const region = textOf({
  code: 'config/bad-region',
  why: (text) => (/^[a-z\d][a-z\d-]{0,39}$/.test(text) ? undefined : 'is not the name of a region'),
  remedy: 'Write it as the provider does: region: eu-central-1.',
});

const aboutStore = 'The store: arbiter, arbiter/NAME, sftp://USER@HOST/FOLDER or s3://HOST/BUCKET/FOLDER.';

export const offsiteSchema = described(
  z.union([
    described(store('none'), `${aboutStore} Or none.`, 'arbiter'),
    z.strictObject({
      to: described(store(), aboutStore, 'sftp://backup@192.0.2.50/shop'),
      password: described(
        source('password', 'BACKUP_PASSWORD', './backup-password'),
        'The password that encrypts the backups. Default: the file backup-password next to this one, which relais makes.',
        { env: 'BACKUP_PASSWORD' },
      ).optional(),
      keep: described(
        z.int().min(1).max(3650),
        'For how many days the store keeps every moment of the database, and one state of the files for each hour. Default: 14.',
        30,
      ).optional(),
      also: described(
        z.array(folder).min(1).max(50),
        'Further folders that all nodes have. They are taken from the node that serves.',
        ['/srv/invoices'],
      ).optional(),
      'access-key': described(
        source('ID of the key', 'AWS_ACCESS_KEY_ID', './s3-id'),
        'The ID of the key for S3. Default: the variable AWS_ACCESS_KEY_ID.',
        { file: './s3-id' },
      ).optional(),
      'secret-key': described(
        source('key', 'AWS_SECRET_ACCESS_KEY', './s3-key'),
        'The key for S3. Default: the variable AWS_SECRET_ACCESS_KEY.',
        { file: './s3-key' },
      ).optional(),
      region: described(region, 'The region of the bucket, if S3 asks for it.', 'eu-central-1').optional(),
    }),
  ]),
  'Off-site backups: the database with its log, the files that programs write, sites, certificates and this file. Changes are sent every 20 seconds. Default: arbiter, if the file has a database, replicated folders or Valkey.',
  'arbiter',
);

export type OffsiteContent = z.output<typeof offsiteSchema>;
