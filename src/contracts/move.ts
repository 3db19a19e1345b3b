/** /etc/relais/moves/ADDRESS.json: the parts of a service that move with its address. src/node/relais/hand_over/order.py has their order. */
import * as z from 'zod';

const names = z.array(z.string()).readonly();

export const stepSchema = z.enum(['check', 'expect', 'prepare', 'admit', 'hush', 'release', 'take', 'start', 'finish']);

/** A `gate` holds visitors from its release on. An `exclusive` part must never run on two nodes. */
export const kindSchema = z.enum(['gate', 'exclusive', 'data']);

export const plannedPartSchema = z.object({
  name: z.string(),
  kind: kindSchema,
  needs: names,
  commands: z.partialRecord(stepSchema, names),
  /** While these files exist, its programs act as if the address were on another node. */
  marks: names.optional(),
  /** It may be taken before these needs, because it holds its own connections to them while they have a mark. */
  precedes: names.optional(),
});

export const siteSchema = z.object({
  name: z.string(),
  /** Without the endings .closed and .room. */
  path: z.string(),
  /** A page that is refused while the site is paused. */
  url: z.string(),
  needs: names,
  /** Parts that it needs only if a file with that pattern exists: the driver of a database. */
  needsWith: z.record(z.string(), z.string()),
});

export const pausePlanSchema = z.object({
  server: z.string(),
  /** Whether a site is served while all these are paused. */
  hasOpenSite: z.boolean(),
  /** False with `busy: wait`. */
  mayRefuse: z.boolean(),
  sites: z.array(siteSchema),
});

export const planSchema = z.object({
  service: z.string(),
  parts: z.array(plannedPartSchema).readonly(),
  /** Null if the web server can't pause single sites. */
  gates: pausePlanSchema.nullable().optional(),
  /** The old node releases all parts before the new one begins. */
  isSequential: z.boolean().optional(),
});

export type Step = z.output<typeof stepSchema>;
export type PlannedPart = z.output<typeof plannedPartSchema>;
export type PausePlan = z.output<typeof pausePlanSchema>;
export type Plan = z.output<typeof planSchema>;
