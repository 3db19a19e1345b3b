/**
 * Nodes without a common network: `address: { name: … }` and `address: nodes`. The address that moves is inside a tunnel between them, and visitors
 * come to the nodes' own addresses, the doors. See src/subjects/door/ and docs/two-places.md.
 */
import { sameNetwork } from '../net/ip.ts';
import type {
  ClusterConfig,
  DoorConfig,
  DoorOfNode,
  NodeConfig,
  ServiceAddress,
  ServiceConfig,
} from './cluster-config.ts';

export const tunnelInterface = 'relais0';
export const tunnelPort = 21_992;
/** A front asks here which node serves. */
export const servingPort = 21_993;
/** In seconds. */
export const nameTtl = 10;

/** Link-local (RFC 3927) and unique local (RFC 4193), so that no network of the admin has them. The nodes' ends are 1 and 2. */
export const tunnelNetworks = [
  { family: 4, base: '169.254.219.', prefix: 28, ip: '169.254.219.10' },
  { family: 6, base: 'fd72:656c:6169:73::', prefix: 64, ip: 'fd72:656c:6169:73::10' },
] as const;

export const isInTunnel = (ip: string): boolean => tunnelNetworks.some((each) => each.ip === ip);

export const isIpv6 = (ip: string): boolean => ip.includes(':');

export const doorOfNode = (node: Pick<NodeConfig, 'name' | 'address' | 'public'>): DoorOfNode => ({
  node: node.name,
  addresses: (node.public ?? [node.address]).toSorted((a, b) => Number(isIpv6(a)) - Number(isIpv6(b))),
});

/** Returns the addresses that move. IPv4 is always the first, also if visitors have only IPv6. */
export const tunnelAddresses = (door: DoorConfig, place: ServiceAddress['place']): readonly ServiceAddress[] =>
  tunnelNetworks
    .filter(({ family }) => family === 4 || door.nodes.some(({ addresses }) => addresses.some(isIpv6)))
    .map(({ ip, prefix }) => ({ ip, prefix, nic: tunnelInterface, door, place }));

/** A file has one at most. */
export const serviceWithDoor = ({
  services,
}: Pick<ClusterConfig, 'services'>): (ServiceConfig & { readonly door: DoorConfig }) | undefined =>
  services.flatMap((service) => (service.address.door ? [{ ...service, door: service.address.door }] : []))[0];

/** One address of each node. */
export const firstDoors = ({ nodes }: DoorConfig): readonly string[] =>
  nodes.flatMap(({ addresses }) => addresses.slice(0, 1));

/** Where visitors come, for people: the address, the delegated name, or the addresses of the nodes. */
export const visitedAt = ({ ip, door }: Pick<ServiceAddress, 'ip' | 'door'>): string =>
  door === undefined ? ip : (door.name ?? firstDoors(door).join(' and '));

/** Whether a value of `address:` in the file asks for doors. */
export const asksForDoor = (written: unknown): boolean =>
  written === 'nodes' || (typeof written === 'object' && written !== null && 'name' in written);

/** Whether the value of an option such as `--address` is `nodes` or a name, and not an address. */
export const isDoorWord = (text: string): boolean => /^[^:/]*[a-z][^:/]*$/i.test(text);

/** A guess from the addresses alone. */
export const seemApart = ([one, other, ...more]: readonly Pick<NodeConfig, 'address'>[]): boolean =>
  one !== undefined &&
  other !== undefined &&
  more.length === 0 &&
  !sameNetwork(one.address, other.address, isIpv6(one.address) ? 64 : 24);
