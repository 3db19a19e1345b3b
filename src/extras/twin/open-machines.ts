/** Logs in to the running server and its second machine, and looks at both. */

import type { ActionEnvironment } from '../../actions/action-context.ts';
import type { SshConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import type { Host } from '../../hosts/host.ts';
import { hostDiagnostic } from '../../hosts/host-diagnostic.ts';
import { openHosts } from '../../hosts/open-hosts.ts';
import { parseIp, sameNetwork } from '../../net/ip.ts';
import { loginToMachine } from './login-to-machine.ts';
import { askServer } from './look-at-server.ts';
import type { RunningServer } from './server.ts';

export interface Machine {
  readonly host: Host;
  readonly ssh: SshConfig;
  readonly server: RunningServer;
  /** Its address in the network that both machines have; without one, that at which others reach it. */
  readonly address: string;
  /** Its real address, if its provider translates `address`. */
  readonly private?: string | undefined;
  readonly prefix: number;
}

export interface Machines extends AsyncDisposable {
  readonly first: Machine;
  readonly second: Machine;
  /** They have no network in common. */
  readonly isApart?: boolean;
}

/** @param destinations for ssh: the running server, then the second machine. @returns why there can be no second copy */
export const openMachines = async (
  destinations: readonly [string, string],
  context: ActionEnvironment,
): Promise<Machines | readonly Diagnostic[]> => {
  const { signal, startHost } = context;
  const targets = await Promise.all(
    destinations.map(async (name) => ({ name, ssh: await loginToMachine(name, context) })),
  );
  const { hosts, unreachable, close } = await openHosts(targets, { signal, startHost });
  try {
    const closed = unreachable.map((error) =>
      hostDiagnostic(error, { place: undefined, target: targets.find(({ name }) => name === error.host)?.ssh }),
    );
    if (closed.length > 0) return await closing(close, closed);
    const seen = await Promise.all(
      targets.flatMap(({ name, ssh }) => {
        const host = hosts.get(name);
        return host === undefined ? [] : [askServer(host, signal).then((server) => ({ host, ssh, server }))];
      }),
    );
    const [first, second] = seen;
    if (first === undefined || second === undefined) return await closing(close, [sameMachine()]);
    const network = sharedNetwork(first.server, second.server);
    const wrong = whyNoTwin(first.server, second.server);
    if (wrong.length > 0) return await closing(close, wrong);
    if (network === undefined)
      return { first: reached(first), second: reached(second), isApart: true, [Symbol.asyncDispose]: close };
    return {
      first: { ...first, address: network.first, prefix: network.prefix },
      second: { ...second, address: network.second, prefix: network.prefix },
      [Symbol.asyncDispose]: close,
    };
  } catch (error) {
    await close();
    throw error;
  }
};

const closing = async <T>(close: () => Promise<void>, result: T): Promise<T> => {
  await close();
  return result;
};

/** The address of the login, if it is one. Otherwise the machine's first one, IPv4 first. */
const reached = (machine: Pick<Machine, 'host' | 'ssh' | 'server'>): Machine => {
  const all = machine.server.machine.addresses.map(({ address }) => address.split('/')[0] ?? '');
  const own = all.find((ip) => !ip.includes(':')) ?? all[0] ?? '';
  const { host } = machine.ssh;
  if (all.includes(host)) return { ...machine, address: host, prefix: 32 };
  const isTranslated = parseIp(host)?.kind() === 'ipv4' && !own.includes(':');
  return { ...machine, prefix: 32, ...(isTranslated ? { address: host, private: own } : { address: own }) };
};

interface Network {
  readonly first: string;
  readonly second: string;
  readonly prefix: number;
}

/** IPv4 first, since visitors need it more often. */
const sharedNetwork = (first: RunningServer, second: RunningServer): Network | undefined => {
  const all = first.machine.addresses.flatMap((one) =>
    second.machine.addresses.flatMap((other) => {
      const [[ip = '', length = ''], [otherIp = '', otherLength]] = [one.address.split('/'), other.address.split('/')];
      const prefix = Number(length);
      const isShared = length === otherLength && ip !== otherIp && sameNetwork(ip, otherIp, prefix);
      return isShared ? [{ first: ip, second: otherIp, prefix }] : [];
    }),
  );
  return all.find((each) => !each.first.includes(':')) ?? all[0];
};

const whyNoTwin = (first: RunningServer, second: RunningServer): readonly Diagnostic[] => {
  const [one, other] = [first.machine, second.machine];
  const release = (machine: typeof one): string => `${machine.id} ${machine.versionId} ${machine.architecture}`;
  return [
    ...(one.name === other.name ? [sameMachine(one.name)] : []),
    ...(release(one) === release(other)
      ? []
      : [
          fault('twin/other-release', {
            message: `The machines differ: ${one.name} has ${release(one)}, ${other.name} has ${release(other)}.`,
            remedy: `Install the second machine with ${release(one)}.`,
          }),
        ]),
  ];
};

const sameMachine = (name = 'The machine'): Diagnostic =>
  fault('twin/same-name', {
    message: `${name} is the host name of both machines.`,
    remedy: 'Name another machine, or give the second one another name: hostnamectl set-hostname NAME.',
  });
