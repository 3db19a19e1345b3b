/** Converts a corosync.conf to a relais.yaml: nodes, timings, and settings that differ from those of relais. It has no part for Pacemaker. */

import type { ClusterConfig } from '../../config/cluster-config.ts';
import { readWithoutAddresses } from '../../config/read-config.ts';
import { isFault } from '../../diagnostic/diagnostic.ts';
import { configuration } from '../../formats/cib/build.ts';
import { checkCorosyncConf } from '../../formats/corosync/check-corosync-conf.ts';
import { checkNodeids } from '../../formats/corosync/check-nodelist.ts';
import { type CorosyncConf, type CorosyncItem, section } from '../../formats/corosync/conf.ts';
import { parseCorosyncConf } from '../../formats/corosync/parse-corosync-conf.ts';
import { parseIp } from '../../net/ip.ts';
import { type CorosyncMap, type CorosyncValue, corosyncWords } from '../../pacemaker/corosync.ts';
import {
  arbiterOf,
  type CorosyncNode,
  corosyncNodes,
  failoverOf,
  nodelistOf,
  sectionNamed,
  settingNamed,
  withNodelist,
} from '../../pacemaker/corosync-members.ts';
import { desiredCorosync } from '../../plan/desired-corosync.ts';
import { type FileParts, fileOf, type Imported, sourceName } from './file-of.ts';

export const importCorosync = (text: string, file: string): Imported => {
  const { conf: written, diagnostics: ofText } = parseCorosyncConf(text, file);
  if (written === undefined) return { diagnostics: ofText };
  const conf = withNodelist(written);
  const diagnostics = [...ofText, ...checkCorosyncConf(conf, file), ...checkNodeids(conf, file)];
  if (diagnostics.some(isFault)) return { diagnostics };
  const nodes = corosyncNodes(conf);
  const names = nodes.map(({ name, nodeid }, index) => name ?? `node${nodeid ?? index + 1}`);
  const cluster = clusterNameIn(conf);
  const from = sourceName(file);
  const made = withCorosync(
    {
      from,
      cluster,
      nodes: new Map(nodes.map((node, index) => [names[index] ?? '', nodeOf(node, index)])),
      fencing: 'none',
      failover: failoverOf(conf),
      configuration: configuration(),
      ids: 'exact',
      comments: [
        { path: ['fencing'], text: `Choose your fencing: ${from} does not contain it.` },
        ...nodes.flatMap(({ name }, index) =>
          name === undefined
            ? [
                {
                  path: ['nodes', names[index] ?? ''],
                  text: `Replace this with the output of “uname -n” on the node: ${from} has no name for it.`,
                },
              ]
            : [],
        ),
      ],
    },
    conf,
    names,
  );
  return { ...made, diagnostics: [...diagnostics, ...made.diagnostics] };
};

/** Writes a node: its address, its links if there are several, and an unusual nodeid. */
export const nodeOf = (
  node: CorosyncNode,
  index: number,
  addressOf: (name: string) => string | undefined = literal,
) => {
  const links = node.links.map(addressOf);
  const [address] = links;
  return {
    address,
    ...(links.length > 1 && links.every((link) => link !== undefined) && { links }),
    ...(node.nodeid !== undefined && node.nodeid !== index + 1 && { nodeid: node.nodeid }),
  };
};

const literal = (name: string): string | undefined => (parseIp(name) === undefined ? undefined : name);

/** Adds the settings of an existing corosync.conf to a relais.yaml. @param names of the nodes in the file, in the order of `conf` */
export const withCorosync = (known: FileParts, conf: CorosyncConf, names: readonly string[]): Imported => {
  const parts = { ...known, arbiter: arbiterOf(conf) };
  const ofNodes = wordsOfNodes(parts, conf, names);
  const corosync = wordsOfWhole(parts, conf);
  return fileOf({
    ...parts,
    nameless: 'choose one',
    ...(Object.keys(corosync).length > 0 && { corosync }),
    nodes: new Map(
      [...(parts.nodes ?? [])].map(([name, node]) => {
        const words = ofNodes.get(name);
        return [name, words === undefined ? node : { ...node, corosync: words }];
      }),
    ),
    comments: [
      ...(parts.comments ?? []),
      {
        path: ['corosync'],
        text: 'Settings of this cluster’s corosync.conf that differ from those of relais; null: not set.',
      },
    ],
  });
};

const wordsOfWhole = (parts: FileParts, conf: CorosyncConf): CorosyncMap => {
  const [given = {}, ...more] = ownCorosync(parts).map((own) =>
    corosyncWords(withoutNodes(own.items), withoutNodes(conf.items)),
  );
  const words = withVotes(more.reduce(both, given));
  // Only multicast works without a list of nodes; for other transports, relais writes it.
  const isMulticast = settingNamed(sectionNamed(conf, 'totem').items, 'transport') === 'udp';
  return isMulticast && corosyncNodes(conf).length === 0 ? { ...words, nodelist: null } : words;
};

/** Pacemaker does not start without corosync_votequorum, so relais's own setting stays when it is missing. */
const withVotes = ({ quorum, ...words }: CorosyncMap): CorosyncMap => {
  if (quorum === undefined || quorum === null) return words;
  if (!isSection(quorum) || quorum.provider !== null) return { ...words, quorum };
  const { provider: _, ...rest } = quorum;
  return Object.keys(rest).length === 0 ? words : { ...words, quorum: rest };
};

/** Settings of single nodes are written under `nodes`. */
const withoutNodes = (items: readonly CorosyncItem[]): readonly CorosyncItem[] => [
  ...items.filter((item) => item.kind !== 'section' || item.name !== 'nodelist'),
  section('nodelist', {}, ...nodelistOf(items).filter((item) => item.kind !== 'section' || item.name !== 'node')),
];

/** Merges two maps. Keys in both have the same value. */
const both = (one: CorosyncMap, other: CorosyncMap): CorosyncMap => {
  const merged = Object.entries(other).map(([key, value]): [string, CorosyncValue] => {
    const before = Object.hasOwn(one, key) ? one[key] : undefined;
    return [key, isSection(before) && isSection(value) ? both(before, value) : value];
  });
  return Object.fromEntries([...Object.entries(one), ...merged]);
};

const isSection = (value: CorosyncValue | undefined): value is CorosyncMap =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const wordsOfNodes = (
  { nodes }: FileParts,
  conf: CorosyncConf,
  names: readonly string[],
): ReadonlyMap<string, CorosyncMap> =>
  new Map(
    corosyncNodes(conf).flatMap(({ items }, index): [string, CorosyncMap][] => {
      const name = names[index] ?? '';
      const words = corosyncWords(ownNode(name, nodes?.get(name) ?? {}, index), items);
      return Object.keys(words).length === 0 ? [] : [[name, words]];
    }),
  );

/** The node section that relais would write for a node of the file. */
const ownNode = (
  name: string,
  { address, links, nodeid }: Readonly<Record<string, unknown>>,
  index: number,
): readonly CorosyncItem[] => {
  const addresses = Array.isArray(links) ? links : [address].filter((each) => each !== undefined);
  return section('node', {
    name,
    nodeid: String(nodeid ?? index + 1),
    ...Object.fromEntries(addresses.map((each, number) => [`ring${number}_addr`, String(each)])),
  }).items;
};

export const clusterNameIn = (conf: CorosyncConf): string | undefined =>
  settingNamed(sectionNamed(conf, 'totem').items, 'cluster_name');

/** Returns the corosync.conf that relais would write; two variants while the number of nodes is unknown. */
const ownCorosync = (parts: FileParts): readonly CorosyncConf[] => {
  const config = configFor(parts);
  if (config !== undefined) return [confOf(config)];
  const count = parts.nodes?.size ?? 0;
  return (count === 0 ? [2, 3] : [count]).map((each) => confOf(likeIt(parts, each)));
};

/** Ignores faults in Pacemaker's part, which a corosync.conf does not contain. */
const configFor = (parts: FileParts): ClusterConfig | undefined => {
  const { config, faulty, diagnostics } = readWithoutAddresses(fileOf(parts).text ?? '', 'relais.yaml');
  return diagnostics.filter(isFault).every(({ code }) => code.startsWith('pacemaker/'))
    ? (config ?? faulty)
    : undefined;
};

const confOf = (config: ClusterConfig): CorosyncConf => {
  const { conf } = parseCorosyncConf(desiredCorosync(config));
  if (conf === undefined) throw new Error('relais’s own corosync.conf can’t be read.');
  return conf;
};

/** Makes a config with the same name and timings, and invented values for everything that may have a fault. */
const likeIt = ({ cluster, failover, arbiter }: FileParts, count: number): ClusterConfig => {
  const nodes = ['1', '2', '3'].slice(0, count).map((nth) => [`node${nth}`, { address: `192.0.2.${nth}` }] as const);
  const parts: FileParts = {
    from: '',
    cluster,
    nodes: new Map(nodes),
    arbiter,
    fencing: 'none',
    configuration: configuration(),
    ids: 'exact',
  };
  const config = configFor({ ...parts, failover }) ?? configFor(parts);
  if (config === undefined) throw new Error('A file that is made up has faults.');
  return config;
};
