/** The orders and answers of the program that brings a backup back on a new machine. Times are seconds since 1970. */
import * as z from 'zod';

const texts = z.array(z.string()).readonly();

// ---- restore find ----
export const findOrderSchema = z.object({
  /** As the admin typed it. */
  to: z.string().optional(),
  /** An earlier run has restored it. */
  hasDatabase: z.boolean(),
  /** Patterns for the files that have the texts of the admin's files. */
  ownFiles: texts,
});

/** `time` is as the new machine shows it. */
const moment = { id: z.string(), at: z.int(), time: z.string() };

export const chosenFilesSchema = z.looseObject({ ...moment, site: z.string() });

/** A snapshot of the log. `to` is the moment that the admin has named. */
export const chosenLogSchema = z.looseObject({ ...moment, to: z.int().nullable(), bytes: z.number() });

export const passedSchema = z.object({ kind: z.string(), time: z.string(), why: z.string() });

export const folderSchema = z.object({ path: z.string(), kind: z.string(), volume: z.string().optional() });

export const sentVolumeSchema = z.object({ at: z.int(), bytes: z.number(), isStale: z.boolean() });

const chosen = {
  files: chosenFilesSchema,
  database: chosenLogSchema.nullable(),
  /** Null if the old machines had one, and never sent a backup of it. */
  secondDatabase: chosenLogSchema.nullable().optional(),
};

export const foundSchema = z.object({
  ...chosen,
  /** Newer snapshots that can't be used. */
  passed: z.array(passedSchema),
  about: z.object({
    settings: z.object({
      cluster: z.string().regex(/^\w[\w.-]*$/),
      /** The one that sent the files. */
      node: z.string(),
      nodes: z.array(z.string()),
      addresses: z.array(z.string()),
      folders: z.array(folderSchema),
      engine: z.string().optional(),
      secondEngine: z.string().optional(),
      keepDays: z.number(),
      hasSiteDefaults: z.boolean().optional(),
    }),
    /** Those of the machine itself. */
    ownAddresses: z.array(z.string()).default([]),
    debian: z.string(),
    architecture: z.string(),
    /** Those that somebody had asked for. */
    packages: z.array(z.string()),
    /** Folders that had lost their files, with the last snapshot that has them. */
    emptied: z.record(z.string(), z.string()).default({}),
    /** The snapshots of mirrored folders. `isStale`: a later one has failed. */
    volumes: z.record(z.string(), sentVolumeSchema).default({}),
    count: z.number(),
    bytes: z.number(),
  }),
  /** relais.yaml as it was applied. */
  file: z.string().nullable(),
  /** See src/subjects/offsite/own-files.ts. */
  ownFiles: z.record(z.string(), z.string()),
  newest: z.array(z.string()),
});

export type Found = z.output<typeof foundSchema>;

// ---- restore inspect ----
export const inspectOrderSchema = z.object({
  folders: z.array(folderSchema),
  engine: z.string().optional(),
  secondEngine: z.string().optional(),
  /** Addresses and ports of the old machines. */
  old: z.array(z.tuple([z.string(), z.int()]).readonly()).readonly(),
  /** Further folders that may have a disk of their own. */
  places: texts,
});

export const inspectedSchema = z.object({
  /** Folders of the backup that have files here. */
  filled: z.array(z.string()),
  databases: z.array(z.string()),
  answering: z.array(z.string()),
  /** Bytes. */
  free: z.number(),
});

export type Inspected = z.output<typeof inspectedSchema>;

// ---- restore begin ----
export const beginOrderSchema = z.object({
  ...chosen,
  run: z.string().regex(/^[\w-]+$/),
  /** Host names, in the order of the command. */
  machines: z.array(z.string()),
});

/** state.json: how far an earlier run came on a machine. */
export const progressSchema = beginOrderSchema.extend({ done: z.array(z.string()) });

// ---- The verbs that put something back ----
/** Old address → new one. */
const addresses = z.record(z.string(), z.string());

export const settingsOrderSchema = z.object({
  /** Paths to copy from the old machine. */
  keep: texts,
  users: texts,
  addresses,
  /** The same for files that bind to an address of the old machine. */
  bound: addresses.optional(),
});

export const filesOrderSchema = z.object({ isFirst: z.boolean() });

export const packOrderSchema = z.object({ link: z.string() });

/** `ofMachine` matches the paths that stay as the new machine has them. */
export const serverOrderSchema = z.object({ ofMachine: z.string(), addresses });

/** `ofRelais` matches the units that come back with an apply. */
export const jobsOrderSchema = serverOrderSchema.extend({ ofRelais: z.string(), isFirst: z.boolean() });

export const jobsSchema = z.object({ hasConditions: z.boolean(), units: z.array(z.string()) });

export const startOrderSchema = z.object({ ofRelais: z.string(), pausesJobs: z.boolean() });

export const startedSchema = z.object({
  failed: z.array(z.string()),
  leftOut: z.array(z.string()),
  paused: z.array(z.string()),
});

/** What each verb reads from standard input. */
export interface Orders {
  readonly find: z.input<typeof findOrderSchema>;
  readonly inspect: z.input<typeof inspectOrderSchema>;
  readonly begin: z.input<typeof beginOrderSchema>;
  readonly settings: z.input<typeof settingsOrderSchema>;
  readonly files: z.input<typeof filesOrderSchema>;
  readonly pack: z.input<typeof packOrderSchema>;
  readonly server: z.input<typeof serverOrderSchema>;
  readonly jobs: z.input<typeof jobsOrderSchema>;
  readonly start: z.input<typeof startOrderSchema>;
}
