/** The settings of stack-isolation.service, and what it reports. */
import * as z from 'zod';

const names = z.array(z.string()).readonly();

/** Lists have names of stacks, unless they say otherwise. */
export const isolationSettingsSchema = z.object({
  format: z.literal(1),
  stacks: names,
  isolated: names,
  /** They reach the containers of all others. */
  reaching: names,
  /** So does each account of the node. */
  isReachedByNode: z.boolean(),
  /** The address of each closed one. */
  valkeys: z.record(z.string(), z.string()),
  volumes: names,
  /** Units that do not see the paths in `hidden`. */
  php: names,
  hidden: names,
  /** By engine. */
  connections: z.record(z.string(), names),
  /** For the plan: what stays open, and why. */
  exceptions: names,
});

export const isolationStateSchema = z.object({
  problems: z.array(z.string()),
  /** Ports, by stack. */
  refused: z.record(z.string(), z.array(z.int())).optional(),
  /** Stacks that have waited for a database connection. */
  waiting: z.array(z.string()).optional(),
  /** The stack in which the kernel kills first. */
  largest: z.string().nullish(),
});
