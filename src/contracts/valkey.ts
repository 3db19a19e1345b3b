/** Settings and answers of /usr/local/lib/relais/valkey. */
import * as z from 'zod';

/** /etc/relais/valkey.json */
export const settingsSchema = z.object({
  /** The name of this node. */
  own: z.string(),
  /** The address of the service. */
  address: z.string(),
  /** For each node, the local port that connects to its server. */
  ports: z.record(z.string(), z.int()),
});

export type ValkeySettings = z.output<typeof settingsSchema>;

/** /etc/relais/valkeys/NAME.json */
export const stackSettingsSchema = settingsSchema.extend({
  /** Where the server listens. */
  host: z.string(),
  port: z.int(),
  /** Present if it is the server of a site's account. */
  account: z.string().optional(),
});

export type StackValkeySettings = z.output<typeof stackSettingsSchema>;

/** The answer of `valkey state`. */
export const stateSchema = z.object({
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
  hasPassword: z.boolean().optional(),
  /** `usedBytes` is what counts against maxmemory. `maxBytes` is 0 without a limit. */
  memory: z.object({ usedBytes: z.int(), maxBytes: z.number(), policy: z.string() }).optional(),
});

/** The answer of `valkey stacks state`. The keys are the names of the stacks. */
export const stackStatesSchema = z.record(z.string(), stateSchema);
