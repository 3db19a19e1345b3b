/**
 * All subjects. A new one is a folder with a `Subject` (subject.ts) and a line here. The compiler then asks for its whole life (lifecycle.ts), and for its
 * probes (test/support/probes/of-subjects.ts). `vitest run --project pure test/machines test/lifecycle -u` records what it adds to the machines and to the manual.
 */

import type { ClusterConfig } from '../config/cluster-config.ts';
import { address } from './address/address.ts';
import { answers } from './answers/answers.ts';
import { arbiter } from './arbiter/arbiter.ts';
import { stacks } from './compose/stacks.ts';
import { current } from './current/current.ts';
import { backups } from './database/backups/backups.ts';
import { database } from './database/database.ts';
import { door } from './door/door.ts';
import { fencing } from './fencing/fencing.ts';
import * as clusterPorts from './firewall/cluster-ports.ts';
import { firewall } from './firewall/firewall.ts';
import { freshness } from './freshness/freshness.ts';
import { handOver } from './hand-over/hand-over.ts';
import { jobs } from './jobs/jobs.ts';
import type { Inventory, Standalone, Unit } from './lifecycle.ts';
import { metrics } from './metrics/metrics.ts';
import { migrations } from './migrations/migrations.ts';
import { nodeKey } from './node-key/node-key.ts';
import { notify } from './notify/notify.ts';
import { offsite } from './offsite/offsite.ts';
import { packaged } from './packaged/packaged.ts';
import { powerOutage } from './power-outage/power-outage.ts';
import { priority } from './priority/priority.ts';
import { programData } from './program-data/program-data.ts';
import { provider } from './provider/provider.ts';
import { sessions } from './sessions/sessions.ts';
import { setAside } from './set-aside/set-aside.ts';
import { setup } from './setup/setup.ts';
import { siteUsers } from './site-users/site-users.ts';
import { sizes } from './sizes/sizes.ts';
import { sqlite } from './sqlite/sqlite.ts';
import { ssh } from './ssh/ssh.ts';
import type { StatusPart } from './status-part.ts';
import type { Subject } from './subject.ts';
import { tls } from './tls/tls.ts';
import { updates } from './updates/updates.ts';
import { uploads } from './uploads/uploads.ts';
import { valkey } from './valkey/valkey.ts';
import { visitors } from './visitors/visitors.ts';
import { volume } from './volume/volume.ts';
import { volumeVersions } from './volume-versions/volume-versions.ts';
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
  priority,
  firewall,
  programData,
  // Before the copies of the folders that it gives to other owners.
  siteUsers,
  uploads,
  sqlite,
  nodeKey,
  // After the key of its tunnel.
  door,
  sessions,
  valkey,
  answers,
  database,
  sizes,
  backups,
  offsite,
  // After the database, into which it writes.
  packaged,
  tls,
  setAside,
  freshness,
  jobs,
  // After the copies that it looks at.
  current,
  // After the key for the arbiter, and before the stacks that mount it.
  volume,
  volumeVersions,
  workers,
  ssh,
  stacks,
  migrations,
  visitors,
  // After the others, whose files its servers read.
  websites,
  // After the programs that it calls.
  handOver,
  updates,
  setup,
} satisfies Record<string, Subject>;

export type SubjectName = keyof typeof byName;

export const subjects: readonly Subject[] = Object.values(byName);

export const statusParts: readonly StatusPart[] = subjects.flatMap(({ status }) =>
  status === 'nothing' ? [] : status,
);

/** Return what closes the `openings` of all subjects for other machines. */
export const { closedOnNode, closedOnArbiter } = clusterPorts;

export const recoveries = subjects.flatMap(({ recovery }) => recovery ?? []);

/** The cluster places resources in this order: a server first, then the address that needs it. */
export const serversFirst: readonly Subject[] = [websites, ...subjects.filter((subject) => subject !== websites)];

export const standaloneParts: readonly Standalone[] = serversFirst.flatMap(({ standalone }) =>
  standalone === 'ends' ? [] : standalone,
);

/** Everything that the subjects of a file have on the nodes. */
export const inventoryOf = (config: ClusterConfig): Inventory => {
  const all = serversFirst.flatMap(({ inventory }) => (inventory === 'nothing' ? [] : inventory(config)));
  return {
    data: all.flatMap(({ data }) => data),
    units: all.flatMap(({ units }) => units),
    secrets: all.flatMap(({ secrets }) => secrets),
    inputs: all.flatMap(({ inputs }) => inputs),
    logs: all.flatMap(({ logs }) => logs),
    parts: all.flatMap(({ parts }) => parts),
  };
};

export const unitsOf = (config: ClusterConfig, ...roles: readonly Unit['role'][]): readonly string[] =>
  inventoryOf(config).units.flatMap(({ name, role }) => (roles.includes(role) ? [name] : []));
