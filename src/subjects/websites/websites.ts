/** Web sites and other programs behind an address: their servers, in the cluster and on every node. */

import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import { defaultSiteOf } from '../../config/served.ts';
import { portsOf, type Server, serversOf } from '../../config/servers.ts';
import type { Element } from '../../plan/element.ts';
import { joinNames } from '../../plan/impact/impact.ts';
import type { Standalone } from '../lifecycle.ts';
import type { ControllerContent, ServerContext } from '../service-kind.ts';
import type { Subject } from '../subject.ts';
import { unitAccounts } from './checks/accounts.ts';
import { apacheAgent } from './checks/apache-agent.ts';
import { siteFolders } from './checks/folders.ts';
import { serverPorts } from './checks/ports.ts';
import { requiredUnits } from './checks/required-units.ts';
import { plannedConfigurations, serverConfigurations, serverUnits, startedPrograms } from './checks/servers.ts';
import { ownVirtualHosts } from './checks/virtual-hosts.ts';
import { loginElements } from './front/basic-auth.ts';
import { sameProxies } from './front/trusted-proxies.ts';
import { wildcardRules } from './front/wildcards.ts';
import { inventory } from './inventory.ts';
import { serverResource } from './server-resource.ts';
import { status } from './status.ts';
import { onceElements } from './unit/once.ts';
import { databasesApart } from './unit/rules.ts';

const standalone: Standalone = {
  summary: 'systemd starts them at boot',
  parts: (config) =>
    serversOf(config).flatMap((server) => [server.unit, ...sitesOf(server).map((name) => `the site ${name}`)]),
  stays: (config) =>
    serversOf(config).map((server) => {
      const [title, sites] = [server.kind.unit === '' ? server.unit : server.kind.title, sitesOf(server)];
      return `${title}, started by systemd at boot${sites.length === 0 ? '' : `, with ${joinNames(sites)}`}`;
    }),
  files: (config) => serversOf(config).flatMap((server) => contextsOf(server).flatMap(server.kind.plainFiles)),
};

const contextsOf = ({ services }: Server): readonly ServerContext[] =>
  services.flatMap((service) =>
    service.server === undefined
      ? []
      : {
          service,
          server: service.server,
          alike: services,
          first: defaultSiteOf(services) ?? services[0]?.server?.sites[0],
        },
  );

const sitesOf = ({ services }: Server): readonly string[] =>
  services.flatMap(({ server }) => (server?.sites ?? []).map(({ serverName }) => serverName));

export const websites: Subject = {
  name: 'websites',
  title: 'web servers and `unit:`',
  rules: [sameProxies, ...wildcardRules],
  risks: databasesApart,
  checks: [
    serverUnits,
    startedPrograms,
    requiredUnits,
    unitAccounts,
    serverPorts,
    serverConfigurations,
    plannedConfigurations,
    ownVirtualHosts,
    siteFolders,
    apacheAgent,
  ],
  packages: (config) => serversOf(config).flatMap(packagesOf),
  resources: (config) => serversOf(config).map((server) => serverResource(server, config.failover)),
  elements: (config, node, content) => [
    ...loginElements(config, node.name, content),
    ...serversOf(config).flatMap((server) => serverElements(config, server, node, content)),
    ...onceElements(config, node.name),
  ],
  openings: (config) =>
    [...new Set(serversOf(config).flatMap(portsOf))].map((port) => {
      const [ports = '', protocol] = port.split('/');
      return { protocol: protocol === 'udp' ? 'udp' : 'tcp', ports, from: [] };
    }),
  inventory,
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone,
  status,
};

const packagesOf = ({ kind, services }: Server): readonly string[] => [
  ...kind.packages,
  ...services.flatMap(({ server }) => [
    ...(server?.sites.some(({ once }) => once !== undefined) === true ? ['nftables'] : []),
    ...(server?.packages ?? []),
    ...(server?.sites.some(({ php }) => php === true) === true ? ['php-fpm'] : []),
  ]),
];

const serverElements = (
  { place }: ClusterConfig,
  server: Server,
  node: NodeConfig,
  content: ControllerContent,
): readonly Element[] => [
  ...unique(contextsOf(server).flatMap((context) => server.kind.elements({ ...context, node, content }))),
  { kind: 'unit', node: node.name, unit: server.unit, enabled: false, active: 'by-cluster', origin: place },
];

/** Removes duplicates, because services of the same kind need the same elements. */
const unique = (elements: readonly Element[]): readonly Element[] => {
  const seen = new Set<string>();
  return elements.filter((element) => {
    if (!('path' in element)) return true;
    const isFirst = !seen.has(element.path);
    seen.add(element.path);
    return isFirst;
  });
};
