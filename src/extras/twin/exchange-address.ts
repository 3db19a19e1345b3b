/** Makes the address of a running server the service address, and gives the server a new one: nobody notices, and the server undoes it unless relais confirms. */

import path from 'node:path';
import type { ActionEnvironment } from '../../actions/action-context.ts';
import { openHost } from '../../actions/open-hosts.ts';
import { addressProbe, readHolders } from '../../command/address-probe.ts';
import { command } from '../../command/command.ts';
import type { SshConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { HostError } from '../../hosts/host.ts';
import { hostDiagnostic } from '../../hosts/host-diagnostic.ts';
import { configuredPort } from '../../hosts/ssh.ts';
import { type Progress, stream } from '../../progress/progress.ts';
import { StepFailed, untilFailure } from '../../progress/run-step.ts';
import { rentedFrom } from '../../subjects/provider/checks.ts';
import { hardwareVendor } from '../../subjects/provider/provider-fact.ts';
import type { Machine, Machines } from './open-machines.ts';
import {
  type AddressExchange,
  boundPrograms,
  type ExchangeState,
  exchangeCommand,
  hostKeys,
  knownHostsLines,
  newSource,
  readConfigured,
  whyNoExchange,
} from './own-address/own-address.ts';
import { type Steps, stepsOn } from './steps.ts';

interface ExchangeCheck {
  readonly state: ExchangeState;
  /** Why the machine must keep its address, and what people should know. */
  readonly found: readonly Diagnostic[];
}

/** Changes nothing. @returns why the machine can't give its present address away, before people have chosen anything */
export const whyKeepsAddress = async (
  { host, server, address, prefix }: Machine,
  signal: AbortSignal,
): Promise<readonly Diagnostic[]> => {
  const present = { service: address, own: address, prefix };
  const { name } = server.machine;
  const [vendor, look] = await host.ask([hardwareVendor.ask, exchangeCommand('look', present)], { signal });
  const provider = vendor && rentedFrom(hardwareVendor.read(vendor));
  if (provider !== undefined) return [rented(name, provider, present)];
  const configured = readConfigured(look?.stdout ?? '');
  return configured.state === 'own' ? whyNoExchange(name, present, configured) : [givenAway(name)];
};

/** Changes nothing. */
export const checkExchange = async (
  { first, second }: Pick<Machines, 'first' | 'second'>,
  exchange: AddressExchange,
  signal: AbortSignal,
): Promise<ExchangeCheck> => {
  const { host, server } = first;
  const { name } = server.machine;
  const look = await host.run(exchangeCommand('look', exchange), { signal });
  const { state } = readConfigured(look.stdout);
  if (state !== 'own') return { state, found: [] };
  const found = await whyKeepsAddress({ ...first, address: exchange.service }, signal);
  if (found.length > 0) return { state, found };
  return {
    state,
    found: [
      ...(await usedByOthers(first, second, exchange, signal)),
      ...boundPrograms(server, name, exchange.service),
      newSource(name, exchange),
    ],
  };
};

const givenAway = (host: string): Diagnostic =>
  fault('twin/address-given-away', {
    host,
    message: `${host} has given an address to visitors already, or is a member of a cluster.`,
    remedy: `Run the command in the folder with its relais.yaml: it continues. Or undo that first: relais twin --undo ${host}`,
  });

/** The second machine asks the network. */
const usedByOthers = async (
  first: Machine,
  second: Machine,
  { own }: AddressExchange,
  signal: AbortSignal,
): Promise<readonly Diagnostic[]> => {
  const has = ({ server }: Machine, ip: string): boolean =>
    server.machine.addresses.some(({ address }) => address.split('/')[0] === ip);
  // An earlier run has added it.
  if (has(first, own)) return [];
  const nic = second.server.machine.addresses.find(({ address }) => address.split('/')[0] === second.address);
  const holders =
    nic === undefined
      ? undefined
      : readHolders(await second.host.run(addressProbe({ nic: nic.interface, ip: own }), { signal }));
  if (nic !== undefined && holders === undefined && !has(second, own))
    return [
      fault('twin/address-not-checked', {
        message: `${second.server.machine.name} could not ask its network whether ${own} is free.`,
        remedy: `Check its load and its interface ${nic.interface}, then type the same command again.`,
      }),
    ];
  return !has(second, own) && (holders ?? []).length === 0
    ? []
    : [
        fault('twin/address-in-use', {
          message: `Another machine uses ${own}: ${has(second, own) ? second.server.machine.name : holders?.join(', ')}.`,
          remedy: 'Choose a free address: --own-address.',
        }),
      ];
};

const rented = (host: string, provider: string, { service }: AddressExchange): Diagnostic =>
  fault('twin/address-of-provider', {
    host,
    message: `${host} is a server of ${provider}, whose network sends visitors of ${service} to this server alone.`,
    remedy: `Get an address there that can move between servers, and point the DNS to it: --address ADDRESS. See docs/rented-servers.md.`,
  });

/** The login at another address of the machine, and its lines for known_hosts. */
export const ownLogin = async (
  { host, ssh }: Machine,
  own: string,
  { cwd, signal }: ActionEnvironment,
): Promise<{ readonly login: SshConfig; readonly knownHosts: string }> => {
  const port = ssh.port ?? (await configuredPort(host.name, ssh));
  const { stdout } = await host.run(hostKeys, { signal });
  return {
    login: { ...ssh, host: own, port, knownHostsFile: path.resolve(cwd, knownHostsFile) },
    knownHosts: knownHostsLines(own, port, stdout),
  };
};

/** Beside relais.yaml: the admin's own file does not know the new address. */
export const knownHostsFile = 'known_hosts';

export interface Exchange {
  readonly first: Machine;
  readonly addresses: AddressExchange;
  /** The login at the new address. */
  readonly login: SshConfig;
  readonly context: ActionEnvironment;
}

/** Adds the new address, which does no harm, and logs in by it. */
export const tryOwnAddress = (exchange: Exchange): AsyncGenerator<Progress, readonly Diagnostic[], void> =>
  stream((report) =>
    untilFailure(async () => {
      const { first, addresses, context } = exchange;
      const steps = stepsOn(first.host, report, context.signal);
      await steps.run(`add ${addresses.own} next to ${addresses.service}`, exchangeCommand('try', addresses));
      try {
        await logIn(exchange, steps);
      } catch (error) {
        await first.host.run(exchangeCommand('forget', addresses), { signal: context.signal });
        throw error;
      }
      return [];
    }),
  );

/** @returns the fault that ended it. The machine then has its former address, or takes it back within two minutes */
export const exchangeAddress = (exchange: Exchange): AsyncGenerator<Progress, readonly Diagnostic[], void> =>
  stream((report) =>
    untilFailure(async () => {
      const { first, addresses, context } = exchange;
      const steps = stepsOn(first.host, report, context.signal);
      const { state } = readConfigured((await first.host.run(exchangeCommand('look', addresses))).stdout);
      if (state === 'exchanged') return [];
      if (state === 'own')
        await steps.run(
          `give ${addresses.service} to visitors alone; ${addresses.own} becomes its own address`,
          exchangeCommand('exchange', addresses),
          { whenLost: 'finish' },
        );
      await logIn(exchange, steps, exchangeCommand('confirm', addresses));
      return [];
    }),
  );

/** Reaches it by a new connection, as people and the cluster will. */
const logIn = async (
  { first, addresses: { own }, login, context }: Exchange,
  { step }: Steps,
  task = command('true'),
): Promise<void> =>
  step(`log in at ${own}`, async () => {
    try {
      const host = await openHost(first.host.name, login, context, { signal: context.signal });
      try {
        const { exitCode, stderr } = await host.run(task, { signal: context.signal });
        if (exitCode !== 0) throw new StepFailed(notConfirmed(first.host.name, stderr.trim()));
      } finally {
        await host.close();
      }
    } catch (error) {
      if (!(error instanceof HostError)) throw error;
      throw new StepFailed(noLogin(first.host.name, own, hostDiagnostic(error, { target: login })));
    }
  });

const noLogin = (host: string, own: string, { message, detail }: Diagnostic): Diagnostic =>
  fault('twin/no-login-at-own-address', {
    host,
    message: `relais can’t log in to ${host} at ${own}: ${message}`,
    ...(detail === undefined ? {} : { detail }),
    remedy: `Let sshd and the firewall of ${host} accept ${own} as they accept its present address. If ~/.ssh/config has an entry for ${host}, write the same for ${own}. Then run the same command again: it continues.`,
  });

const notConfirmed = (host: string, output: string): Diagnostic =>
  fault('twin/not-confirmed', {
    host,
    message: `${host} did not keep its new address: ${output}.`,
    remedy: 'Run the same command again: it continues.',
  });
