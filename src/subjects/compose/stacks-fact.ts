/** Asks a node which images it lacks, which containers end again and again, and what the health check finds: `state` in node/trial.py. */
import * as z from 'zod';
import { script, withTimeout } from '../../command/command.ts';
import { defineFact } from '../../facts/fact.ts';
import { stackProgram } from './compose-schema.ts';

const stateSchema = z.record(
  z.string(),
  z.object({
    /** References of the images that the node lacks. */
    missing: z.array(z.string()),
    /** Containers that have ended with an error in the last two minutes, with that error. */
    failing: z.record(z.string(), z.object({ count: z.number(), said: z.string() })),
    /** For each container, a file that it has written outside of its volumes. */
    outside: z.record(z.string(), z.string()).optional(),
    /** Docker on another node has it, until `relais adopt`. */
    isElsewhere: z.boolean().optional(),
    /** Why its page fails: see node/relais_stacks/watch.py. The status is 0 without an answer. */
    trouble: z.object({ status: z.number(), cause: z.string(), detail: z.string() }).nullish(),
    /** By the health check, in the last hour. */
    restarts: z.number().optional(),
  }),
);

/** The keys are the names of services. Undefined on a node without containers. */
export const stackStates = defineFact<z.output<typeof stateSchema> | undefined>({
  name: 'stacks',
  ask: withTimeout(script('[ ! -x "$1" ] || exec "$1" state', stackProgram), 10_000),
  read: ({ stdout }) => (stdout.startsWith('{') ? stateSchema.safeParse(JSON.parse(stdout)).data : undefined),
});
