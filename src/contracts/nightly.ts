/** Settings and answers of /usr/local/lib/relais/backups, which makes the nightly backups. Times are seconds since 1970. */
import * as z from 'zod';

/** /etc/relais/backups.json. A second engine has its name before the dot: backups-postgresql.json */
export const settingsSchema = z.object({
  engine: z.string(),
  /** Days. */
  keep: z.int(),
  /** Such as 04:30. */
  at: z.string(),
  folder: z.string(),
  /** The server is in no cluster. */
  isSingle: z.boolean(),
});

export type NightlySettings = z.output<typeof settingsSchema>;

/** about.json in the folder of a backup: stored data. `backups now` prints it, too. */
export const aboutSchema = z.object({
  name: z.string(),
  at: z.number(),
  bytes: z.number(),
  /** Size of the data that it was made of. */
  dataBytes: z.number(),
  seconds: z.number(),
  engine: z.string(),
  version: z.string(),
});

export const backupSchema = z.object({
  ...aboutSchema.partial().shape,
  name: z.string(),
  at: z.number(),
  /** Nothing is missing: it was read again after it was written, and still has its length. */
  isGood: z.boolean(),
  /** The node's clock was ahead when this one was made, or it is behind. */
  isInFuture: z.boolean().optional(),
});

export const failureSchema = z.object({ at: z.number(), why: z.string() });

export const lastBackupSchema = z.object({ at: z.number(), node: z.string() });

/** The answer of `backups state`. */
export const stateSchema = z.object({
  folder: z.string(),
  keep: z.number(),
  at: z.string(),
  /** When the node got its settings: before that, no backup was missed. */
  setUpAt: z.number().nullish(),
  freeBytes: z.number().nullish(),
  /** Absent in the answer of an earlier version. False: the next backup takes the place of the oldest one. */
  hasRoom: z.boolean().optional(),
  /** The newest first; those with a date in the future last. */
  backups: z.array(backupSchema),
  /** The last one that any node made, as the database has it; absent where that does not answer. */
  last: lastBackupSchema.nullish(),
  /** Absent once a later one was good. */
  failure: failureSchema.nullish(),
  isRunning: z.boolean(),
  /** The nightly one is under way, or waits until the database is ready. */
  isDue: z.boolean().optional(),
});
