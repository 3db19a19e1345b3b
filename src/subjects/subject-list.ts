/**
 * All subjects. A new one is a folder with a `Subject` (subject.ts) and a line here. Its rules, packages, files, units, firewall openings, checks and steps
 * are parts of that. `vitest run test/machines -u` records what it adds to the machines. The compiler then asks for its probes:
 * test/support/probes/of-subjects.ts.
 */
import { address } from './address/address.ts';
import { arbiter } from './arbiter/arbiter.ts';
import { stacks } from './compose/stacks.ts';
import { backups } from './database/backups/backups.ts';
import { database } from './database/database.ts';
import { due } from './due/due.ts';
import { fencing } from './fencing/fencing.ts';
import { jobs } from './jobs/jobs.ts';
import { metrics } from './metrics/metrics.ts';
import { nodeKey } from './node-key/node-key.ts';
import { notify } from './notify/notify.ts';
import { offsite } from './offsite/offsite.ts';
import { packaged } from './packaged/packaged.ts';
import { powerOutage } from './power-outage/power-outage.ts';
import { provider } from './provider/provider.ts';
import { sessions } from './sessions/sessions.ts';
import { setAside } from './set-aside/set-aside.ts';
import type { Subject } from './subject.ts';
import { tls } from './tls/tls.ts';
import { uploads } from './uploads/uploads.ts';
import { valkey } from './valkey/valkey.ts';
import { websites } from './websites/websites.ts';
import { workers } from './workers/workers.ts';

const byName = {
  address,
  arbiter,
  fencing,
  notify,
  metrics,
  provider,
  powerOutage,
  uploads,
  nodeKey,
  sessions,
  valkey,
  database,
  backups,
  offsite,
  // After the database, into which it writes.
  packaged,
  tls,
  setAside,
  due,
  jobs,
  workers,
  stacks,
  // Last, because its servers read the files of the others.
  websites,
} satisfies Record<string, Subject>;

export type SubjectName = keyof typeof byName;

export const subjects: readonly Subject[] = Object.values(byName);
