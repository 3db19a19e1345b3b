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
  /** Packages that are never removed: no page shows that they are missing. */
  keptPackages: z.string(),
  /** Services that are not restarted for a new setting, without `.service`. */
  heldUnits: z.string(),
  /** Keys that are left to `relais level`. */
  manual: z.string(),
  /** What lets a new job run only on the node with the address: facts/setup/job-conditions.ts. */
  jobs: z.object({
    program: z.string(),
    programText: z.string(),
    /** For the service of a timer. */
    dropInText: z.string(),
    kinds: z.array(z.object({ files: z.string(), job: z.string(), condition: z.string() })),
  }),
});

export const leftSchema = z.object({
  /** `conflict`: both nodes have changed them. `pages`: the page or check in `detail` failed with them. `failed`: with the error in `detail`. `homes`: they belong under `sync:`. */
  why: z.enum(['conflict', 'manual', 'pages', 'failed', 'homes']),
  /** Paths, and such as `package:NAME`: setup/follow/state.py. That of an installed package is `update:NAME` or `removal:NAME`. */
  keys: z.array(z.string()),
  detail: z.string(),
});
