/** /etc/relais/lease.json: the settings of /usr/local/lib/relais/lease. */
import * as z from 'zod';

export const settingsSchema = z.object({
  /** How long the addresses work after a renewal. */
  leaseMs: z.int(),
});

export type LeaseSettings = z.output<typeof settingsSchema>;
