/** Packages, files and firewall openings for MariaDB on the nodes and the arbiter. */
import { createHash } from 'node:crypto';
import { entryPoint } from '../../../command/node-package.ts';
import { programText } from '../../../command/program-text.ts';
import type { ClusterConfig, NodeConfig } from '../../../config/cluster-config.ts';
import { arbiterHost } from '../../../config/cluster-config.ts';
import type { Settings } from '../../../contracts/mariadb.ts';
import type { Place } from '../../../diagnostic/diagnostic.ts';
import type { Element, FileElement, Opening } from '../../../plan/element.ts';
import type { DatabaseElement } from '../database-element.ts';
import { databaseOf, namedIn, programOf, usersOf, watchUnitOf } from '../names.ts';
import {
  configurationFile,
  configurationText,
  copyPorts,
  dropInText,
  groupPort,
  named,
  settingsFile,
  votePort,
  voteProgram,
  voteUnit,
  voteUnitText,
  watchUnitText,
} from './configuration.ts';
import { compareServiceText, compareTimerText, compareUnit, tablesProgram, tablesText } from './tables/program.ts';

/** mariadb-server only recommends galera-4, and relais installs no recommendations. */
export const packages = ['mariadb-server', 'mariadb-backup', 'galera-4', 'socat', 'openssl', 'perl'] as const;

export const votePackages = ['galera-arbitrator-4', 'perl'] as const;

const digestOf = (...texts: readonly string[]): string => createHash('sha256').update(texts.join('')).digest('hex');

const fileOn =
  (node: string, origin: Place) =>
  (path: string, content: string, mode = 0o644): FileElement => ({
    kind: 'file',
    ...{ node, path, content, mode, origin },
    owner: 'root:root',
    of: 'systemd',
  });

export const nodeElements = (config: ClusterConfig, node: NodeConfig, origin: Place): readonly Element[] => {
  const file = fileOn(node.name, origin);
  const text = configurationText(config, node);
  const [program, watchUnit] = [programOf(named(config)), watchUnitOf(named(config))];
  return [
    file(settingsFile, `${JSON.stringify(settingsOf(config, node), undefined, 2)}\n`),
    file(program, entryPoint('mariadb.verbs'), 0o755),
    file('/usr/local/lib/relais/await-rows', programText(import.meta.url, './await-rows.sh'), 0o755),
    file(configurationFile, text),
    file('/etc/systemd/system/mariadb.service.d/relais.conf', dropInText(program)),
    file(`/etc/systemd/system/${watchUnit}`, watchUnitText(program)),
    { kind: 'unit', node: node.name, unit: watchUnit, enabled: true, active: true, origin },
    file(tablesProgram, tablesText, 0o755),
    file(`/etc/systemd/system/${compareUnit}.service`, compareServiceText),
    file(`/etc/systemd/system/${compareUnit}.timer`, compareTimerText),
    { kind: 'unit', node: node.name, unit: `${compareUnit}.timer`, enabled: true, active: true, origin },
    elementOf(config, node, 'data', digestOf(text), origin),
  ];
};

const settingsOf = (config: ClusterConfig, { name }: NodeConfig): Settings => {
  const users = usersOf(config, 'mariadb');
  const hasBoth = users.some((service) => databaseOf(service, 'postgresql') !== undefined);
  return {
    node: name,
    nodes: config.nodes.map((each) => each.name),
    addresses: users.map(({ address }) => address.ip),
    ...named(config),
    ...(hasBoth ? { movesAlong: programOf(namedIn(config, 'postgresql')) } : {}),
  };
};

const elementOf = (
  config: ClusterConfig,
  { name: node, address }: Pick<NodeConfig, 'name' | 'address'>,
  part: DatabaseElement['part'],
  configuration: string,
  origin: Place,
): DatabaseElement => ({
  ...{ kind: 'database', node, address, part, cluster: config.cluster, configuration, origin, engine: 'mariadb' },
  ...named(config),
});

const voteText = programText(import.meta.url, './garbd.pl');

/** Undefined where relais does not log in to the arbiter. */
export const voteElement = (config: ClusterConfig): DatabaseElement | undefined => {
  const { arbiter } = config;
  if (arbiter?.ssh === undefined) return undefined;
  const digest = digestOf(voteUnitText(config, arbiter), voteText);
  return elementOf(config, { name: arbiterHost, address: arbiter.address }, 'vote', digest, arbiter.place);
};

export const voteElements = (config: ClusterConfig): readonly Element[] => {
  const element = voteElement(config);
  if (element === undefined || config.arbiter === undefined) return [];
  const file = fileOn(arbiterHost, element.origin);
  return [
    file(voteProgram, voteText, 0o755),
    file(`/etc/systemd/system/${voteUnit(config)}`, voteUnitText(config, config.arbiter)),
    element,
  ];
};

const addressesOf = ({ address, links }: Pick<NodeConfig, 'address' | 'links'>): readonly string[] => [
  ...new Set([address, ...links]),
];

/** Nodes and arbiter speak with each other, full copies go between nodes alone. */
export const nodeOpenings = ({ nodes, arbiter }: ClusterConfig, { name }: NodeConfig): readonly Opening[] => {
  const others = nodes.filter((node) => node.name !== name).flatMap(addressesOf);
  return [
    {
      protocol: 'tcp',
      ports: String(groupPort),
      from: [...others, ...(arbiter === undefined ? [] : [arbiter.address])],
    },
    ...copyPorts.map((port): Opening => ({ protocol: 'tcp', ports: String(port), from: others })),
  ];
};

export const voteOpenings = (config: ClusterConfig): readonly Opening[] => [
  { protocol: 'tcp', ports: String(votePort(config)), from: [...new Set(config.nodes.flatMap(addressesOf))] },
];
