/** Makes the desired State from a ClusterConfig. */

import type { ClusterConfig, NodeConfig } from '../config/cluster-config.ts';
import { hasOpenTie } from '../config/corosync-conf.ts';
import { watchdogTimings } from '../config/lost-node-timings.ts';
import { corosyncConfFile } from '../facts/corosync.ts';
import { configuration, type Values } from '../formats/cib/build.ts';
import type { Configuration } from '../formats/cib/model/cib.ts';
import {
  ownSettings,
  type SettingsSection,
  settingsField,
  withOwnSettings,
  withoutOfPacemaker,
} from '../pacemaker/settings.ts';
import { expand } from '../subjects/expand.ts';
import type { ControllerContent } from '../subjects/service-kind.ts';
import { closedOnNode, subjects } from '../subjects/subject-list.ts';
import { desiredCorosync } from './desired-corosync.ts';
import type { Element, Expansion } from './element.ts';
import { kindOf } from './elements/element-kind-list.ts';
import { packPrograms } from './elements/node-package.ts';
import { type Origins, originsOf } from './origins.ts';
import { ownershipTag } from './ownership-tag.ts';
import type { State } from './state.ts';

/** Packages for every node. resource-agents contains IPaddr2, and agents need procps. */
const clusterPackages = ['corosync', 'pacemaker', 'pacemaker-cli-utils', 'resource-agents', 'iproute2', 'procps'];

/** corosync.conf(5), mcastport: link 0 uses port 5405, and each further link the next port. */
const corosyncPorts = ({ links }: NodeConfig): string => `5404-${5404 + Math.max(links.length, 1)}`;

/** `relais twin` writes the server with the visitors first. Several services without `prefer:` spread over the nodes. */
const firstNodesOf = ({ services, nodes }: ClusterConfig): readonly string[] =>
  services.flatMap(({ prefer }) => prefer ?? (services.length === 1 ? (nodes[0]?.name ?? []) : []));

const nodeElements = (config: ClusterConfig, node: NodeConfig, expansion: Expansion): readonly Element[] => {
  const about = { node: node.name, origin: node.place };
  const peers = config.nodes.filter((other) => other.name !== node.name).flatMap((other) => other.links);
  const lines = config.nodes.map((each) => `${each.address} ${each.name}`);
  const names = { ...about, kind: 'block', label: config.cluster, lines } as const;
  const openings = subjects.flatMap((subject) => subject.openings?.(config, node) ?? []);
  const closed = closedOnNode(config, openings, about);
  const firstNodes = firstNodesOf(config);
  const ofSubjects = expansion.elements.filter((element) => element.node === node.name);
  const packages = [
    ...new Set([...clusterPackages, ...expansion.packages, ...(closed.length > 0 ? ['nftables'] : [])]),
  ];
  return [
    { ...about, kind: 'packages', names: packages },
    { ...about, kind: 'clock', service: 'any' },
    { ...names, path: '/etc/hosts' },
    // With `manage_etc_hosts: true`, cloud-init writes /etc/hosts from this template at each boot.
    { ...names, path: '/etc/cloud/templates/hosts.debian.tmpl', only: 'where installed' },
    {
      ...about,
      kind: 'firewall',
      openings: [
        ...(peers.length === 0 ? [] : [{ protocol: 'udp' as const, ports: corosyncPorts(node), from: peers }]),
        ...openings,
      ],
    },
    {
      ...about,
      kind: 'file',
      path: corosyncConfFile,
      content: desiredCorosync(config),
      mode: 0o644,
      owner: 'root:root',
      keepAs: `${corosyncConfFile}.before-relais`,
      of: 'corosync',
    },
    { ...about, kind: 'authkey', sha256: '', mode: 0o400, owner: 'root:root' },
    ...packPrograms(node.name, config.place, [...closed, ...ofSubjects]),
    { ...about, kind: 'unit', unit: 'corosync.service', enabled: true, active: true },
    ...subjects.flatMap(({ unitsBeforePacemaker }) => unitsBeforePacemaker?.(config, node) ?? []),
    {
      ...{ ...about, kind: 'unit', unit: 'pacemaker.service', enabled: true, active: true, start: 'with quorum' },
      ...(firstNodes.length > 0 && !firstNodes.includes(node.name) && { isLast: true }),
    },
  ];
};

export const desiredState = (config: ClusterConfig, content?: ControllerContent): State => {
  const expansion = expand(config, content);
  return {
    nodes: new Map(
      config.nodes.map((node) => [
        node.name,
        new Map(nodeElements(config, node, expansion).map((element) => [kindOf(element).id(element), element])),
      ]),
    ),
    configuration: desiredConfiguration(config, expansion),
  };
};

/** Returns the whole desired configuration: the objects of the services, and those that the file defines directly. */
export const wantedConfiguration = (config: ClusterConfig, expansion: Expansion): Configuration => {
  const pacemaker = config.pacemaker?.configuration ?? configuration();
  const own = ownSettings(
    config.fencing.kind,
    hasOpenTie(config) ? 'open' : config.arbiter === undefined ? 'broken' : 'by an arbiter',
    watchdogTimings(config).lostNodeS,
    config.services.length,
  );
  const properties: Values = Object.assign({}, ...subjects.map((subject) => subject.properties?.(config)));
  const settings = (section: SettingsSection) =>
    withOwnSettings(
      section,
      { sets: pacemaker[settingsField[section]], unset: config.pacemaker?.unset[section] ?? [] },
      section === 'properties' ? { ...own.properties, ...properties } : own[section],
    );
  return {
    ...pacemaker,
    crmConfig: settings('properties'),
    resources: [...expansion.resources, ...pacemaker.resources],
    constraints: [...expansion.constraints, ...pacemaker.constraints],
    alerts: [...expansion.alerts, ...pacemaker.alerts],
    rscDefaults: settings('rsc_defaults'),
    opDefaults: settings('op_defaults'),
  };
};

/** Returns the same without properties that Pacemaker itself writes. */
export const configurationToSend = (config: ClusterConfig, expansion: Expansion): Configuration =>
  withoutOfPacemaker(wantedConfiguration(config, expansion));

/** Returns the same with the ownership tag, as the cluster gets it. */
const desiredConfiguration = (config: ClusterConfig, expansion: Expansion): Configuration => {
  const wanted = configurationToSend(config, expansion);
  const { resources, constraints, fencingTopology, tags, acls, alerts } = wanted;
  const owned = [resources, constraints, fencingTopology, tags, acls, alerts].flat().flatMap(({ id }) => id ?? []);
  return {
    ...wanted,
    // Pacemaker adds its nodes itself. It would fence a node that is in the CIB but was never seen.
    nodes: wanted.nodes.filter((node) => node.instanceAttributes.length > 0 || node.utilization.length > 0),
    tags: [...tags, ...(owned.length === 0 ? [] : [ownershipTag(owned)])],
  };
};

/** Returns the lines in the file for the desired objects. */
export const originsInFile = (config: ClusterConfig): Origins => {
  const expansion = expand(config);
  return originsOf(config, wantedConfiguration(config, expansion));
};
