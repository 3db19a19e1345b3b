/** The settings, the state and the answers of the program `offsite`. Times are seconds since 1970, by the node's clock. */
import * as z from 'zod';

// ---- store.json ----
/** `name` is as it was written. */
const reached = { name: z.string(), host: z.string(), port: z.int() };

export const arbiterStoreSchema = z.object({
  ...reached,
  kind: z.literal('arbiter'),
  user: z.string(),
  cluster: z.string(),
});

/** `path` is below the user's own folder, unless it begins with a slash. */
export const sftpStoreSchema = z.object({ ...reached, kind: z.literal('sftp'), user: z.string(), path: z.string() });

/** `url` is restic's name for it. */
export const s3StoreSchema = z.object({ ...reached, kind: z.literal('s3'), url: z.string() });

export const storeSchema = z.discriminatedUnion('kind', [arbiterStoreSchema, sftpStoreSchema, s3StoreSchema]);

// ---- settings.json. Each snapshot of the files has it, so it is a stored format ----
const texts = z.array(z.string()).readonly();

export const sentFolderSchema = z.object({
  path: z.string(),
  /** `Folder` in src/subjects/lifecycle.ts explains them. */
  kind: z.enum(['copied', 'also', 'if there', 'mirrored']),
  /** For a mirrored folder of a service: the volume that has it, under its full path. */
  volume: z.string().optional(),
  except: texts.optional(),
  /** A program that runs before each look at the files. */
  filledBy: z.string().optional(),
});

export type SentFolder = z.output<typeof sentFolderSchema>;

export const settingsSchema = z.object({
  cluster: z.string(),
  node: z.string(),
  /** In the order of the file. */
  nodes: texts,
  /** The addresses of the services. */
  addresses: texts,
  servicesWithFiles: texts,
  folders: z.array(sentFolderSchema).readonly(),
  /** With `/home/*`. The settings in a snapshot have its homes among the folders. */
  volumeOfHomes: z.string().optional(),
  keepDays: z.int(),
  /** Sites have their own account and Valkey unless relais.yaml says otherwise. Absent in backups from before that. */
  hasSiteDefaults: z.literal(true).optional(),
  engine: z.string().optional(),
  secondEngine: z.string().optional(),
  /** Where the nightly backups of the database are. */
  backupsFolder: z.string().optional(),
});

export type OffsiteSettings = z.output<typeof settingsSchema>;

// ---- state.json. It also has keys that only the program reads ----
export const sentSchema = z.object({
  /** The store had everything at this time. */
  at: z.number(),
  count: z.number().optional(),
});

/** Also the answer of `offsite test`. */
export const restoreTestSchema = z.object({
  at: z.number(),
  seconds: z.number(),
  /** Why it could not be finished. */
  why: z.string().optional(),
  rows: z.int().optional(),
  missing: z.int().optional(),
  /** Some of those in which rows are missing. */
  tables: z.array(z.string()).optional(),
  files: z.int().optional(),
});

export type RestoreTest = z.output<typeof restoreTestSchema>;

export const troubleSchema = z.object({ since: z.number(), why: z.string() });

/** Bytes. */
export const roomSchema = z.object({ free: z.number(), used: z.number().optional() });

export const stateSchema = z.object({
  beganAt: z.number().optional(),
  role: z.enum(['sends', 'waits']).optional(),
  files: sentSchema.optional(),
  log: sentSchema.optional(),
  /** That of a second database. */
  'log-mariadb': sentSchema.optional(),
  'log-postgresql': sentSchema.optional(),
  /** The key is the job: files, log, base, store, room, clock, sqlite, volume, clean, behind. Those of a second database end as above. */
  troubles: z.record(z.string(), troubleSchema).default({}),
  room: roomSchema.nullish(),
  test: restoreTestSchema.optional(),
});

export type OffsiteState = z.output<typeof stateSchema>;

// ---- offsite list ----
/** The texts are the same times as the nodes show them. */
export const spanSchema = z.object({ from: z.number(), to: z.number(), fromText: z.string(), toText: z.string() });

export type Span = z.output<typeof spanSchema>;

export const momentsSchema = z.object({
  store: z.string(),
  /** Every moment within these can be restored, from the store or a node. Null without a database. */
  database: z.array(spanSchema).nullable(),
  /** The same from the store alone. */
  stored: z.array(spanSchema).nullable(),
  /** Both for a second database, if there is one. */
  secondDatabase: z.array(spanSchema).optional(),
  secondStored: z.array(spanSchema).optional(),
  files: spanSchema.extend({ count: z.number() }).nullable(),
});

export type Moments = z.output<typeof momentsSchema>;

// ---- offsite start ----
/** A nightly backup, as the program `backups` describes it. */
export const backupSchema = z.looseObject({
  name: z.string(),
  at: z.int(),
  isGood: z.boolean(),
  seconds: z.int().optional(),
  bytes: z.number().optional(),
  dataBytes: z.number().optional(),
  engine: z.string().optional(),
});

export const momentSchema = z.object({
  at: z.int(),
  time: z.string(),
  /** With before-drop: the first statement that deleted something, and how many followed each other. */
  statement: z.string().optional(),
  statements: z.int().optional(),
  /** The nightly backup to which the log was applied, and the node that made it. */
  base: backupSchema,
  of: z.string(),
});

export type Moment = z.output<typeof momentSchema>;
