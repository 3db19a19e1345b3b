/** Asks a node which images it lacks, which containers end again and again, and what the health check finds. */
import type * as z from 'zod';
import { script, withTimeout } from '../../command/command.ts';
import { stackProgram } from '../../config/stack-names.ts';
import { stackStatesSchema } from '../../contracts/stack-state.ts';
import { defineFact } from '../../facts/fact.ts';

/** The keys are the names of services. Undefined on a node without containers. */
export const stackStates = defineFact<z.output<typeof stackStatesSchema> | undefined>({
  name: 'stacks',
  ask: withTimeout(script('[ ! -x "$1" ] || exec "$1" state', stackProgram), 10_000),
  read: ({ stdout }) => (stdout.startsWith('{') ? stackStatesSchema.safeParse(JSON.parse(stdout)).data : undefined),
});
