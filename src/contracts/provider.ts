/** Settings and answers of /usr/local/lib/relais/provider. */
import * as z from 'zod';

export const addressSchema = z.object({ ip: z.string(), provider: z.string() });

/** /etc/relais/provider.json. It has no secrets. */
export const settingsSchema = z.object({
  /** The name of this node. */
  here: z.string(),
  /** The addresses of each node, its main one first. Servers are found by them. */
  nodes: z.record(z.string(), z.array(z.string())),
  addresses: z.array(addressSchema),
  /** The provider that switches the servers off and on. */
  fencing: z.string().optional(),
});

/** /etc/relais/provider-NAME: the fields of that provider in relais.yaml, with its secrets. */
export const loginSchema = z.record(z.string(), z.string());

/** `provider status` prints a list of them. */
export const answerSchema = z.object({
  ip: z.string(),
  /** When the provider answered, in seconds since 1970. */
  at: z.number(),
  /** A node, `server ID` for another server, or `nobody`. Absent if there was no answer. */
  holder: z.string().optional(),
  error: z.string().optional(),
  /** Why the provider refused the last change, within two minutes. */
  refused: z.string().optional(),
});

export type ProviderSettings = z.output<typeof settingsSchema>;
export type ProviderLogin = z.output<typeof loginSchema>;
export type ProviderAnswer = z.output<typeof answerSchema>;
