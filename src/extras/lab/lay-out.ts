/** Assigns networks, addresses and cables to every host of a plan. */

import { arbiterHost } from '../../config/cluster-config.ts';
import { isIpv6 } from '../../config/door.ts';
import type { Outline } from '../../config/read-outline.ts';
import { holds, parseSubnet, printSubnet, type Subnet } from '../../net/ip.ts';
import { chooseSubnets, freeAddresses, type TakenSubnet } from './choose-subnets.ts';
import {
  clientName,
  type DebianRelease,
  type HostPlan,
  type Lab,
  LabError,
  type LabHost,
  type LabNetwork,
  type LabPlan,
  type LabService,
} from './lab.ts';
import { bridgeName, checkedHostName, checkedLabName, containerName, macOf, outsideName } from './lab-names.ts';
import { type ProviderKind, providerKinds } from './providers/provider-api.ts';

type LaidOut = Pick<Lab, 'networks' | 'hosts' | 'client' | 'services'>;

/** First automatic address: easy to remember, and different from the gateway. */
export const firstHost = 11;

const firstService = 100;

/** @throws LabError lab/bad-name, lab/bad-address, lab/subnet-taken, lab/network-full */
export const layOut = (plan: LabPlan, taken: readonly TakenSubnet[]): LaidOut => {
  checkNames(plan);
  const subnets = chooseSubnets(plan, taken);
  const first = subnets[0] as Subnet;
  const given = (plan.services ?? []).flatMap(({ address }) => address?.split('/')[0] ?? []);
  const moving = (plan.providers ?? []).flatMap(({ addresses }) => addresses);
  const free = freeAddresses([
    ...plan.hosts.flatMap(({ addresses = [], outside = [] }) => addresses.concat(outside)),
    ...given,
    ...moving,
  ]);
  const networks: readonly LabNetwork[] = subnets.map((subnet, index) => ({
    subnet: printSubnet(subnet),
    // When nodes start at .1, the next address is left for the next node.
    gateway: free(subnet, 'first, else last'),
    bridge: bridgeName(plan.name, index),
  }));
  const place = (host: HostPlan): LabHost => hostOf(plan.name, host, subnets, networks);
  const hosts = plan.hosts.map((host) => place({ ...host, addresses: host.addresses ?? [free(first, firstHost)] }));
  // With sites, its second address is that of the parent zone's name server.
  const ofClient = plan.sites === undefined ? [first] : [subnets.at(-1) ?? first, subnets.at(-1) ?? first];
  const client = place({ name: clientName, addresses: ofClient.map((subnet) => free(subnet, 'last')) });
  return { networks, hosts, client, services: servicesOf(plan, first, free) };
};

/** Services of an existing lab keep their addresses. New ones get an address. */
export const layOutServices = (plan: LabPlan, lab: LaidOut): readonly LabService[] => {
  const known = new Map(lab.services.map((service) => [service.name, service.address]));
  const services = (plan.services ?? []).map(({ name, address }) => {
    const kept = address ?? known.get(name);
    return { name, address: kept };
  });
  const held = [...lab.hosts, lab.client].flatMap((host) => host.links.flatMap((link) => link.addresses));
  const inUse = [...held, ...services.map((service) => service.address ?? '')].map((one) => one.split('/')[0] ?? one);
  const first = parseSubnet(lab.networks[0]?.subnet ?? '') as Subnet;
  const free = freeAddresses([...inUse, ...lab.networks.map((network) => network.gateway)]);
  return servicesOf({ ...plan, services }, first, free);
};

const servicesOf = (plan: LabPlan, first: Subnet, free: ReturnType<typeof freeAddresses>): readonly LabService[] =>
  (plan.services ?? []).map(({ name, address }) => ({
    name,
    address: address ?? `${free(first, firstService)}/${first.prefix}`,
  }));

/** @throws LabError lab/bad-name */
export const checkNames = ({ name, hosts }: LabPlan): void => {
  const bad = (message: string, remedy: string): LabError => new LabError('lab/bad-name', { message, remedy });
  checkedLabName(name);
  const names = hosts.map((host) => checkedHostName(host.name));
  const twice = names.find((one, index) => names.indexOf(one) !== index);
  if (twice !== undefined) throw bad(`Two hosts have the name ${twice}.`, 'Give each host its own name.');
  if (names.includes(clientName)) {
    throw bad(`The name ${clientName} is reserved for the lab's own client.`, 'Choose another name for the node.');
  }
};

/** Gives a host one interface for each network in which it has an address. */
export const hostOf = (
  lab: string,
  { name, addresses = [], outside, ipv6 }: HostPlan,
  subnets: readonly Subnet[],
  networks: readonly LabNetwork[],
): LabHost => ({
  name,
  address: outside ?? addresses[0] ?? '',
  ...(ipv6 !== undefined && { ipv6 }),
  container: containerName(lab, name),
  links: subnets
    .map((subnet, network) => ({
      bridge: networks[network]?.bridge ?? '',
      addresses: addresses.filter((one) => holds(subnet, one)).map((one) => `${one}/${subnet.prefix}`),
    }))
    .filter((link) => link.addresses.length > 0)
    .map((link, index) => ({
      interface: `eth${index}`,
      ...link,
      mac: macOf(lab, name, index),
      outside: outsideName(lab, name, index),
    })),
});

interface LabOptions {
  readonly name?: string | undefined;
  readonly debian: DebianRelease;
  /** The file's absolute path. */
  readonly file: string;
}

/** Makes a lab plan from a file. The default name is that of the cluster. */
export const planFromOutline = (outline: Outline, { name, debian, file }: LabOptions): LabPlan => ({
  name: name ?? outline.cluster,
  debian,
  file,
  watchdogs: outline.watchdogs,
  providers: outline.providers?.map(({ kind, addresses }) => ({ kind: checkedProvider(kind), addresses })),
  hosts: [...outline.nodes, ...(outline.arbiter === undefined ? [] : [{ ...outline.arbiter, name: arbiterHost }])].map(
    hostPlanOf,
  ),
  ...(outline.door !== undefined && { sites: { delegation: delegationOf(outline.door, outline.nodes) } }),
  services: outline.services.map(({ name: service, address }) => ({ name: service, ...(address && { address }) })),
});

const hostPlanOf = ({ name, address, links = [], ...node }: Outline['nodes'][number]): HostPlan => {
  const written = [address, ...links, ...(node.public ?? []).filter((ip) => !isIpv6(ip))];
  const addresses = [...new Set(written.map((ip) => (ip === address ? (node.private ?? ip) : ip)))].filter(
    (one) => one !== undefined,
  );
  const ipv6 = node.public?.find(isIpv6);
  return {
    name,
    ...(addresses.length > 0 && { addresses }),
    ...(node.private !== undefined && { outside: address }),
    ...(ipv6 !== undefined && { ipv6 }),
  };
};

const delegationOf = ({ name, sites }: NonNullable<Outline['door']>, nodes: Outline['nodes']) =>
  name === undefined
    ? undefined
    : { name, sites, nodes: nodes.map((node) => ({ node: node.name, addresses: node.public ?? [] })) };

/** @throws LabError lab/no-such-provider */
const checkedProvider = (kind: string): ProviderKind => {
  const known = providerKinds.find((one) => one === kind);
  if (known !== undefined) return known;
  throw new LabError('lab/no-such-provider', {
    message: `The lab can't answer for the provider ${kind}.`,
    remedy: `It can answer for: ${providerKinds.join(', ')}. Remove ${kind} from a copy of the file, and create the lab from that.`,
  });
};
