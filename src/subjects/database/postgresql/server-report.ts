/** The report of a node on its PostgreSQL: see report.py and closer-look.py. */
import * as z from 'zod';
import { lockSchema } from '../causes.ts';

/** No connection is free. It has no users and no limit where relais got none either. */
const connections = z.object({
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

export const serverReport = z.object({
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
  connections: connections.optional(),
  /** Seconds since 1970. */
  killedForMemory: z.number().optional(),
  archive: z
    .object({ waiting: z.number().default(0), gap: z.boolean().default(false) })
    .default({ waiting: 0, gap: false }),
});

export type ServerReport = z.output<typeof serverReport>;
