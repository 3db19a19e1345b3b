/** Settings of /usr/local/lib/relais/answers. */
import * as z from 'zod';

export const valkeySchema = z.object({
  /** For the journal. */
  title: z.string(),
  /** Where this node's server listens. */
  host: z.string(),
  port: z.int(),
  /** For each node, the port that its server announces as a replica. */
  ports: z.record(z.string(), z.int()),
  /** The file in which its watcher notes those that have worked. */
  passwords: z.string(),
});

export const serviceSchema = z.object({
  queue: z.int(),
  /** The first one is the main address. */
  addresses: z.array(z.string()),
  /** The folder of PHP's sessions, if a site has PHP. */
  sessions: z.string().optional(),
  /** Those that its programs can reach. */
  valkeys: z.array(valkeySchema),
});

/** /etc/relais/answers.json */
export const settingsSchema = z.object({
  own: z.string(),
  nodes: z.array(z.string()),
  /** Corosync has noticed a lost node after this time. */
  lossMs: z.int(),
  services: z.array(serviceSchema),
});

export type AnswersSettings = z.output<typeof settingsSchema>;
