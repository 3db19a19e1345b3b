/** The answer of `stack state`. */
import * as z from 'zod';

export const failingSchema = z.object({ count: z.int(), error: z.string() });

/** The status is 0 without an answer. */
export const troubleSchema = z.object({ status: z.int(), cause: z.string(), detail: z.string() });

export const stackStateSchema = z.object({
  /** References of the images that the node lacks. */
  missing: z.array(z.string()),
  /** Containers that have ended with an error in the last two minutes, with that error. */
  failing: z.record(z.string(), failingSchema),
  /** For each container, a file that it has written outside of its volumes. */
  outside: z.record(z.string(), z.string()).optional(),
  /** Docker on another node has it, until `relais adopt`. */
  isElsewhere: z.boolean().optional(),
  /** Why its page fails. */
  trouble: troubleSchema.nullish(),
  /** By the health check, in the last hour. */
  restarts: z.int().optional(),
});

/** The keys are the names of stacks. */
export const stackStatesSchema = z.record(z.string(), stackStateSchema);
