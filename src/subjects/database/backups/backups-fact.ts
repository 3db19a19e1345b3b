/** The backups on a node, as its own program reports them: see backups.pl. */
import * as z from 'zod';
import { script, withTimeout } from '../../../command/command.ts';
import { defineFact } from '../../../facts/fact.ts';
import type { Named } from '../names.ts';

export const backupsProgram = ({ suffix = '' }: Named): string => `/usr/local/lib/relais/backups${suffix}`;

/** Times are seconds since 1970. */
const backupSchema = z.object({
  name: z.string(),
  at: z.number(),
  /** Nothing is missing: it was read again after it was written, and still has its length. */
  isGood: z.boolean(),
  /** The node's clock was ahead when this one was made, or it is behind. */
  isInFuture: z.boolean().optional(),
  bytes: z.number().optional(),
  /** Size of the data that it was made of. */
  dataBytes: z.number().optional(),
  seconds: z.number().optional(),
  engine: z.string().optional(),
  version: z.string().optional(),
});

export type Backup = z.output<typeof backupSchema>;

const seenSchema = z.object({
  folder: z.string(),
  keep: z.number(),
  at: z.string(),
  /** When the node got its settings: before that nothing was due. */
  setUpAt: z.number().nullish(),
  freeBytes: z.number().nullish(),
  /** Absent in the answer of an earlier version. False: the next backup takes the place of the oldest one. */
  hasRoom: z.boolean().optional(),
  /** The newest first; those with a date in the future last. */
  backups: z.array(backupSchema),
  /** The last one that any node made, as the database has it; absent where that does not answer. */
  last: z.object({ at: z.number(), node: z.string() }).nullish(),
  /** Absent once a later one was good. */
  failure: z.object({ at: z.number(), why: z.string() }).nullish(),
  isRunning: z.boolean(),
  /** The nightly one is under way, or waits until the database is ready. */
  isDue: z.boolean().optional(),
});

export type BackupsSeen = z.output<typeof seenSchema>;

const readBackups = (stdout: string): BackupsSeen | undefined => seenSchema.safeParse(parse(stdout)).data;

const stateFact = (name: string, ...programs: readonly string[]) =>
  defineFact<BackupsSeen | undefined>({
    name,
    ask: withTimeout(script('for each; do [ ! -x "$each" ] || exec "$each" state; done', ...programs), 5000),
    read: ({ stdout }) => readBackups(stdout),
  });

/** Undefined on a node where none are made. */
export const backups = stateFact('backups', backupsProgram({}));

export const secondBackups = stateFact(
  'second-backups',
  ...['-mariadb', '-postgresql'].map((suffix) => backupsProgram({ suffix })),
);

export const backupsFactOf = ({ suffix }: Named) => (suffix === undefined ? backups : secondBackups);

const parse = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
};
