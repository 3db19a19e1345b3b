/** Imports a keepalived.conf as relais.yaml. Each VRRP instance becomes a service. Reports settings that have no equivalent. */
import { type Diagnostic, fault, isFault } from '../../diagnostic/diagnostic.ts';
import { colocation, configuration, group, location, primitive, resourceSet, xmlId } from '../../formats/cib/build.ts';
import type { Constraint } from '../../formats/cib/model/constraints.ts';
import type { Resource } from '../../formats/cib/model/resources.ts';
import type { FileComment } from '../../pacemaker/print-file.ts';
import { fileOf, type Imported, sourceName } from './file-of.ts';
import type { KeepalivedConf, SyncGroup, VirtualAddress, VrrpInstance } from './keepalived/conf.ts';
import { type KeepalivedOptions, parseKeepalivedConf } from './keepalived/parse-keepalived-conf.ts';
import { mailsOf, nicOf, withoutEqual } from './keepalived-without-equal.ts';

/** `options` name the machine whose `@` lines are read. */
export const importKeepalived = (text: string, file: string, options: KeepalivedOptions = {}): Imported => {
  const { conf, diagnostics } = parseKeepalivedConf(text, file, options);
  if (diagnostics.some(isFault)) return { diagnostics };
  return conf.instances.length === 0
    ? { diagnostics: [...diagnostics, noInstance(conf, file)] }
    : importConf(conf, diagnostics, file);
};

/** For example, a file only for load balancing (virtual_server), or one that includes its instances from other files. */
const noInstance = ({ includes }: KeepalivedConf, file: string): Diagnostic =>
  fault('import/no-instance', {
    message: `${file} has no vrrp_instance, so there is no address to import.`,
    remedy:
      includes.length === 0
        ? 'Import the keepalived.conf that has one.'
        : 'Copy the included files into one file, and import that.',
    place: { file, line: 1, column: 1 },
  });

const importConf = (conf: KeepalivedConf, ofText: readonly Diagnostic[], file: string): Imported => {
  const nodes = nodesOf(conf);
  const preferred = new Set(conf.instances.filter((instance) => homeOf(instance, nodes.own) !== undefined));
  const diagnostics = [...ofText, ...withoutEqual(conf, preferred)];
  const parts = conf.instances.map((instance) => partOf(instance, nodes.own));
  const made = fileOf({
    from: sourceName(file),
    cluster: 'cluster-ha',
    nodes: nodes.known,
    fencing: 'none',
    failover: 'balanced',
    notify: mailsOf(conf).map((mail) => ({ mail })),
    services: Object.fromEntries(parts.flatMap(({ service }) => service ?? [])),
    configuration: configuration({
      resources: parts.flatMap(({ resource }) => resource ?? []),
      constraints: [
        ...parts.flatMap(({ constraint }) => constraint ?? []),
        ...conf.syncGroups.flatMap((each) => together(each, conf)),
      ],
    }),
    ids: 'exact',
    comments: [
      { path: ['cluster'], text: 'Choose a name. keepalived has none.' },
      ...nodes.comments,
      {
        path: ['fencing'],
        text: 'keepalived has no fencing, so both machines can have the address at the same time. Choose the fencing here.',
      },
      { path: ['failover'], text: `After a failure, an address is back in about 2 s; ${advertsOf(conf)}` },
      { path: ['notify'], text: 'The nodes need a sendmail program, for example from msmtp-mta or postfix.' },
      ...parts.flatMap(({ comments }) => comments),
    ],
  });
  return { ...made, diagnostics: [...diagnostics, ...made.diagnostics] };
};

interface Nodes {
  readonly known: ReadonlyMap<string, { readonly address: string; readonly links?: readonly string[] }>;
  /** The machine of this keepalived.conf, if it is known. */
  readonly own?: string;
  readonly comments: readonly FileComment[];
}

/** With unicast the file contains the addresses of all machines, with multicast only its own. Each source address is a link. */
const nodesOf = ({ instances, globalDefs }: KeepalivedConf): Nodes => {
  const first = instances.find(({ unicastSource }) => unicastSource !== undefined)?.unicastSource?.text;
  if (first === undefined) return { known: new Map(), comments: [] };
  const peersOf = new Map<string, Set<string>>();
  for (const { unicastSource, unicastPeers } of instances) {
    const source = unicastSource?.text ?? first;
    peersOf.set(source, new Set([...(peersOf.get(source) ?? []), ...unicastPeers.map(({ text }) => text)]));
  }
  const links = [...peersOf].filter(([, peers]) => peers.size > 0).map(([source, peers]) => [source, ...peers]);
  const [main] = links;
  if (main === undefined) return { known: new Map(), comments: [] };
  const given = globalDefs.find(({ name }) => name.text === 'router_id')?.values[0]?.text ?? '';
  const ownName = /^[A-Za-z][A-Za-z0-9-]*$/.test(given) ? given : 'node1';
  // Corosync needs links that all machines have.
  const whole = links.filter(({ length }) => length === main.length);
  const nodes = main.map((address, index) => {
    const all = whole.flatMap((link) => link[index] ?? []);
    return [index === 0 ? ownName : `node${index + 1}`, { address, ...(all.length > 1 && { links: all }) }] as const;
  });
  const names = 'keepalived has no host names. Replace these names by the output of “uname -n” on each machine.';
  const isGuessed = whole.length > 1 && main.length > 2;
  const text = isGuessed ? `${names} The links were assigned to the machines by their order. Check them.` : names;
  return { known: new Map(nodes), own: ownName, comments: [{ path: ['nodes'], text }] };
};

interface Part {
  /** Name and value of the entry in `services`. */
  readonly service?: readonly (readonly [string, object])[];
  readonly resource?: Resource;
  readonly constraint?: Constraint;
  readonly comments: readonly FileComment[];
}

/** One address becomes a service, several become a group of addresses. */
const partOf = (instance: VrrpInstance, own: string | undefined): Part => {
  const name = nameOf(instance);
  const addresses = [...instance.addresses, ...instance.excludedAddresses];
  const home = homeOf(instance, own);
  const [first] = addresses;
  if (first === undefined) return { comments: [] };
  if (addresses.length > 1) {
    const members = addresses.map((address, index) => addressResource(`${name}-ip-${index + 1}`, address, instance));
    const at =
      home === undefined ? undefined : location({ id: `${name}-prefers-${home}`, rsc: name, node: home, score: '100' });
    return { resource: group({ id: name, members }), ...(at && { constraint: at }), comments: [] };
  }
  const nic = nicOf(first, instance);
  const ip = `${first.address.text}/${first.prefix ?? widest(first)}`;
  const address = nic === undefined ? ip : { ip, nic };
  const text = `keepalived had ${first.address.text} without its network. Add the prefix length of the network.`;
  return {
    service: [[name, { address, ...(home !== undefined && { prefer: home }) }]],
    comments: first.prefix === undefined ? [{ path: ['services', name, 'address'], text }] : [],
  };
};

/** Returns the node to which the addresses always return. keepalived ignores the preemption settings of a MASTER (vrrp.c). */
const homeOf = ({ state }: VrrpInstance, own: string | undefined): string | undefined =>
  state?.text === 'MASTER' ? own : undefined;

const addressResource = (id: string, address: VirtualAddress, instance: VrrpInstance) => {
  const nic = nicOf(address, instance);
  return primitive({
    id,
    agent: 'ocf:heartbeat:IPaddr2',
    params: {
      ip: address.address.text,
      cidr_netmask: String(address.prefix ?? widest(address)),
      ...(nic !== undefined && { nic }),
    },
    operations: [{ name: 'monitor', interval: '10s', timeout: '20s' }],
  });
};

const widest = ({ family }: VirtualAddress): number => (family === 4 ? 32 : 128);

const nameOf = (instance: VrrpInstance): string =>
  xmlId(instance.name.text.replaceAll('.', '_')).replace(/^_+/, 'vrrp-');

/** Keeps the instances of a sync group on the same node. */
const together = ({ name, members }: SyncGroup, { instances }: KeepalivedConf): readonly Constraint[] => {
  const ids = members.flatMap(({ text }) => {
    const instance = instances.find((each) => each.name.text === text);
    if (instance === undefined || instance.addresses.length + instance.excludedAddresses.length === 0) return [];
    const isService = instance.addresses.length + instance.excludedAddresses.length === 1;
    return [isService ? `${nameOf(instance)}-ip` : nameOf(instance)];
  });
  if (ids.length < 2) return [];
  const id = xmlId(name.text, 'together');
  return [colocation({ id, score: 'INFINITY', sets: [resourceSet({ id: `${id}-0`, resources: ids })] })];
};

const advertsOf = ({ instances }: KeepalivedConf): string => {
  const [first] = instances.flatMap(({ advertIntSeconds }) => advertIntSeconds?.text ?? []);
  return `with keepalived it took a little more than three times its advert_int of ${first ?? '1'} s.`;
};
