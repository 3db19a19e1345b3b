/** Logs in to lab hosts, and adds their logins to a config. */

import { connect } from 'node:net';
import type { CommandResult } from '../../command/command.ts';
import { quote } from '../../command/quote.ts';
import type { ClusterConfig, NodeConfig, SshConfig } from '../../config/cluster-config.ts';
import { arbiterHost } from '../../config/cluster-config.ts';
import { type Diagnostic, fault, note } from '../../diagnostic/diagnostic.ts';
import { nearest } from '../../diagnostic/nearest.ts';
import { openEngine } from './choose-engine.ts';
import { hasAddress, placeInLabs } from './find-lab.ts';
import { isVm, type Lab, LabError, type LabHost, type VmHost } from './lab.ts';
import { providerUrl } from './provider-host.ts';
import { askTool, type ToolOptions } from './tool.ts';
import { throughContainer } from './vm/in-guest.ts';

/** An emulated machine needs minutes to boot, and seconds to greet. */
const slownessOf = ({ vm }: LabHost): number => (vm === undefined ? 1 : 15);

/** @param limitMs for a container. @throws LabError lab/no-login */
export const awaitLogin = async (lab: Lab, host: LabHost, limitMs: number, signal?: AbortSignal): Promise<void> => {
  const slowness = slownessOf(host);
  const until = performance.now() + limitMs * slowness;
  let last = 'nothing answers on its ssh port';
  while (performance.now() < until) {
    signal?.throwIfAborted();
    if (await greets(host.address, lab.ssh.port, 500 * slowness)) {
      const answer = await askTool(['ssh', ...sshWords(lab, host), 'true'], { timeoutMs: 10_000 * slowness, signal });
      if (answer.exitCode === 0) return;
      last = answer.stderr.trim();
    } else if (isVm(host)) await refuseEnded(lab, host);
    await new Promise((resolve) => setTimeout(resolve, 50 * slowness));
  }
  throw new LabError('lab/no-login', {
    message: `${host.name} did not accept an ssh login within ${Math.round((limitMs * slowness) / 1000)} s.`,
    remedy: isVm(host) ? readLogs(host) : `To see its journal: ${lab.engine} exec -it ${host.container} journalctl -b`,
    host: host.name,
    detail: last,
  });
};

const readLogs = ({ vm }: VmHost): string => `To see its console and QEMU's messages: tail ${quote(vm.folder)}/*.log`;

/** QEMU starts after its container, so the engine does not notice when it fails. */
const refuseEnded = async (lab: Lab, host: VmHost): Promise<void> => {
  if ((await (await openEngine(lab.engine)).pidOf(host.container)) !== undefined) return;
  throw new LabError('lab/host-ended', { message: `${host.name} went off while it booted.`, remedy: readLogs(host) });
};

/** Whether an ssh server answers. */
const greets = (address: string, port: number, timeoutMs: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect({ host: address, port, timeout: timeoutMs });
    const end = (outcome: boolean) => (): void => {
      socket.destroy();
      resolve(outcome);
    };
    socket.once('data', (data) => end(data.toString('latin1').startsWith('SSH-'))());
    socket.once('error', end(false)).once('timeout', end(false)).once('end', end(false));
  });

/** The login, as `ssh:` of a node in the file. @throws LabError lab/no-such-host */
export const sshOfLab = (lab: Lab, hostName: string): SshConfig => ({
  host: hostOfLab(lab, hostName).address,
  ...lab.ssh,
});

/** Options and destination for ssh(1); a command may follow. */
export const sshWords = (lab: Lab, host: LabHost): readonly string[] => [
  ...['-F', 'none', '-i', lab.ssh.identityFile, '-p', String(lab.ssh.port)],
  ...['-o', `UserKnownHostsFile=${lab.ssh.knownHostsFile}`, '-o', 'GlobalKnownHostsFile=none'],
  ...['-o', 'StrictHostKeyChecking=yes', '-o', 'IdentitiesOnly=yes', '-o', 'BatchMode=yes'],
  ...['-o', `ConnectTimeout=${5 * slownessOf(host)}`],
  `${lab.ssh.user}@${host.address}`,
];

/** Finds a node or the client by name or address. @throws LabError lab/no-such-host */
export const hostOfLab = (lab: Lab, name: string): LabHost => {
  const hosts = [...lab.hosts, lab.client];
  const host = hosts.find((one) => one.name === name) ?? hosts.find((one) => hasAddress(one, name));
  if (host !== undefined) return host;
  const names = hosts.map((one) => one.name);
  const meant = nearest(name, names);
  throw new LabError('lab/no-such-host', {
    message: `The lab ${lab.name} has no host ${name}.`,
    remedy: `${meant === undefined ? '' : `Did you mean ${meant}? `}Its hosts are ${names.join(', ')}.`,
  });
};

/** @throws LabError lab/no-such-host */
export const runOn = async (
  lab: Lab,
  hostName: string,
  argv: readonly string[],
  options: ToolOptions = {},
): Promise<CommandResult> => {
  const engine = await openEngine(lab.engine);
  const host = hostOfLab(lab, hostName);
  return engine.exec(host.container, throughContainer(host, argv), options);
};

/** Returns the command line that runs a command on a host with the terminal or streams of this process. @throws LabError lab/no-such-host */
export const wordsOn = async (
  lab: Lab,
  hostName: string,
  argv: readonly string[],
  streams: 'terminal' | 'pipes',
): Promise<readonly string[]> => {
  const engine = await openEngine(lab.engine);
  const host = hostOfLab(lab, hostName);
  return engine.execWords(host.container, throughContainer(host, argv, streams), streams);
};

/**
 * Adds the lab's login to its nodes, unless the file has another one. For missing hosts, adds a diagnostic. Lab hosts always use the lab's own
 * provider, whatever URL the file has: the real one could switch off machines in production.
 */
export const withLabLogin = (config: ClusterConfig, labs: readonly Lab[]): ClusterConfig => {
  const { nodes, arbiter, providers } = config;
  const login = <T extends LabMachine>(machine: T, name: string): T => {
    const { address, ssh } = machine;
    const place = placeInLabs(address, labs);
    if (place?.kind === 'host') return { ...machine, ssh: { ...sshOfLab(place.lab, place.host.name), ...ssh } };
    if (place === undefined || ssh.host !== address) return machine;
    return {
      ...machine,
      ssh: { ...place.lab.ssh, ...ssh },
      absence: notRaised({ ...machine, name }, config, place.lab),
    };
  };
  const lab = nodes.map(({ address }) => placeInLabs(address, labs)?.lab).find((one) => one !== undefined);
  return {
    ...config,
    ...(lab !== undefined &&
      providers !== undefined && {
        providers: providers.map((provider) => ({ ...provider, url: providerUrl(lab, provider.kind) })),
      }),
    nodes: nodes.map((node) => login(node, node.name)),
    arbiter: arbiter?.ssh === undefined ? arbiter : login({ ...arbiter, ssh: arbiter.ssh }, arbiterHost),
  };
};

type LabMachine = Pick<NodeConfig, 'address' | 'ssh' | 'place' | 'absence'>;

/** Notes that the nodes are lab hosts, because a file for production may have the same addresses. */
export const noteLabHosts = ({ nodes, place }: ClusterConfig, labs: readonly Lab[]): readonly Diagnostic[] =>
  labs.flatMap((lab) => {
    const isHost = (address: string): boolean => {
      const place = placeInLabs(address, labs);
      return place?.kind === 'host' && place.lab === lab;
    };
    const names = nodes.filter(({ address }) => isHost(address)).map(({ name }) => name);
    if (names.length === 0) return [];
    const what = names.length === 1 ? 'is a host' : 'are hosts';
    return [
      note('lab/hosts', {
        message: `${names.join(', ')} ${what} of the lab ${lab.name} on this machine.`,
        remedy: `If you mean real machines with these addresses, remove the lab first: relais lab down --name ${lab.name}`,
        place,
      }),
    ];
  });

const notRaised = (
  node: LabMachine & Pick<NodeConfig, 'name'>,
  { cluster, file }: ClusterConfig,
  lab: Lab,
): Diagnostic => {
  const word = file === 'relais.yaml' ? '' : ` ${file === '-' ? 'FILE' : quote(file)}`;
  const name = lab.name === cluster ? '' : ` --name ${lab.name}`;
  return fault('lab/not-raised', {
    message: `${node.name} does not exist yet: the lab ${lab.name} has no host at ${node.address}.`,
    remedy: `To add it to the lab: relais lab up${word}${name}`,
    host: node.name,
    place: node.place,
  });
};
