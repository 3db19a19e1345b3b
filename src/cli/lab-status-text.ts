/** Prints the state of labs, as text or JSON. */
import { type BmcMode, type BmcPlan, type LabDistance, labBmcLogin } from '../extras/lab/lab.ts';
import type { LabHostStatus, LabProviderStatus, LabStatus } from '../extras/lab/lab-status.ts';

export const labStatusText = ({ lab, hosts, providers }: LabStatus): string => {
  const networks = lab.networks.map((network) => network.subnet).join(', ');
  const width = Math.max(...hosts.map((host) => host.name.length));
  const lines = hosts.map((host) => `  ${host.name.padEnd(width)}  ${host.address.padEnd(15)}  ${stateText(host)}`);
  const services = lab.services.map((service) => `  ${service.name.padEnd(width)}  ${service.address}  kept free`);
  const sites = lab.sites === undefined ? [] : [`  ${distanceText(lab.sites.distance)}`];
  const file = lab.file === undefined ? '' : `, created from ${lab.file}`;
  return `${lab.name}: Debian ${lab.debian} on ${lab.engine}, ${networks}${file}\n${[...lines, ...services, ...sites].join('\n')}\n${providers.map((one) => `  ${providerText(one)}`).join('')}`;
};

export const distanceText = ({ roundTripMs, jitterMs, lossPercent }: LabDistance): string =>
  `between the networks: ${roundTripMs} ms for a round trip, ${jitterMs} ms of jitter, ${lossPercent} % loss`;

export const providerText = ({ kind, mode, url, addresses }: LabProviderStatus): string =>
  `${[`provider ${kind}: ${mode}, at ${url}`, ...addresses.map(({ ip, holder }) => `${ip} goes to ${holder ?? 'no host'}`)].join('; ')}\n`;

const stateText = ({ state, role, cutLinks, isolated, cutFrom = [], bmc = 'ok', vm }: LabHostStatus): string =>
  [
    state === 'new' ? 'off' : state,
    ...(vm === undefined ? [] : [`virtual machine (${vm.kind}, ${vm.memoryMb} MB)`]),
    ...(role === 'client' ? ['client, not a node'] : []),
    ...cutLinks.map((link) => `cable of link ${link} cut`),
    ...cutFrom.map((other) => `cut off from ${other}`),
    ...(isolated ? ['isolated'] : []),
    ...(bmc === 'ok' ? [] : [`BMC: ${bmc}`]),
  ].join(', ');

/** One line with everything that a fence agent needs to reach the BMC. */
export const bmcText = ({ host, ip, port, username, password }: BmcPlan, mode: BmcMode): string => {
  const own = password === labBmcLogin.password ? `, password ${password}` : '';
  return `${host}: ${mode}, at ${ip}${port === undefined ? '' : ` port ${port}`}, user ${username}${own}, cipher 3\n`;
};

export const labStatusJson = (labs: readonly LabStatus[]): string => {
  const told = labs.map(({ lab, hosts, providers }) => ({
    name: lab.name,
    debian: lab.debian,
    engine: lab.engine,
    image: lab.image,
    file: lab.file,
    networks: lab.networks,
    services: lab.services,
    distance: lab.sites?.distance,
    ssh: lab.ssh,
    hosts,
    providers,
  }));
  return `${JSON.stringify({ format: 'relais.lab-status/1', labs: told }, undefined, 2)}\n`;
};
