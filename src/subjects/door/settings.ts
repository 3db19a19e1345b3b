/** The settings of the program on a node. */
import type { ClusterConfig, NodeConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { addressesOf } from '../../config/cluster-config.ts';
import { doorOfNode, isIpv6, tunnelNetworks, tunnelPort } from '../../config/door.ts';
import { portsOf, serverOf } from '../../config/servers.ts';
import type { IngressSettings } from '../../contracts/ingress.ts';
import { furtherPortsOf } from '../compose/further-ports.ts';
import type { ControllerContent } from '../service-kind.ts';
import { ownPorts } from '../websites/own-ports-and-names.ts';

export const doorProgram = '/usr/local/lib/relais/door';
export const settingsFile = '/etc/relais/door.json';

export const otherNode = ({ nodes }: ClusterConfig, node: NodeConfig): NodeConfig =>
  nodes.find(({ name }) => name !== node.name) ?? node;

/** The addresses at which its visitors arrive on the machine itself. */
export const arrivalsOf = (node: NodeConfig): readonly string[] =>
  doorOfNode(node).addresses.map((ip) => (ip === node.address ? (node.private ?? ip) : ip));

/** Its end of the tunnel. */
export const endOf = ({ nodes }: ClusterConfig, node: NodeConfig, base: string): string =>
  `${base}${nodes.findIndex(({ name }) => name === node.name) + 1}`;

export const settingsOf = (
  config: ClusterConfig,
  node: NodeConfig,
  service: ServiceConfig,
  { textOf }: Pick<ControllerContent, 'textOf'>,
): IngressSettings => {
  const other = otherNode(config, node);
  const name = service.address.door?.name;
  const server = serverOf(service);
  // The nodes add other ports when the server really has them, so that a wrong `listen` can't take one from ssh or a database.
  const https = ownPorts(service, textOf).flatMap(({ value }) => (/^443\b/.test(value) ? value : []));
  const ports = [
    ...new Set([
      ...(server === undefined ? ['80', '443'] : portsOf(server)),
      ...https,
      ...(name ? ['53', '53/udp'] : []),
      ...furtherPortsOf(config).map(({ port }) => port),
    ]),
  ];
  const families = tunnelNetworks
    .filter(({ ip }) => addressesOf(service).some((each) => each.ip === ip))
    .map(({ family, base, prefix, ip }) => {
      const ofFamily = (ips: readonly string[]) => [...new Set(ips)].filter((each) => isIpv6(each) === (family === 6));
      const ofOther = [other.address, ...other.links];
      return {
        ...{ number: family, address: ip, prefix },
        ...{ own_end: endOf(config, node, base), other_end: endOf(config, other, base) },
        doors: ofFamily(arrivalsOf(node)),
        other: ofFamily(ofOther),
        peers: ofFamily([...ofOther, ...(config.arbiter === undefined ? [] : [config.arbiter.address])]),
        public: ofFamily(doorOfNode(node).addresses),
        other_public: ofFamily(doorOfNode(other).addresses),
      };
    });
  return {
    number: Number(endOf(config, node, '')),
    own: node.address,
    private: node.private ?? null,
    other: other.address,
    port: tunnelPort,
    families,
    ports: ports.map((port) => [port.split('/')[1] ?? 'tcp', Number.parseInt(port, 10)] as const),
    name: name ?? null,
    // The further ports of another program may be for its copy on the other node.
    unit: server?.kind.configuration === undefined ? null : server.unit,
  };
};
