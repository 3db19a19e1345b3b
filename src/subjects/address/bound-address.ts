/** Finds servers that listen on an address that only one node has. They could not start on the other nodes. */
import type { ClusterConfig, ServerConfig } from '../../config/cluster-config.ts';
import { addressesOf } from '../../config/cluster-config.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { sameIp } from '../../net/ip.ts';
import { configuredKinds } from '../service-kinds.ts';

/** @param textOf reads the admin's own file */
export const boundAddresses = (config: ClusterConfig, textOf: (file: string) => string): readonly Diagnostic[] => {
  const moving = config.services.flatMap((service) => addressesOf(service).map(({ ip }) => ({ ip, of: service.name })));
  const own = config.nodes.flatMap(({ name, address, links }) => [address, ...links].map((ip) => ({ ip, of: name })));
  return config.services
    .flatMap(({ server }) => server ?? [])
    .flatMap((server) => {
      const bindingsIn = configuredKinds.find(({ name }) => name === server.kind)?.configuration.bindingsIn;
      if (bindingsIn === undefined) return [];
      return filesOf(server).flatMap((file) =>
        bindingsIn(textOf(file)).flatMap(({ line, ip, instead }) => {
          const held = [...moving, ...own].find((each) => sameIp(each.ip, ip));
          if (held === undefined) return [];
          const where = moving.includes(held) ? 'which moves between the nodes' : `which only ${held.of} has`;
          return [
            fault('site/bound-to-address', {
              place: { file, line, column: 1 },
              message: `This listens on ${ip}, ${where}. The server could not start on the other nodes, so none could take over.`,
              remedy: `Write only the port: ${instead}`,
            }),
          ];
        }),
      );
    });
};

const filesOf = ({ conf, sites }: ServerConfig): readonly string[] =>
  [conf, ...sites.map((site) => site.conf)].flatMap((file) => file ?? []);
