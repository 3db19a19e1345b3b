/** `database:` of a service: an engine by its name alone or with its settings, or a list of such. */
import * as z from 'zod';
import { textOf } from '../../config/grammar/grammar.ts';
import { described } from '../../config/schema/fields.ts';
import { backupsSchema } from './backups/backups-schema.ts';

const engine = described(
  z.enum(['mariadb', 'postgresql']),
  'The database server. Its data are the same on every node.',
  'mariadb',
);

/** MariaDB names a folder after each. */
const name = textOf({
  code: 'config/bad-database-name',
  why: (text) => {
    if (!/^[A-Za-z0-9_]{1,64}$/.test(text)) return 'is not made of up to 64 letters, digits and _';
    return /^(mysql|sys|relais|information_schema|performance_schema)$/i.test(text)
      ? 'is a database of the server itself'
      : undefined;
  },
  pattern: '^[A-Za-z0-9_]{1,64}$',
  remedy: 'Give a plain name, as in the settings of your program: names: [wordpress].',
});

const names = described(
  z.array(name).min(1).max(50),
  'Databases that relais creates for the program of the service. The user that runs the program (for PHP, the site’s account) logs in at localhost without a password.',
  ['wordpress'],
);

const withSettings = z.strictObject({ engine, names: names.optional(), backups: backupsSchema.optional() });

export const databaseSchema = described(
  z.union([
    engine,
    withSettings,
    z
      .array(z.union([engine, withSettings]))
      .min(1)
      .max(2),
  ]),
  'A database server on every node with the same data, or a list of both. The address goes only to a node that accepts writes. Two nodes also need an arbiter.',
  'mariadb',
);

export type DatabaseContent = z.output<typeof databaseSchema>;
