/** Converts between a corosync.conf and a CIB: both have the nodes and the cluster's name. Reports everything else with its line. */
import { type Diagnostic, fault, isFault, warning } from '../../diagnostic/diagnostic.ts';
import { attributeSet, configuration, node } from '../../formats/cib/build.ts';
import { BOOTSTRAP_SET, type Configuration, type Node } from '../../formats/cib/model/cib.ts';
import { checkCorosyncConf } from '../../formats/corosync/check-corosync-conf.ts';
import { checkNodeids } from '../../formats/corosync/check-nodelist.ts';
import { type CorosyncConf, corosyncConf, placeOfItem, remark, section } from '../../formats/corosync/conf.ts';
import { parseCorosyncConf } from '../../formats/corosync/parse-corosync-conf.ts';
import { printCorosyncConf } from '../../formats/corosync/print-corosync-conf.ts';
import { parseIp } from '../../net/ip.ts';
import { type CorosyncNode, corosyncNodes } from '../../pacemaker/corosync-members.ts';
import { isNodeid, nodeIds } from '../../pacemaker/nodes.ts';
import { propertyPair } from '../../pacemaker/settings.ts';
import { clusterNameIn } from './import-corosync.ts';

interface CorosyncRead {
  readonly configuration?: Configuration;
  readonly diagnostics: readonly Diagnostic[];
  /** Parts that a CIB can't express. */
  readonly lost?: readonly Diagnostic[];
}

/** Converts the cluster's name and its nodes. */
export const corosyncToCib = (text: string, file: string): CorosyncRead => {
  const { conf, diagnostics: ofText } = parseCorosyncConf(text, file);
  if (conf === undefined) return { diagnostics: ofText };
  const diagnostics = [...ofText, ...checkCorosyncConf(conf, file), ...checkNodeids(conf, file)];
  if (diagnostics.some(isFault)) return { diagnostics };
  const nodes = corosyncNodes(conf).map((each, index) => memberOf(each, index, file));
  const cluster = clusterNameIn(conf);
  return {
    configuration: configuration({
      ...(cluster !== undefined && { crmConfig: [attributeSet(BOOTSTRAP_SET, { 'cluster-name': cluster })] }),
      nodes: nodes.map(({ id, uname }) => node({ id, uname })),
    }),
    diagnostics,
    lost: [...notInCib(conf, file), ...nodes.flatMap((each) => each.guessed ?? [])],
  };
};

interface Member {
  readonly id: string;
  readonly uname: string;
  readonly guessed?: Diagnostic;
}

/** Pacemaker uses the name; without one, a first address that is a host name; otherwise the host's own name. */
const memberOf = ({ name, nodeid, links: [first], items }: CorosyncNode, index: number, file: string): Member => {
  const id = String(nodeid ?? index + 1);
  const given = name ?? (first !== undefined && parseIp(first) === undefined ? first : undefined);
  if (given !== undefined) return { id, uname: given };
  const uname = `node${id}`;
  const guessed = warning('convert/no-name', {
    message: `The node ${id} has no name in the corosync.conf; relais calls it ${uname}.`,
    remedy: 'Replace this name with the output of “uname -n” on that machine.',
    place: items.flatMap((item) => (item.kind === 'remark' ? [] : (placeOfItem(item, file) ?? [])))[0],
  });
  return { id, uname, guessed };
};

/** For each section that is converted in part, what a CIB keeps of it. */
const carried: Readonly<Record<string, string>> = {
  totem: 'A CIB keeps only the cluster’s name from totem.',
  nodelist: 'A CIB keeps only the names and ids of the nodes from nodelist, not their addresses.',
};

const notInCib = (conf: CorosyncConf, file: string): readonly Diagnostic[] =>
  conf.items.flatMap((item) => {
    if (item.kind === 'remark') return [];
    const name = item.kind === 'section' ? item.name : item.key;
    return [
      warning('convert/no-equal', {
        message: carried[name] ?? `${name} belongs to Corosync: a CIB can’t contain it.`,
        remedy: 'Keep the corosync.conf, too. relais import --from corosync converts all of it.',
        place: placeOfItem(item, file),
      }),
    ];
  });

interface Written {
  readonly text?: string;
  readonly diagnostics: readonly Diagnostic[];
}

/** A CIB has no addresses, so the nodes' names are used instead. */
export const cibToCorosync = (configuration: Configuration): Written => {
  const members = configuration.nodes.filter(({ type = 'member' }) => type === 'member');
  const refused = members.length === 0 ? [noNode] : members.filter((each) => !isNamed(each)).map(badName);
  if (refused.length > 0) return { diagnostics: refused };
  // Old CIBs use names as ids.
  const ids = nodeIds(
    members.map(({ id, uname = '' }) => ({ name: uname, nodeid: isNodeid(id) ? Number(id) : undefined })),
  );
  const cluster = propertyPair(configuration.crmConfig, 'cluster-name')?.value ?? '';
  const conf = corosyncConf(
    remark('Each ring0_addr is the name of its node: replace it with the address of the node.'),
    section('totem', {
      version: '2',
      ...(word.test(cluster) && { cluster_name: cluster }),
      transport: 'knet',
      crypto_cipher: 'aes256',
      crypto_hash: 'sha256',
    }),
    section('nodelist', {}, ...members.map(({ uname = '' }) => nodeSection(uname, ids.get(uname)))),
    section('quorum', { provider: 'corosync_votequorum', ...(members.length === 2 && { two_node: '1' }) }),
    section('logging', { to_syslog: 'yes' }),
  );
  return { text: printCorosyncConf(conf), diagnostics: [...notInCorosync(configuration, members), noAddresses] };
};

/** Values that need no quoting in a corosync.conf. */
const word = /^[\w.-]{1,255}$/;

const isNamed = ({ uname = '' }: Node): boolean => word.test(uname);

const nodeSection = (name: string, nodeid: number | undefined) =>
  section('node', { name, nodeid: String(nodeid), ring0_addr: name });

type Counted =
  'resources' | 'constraints' | 'fencingTopology' | 'tags' | 'acls' | 'alerts' | 'rscDefaults' | 'opDefaults';

const sections: Readonly<Record<Counted, string>> = {
  resources: 'resources',
  constraints: 'constraints',
  fencingTopology: 'fencing levels',
  tags: 'tags',
  acls: 'ACLs',
  alerts: 'alerts',
  rscDefaults: 'resource defaults',
  opDefaults: 'operation defaults',
};

const notInCorosync = (configuration: Configuration, members: readonly Node[]): readonly Diagnostic[] => {
  const properties = configuration.crmConfig
    .flatMap(({ pairs }) => pairs)
    .filter(({ name }) => name !== 'cluster-name');
  const others = configuration.nodes.length - members.length;
  const left = [
    ...(properties.length > 0 ? [`properties (${properties.length})`] : []),
    ...Object.entries(sections).flatMap(([name, words]) => {
      const { length } = configuration[name as Counted];
      return length === 0 ? [] : [`${words} (${length})`];
    }),
    ...(others > 0 ? [`remote nodes (${others})`] : []),
  ];
  if (left.length === 0) return [];
  return [
    warning('convert/no-equal', {
      message: `A corosync.conf contains only the members of the cluster; left out: ${left.join(', ')}.`,
      remedy: 'Keep them in the CIB. A relais.yaml can contain both.',
    }),
  ];
};

const noAddresses = warning('convert/no-addresses', {
  message: 'The addresses of the nodes are unknown; their names are used instead.',
  remedy: 'Write each node’s address as its ring0_addr.',
});

const noNode = fault('convert/no-node', {
  message: 'The CIB names no node, but a corosync.conf needs at least one.',
  remedy: 'Convert the CIB of a running cluster, or add the nodes to it.',
});

const badName = ({ id = '', uname = '' }: Node): Diagnostic =>
  fault('convert/bad-node-name', {
    message: `The node ${id} has the name “${uname}”, which is not a valid host name.`,
    remedy: 'Replace it with the output of “uname -n” on that machine.',
  });
