/** relais-metrics.service: its settings in /etc/relais/metrics.json. */
import * as z from 'zod';

export const serviceSchema = z.object({ name: z.string(), address: z.string() });

/** `url` is asked at this address and port, as a visitor does. */
export const pageSchema = z.object({
  service: z.string(),
  address: z.string(),
  site: z.string(),
  port: z.int(),
  url: z.string(),
});

export const settingsSchema = z.object({
  /** In the folder of node_exporter. */
  file: z.string(),
  services: z.array(serviceSchema),
  pages: z.array(pageSchema),
  /** By the name of the metric. `relais status --output prometheus` has the same. */
  descriptions: z.record(z.string(), z.string()),
  /** Shell code that prints the certificates that visitors are shown. `relais status` runs it, too. */
  showCertificates: z.string(),
});

export type MetricsSettings = z.output<typeof settingsSchema>;
