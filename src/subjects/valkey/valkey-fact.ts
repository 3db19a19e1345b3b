/** The state of a node's Valkey, as its own program reports it: see src/node/relais/valkey/commands.py. */
import type * as z from 'zod';
import { script, withTimeout } from '../../command/command.ts';
import { stackStatesSchema, stateSchema } from '../../contracts/valkey.ts';
import { defineFact } from '../../facts/fact.ts';

export const valkeyProgram = '/usr/local/lib/relais/valkey';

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
  read: ({ stdout }) => stackStatesSchema.safeParse(parse(stdout)).data,
});

const parse = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
};
