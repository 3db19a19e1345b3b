/** The fields of relais.yaml that subjects own. The first comment of src/config/schema/file-schema.ts says what else a new one needs. */
import * as z from 'zod';
import type { ServiceConfig } from '../config/cluster-config.ts';
import { described, isYes, yesOrNo } from '../config/schema/fields.ts';
import type { Place } from '../diagnostic/diagnostic.ts';
import { arbiterSchema } from './arbiter/arbiter-schema.ts';
import { databaseConfigsOf } from './database/database-config.ts';
import { databaseSchema } from './database/database-schema.ts';
import { fencingSchema } from './fencing/fencing-schema.ts';
import { jobsSchema } from './jobs/jobs-schema.ts';
import { jobConfigsOf } from './jobs/make-jobs.ts';
import { notifySchema } from './notify/notify-schema.ts';
import { offsiteSchema } from './offsite/offsite-schema.ts';
import { providersSchema } from './provider/provider-schema.ts';
import { syncSchema } from './uploads/synced-folder-schema.ts';
import { workerConfigsOf, workersSchema } from './workers/workers-schema.ts';

/** In the cluster, after its nodes. */
export const quorumFields = {
  arbiter: arbiterSchema.optional(),
  fencing: fencingSchema.optional(),
};

/** In the cluster, after its services. */
export const upkeepFields = {
  notify: notifySchema.optional(),
  backups: offsiteSchema.optional(),
  'pause-jobs': described(
    yesOrNo(),
    'No job or worker runs. relais restore writes this line, because they would repeat mails and payments from after the backup. Default: no.',
    'yes',
  ).optional(),
  providers: providersSchema.optional(),
  metrics: described(
    z.enum(['textfile']),
    'Each node writes the state of the cluster for Prometheus every 30 seconds, with the names of relais status --output prometheus. node_exporter (package prometheus-node-exporter) reads it.',
    'textfile',
  ).optional(),
  updates: described(
    z.enum(['unattended']),
    'Lets unattended-upgrades and needrestart update and restart Corosync, Pacemaker, sbd and the database, on all nodes and at any time. Default: updates wait for relais upgrade, which updates one node after the other.',
    'unattended',
  ).optional(),
  level: described(
    z.enum(['manual']),
    'Packages, settings and accounts reach the other nodes only by relais level. Default: a spare takes the changes of the active node within a minute.',
    'manual',
  ).optional(),
};

/** In a service, after its server. */
export const dataAndWorkFields = {
  sync: syncSchema.optional(),
  database: databaseSchema.optional(),
  jobs: jobsSchema.optional(),
  workers: workersSchema.optional(),
  valkey: described(
    yesOrNo(),
    'Valkey (Redis on Debian 12) for programs, at localhost:6379 of every node and without a password. All nodes have its data, and the one with the address accepts writes. Default: no.',
    'yes',
  ).optional(),
  ssh: described(
    yesOrNo(),
    'Port 22 of the address has the same host key on all nodes, for clients of git, SFTP and rsync. Default: no.',
    'yes',
  ).optional(),
};

/** `sync` is not among them, because the sites and volumes of the server add to it. @param placeOf takes a path below the service */
export const makeDataAndWork = (
  { database, jobs, workers, valkey, ssh }: z.output<z.ZodObject<typeof dataAndWorkFields>>,
  service: Parameters<typeof jobConfigsOf>[1],
  placeOf: (...path: readonly string[]) => Place,
): Pick<ServiceConfig, Exclude<keyof typeof dataAndWorkFields, 'sync' | 'database'> | 'databases'> => ({
  databases: databaseConfigsOf(database, () => placeOf('database')),
  jobs: jobConfigsOf(jobs, service, (job) => placeOf('jobs', job)),
  workers: workerConfigsOf(workers, service, (worker) => placeOf('workers', worker)),
  valkey: isYes(valkey) ? placeOf('valkey') : undefined,
  ssh: isYes(ssh) ? placeOf('ssh') : undefined,
});
