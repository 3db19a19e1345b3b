/** The program `setup-follow`: its settings in /etc/relais/follow.json, and the changes that a spare has not taken. */
import * as z from 'zod';

export const settingsSchema = z.object({
  node: z.string(),
  /** The addresses of the other nodes, by their names. */
  nodes: z.record(z.string(), z.string()),
  port: z.int(),
  /** The node that has it is followed. */
  address: z.string(),
  /** The others are regular expressions. Packages that each machine has for itself. */
  ownPackages: z.string(),
  /** The start of packages that count although nobody has chosen them. */
  modules: z.string(),
  /** The start of packages that only `relais upgrade` upgrades. */
  heldPackages: z.string(),
  /** Services that are not restarted for a new setting, without `.service`. */
  heldUnits: z.string(),
  /** Keys that are left to `relais level`. */
  manual: z.string(),
});

export const leftSchema = z.object({
  /** `conflict`: both nodes have changed them. `pages`: the page or check in `detail` failed with them. `failed`: with the error in `detail`. */
  why: z.enum(['conflict', 'manual', 'pages', 'failed']),
  /** Paths, and such as `package:NAME`: setup/follow/state.py. */
  keys: z.array(z.string()),
  detail: z.string(),
});
