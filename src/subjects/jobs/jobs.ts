/**
 * `jobs:` of a service: commands that run at their times, on the node with its address, and never twice. Timers wake them on every node; a resource of
 * Pacemaker says on which node they run; and all nodes share a record of what has run: see src/node/relais/jobs/.
 */

import { addressId } from '../../config/address-id.ts';
import type { ClusterConfig, NodeConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { readyAttribute, serverOf } from '../../config/servers.ts';
import type { JobsSettings } from '../../contracts/jobs.ts';
import { colocation, order, primitive } from '../../formats/cib/build.ts';
import type { Constraint } from '../../formats/cib/model/constraints.ts';
import type { Resource } from '../../formats/cib/model/resources.ts';
import type { Element, FileElement } from '../../plan/element.ts';
import { assistants, emptyInventory, type Inventory, leaveCommand, type Standalone, type Unit } from '../lifecycle.ts';
import { type Form, rendered } from '../plain-server.ts';
import type { Subject } from '../subject.ts';
import { commandUsers } from './check-users.ts';
import { cronLinesKind } from './cron-lines-kind.ts';
import { followerText, followerUnit, jobUnit, serviceText, timerText, unitsStartedBy } from './job-units.ts';
import { jobsSettingsFile, passOnLastRuns } from './jobs-agent.ts';
import { pauseMeta } from './pause.ts';
import { commandRules } from './rules.ts';
import { sameJobs } from './same-jobs.ts';
import { status } from './status.ts';

const servicesWithJobs = ({ services }: Pick<ClusterConfig, 'services'>): readonly ServiceConfig[] =>
  services.filter(({ jobs = [] }) => jobs.length > 0);

const settingsOf = (config: ClusterConfig): JobsSettings => ({
  nodes: config.nodes.map(({ name }) => name),
  services: servicesWithJobs(config).map((service) => {
    const server = serverOf(service);
    return {
      name: service.name,
      address: service.address.ip,
      readyAttribute: server === undefined ? '' : readyAttribute(server),
      jobs: (service.jobs ?? []).map(({ name, repeat, calendar }) => ({ name, repeats: repeat, calendar })),
    };
  }),
});

const elements = (config: ClusterConfig, { name: node }: NodeConfig): readonly Element[] => {
  const services = servicesWithJobs(config);
  const origin = services[0]?.jobs?.[0]?.place;
  if (origin === undefined) return [];
  const file = (path: string, content: string, place = origin): FileElement => {
    return { kind: 'file', node, path, content, mode: 0o644, owner: 'root:root', of: 'systemd', origin: place };
  };
  return [
    { kind: 'cron-lines', node, origin, jobs: services.flatMap((service) => service.jobs ?? []), lines: [] },
    file(jobsSettingsFile, `${JSON.stringify(settingsOf(config), undefined, 2)}\n`),
    file(`/etc/systemd/system/${followerUnit}`, followerText),
    { kind: 'unit', node, unit: followerUnit, enabled: true, active: true, origin },
    ...services.flatMap((service) =>
      (service.jobs ?? []).flatMap((job): readonly Element[] => {
        const unit = jobUnit(service.name, job.name);
        return [
          file(`/etc/systemd/system/${unit}.service`, serviceText(service, job, 'relais'), job.place),
          file(`/etc/systemd/system/${unit}.timer`, timerText(service.name, job, 'relais'), job.place),
          { kind: 'unit', node, unit: `${unit}.timer`, enabled: true, active: true, origin: job.place },
        ];
      }),
    ),
  ];
};

const jobsId = ({ name }: ServiceConfig): string => `${name}-jobs`;

/** Jobs that cannot run on a node are no reason to move the visitors: `critical` is the default of `influence` for its colocation. */
const resourceOf = (service: ServiceConfig, config: ClusterConfig): Resource =>
  primitive({
    id: jobsId(service),
    agent: 'ocf:relais:jobs',
    params: { service: service.name },
    meta: { critical: 'false', 'failure-timeout': '60s', ...pauseMeta(config) },
    operations: [
      { name: 'monitor', interval: '10s', timeout: '60s' },
      { name: 'start', interval: '0s', timeout: '60s' },
      // A job has half a minute to end: see before_move.py. Visitors never depend on it, and its record keeps a node from running what another one runs.
      { name: 'stop', interval: '0s', timeout: '90s', onFail: 'ignore' },
    ],
  });

/** They begin after the address has arrived, and end before it leaves. */
const constraintsOf = (service: ServiceConfig): readonly Constraint[] => {
  const [id, address] = [jobsId(service), addressId(service)];
  return [
    colocation({ id: `${id}-with-${address}`, rsc: id, withRsc: address, score: 'INFINITY' }),
    order({ id: `${id}-after-${address}`, first: address, thenRsc: id }),
  ];
};

const allJobs = ({ services }: ClusterConfig) =>
  services.flatMap(({ name: service, jobs: all = [] }) => all.map((job) => ({ ...job, service })));

const inventory = (config: ClusterConfig): Inventory => ({
  ...emptyInventory,
  units: [
    ...(servicesWithJobs(config).length === 0 ? [] : assistants(followerUnit)),
    ...allJobs(config).flatMap(({ service, name, user, run }): readonly Unit[] => [
      { name: `${jobUnit(service, name)}.*`, role: 'works', user },
      ...unitsStartedBy(run).map((unit): Unit => ({ name: unit, role: 'works', isOfAdmin: true })),
    ]),
  ],
  logs: allJobs(config).map(({ service, name, run }) => ({
    of: `${service}:${name}`,
    units: [`${jobUnit(service, name)}.service`, ...unitsStartedBy(run)],
    identifiers: [`${service}:${name}`],
    files: [],
  })),
});

const standalone: Standalone = {
  summary: 'timers of systemd start them',
  parts: (config) => allJobs(config).map(({ service, name }) => `the job ${service}:${name}`),
  stays: (config) =>
    allJobs(config).map(({ service, name }) => `the job ${name}, started by ${jobUnit(service, name, 'site')}.timer`),
  step: (config) =>
    servicesWithJobs(config).length === 0
      ? undefined
      : {
          id: 'jobs',
          title: 'tell systemd when each job ran last',
          commands: [
            leaveCommand('jobs', passOnLastRuns(allJobs(config).map(({ service, name }) => `${service}:${name}`))),
          ],
        },
  files: ({ services }) =>
    services.flatMap((service) =>
      (service.jobs ?? []).flatMap((job) => {
        const unitIn = (form: Form): string => `/etc/systemd/system/${jobUnit(service.name, job.name, form)}`;
        return [
          rendered((form) => `${unitIn(form)}.service`, serviceText(service, job, 'site')),
          rendered((form) => `${unitIn(form)}.timer`, timerText(service.name, job, 'site')),
        ];
      }),
    ),
};

export const jobs: Subject = {
  name: 'jobs',
  title: '[jobs](programs.md#jobs)',
  rules: [commandRules('jobs')],
  kinds: [cronLinesKind],
  checks: [commandUsers, sameJobs],
  elements,
  resources: (config) => servicesWithJobs(config).map((service) => resourceOf(service, config)),
  constraints: (config) => servicesWithJobs(config).flatMap(constraintsOf),
  inventory,
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone,
  status,
};
