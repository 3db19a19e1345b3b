/** Opens and reads the arbiter. An arbiter that can't be reached causes only a warning. */
import type { ClusterConfig, NodeConfig } from '../config/cluster-config.ts';
import { arbiterHost } from '../config/cluster-config.ts';
import type { Diagnostic } from '../diagnostic/diagnostic.ts';
import { type Host, HostError } from '../hosts/host.ts';
import { openHosts } from '../hosts/open-hosts.ts';
import { arbiterState } from '../plan/arbiter-state.ts';
import type { ArbiterSeen } from '../subjects/arbiter/quorum-device.ts';
import { observe } from '../work/observe.ts';
import type { ActionEnvironment } from './action-context.ts';
import { hostFault } from './open-hosts.ts';

export interface OpenArbiter {
  /** Absent when it can't be reached, is not managed by relais, or is not in the file. */
  readonly host?: Host;
  /** Absent when relais does not manage the arbiter. */
  readonly seen?: ArbiterSeen;
  /** A warning with the reason when it can't be reached, and a fault when it did not answer a question. */
  readonly diagnostics: readonly Diagnostic[];
  readonly close: () => Promise<void>;
}

const none: OpenArbiter = { diagnostics: [], close: async () => {} };

/** The same limit as for nodes. */
const connectTimeoutMs = 3000;

export const openArbiter = async (config: ClusterConfig, context: ActionEnvironment): Promise<OpenArbiter> => {
  const ssh = config.arbiter?.ssh;
  if (ssh === undefined) return none;
  const { signal, startHost } = context;
  const { hosts, unreachable, close } = await openHosts([{ name: arbiterHost, ssh }], {
    ...{ signal, startHost },
    connectTimeoutMs,
  });
  const host = hosts.get(arbiterHost);
  try {
    const seen = host === undefined ? {} : await lookAtArbiter(config, host, context);
    return { host, seen, diagnostics: unreachable.map((error) => away(config, error)), close };
  } catch (error) {
    await close();
    if (error instanceof HostError) return { ...none, seen: {}, diagnostics: [notSeen(config, error)] };
    throw error;
  }
};

/** @throws HostError when it is lost. */
export const lookAtArbiter = async (
  config: ClusterConfig,
  host: Host,
  context: ActionEnvironment,
): Promise<ArbiterSeen> => {
  const seen = await observe(new Map([[arbiterHost, host]]), arbiterState(config), context.signal);
  return { look: seen.get(arbiterHost) };
};

/** An arbiter that is off can be left out of a plan. One that runs and does not answer a question can't: what it has is unknown. */
const notSeen = (config: ClusterConfig, error: HostError): Diagnostic =>
  error.reason === 'no-answer' ? hostFault(error, machinesOf(config)) : away(config, error);

const away = (config: ClusterConfig, error: HostError): Diagnostic => ({
  ...hostFault(error, machinesOf(config)),
  severity: 'warning',
});

/** The nodes and the arbiter, so that diagnostics about each host can name its line in the file. */
export const machinesOf = ({ nodes, arbiter }: ClusterConfig): readonly NodeConfig[] =>
  arbiter?.ssh === undefined
    ? nodes
    : [...nodes, { ...arbiter, ssh: arbiter.ssh, name: arbiterHost, links: [arbiter.address] }];
