/** What the part of `relais backup restore-site` on a node reads and prints. */
import * as z from 'zod';

const texts = z.array(z.string()).readonly();

/** Paths are on the nodes. */
export const sitePartsSchema = z.object({
  name: z.string(),
  ip: z.string(),
  /** The replicated and the mirrored ones. */
  folders: texts,
  /** Their units. */
  jobs: texts,
  workers: texts,
  /** The folder with its versions. */
  code: z.string().optional(),
  migration: z.string().optional(),
  /** Its own php-fpm, or else the folder in which the shared one runs its scripts. */
  pool: z.string().optional(),
  scripts: z.string().optional(),
  stack: z.string().optional(),
  unit: z.string().optional(),
  ready: z.string().optional(),
  once: z.literal(true).optional(),
});

export type SiteParts = z.output<typeof sitePartsSchema>;

/** `refused` has a message, and perhaps a remedy. */
export const answerSchema = z.object({ result: z.unknown().optional(), refused: z.array(z.string()).optional() });

/** Seconds since 1970, and the same as --to accepts it. */
const moment = { at: z.int(), time: z.string() };

export const nearSnapshotSchema = z.object({ ...moment, id: z.string().regex(/^\w+$/) });

export const aroundSchema = z.object({
  ...moment,
  before: nearSnapshotSchema.nullable(),
  after: nearSnapshotSchema.nullable(),
});

export const describedSchema = z.object({
  version: z.string().regex(/^(\w[\w.]*)?$/),
  user: z.string(),
  /** The record of the subject migrations, or null. */
  migrations: z.unknown(),
});

export const changeSchema = z.object({ change: z.string(), count: z.int(), first: z.array(z.string()) });

export const comparedSchema = z.object({
  past: describedSchema,
  present: describedSchema,
  /** The folder with the files of that version. */
  code: z.string(),
  files: z.array(changeSchema),
});
