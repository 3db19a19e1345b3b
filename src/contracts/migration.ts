/** What the program `migrate` reads and writes. */
import * as z from 'zod';

const words = z.array(z.string()).readonly();

/** The input of `migrate start`. */
export const jobSchema = z.object({
  words,
  /** That of its service. The run does not count if it leaves the node meanwhile. */
  address: z.string().optional(),
  /** Those with its data. A mirrored volume among them has to stay on the node, too. */
  data_folders: words.optional(),
  /** It sees the next version at the usual path. */
  is_staged: z.boolean().optional(),
  /** Default: /. */
  folder: z.string().optional(),
  /** Default: root. */
  user: z.string().optional(),
  group: z.string().optional(),
  groups: words.optional(),
  /** As in StateDirectory=. */
  state_folders: words.optional(),
});

/** The answer of `migrate back-up`. */
export const sqliteCopiesSchema = z.object({
  name: z.string().regex(/^[\d-]+$/),
  /** Their paths. */
  databases: words,
});

const node = z.string().regex(/^[\w.-]+$/);

export const sqliteBackupSchema = z.object({ node, ...sqliteCopiesSchema.shape });

const backups = z.record(z.string(), z.string().regex(/^[\d-]+$/));

export const migrationRunSchema = z.object({
  /** `begun`: it still runs, or nobody knows how it ended. */
  state: z.enum(['begun', 'done', 'failed']),
  version: z.string(),
  node,
  /** The names of the backups before it, by engine. */
  backups,
  /** Those before the first of several attempts. */
  firstBackups: backups.optional(),
  sqlite: sqliteBackupSchema.optional(),
  firstSqlite: sqliteBackupSchema.optional(),
});

/** Each node has a copy. A rollback leaves it, as it leaves the database. */
export const migrationRecordSchema = z.object({
  format: z.literal(1),
  /** Grows with each change. The highest one of all nodes counts. */
  serial: z.int(),
  /** The versions that were migrated, oldest first. */
  done: words,
  last: migrationRunSchema.optional(),
});
