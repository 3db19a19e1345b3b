/** Settings of /usr/local/lib/relais/jobs. */
import * as z from 'zod';

export const jobSchema = z.object({
  name: z.string(),
  /** Whether a run that was cut off begins again. */
  repeats: z.boolean(),
  /** systemd.time(7) */
  calendar: z.string(),
});

export const serviceSchema = z.object({
  name: z.string(),
  address: z.string(),
  /** The node attribute that tells whether its server is ready; '' without a server. */
  readyAttribute: z.string(),
  jobs: z.array(jobSchema),
});

/** /etc/relais/jobs.json */
export const settingsSchema = z.object({
  nodes: z.array(z.string()),
  /** Those with jobs. */
  services: z.array(serviceSchema),
});

export type JobsSettings = z.output<typeof settingsSchema>;
