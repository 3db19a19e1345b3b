/** Opens connections to all nodes in parallel. */

import path from 'node:path';
import type { ClusterConfig, NodeConfig, SshConfig } from '../config/cluster-config.ts';
import type { Diagnostic } from '../diagnostic/diagnostic.ts';
import type { Host, HostError } from '../hosts/host.ts';
import { hostDiagnostic } from '../hosts/host-diagnostic.ts';
import { openHosts as openAll } from '../hosts/open-hosts.ts';
import { ReopeningHost } from '../hosts/reopening.ts';
import { type SshHostOptions, type SshTarget, startSshHost } from '../hosts/ssh.ts';
import type { ActionEnvironment } from './action-context.ts';

/** A node, or a server that is in no file. */
export type Machine = Pick<NodeConfig, 'name' | 'ssh' | 'absence'> & Partial<Pick<NodeConfig, 'place'>>;

export interface OpenHosts<T = unknown> extends AsyncDisposable {
  /** Open hosts by node name, in the file's order. */
  readonly hosts: ReadonlyMap<string, Host>;
  /** One error for each host that could not be opened, in the file's order; hostFault turns it into a diagnostic. */
  readonly failures: readonly HostError[];
  /** Answers to the first question, by name of each open node. */
  readonly first: ReadonlyMap<string, Promise<T>>;
  close(): Promise<void>;
}

/**
 * Never throws a HostError: they are in `failures`, so that all unreachable hosts are reported together.
 * @param first is sent to each host together with the login, which saves a round trip
 */
export const openHosts = async <T = undefined>(
  config: { readonly nodes: readonly Machine[] },
  context: ActionEnvironment,
  first?: (host: Host) => Promise<T>,
): Promise<OpenHosts<T>> => {
  const { signal, startHost } = context;
  const { unreachable: failures, close, ...open } = await openAll(config.nodes, { signal, startHost }, first);
  return { ...open, failures, close, [Symbol.asyncDispose]: close };
};

interface HostsOnDemand extends AsyncDisposable {
  /** Hosts by node name, in the file's order. Errors appear only when a host is used. */
  readonly hosts: ReadonlyMap<string, Host>;
}

/** Opens each host when it is first used, and again after its connection was lost. @param patience multiplies its time limits */
export const hostsOnDemand = (
  config: ClusterConfig,
  { startHost = startSshHost }: ActionEnvironment,
  patience = 1,
): HostsOnDemand => {
  const hosts = new Map(
    config.nodes.map(({ name, ssh }) => [
      name,
      new ReopeningHost(name, (signal) =>
        startHost(name, ssh, { signal, patience, connectTimeoutMs: 3000 * patience, whenSilent: 'give up' }),
      ),
    ]),
  );
  return {
    hosts,
    [Symbol.asyncDispose]: async () => {
      await Promise.all([...hosts.values()].map((host) => host.close()));
    },
  };
};

/** Reads an ssh destination, or the name or address of a lab host on this machine. @throws LabError when several labs have it */
export const loginTo = async (
  destination: string,
  { cwd, labs }: Pick<ActionEnvironment, 'cwd' | 'labs'>,
): Promise<SshConfig> => {
  const [user, host = destination] = destination.includes('@') ? destination.split('@') : [undefined, destination];
  return (await labs?.loginTo(host, path.resolve(cwd, 'relais.yaml'))) ?? { host, user };
};

/** Logs in to one host. @throws HostError when that fails */
export const openHost = async (
  name: string,
  target: SshTarget,
  { startHost = startSshHost }: ActionEnvironment,
  options: SshHostOptions,
): Promise<Host> => {
  const { host, ready } = startHost(name, target, options);
  await ready;
  return host;
};

/** Makes a diagnostic from a HostError, with the line of the node in the file. */
export const hostFault = (error: HostError, nodes: readonly Machine[]): Diagnostic => {
  const node = nodes.find(({ name }) => name === error.host);
  return error.reason === 'unreachable' && node?.absence !== undefined
    ? node.absence
    : hostDiagnostic(error, { place: node?.place, target: node?.ssh });
};
