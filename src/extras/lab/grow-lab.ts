/** Extends an existing lab by the missing hosts of a plan, in its existing networks. */

import { holds, parseSubnet, type Subnet } from '../../net/ip.ts';
import { freeAddresses } from './choose-subnets.ts';
import { type HostPlan, type Lab, LabError, type LabHost, type LabPlan } from './lab.ts';
import { checkNames, firstHost, hostOf, layOutServices } from './lay-out.ts';

/**
 * Returns the lab with the plan's hosts in the plan's order, then its other hosts, unchanged.
 * @param fingerprint existing containers. Hosts without one can still be changed.
 * @throws LabError lab/other-lab, lab/bad-name, lab/network-full
 */
export const growLab = (plan: LabPlan, lab: Lab, fingerprint: ReadonlySet<string>): Lab => {
  checkNames(plan);
  if (plan.debian !== lab.debian) throw otherLab(lab, `it runs Debian ${lab.debian}, not ${plan.debian}`);
  if ((plan.sites === undefined) !== (lab.sites === undefined))
    throw otherLab(lab, `its hosts are in ${lab.sites === undefined ? 'one place' : 'several places'}`);
  const known = lab.hosts.filter(
    (host) => fingerprint.has(host.container) || plan.hosts.some((one) => suits(one, host)),
  );
  if (known.length > 0 && !known.some((host) => isNamed(plan, host))) {
    throw otherLab(lab, `it has other hosts: ${known.map((host) => host.name).join(', ')}`);
  }
  const wanted = plan.hosts.map((host) => placed(host, plan, { ...lab, hosts: known }));
  const subnets = lab.networks.map((network) => parseSubnet(network.subnet) as Subnet);
  const free = freeAddresses([...heldIn({ ...lab, hosts: known }), ...namedIn(plan)].map(bare));
  const addressed = ({ addresses, ...host }: HostPlan): HostPlan => ({
    ...host,
    addresses: addresses ?? [free(subnets[0] as Subnet, firstHost)],
  });
  const named = wanted.map((one) =>
    'container' in one ? one : hostOf(lab.name, addressed(one), subnets, lab.networks),
  );
  const hosts = [...named, ...known.filter((host) => !isNamed(plan, host))];
  return { ...lab, hosts, services: layOutServices(plan, { ...lab, hosts }) };
};

export const isNamed = (plan: LabPlan, { name }: LabHost): boolean => plan.hosts.some((host) => host.name === name);

/** Returns the existing host, or the planned one if it does not conflict with the lab. */
const placed = (wanted: HostPlan, plan: LabPlan, lab: Lab): HostPlan | LabHost => {
  const host = lab.hosts.find((one) => one.name === wanted.name);
  if (host !== undefined && suits(wanted, host)) return host;
  const addresses = wanted.addresses ?? [];
  if (host !== undefined) {
    throw otherLab(
      lab,
      `its host ${host.name} has the address ${addressesOf(host).join(', ')}, not ${addresses.join(', ')}`,
    );
  }
  for (const address of addresses) {
    if (!lab.networks.some(({ subnet }) => holds(parseSubnet(subnet) as Subnet, address))) {
      throw otherLab(lab, `${address} of ${wanted.name} is not in its networks: ${subnetsOf(lab)}`);
    }
    const holder = holderOf(address, plan, lab);
    if (holder !== undefined) throw otherLab(lab, `${address} of ${wanted.name} is already used there by ${holder}`);
  }
  return wanted;
};

const suits = ({ name, addresses }: HostPlan, host: LabHost): boolean =>
  host.name === name &&
  (addresses === undefined || addressesOf(host).toSorted().join() === addresses.toSorted().join());

const holderOf = (address: string, plan: LabPlan, lab: Lab): string | undefined => {
  const host = lab.hosts.find((one) => addressesOf(one).includes(address));
  if (host !== undefined) return `the host ${host.name}`;
  if (addressesOf(lab.client).includes(address)) return `its ${lab.client.name}, which drills use`;
  if (lab.networks.some(({ gateway }) => gateway === address)) return 'this machine';
  // Services with an address in the file move there, and services that are not in the file disappear.
  const left = (plan.services ?? []).filter((one) => one.address === undefined).map((one) => one.name);
  const service = lab.services.find((one) => left.includes(one.name) && bare(one.address) === address);
  return service && `the service ${service.name}`;
};

const heldIn = (lab: Lab): readonly string[] => [
  ...[...lab.hosts, lab.client].flatMap(addressesOf),
  ...lab.networks.map(({ gateway }) => gateway),
  ...lab.services.map(({ address }) => address),
];

const namedIn = (plan: LabPlan): readonly string[] => [
  ...plan.hosts.flatMap(({ addresses = [] }) => addresses),
  ...(plan.providers ?? []).flatMap(({ addresses }) => addresses),
  ...(plan.services ?? []).flatMap(({ address = [] }) => address),
];

const subnetsOf = (lab: Lab): string => lab.networks.map(({ subnet }) => subnet).join(', ');

const addressesOf = (host: LabHost): readonly string[] => host.links.flatMap((link) => link.addresses.map(bare));

const bare = (address: string): string => address.split('/')[0] ?? address;

const otherLab = ({ name }: Lab, why: string): LabError =>
  new LabError('lab/other-lab', {
    message: `There is already a lab ${name}, but ${why}.`,
    remedy: `Remove it first: relais lab down --name ${name}. Or choose another name for the new lab: --name.`,
  });
