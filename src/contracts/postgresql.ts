/** The settings of the program that looks after PostgreSQL on a node, and its report. */
import * as z from 'zod';

/** /etc/relais/database/postgresql.json */
export const settingsSchema = z.object({
  cluster: z.string(),
  node: z.string(),
  /** Their addresses, by name. */
  nodes: z.record(z.string(), z.string()),
  /** Where its etcd listens. */
  arbiter: z.object({ address: z.string().optional(), port: z.int() }),
  /** The folder with the certificates. */
  keys: z.string(),
  /** Of the services that use the database. */
  addresses: z.array(z.string()),
  /** Patroni's settings that all nodes have in common. */
  shared: z.record(z.string(), z.unknown()),
  /** `-postgresql` if it is the second engine. */
  suffix: z.string().optional(),
});

export type Settings = z.output<typeof settingsSchema>;

/** A connection for which others wait. */
export const lockSchema = z.object({
  pid: z.int(),
  account: z.string(),
  database: z.string(),
  isIdle: z.boolean(),
  /** The age of its transaction. */
  ageS: z.number(),
  /** Empty where it is not known. */
  table: z.string(),
  waiting: z.number(),
  waitedS: z.number(),
  /** False where only changes of tables wait, such as ALTER TABLE. */
  holdsUpRows: z.boolean(),
});

/** No connection is free. It has no users and no limit where relais got none either. */
const connectionsSchema = z.object({
  allowed: z.number().optional(),
  /** Those that are reserved for superusers are taken, too. */
  refusesAdmin: z.boolean().optional(),
  /** The one with the most connections is first. */
  users: z.array(
    z.object({
      ...{ account: z.string(), database: z.string(), from: z.string(), count: z.number(), idle: z.number() },
      /** Their pids; the idle ones are first. */
      oldest: z.array(z.int()),
    }),
  ),
});

export const serverReportSchema = z.object({
  state: z.string(),
  /** Seconds since 1970, of that state. */
  since: z.number().optional(),
  /** The last write that a node without a leader has, in ISO 8601. */
  replayed: z.string().nullish(),
  /** It has the address. */
  serving: z.boolean().optional(),
  paused: z.boolean(),
  /** Nodes that have every acknowledged write; absent where the arbiter does not answer. */
  complete: z.array(z.string()).optional(),
  /** `stopped`: the machine answers, and its store does not run. `empty`: that is there, and knows nothing. */
  arbiter: z.enum(['reached', 'empty', 'stopped', 'away']),
  free: z.number(),
  /** Why a node that lacks log can't get a new copy. */
  blocked: z.string().optional(),
  /** Complaints of a server that does not start, or answers no question. */
  refuses: z.string().optional(),
  /** On the node that accepts writes: settings that refuse them: `server`, `patroni`, `database NAME`, `user NAME`. */
  readOnly: z.array(z.string()).default([]),
  /** On that node: lines of needs.sh, with packages. */
  needs: z.array(z.string()).default([]),
  /** Lines of needs.sh: what this machine would need to serve the same data. */
  lacks: z.array(z.string()).default([]),
  locks: z.array(lockSchema).optional(),
  connections: connectionsSchema.optional(),
  /** Seconds since 1970. */
  killedForMemory: z.number().optional(),
  archive: z
    .object({ waiting: z.number().default(0), gap: z.boolean().default(false) })
    .default({ waiting: 0, gap: false }),
});

export type ServerReport = z.output<typeof serverReportSchema>;
