/** The state of a node's Valkey, as its own program reports it: see node/relais_valkey/commands.py. */
import * as z from 'zod';
import { script, withTimeout } from '../../command/command.ts';
import { defineFact } from '../../facts/fact.ts';

export const valkeyProgram = '/usr/local/lib/relais/valkey';

const stateSchema = z.object({
  role: z.enum(['writes', 'copy', 'stopped']),
  /** A copy that gets each write. */
  copied: z.boolean().optional(),
  keys: z.number().optional(),
  /** False if its last writes did not get to the disk. */
  disk: z.boolean().optional(),
  why: z.string().optional(),
  /** Debian's name of the package's programs, unit and files. */
  server: z.enum(['valkey', 'redis']).optional(),
  /** The log file of a stopped server; '' if it writes to the journal. */
  log: z.string().optional(),
  /** The nodes whose servers refuse the password of this copy. */
  otherPassword: z.array(z.string()).optional(),
});

export type ValkeySeen = z.output<typeof stateSchema>;

/** Undefined on a node without relais's Valkey. */
export const valkeyState = defineFact<ValkeySeen | undefined>({
  name: 'valkey',
  ask: withTimeout(script('[ ! -x "$1" ] || exec "$1" state', valkeyProgram), 5000),
  read: ({ stdout }) => stateSchema.safeParse(parse(stdout)).data,
});

/** The keys are the names of the stacks. Undefined on a node where no stack has one. */
export const stackValkeyStates = defineFact<Readonly<Record<string, ValkeySeen>> | undefined>({
  name: 'stack-valkeys',
  ask: withTimeout(
    script('ls /etc/relais/valkeys/*.json >/dev/null 2>&1 || exit 0; exec "$1" stacks state', valkeyProgram),
    5000,
  ),
  read: ({ stdout }) => z.record(z.string(), stateSchema).safeParse(parse(stdout)).data,
});

const parse = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
};
