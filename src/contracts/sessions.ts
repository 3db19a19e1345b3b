/** Settings and state of /usr/local/lib/relais/sessions. */
import * as z from 'zod';

/** /etc/relais/sessions.json */
export const settingsSchema = z.object({
  folder: z.string(),
  port: z.int(),
  /** The addresses of each other node. */
  nodes: z.record(z.string(), z.array(z.string()).readonly()),
  /** Those of the services. */
  addresses: z.array(z.string()),
});

export type SessionsSettings = z.output<typeof settingsSchema>;

export const linkSchema = z.object({
  /** Seconds since 1970. */
  since: z.number(),
  /** '' if that node gets the sessions. */
  why: z.string(),
  /** Sessions that it has not confirmed yet. */
  waiting: z.number(),
});

/** The file `state` in runPaths.sessions. The key is the name of the other node. */
export const stateSchema = z.record(z.string(), linkSchema);
