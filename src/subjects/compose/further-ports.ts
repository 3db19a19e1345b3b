/** `ports:` of a stack behind a site: clients reach them at the address of the site. See src/node/relais/compose/network/ports.py */
import type { Check } from '../../checks/check.ts';
import { addressesOf, type ClusterConfig, type ServiceConfig } from '../../config/cluster-config.ts';
import { isIpv6 } from '../../config/door.ts';
import { portsOf, serverOf } from '../../config/servers.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { printableLine } from '../../hosts/printable.ts';
import type { Opening } from '../../plan/element.ts';

/** Each is `222` or `5000/udp`. */
export const furtherPortsOf = ({ backends }: Pick<ClusterConfig, 'backends'>) =>
  backends.flatMap(({ name, server: { compose } }) =>
    (compose?.front?.further ?? []).map((further) => ({
      ...{ ...further, stack: name, service: compose?.front?.service, number: Number.parseInt(further.port, 10) },
      protocol: further.port.endsWith('/udp') ? ('udp' as const) : ('tcp' as const),
    })),
  );

type FurtherPort = ReturnType<typeof furtherPortsOf>[number];

/** A client that tries IPv6 first is then refused at once, and continues with IPv4. */
export const furtherOpenings = (config: ClusterConfig): readonly Opening[] =>
  furtherPortsOf(config).map(({ protocol, number }) => ({ protocol, ports: String(number), from: [] }));

export const furtherPackages = (config: ClusterConfig): readonly string[] =>
  furtherPortsOf(config).some(({ protocol }) => protocol === 'udp') ? ['conntrack'] : [];

const remedy = 'Publish another port in compose.yaml, such as "2222:22", and write that one here.';

/** Finds the ports that would take the clients of another program. */
export const checkFurtherPorts = (config: ClusterConfig, service: ServiceConfig, name: string): readonly Diagnostic[] =>
  furtherPortsOf(config)
    .filter(({ stack }) => stack === name)
    .flatMap((further) => {
      const { port, place } = further;
      if (addressesOf(service).every(({ ip }) => isIpv6(ip)))
        return fault('compose/port-needs-ipv4', {
          ...{ place, message: `Port ${port} needs an IPv4 address, and ${service.name} has none.` },
          remedy: 'Add one under address:, or remove ports.',
        });
      const user = userOf(further, config, service);
      return user ? fault('compose/port-taken', { place, message: `Port ${port} is needed for ${user}.`, remedy }) : [];
    });

/** In two places, clients come to the nodes' own addresses. docs/security.md has these ports. */
const ofCluster = {
  tcp: [[53], [3306], [4444], [4567, 4568], [5432], [8008], [21_990, 22_199], [26_000, 30_499]],
  udp: [[53], [5404, 5412], [21_992]],
};

const userOf = ({ port, number, protocol }: FurtherPort, { nodes }: ClusterConfig, service: ServiceConfig): string => {
  const server = serverOf(service);
  if (server !== undefined && portsOf(server).includes(port)) return `${server.kind.title}, or is in its ports:`;
  if (nodes.some(({ ssh }) => String(ssh.port ?? 22) === port)) return 'ssh to the nodes';
  const isOfCluster = ofCluster[protocol].some(([first = 0, last = first]) => first <= number && number <= last);
  return service.address.door !== undefined && isOfCluster ? 'the cluster' : '';
};

/** Docker has the port until `relais adopt`, and podman while the stack still has its own address. */
export const furtherPortsFree: Check = {
  id: 'stack-ports',
  title: 'further ports of the stacks are free',
  isFor: (config) => furtherPortsOf(config).length > 0,
  run: ({ config, nodes }) =>
    furtherPortsOf(config).flatMap(({ port, number, protocol, place, stack, service }) => {
      const addresses = config.services.filter(({ name }) => name === service).flatMap(addressesOf);
      const isInTheWay = (bound: string): boolean =>
        ['*', '0.0.0.0', '::'].includes(bound) ||
        addresses.some(({ ip, door }) => (door ? !/^(127\.|::1$)/.test(bound) : ip === bound));
      return nodes.flatMap(({ node: { name: host }, facts: { sockets } }) =>
        sockets
          .filter((each) => each.protocol === protocol && each.port === number && isInTheWay(each.address))
          .filter(({ process }) => !/^(docker|conmon)/.test(process?.name ?? ''))
          .slice(0, 1)
          .map(({ process }) => {
            const message = `${printableLine(process?.name ?? 'A process')} on ${host} listens on port ${port}, and ${stack} would take its clients.`;
            return fault('check/port-taken', { host, place, message, remedy });
          }),
      );
    }),
};
