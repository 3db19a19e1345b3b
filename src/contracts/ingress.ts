/** The program `door`, which passes visitors on between two places: its settings in /etc/relais/door.json, and its report. */
import * as z from 'zod';

const addresses = z.array(z.string());

/** The addresses of IPv4 or IPv6. */
export const familySchema = z.object({
  number: z.int(),
  /** In the tunnel: the address that moves, and the ends of this node and of the other one. */
  address: z.string(),
  prefix: z.int(),
  own_end: z.string(),
  other_end: z.string(),
  /** Where visitors arrive on this machine. */
  doors: addresses,
  /** The other node's own addresses. Its health check has to reach this very node. */
  other: addresses,
  /** These and the arbiter's. */
  peers: addresses,
  /** What the DNS has for this node and for the other one. */
  public: addresses,
  other_public: addresses,
});

export const settingsSchema = z.object({
  /** This node's place in the file, 1 or 2. */
  number: z.int(),
  own: z.string(),
  /** The machine's real address, if a router translates `own` one to one. */
  private: z.string().nullable(),
  other: z.string(),
  port: z.int(),
  families: z.array(familySchema),
  /** Protocol and number. */
  ports: z.array(z.tuple([z.string(), z.int()]).readonly()),
  /** The delegated name, if there is one. */
  name: z.string().nullable(),
  /** Of the web server, if there is one. */
  unit: z.string().nullable(),
});

export const reportSchema = z.object({
  runs: z.boolean(),
  /** Why a part could not be set up; '' if all could. */
  error: z.string(),
  /** Whether the serving node's name server answers this node. Null without a name. */
  nameAnswers: z.boolean().nullable(),
});

export type IngressSettings = z.output<typeof settingsSchema>;
