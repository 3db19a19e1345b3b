/** The report of a node on its PostgreSQL: see report.py and closer-look.py. */
import * as z from 'zod';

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
  archive: z
    .object({ waiting: z.number().default(0), gap: z.boolean().default(false) })
    .default({ waiting: 0, gap: false }),
});

export type ServerReport = z.output<typeof serverReport>;
