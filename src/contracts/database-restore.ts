/** The answers of the program that tries a backup of a database, and restores from it. */
import * as z from 'zod';

export const triedTableSchema = z.object({
  database: z.string(),
  table: z.string(),
  /** In the backup. */
  rows: z.number().nullable(),
  /** In the database that runs; null where it has no such table. */
  rowsNow: z.number().nullable(),
  /** Why it can't be read from the backup. */
  fault: z.string().optional(),
});

export const lostNumbersSchema = z.object({
  table: z.string(),
  /** Both of them included. */
  from: z.number(),
  to: z.number(),
  /** Whether the table was still there, and showed how far it had counted. */
  isKnown: z.boolean(),
});

export const restoredSchema = z
  .object({
    databases: z.array(z.string()),
    schemas: z.array(z.string()),
    programFiles: z.array(z.string()),
    brokenKeys: z.array(z.string()),
    numbers: z.array(lostNumbersSchema),
    missing: z.array(z.object({ what: z.string(), why: z.string().optional() })),
    rights: z.array(z.string()),
  })
  .partial();
