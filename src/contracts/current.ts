/** Settings and state of /usr/local/lib/relais/current. */
import * as z from 'zod';

/** /etc/relais/current.json */
export const settingsSchema = z.object({
  node: z.string(),
  nodes: z.array(z.string()),
  /** Those of the services. */
  addresses: z.array(z.string()),
  /** Addresses whose connections are refused while the node is behind. */
  withoutWebServer: z.array(z.string()),
  /** The folder with the cluster's id, and the key for the arbiter. */
  keys: z.string(),
  arbiter: z.object({ address: z.string(), port: z.int() }).nullable(),
  hasFiles: z.boolean(),
  hasSessions: z.boolean(),
  hasValkey: z.boolean(),
  hasStackValkeys: z.boolean(),
  servicesWithJobs: z.array(z.string()),
});

export type CurrentSettings = z.output<typeof settingsSchema>;

/** The record of the current nodes, as the arbiter and each node store it. */
export const recordJsonSchema = z.object({
  /** The time of its last change, in seconds since 1970. 0 before the first one. */
  number: z.number(),
  current: z.array(z.string()),
  isStored: z.boolean(),
});

/** The file `state` in runPaths.current. */
export const stateSchema = z.object({
  record: recordJsonSchema,
  /** Why the arbiter did not answer, or ''. */
  error: z.string(),
  /** The kinds of data that it still gets from another node. */
  lacks: z.array(z.string()),
  /** The other members that refuse visitors. */
  behind: z.array(z.string()).optional(),
});
