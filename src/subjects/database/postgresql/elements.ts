/** Packages, files and openings that PostgreSQL needs on the nodes and the arbiter, besides the steps that compare them. */
import { createHash } from 'node:crypto';
import { entryPoint } from '../../../command/node-package.ts';
import { programText } from '../../../command/program-text.ts';
import type { ClusterConfig, NodeConfig } from '../../../config/cluster-config.ts';
import { arbiterHost } from '../../../config/cluster-config.ts';
import type { Place } from '../../../diagnostic/diagnostic.ts';
import type { Element, FileElement, Opening } from '../../../plan/element.ts';
import type { DatabaseElement } from '../database-element.ts';
import { programOf, watchUnitOf } from '../names.ts';
import {
  copyProgram,
  dropInText,
  named,
  needsProgram,
  patroniFile,
  patroniPort,
  patroniText,
  patroniUnit,
  roleProgram,
  serverPort,
  serviceFile,
  serviceText,
  settingsFile,
  settingsText,
  startProgram,
  storePort,
  storeUnit,
  storeUnitText,
  watchUnitText,
} from './configuration.ts';

/** apt would give Patroni python3-consul, with which it does not find etcd: so python3-etcd is named. psycopg2 comes with Patroni. */
export const packages: readonly string[] = ['postgresql', 'patroni', 'python3-etcd', 'python3', 'openssl'];

export const storePackages: readonly string[] = ['etcd-server'];

const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex');

const fileOn =
  (node: string, origin: Place) =>
  (path: string, content: string, mode = 0o644): FileElement => ({
    ...{ kind: 'file', node, path, content, mode, origin },
    ...{ owner: 'root:root', of: 'systemd' },
  });

export const needsText = programText(import.meta.url, './needs.sh');
const program = programText(import.meta.url, './database.sh');
const roleChanged = programText(import.meta.url, './role-changed.sh');

export const nodeElements = (config: ClusterConfig, node: NodeConfig, origin: Place): readonly Element[] => {
  const file = fileOn(node.name, origin);
  const [patroni, settings] = [patroniText(config, node), settingsText(config, node)];
  const [databaseProgram, watchUnit] = [programOf(named(config)), watchUnitOf(named(config))];
  return [
    file('/usr/local/lib/relais/patroni.py', entryPoint('postgresql.verbs'), 0o755),
    file(databaseProgram, program, 0o755),
    file(roleProgram, roleChanged, 0o755),
    file(copyProgram, programText(import.meta.url, './copy-data.sh'), 0o755),
    file(startProgram, entryPoint('postgresql.patroni.run'), 0o755),
    file(needsProgram, needsText, 0o755),
    file(settingsFile, settings),
    file(serviceFile, serviceText(config, node)),
    file(patroniFile, patroni),
    file(`/etc/systemd/system/${patroniUnit}.d/relais.conf`, dropInText(databaseProgram)),
    file(`/etc/systemd/system/${watchUnit}`, watchUnitText(databaseProgram)),
    { kind: 'unit', node: node.name, unit: watchUnit, enabled: true, active: true, origin },
    elementOf(config, {
      ...{ node: node.name, address: node.address, origin, part: 'data' },
      configuration: digestOf(patroni + settings),
    }),
  ];
};

const elementOf = (
  config: ClusterConfig,
  element: Omit<DatabaseElement, 'kind' | 'engine' | 'cluster'>,
): DatabaseElement => ({
  kind: 'database',
  engine: 'postgresql',
  cluster: config.cluster,
  ...element,
  ...named(config),
});

/** Undefined where relais does not log in to the arbiter. */
export const storeElement = (config: ClusterConfig): DatabaseElement | undefined => {
  const { arbiter } = config;
  if (arbiter?.ssh === undefined) return undefined;
  return elementOf(config, {
    ...{ node: arbiterHost, address: arbiter.address, origin: arbiter.place, part: 'vote' },
    configuration: digestOf(storeUnitText(config, arbiter)),
  });
};

export const storeElements = (config: ClusterConfig): readonly Element[] => {
  const element = storeElement(config);
  if (element === undefined || config.arbiter === undefined) return [];
  const file = fileOn(arbiterHost, element.origin);
  return [file(`/etc/systemd/system/${storeUnit(config)}`, storeUnitText(config, config.arbiter)), element];
};

const addressesOf = ({ address, links }: Pick<NodeConfig, 'address' | 'links'>): readonly string[] => [
  ...new Set([address, ...links]),
];

/** Only the other nodes are let in; nothing comes from the arbiter. */
export const nodeOpenings = ({ nodes }: ClusterConfig, { name }: NodeConfig): readonly Opening[] => {
  const from = nodes.filter((node) => node.name !== name).flatMap(addressesOf);
  return [serverPort, patroniPort].map((port) => ({ protocol: 'tcp', ports: String(port), from }));
};

export const storeOpenings = (config: ClusterConfig): readonly Opening[] => [
  { protocol: 'tcp', ports: String(storePort(config)), from: [...new Set(config.nodes.flatMap(addressesOf))] },
];
