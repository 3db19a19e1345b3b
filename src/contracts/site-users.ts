/** /etc/relais/site-users.json: the sites that have their own account. */
import * as z from 'zod';

const folders = z.array(z.string()).readonly();

export const siteSchema = z.object({
  name: z.string(),
  user: z.string(),
  /** The name of its php-fpm; '' without PHP. */
  pool: z.string(),
  workers: z.int(),
  memoryMb: z.int(),
  /** These belong to its user. */
  written: folders,
  /** Only its user and the web server enter these. */
  closed: folders,
  /** Its `conf:` names these. No other site's user enters them. */
  served: folders.optional(),
});

export const loginSchema = z.object({
  engine: z.string(),
  database: z.string(),
  user: z.string(),
  connections: z.int(),
});

export const settingsSchema = z.object({
  sites: z.array(siteSchema),
  logins: z.array(loginSchema),
  /** No site's user enters these. */
  hidden: folders,
});

export type Settings = z.output<typeof settingsSchema>;
