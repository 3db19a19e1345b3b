/** Reads what a node has sent to the store: node/sender.py writes it. */
import * as z from 'zod';
import { script, withTimeout } from '../../command/command.ts';
import { defineFact } from '../../facts/fact.ts';
import { offsiteProgram, offsiteState } from './node-files.ts';

/** Times are seconds since 1970, by the node's clock. */
const sent = z.object({
  /** The store had everything at this time. */
  at: z.number(),
  count: z.number().optional(),
});

export const testSchema = z.object({
  at: z.number(),
  seconds: z.number(),
  /** Why it could not be finished. */
  why: z.string().optional(),
  rows: z.number().optional(),
  missing: z.number().optional(),
  /** Some of those in which rows are missing. */
  tables: z.array(z.string()).optional(),
  files: z.number().optional(),
});

export type RestoreTest = z.output<typeof testSchema>;

const stateSchema = z.object({
  beganAt: z.number().optional(),
  role: z.enum(['sends', 'waits']).optional(),
  files: sent.optional(),
  log: sent.optional(),
  /** That of a second database. */
  'log-mariadb': sent.optional(),
  'log-postgresql': sent.optional(),
  /** The key is the job: files, log, base, store, room, clock, sqlite, clean, behind. Those of a second database end as above. */
  troubles: z.record(z.string(), z.object({ since: z.number(), why: z.string() })).default({}),
  /** Bytes. */
  room: z.object({ free: z.number(), used: z.number().optional() }).nullish(),
  test: testSchema.optional(),
});

export type OffsiteSeen = z.output<typeof stateSchema>;

const ask = '[ -e "$1" ] || exit 0; [ -e "$2" ] && cat "$2" || echo {}';

/** Undefined on a node that has no such program. */
export const offsiteSeen = defineFact<OffsiteSeen | undefined>({
  name: 'offsite',
  ask: withTimeout(script(ask, offsiteProgram, offsiteState), 3000),
  read: ({ stdout }) => stateSchema.safeParse(parse(stdout)).data,
});

const parse = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
};
