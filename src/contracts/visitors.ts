/** relais-visitors.service: its settings in /etc/relais/visitors.json, and the state that it writes for `relais status`. */
import * as z from 'zod';

export const queueSettingsSchema = z.object({
  /** `php`, `php-POOL` for a site with a user, or the port of the program. */
  name: z.string(),
  sites: z.array(z.string()),
  /** A page of the program; empty for PHP. */
  page: z.string(),
});

export const settingsSchema = z.object({
  logs: z.array(z.string()),
  /** Those in which nginx notes that it had no connection left for a visitor. */
  errorLogs: z.array(z.string()).optional(),
  /** The first address of each service whose visitors are counted. */
  addresses: z.array(z.string()).optional(),
  /** Apache needs a thread for each request that waits. Further ones wait at these ports. */
  frontPorts: z.array(z.int()),
  /** Networks that count as one client. */
  proxies: z.array(z.string()).optional(),
  queues: z.array(queueSettingsSchema),
});

const count = z.int().nonnegative();

export const figuresSchema = z.object({
  requests: count,
  errors: count,
  refused: count,
  abandoned: count,
  late: count,
  p90Ms: count,
});

/** Requests of one kind that keep failing. */
export const troubleSchema = z.object({
  site: z.string(),
  kind: z.enum(['files', 'pages', 'forms']),
  what: z.enum(['errors', 'waits']),
  failed: count,
  requests: count,
  seconds: count,
  /** These two are of the most frequent failure. The path may be ''. */
  status: count,
  path: z.string(),
  /** The last requests of a quiet site. Too few come to know that it lasts. */
  isRare: z.boolean().optional(),
});

/** PHP's workers, and the script that has taken most of their time. */
export const workersSchema = z.object({ all: count, script: z.string(), inScript: count, longestS: count });

export const fullQueueSchema = z.object({
  /** `php`, or the port of a program. */
  name: z.string(),
  waiting: count,
  answersPerS: z.number(),
  /** Null for other programs, and if php-fpm does not say. */
  workers: workersSchema.nullable(),
});

export const stateSchema = z.object({
  minute: figuresSchema,
  /** Counted in the last five seconds, if a queue is full. */
  recent: figuresSchema.nullable(),
  troubles: z.array(troubleSchema),
  queues: z.array(fullQueueSchema),
  /** In the last minute, nginx has closed new connections unread. They count as refused. */
  lacksConnections: z.boolean().optional(),
});

export type VisitorsSettings = z.output<typeof settingsSchema>;
export type VisitorsState = z.output<typeof stateSchema>;
export type Trouble = z.output<typeof troubleSchema>;
export type FullQueue = z.output<typeof fullQueueSchema>;
