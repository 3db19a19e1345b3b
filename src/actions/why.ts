/** Explains the last moves of services from the journals of the nodes. */

import { addressId } from '../config/address-id.ts';
import type { ClusterConfig, ServiceConfig } from '../config/cluster-config.ts';
import { serverId, serverOf, serversOf } from '../config/servers.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { type Host, HostError } from '../hosts/host.ts';
import type { Told } from '../work/move-cause.ts';
import { journalQuery } from '../work/read-journal.ts';
import { type Move, tellMoves } from '../work/story.ts';
import type { ActionEnvironment } from './action-context.ts';
import { hostFault, openHosts } from './open-hosts.ts';

interface Why {
  readonly moves: readonly Move[];
  /** Warnings for nodes whose journals are missing; faults when no journal could be read. */
  readonly diagnostics: readonly Diagnostic[];
}

const days = 30;

/** @param named one service; all when absent */
export const tellWhy = async (
  config: ClusterConfig,
  named: string | undefined,
  context: ActionEnvironment,
  most?: number,
): Promise<Why> => {
  const services = config.services.filter(({ name }) => named === undefined || name === named);
  if (services.length === 0) {
    const message = named === undefined ? 'The file has no service.' : `The file has no service ${named}.`;
    const remedy = `Use one of these: ${config.services.map(({ name }) => name).join(', ')}.`;
    return { moves: [], diagnostics: [fault('why/no-service', { place: config.place, message, remedy })] };
  }
  await using open = await openHosts(config, context);
  const units = serversOf(config).map(({ unit }) => unit);
  const answers = await Promise.all([...open.hosts.values()].map((host) => readJournal(host, units, context.signal)));
  const failures = [...open.failures, ...answers.filter((answer) => answer instanceof HostError)];
  const journals = new Map(answers.flatMap((answer) => (answer instanceof HostError ? [] : [answer])));
  if (journals.size === 0) return { moves: [], diagnostics: failures.map((error) => hostFault(error, config.nodes)) };
  return {
    moves: tellMoves(journals, new Map(services.map((service) => [service.name, toldOf(service, config)])), most),
    diagnostics: failures.map((error) => missingJournal(error, config.nodes)),
  };
};

const toldOf = (service: ServiceConfig, config: ClusterConfig): Told => {
  const own = serverOf(service);
  const server = own && serverId(own);
  const programs = serversOf(config).flatMap((each) => (serverId(each) === server ? [] : [serverId(each)]));
  return { address: addressId(service), server, programs, prefer: service.prefer };
};

/** Returns the error of a lost node: the journals of the others may be enough. */
const readJournal = async (
  host: Host,
  units: readonly string[],
  signal: AbortSignal,
): Promise<readonly [string, string] | HostError> => {
  try {
    return [host.name, (await host.run(journalQuery(days, units), { signal })).stdout];
  } catch (error) {
    if (error instanceof HostError && error.reason !== 'cancelled') return error;
    throw error;
  }
};

/** A missing journal is only a warning. */
export const missingJournal = (error: HostError, nodes: ClusterConfig['nodes']): Diagnostic => {
  const diagnostic = hostFault(error, nodes);
  const message = `${diagnostic.message} Its journal is missing, so the events below are only those that the other nodes saw.`;
  return { ...diagnostic, severity: 'warning', message };
};
