/** The state of a node's database, as the node's own program reports it: a small program beside each engine looks every second. */
import * as z from 'zod';
import { script, withTimeout } from '../../command/command.ts';
import { defineFact } from '../../facts/fact.ts';
import { programOf } from './names.ts';

/** An engine reports more, which its own findings read. */
const stateSchema = z.looseObject({
  engine: z.string(),
  /** `ready`: it accepts writes. All other words are the engine's. */
  state: z.string(),
  /** Seconds since 1970. */
  since: z.number().optional(),
  /** When it last was a part of the database that accepts writes. */
  member: z.number().optional(),
  /** How many machines take part, those without data included. */
  members: z.coerce.number().optional(),
  /** The server's own words, or a setting, where the state alone does not tell. */
  why: z.string().optional().catch(undefined),
  /** Seconds since the last row of each other node came in. */
  arrived: z.record(z.string(), z.number()).optional(),
  serving: z.boolean().optional(),
});

export type DatabaseSeen = z.output<typeof stateSchema>;

const stateFact = (name: string, ...programs: readonly string[]) =>
  defineFact<DatabaseSeen | undefined>({
    name,
    ask: withTimeout(script('for each; do [ ! -x "$each" ] || exec "$each" state; done', ...programs), 6000),
    read: ({ stdout }) => stateSchema.safeParse(parse(stdout)).data,
  });

/** Undefined on a node without a database of relais. */
export const databaseState = stateFact('database', programOf({}));

export const secondDatabaseState = stateFact(
  'second-database',
  ...['-mariadb', '-postgresql'].map((suffix) => programOf({ suffix })),
);

const parse = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
};
