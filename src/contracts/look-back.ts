/** The records that a node keeps of each minute, for `relais why --at`: lines of JSON, see src/node/relais/system/look_back.py. */
import * as z from 'zod';
import { lockSchema } from './postgresql.ts';
import { figuresSchema, fullQueueSchema, troubleSchema } from './visitors.ts';

/** Its start, in seconds since 1970. */
const minute = z.int();

export const machineRecordSchema = z.object({
  minute,
  kind: z.literal('machine'),
  /** The load average and the memory are those at the end of the minute. */
  load: z.number(),
  processors: z.int(),
  totalMb: z.int(),
  availableMb: z.int(),
  /** For how much of the time programs waited for `cpu`, `io` and `memory`. Empty on a kernel that does not say. */
  waitedPercent: z.record(z.string(), z.number()),
  /** The units that used the processors most. 100 is one processor. */
  busiest: z.array(z.object({ unit: z.string(), percent: z.int() })),
  /** The sentences of the alerts whose cause lasted, also where nobody is alerted. */
  troubles: z.array(z.string()),
});

/** The requests for one path that ended in this minute. */
export const pathSchema = z.object({
  site: z.string(),
  /** `*` stands for the rest, which may have a secret. */
  path: z.string(),
  requests: z.int(),
  failed: z.int(),
  totalMs: z.int(),
  longestMs: z.int(),
  /** When the longest one began, in seconds since 1970. */
  beganS: z.int(),
});

export const visitorsRecordSchema = z.object({
  minute,
  kind: z.literal('visitors'),
  /** Later than the minute if the counter started then, as at a boot. */
  fromS: z.int(),
  figures: figuresSchema,
  paths: z.array(pathSchema),
  /** Each at its worst moment. */
  troubles: z.array(troubleSchema),
  queues: z.array(z.object({ queue: fullQueueSchema, recent: figuresSchema.nullable() })),
  lacksConnections: z.boolean(),
});

export const statementSchema = z.object({
  database: z.string(),
  /** It ends before the first quoted value, and has `?` for each number. */
  text: z.string(),
  /** For how long it had run when it was seen last. */
  seconds: z.int(),
  waitsForLock: z.boolean(),
});

export const databaseRecordSchema = z.object({
  minute,
  kind: z.literal('database'),
  engine: z.enum(['mariadb', 'postgresql']),
  locks: z.array(lockSchema),
  statements: z.array(statementSchema),
});

const anyRecord = z.discriminatedUnion('kind', [machineRecordSchema, visitorsRecordSchema, databaseRecordSchema]);

export type MinuteRecord = z.output<typeof anyRecord>;

/** Leaves out lines that a power cut has torn, and kinds of a later version. */
export const readRecords = (text: string): readonly MinuteRecord[] =>
  text.split('\n').flatMap((line) => {
    try {
      return anyRecord.parse(JSON.parse(line));
    } catch {
      return [];
    }
  });
