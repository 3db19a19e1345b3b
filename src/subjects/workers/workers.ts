/**
 * `workers:` of a service: programs without a port, on the node with its address or on every node. A resource of Pacemaker says where each one runs, and
 * systemd keeps it running there: see worker.sh.
 */

import { addressId } from '../../config/address-id.ts';
import type { ClusterConfig, NodeConfig, ServiceConfig } from '../../config/cluster-config.ts';
import type { WorkerConfig } from '../../config/worker-config.ts';
import { clone, colocation, order, primitive } from '../../formats/cib/build.ts';
import type { Constraint } from '../../formats/cib/model/constraints.ts';
import type { Resource } from '../../formats/cib/model/resources.ts';
import type { Element } from '../../plan/element.ts';
import { pauseMeta } from '../jobs/pause.ts';
import { commandRules } from '../jobs/rules.ts';
import { emptyInventory, type Inventory, type Standalone } from '../lifecycle.ts';
import type { Subject } from '../subject.ts';
import { plainDropIn } from '../websites/unit/unit.ts';
import { newVersions } from './new-versions.ts';
import { unitsExist, unitsOnce } from './own-units.ts';
import { status } from './status.ts';
import { workerId, workerParameters } from './worker-agent.ts';
import { workerFiles } from './worker-units.ts';

const ofEach = <T>(
  { services }: ClusterConfig,
  make: (service: ServiceConfig, worker: WorkerConfig) => readonly T[],
): readonly T[] => services.flatMap((service) => (service.workers ?? []).flatMap((worker) => make(service, worker)));

const elementsOf = (service: ServiceConfig, worker: WorkerConfig, { name: node }: NodeConfig): readonly Element[] => {
  const origin = worker.place;
  return [
    ...[...workerFiles(service, worker)].map(([path, content]): Element => {
      return { kind: 'file', node, path, content, mode: 0o644, owner: 'root:root', of: 'systemd', origin };
    }),
    { kind: 'unit', node, unit: worker.unit, enabled: false, active: 'by-cluster', origin },
  ];
};

/** Visitors never depend on a worker: `critical` is the default of `influence` for its colocation, and a failed stop costs no node its power. */
const resourceOf = (service: ServiceConfig, worker: WorkerConfig, config: ClusterConfig): Resource => {
  const id = workerId(service, worker);
  const member = primitive({
    id,
    agent: 'ocf:relais:worker',
    params: workerParameters(service, worker),
    meta: { critical: 'false', 'failure-timeout': '60s', ...pauseMeta(config) },
    operations: [
      { name: 'monitor', interval: '10s', timeout: '60s' },
      { name: 'start', interval: '0s', timeout: '60s' },
      { name: 'stop', interval: '0s', timeout: '90s', onFail: 'ignore' },
    ],
  });
  return worker.everywhere ? clone({ id: `${id}-clone`, meta: {}, member }) : member;
};

/** It ends before the address leaves, so that the files that it wrote go with the address. */
const constraintsOf = (service: ServiceConfig, worker: WorkerConfig): readonly Constraint[] => {
  if (worker.everywhere) return [];
  const [id, address] = [workerId(service, worker), addressId(service)];
  return [
    colocation({ id: `${id}-with-${address}`, rsc: id, withRsc: address, score: 'INFINITY' }),
    order({ id: `${id}-after-${address}`, first: address, thenRsc: id }),
  ];
};

const inventory = (config: ClusterConfig): Inventory => ({
  ...emptyInventory,
  units: ofEach(config, (_, { unit, command }) => [
    { name: unit, role: 'works', isOfAdmin: command === undefined, user: command?.user },
  ]),
  logs: ofEach(config, (service, { name, unit }) => [
    { of: `${service.name}:${name}`, units: [unit], identifiers: [`${service.name}:${name}`], files: [] },
  ]),
});

const standalone: Standalone = {
  summary: 'systemd starts them at boot',
  parts: (config) => ofEach(config, (service, { name }) => [`the worker ${service.name}:${name}`]),
  stays: (config) =>
    ofEach(config, (_, { name, unit }) => [`the worker ${name}, started by systemd at boot as ${unit}`]),
  files: (config) => ofEach(config, (_, { unit, command }) => [plainDropIn(unit, command?.environment)]),
};

export const workers: Subject = {
  name: 'workers',
  title: '[workers](programs.md#workers)',
  rules: [commandRules('workers'), unitsOnce],
  elements: (config, node) => ofEach(config, (service, worker) => elementsOf(service, worker, node)),
  resources: (config) => ofEach(config, (service, worker) => [resourceOf(service, worker, config)]),
  constraints: (config) => ofEach(config, constraintsOf),
  checks: [unitsExist],
  changes: (compared) => ofEach(compared.config, (service, worker) => newVersions(service, worker, compared)),
  inventory,
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone,
  status,
};
