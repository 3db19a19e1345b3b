/** The probes of each subject. A new subject does not compile without a line here, and test/stories/sites.test.ts finds its probes in a story. */

import type { SubjectName } from '../../../src/subjects/subject-list.ts';
import { logins } from './logins.ts';
import { mirroredProbes } from './mirrored.ts';
import type { Probe } from './probe.ts';
import { stackProbes, uploadsAtPort } from './stack.ts';
import { rowsIn, sqlite } from './tables.ts';
import { uploads } from './uploads.ts';
import { valkey } from './valkey.ts';
import { delegatedName } from './work/delegated-name.ts';
import { miniflux } from './work/miniflux.ts';
import { owners } from './work/owners.ts';
import { jobs, notices, worker } from './work/reported.ts';
import {
  certificate,
  containers,
  containersOfSite,
  containersOnce,
  oneHolder,
  pages,
  wordpress,
} from './work/served.ts';
import { settings } from './work/settings.ts';
import { siteUsers } from './work/site-users.ts';
import type { WorkProbe } from './work/work-probe.ts';

type Probes = readonly [Probe | WorkProbe, ...(Probe | WorkProbe)[]];

export const probesOf: Readonly<Record<SubjectName, Probes | 'no data'>> = {
  address: [oneHolder],
  arbiter: 'no data',
  fencing: 'no data',
  handOver: 'no data',
  notify: [notices],
  metrics: 'no data',
  provider: 'no data',
  powerOutage: 'no data',
  priority: 'no data',
  firewall: 'no data',
  programData: [pages],
  uploads: [uploads],
  sqlite: [sqlite],
  nodeKey: 'no data',
  door: [delegatedName],
  sessions: [logins],
  valkey: [valkey, stackProbes.valkey],
  answers: [logins, valkey],
  database: [rowsIn.mariadb, stackProbes.rows],
  siteUsers: [siteUsers],
  sizes: 'no data',
  // Their data come back from a backup, after a dropped table and after a fire.
  backups: [rowsIn.mariadb],
  offsite: [rowsIn.mariadb, uploads, sqlite, logins],
  packaged: [wordpress],
  tls: [certificate],
  setAside: 'no data',
  current: 'no data',
  volume: [mirroredProbes.uploads, mirroredProbes.sqlite, mirroredProbes.etcd],
  volumeVersions: 'no data',
  freshness: 'no data',
  jobs: [jobs],
  workers: [worker],
  ssh: 'no data',
  stacks: [
    miniflux,
    owners,
    containers,
    containersOfSite,
    containersOnce,
    stackProbes.rows,
    stackProbes.uploads,
    uploadsAtPort,
  ],
  migrations: 'no data',
  visitors: 'no data',
  websites: [pages],
  updates: 'no data',
  setup: [settings],
};
