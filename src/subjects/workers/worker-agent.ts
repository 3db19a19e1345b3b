/** ocf:relais:worker says where a worker runs. Its unit and an apply call it, too: see worker.sh. */

import { programText } from '../../command/program-text.ts';
import { runPaths } from '../../command/run-paths.ts';
import type { ServiceConfig } from '../../config/cluster-config.ts';
import { readyAttribute, serverOf } from '../../config/servers.ts';
import type { WorkerConfig } from '../../config/worker-config.ts';

export const workerAgentFile = '/usr/lib/ocf/resource.d/relais/worker';

export const workerAgent = programText(import.meta.url, './worker.sh');

/** Files of the agent on a node, named by the units. */
export const workersFolder = runPaths.workers;

export const workerId = (service: ServiceConfig, { name }: WorkerConfig): string => `${service.name}-worker-${name}`;

/** For messages: `queue of web`. */
export const workerTitle = (service: ServiceConfig, { name }: WorkerConfig): string => `${name} of ${service.name}`;

export const workerParameters = (service: ServiceConfig, worker: WorkerConfig): Readonly<Record<string, string>> => {
  const server = serverOf(service);
  return {
    unit: worker.unit,
    title: workerTitle(service, worker),
    ...(worker.reads.length > 0 && { reads: worker.reads.join(' ') }),
    ...(!worker.everywhere && { address: service.address.ip }),
    ...(!worker.everywhere && server !== undefined && { ready: readyAttribute(server) }),
  };
};
