/** Rewrites the relais.yaml of a backup for new machines and a new folder. Comments and all other lines stay. */
import path from 'node:path';
import { type Document, isMap, isScalar, isSeq, parseDocument, visit } from 'yaml';
import { parseIp, sameIp, sameNetwork } from '../../net/ip.ts';
import type { Store } from '../../subjects/offsite/store-address.ts';
import { serviceKinds } from '../../subjects/service-kinds.ts';
import { expandAliases, keysAt, type Path, pathsLike, print, remove, set, textAt, textsLike } from './document.ts';
import { acceptRisks, keepSharing, pauseJobs } from './first-start.ts';
import { addressesOf, type NewMachine } from './new-machines.ts';
import { makeRehearsal } from './rehearsal-file.ts';

type Machine = Pick<NewMachine, 'name' | 'ssh' | 'links'>;

export interface NewFileOptions {
  readonly machines: readonly Machine[];
  /** The old node whose sites the backup has. */
  readonly sender: string;
  readonly store: Store;
  /** New addresses by the name of their service; '' stands for the only one. */
  readonly addresses: ReadonlyMap<string, readonly string[]>;
  readonly arbiter?: string | undefined;
  readonly rehearse?: boolean | undefined;
  /** In the backup, sites without `user:` ran as www-data, and all had one Valkey. */
  readonly sharedByDefault?: boolean;
  /** Finds a file that ssh needs on this machine. */
  readonly findHere: (file: string) => string | undefined;
}

export interface OldNode {
  readonly name: string;
  /** Its address, and those of its links. */
  readonly addresses: readonly string[];
  readonly sshPort: number;
}

export interface NewFile {
  readonly text: string;
  readonly oldNodes: readonly OldNode[];
  /** Those of the old nodes, services and arbiter. */
  readonly oldAddresses: readonly string[];
  /** Old addresses of the nodes → new ones, where they differ. */
  readonly moved: Readonly<Record<string, string>>;
  /** Sentences about changes that the admin has not asked for. */
  readonly notes: readonly string[];
  /** The services that have an address. */
  readonly services: readonly string[];
}

export const newFile = (oldText: string, options: NewFileOptions): NewFile => {
  // With this schema every value is a text, and is printed as it was written.
  const file: Document = parseDocument(oldText, { schema: 'failsafe', logLevel: 'error' });
  expandAliases(file);
  const oldNodes = keysAt(file, ['nodes']).map((name) => oldNode(file, name));
  const services = keysAt(file, ['services']).filter((name) => file.hasIn(['services', name, 'address']));
  const oldAddresses = [...oldNodes.flatMap(({ addresses }) => addresses), ...servedIn(file), ...arbiterIn(file)];
  const leftOut = options.rehearse ? makeRehearsal(file, options.arbiter) : [];
  setServiceAddresses(file, services, options);
  const placed = placeNodes(file, oldNodes, options.machines);
  const notes = [
    ...setNodes(file, placed),
    ...setRoots(file, options.sender),
    ...removeFencing(file),
    ...(options.rehearse ? leftOut : setArbiterAndStore(file, options)),
  ];
  renameNodes(file, new Map(placed.map(({ old, machine }) => [old.name, machine.name])));
  keepPathsInside(file);
  notes.push(
    ...(options.sharedByDefault ? keepSharing(file) : []),
    ...acceptRisks(file),
    ...(options.rehearse ? [] : pauseJobs(file)),
  );
  const moved = placed.flatMap(
    ({
      old: {
        addresses: [old],
      },
      address,
    }) => (old && old !== address ? [[old, address]] : []),
  );
  return { text: print(file, oldText), oldNodes, oldAddresses, moved: Object.fromEntries(moved), notes, services };
};

// ---- Nodes ----
const oldNode = (file: Document, name: string): OldNode => {
  const at = ['nodes', name];
  const addresses = [...new Set(textsLike(file, at, [...at, 'address'], [...at, 'links', '*']))];
  return { name, addresses, sshPort: Number(textAt(file, [...at, 'ssh', 'port']) ?? 22) };
};

interface Placed {
  readonly old: OldNode;
  readonly machine: Machine;
  readonly address: string;
  /** Its real address, if its provider translates `address`. */
  readonly private?: string | undefined;
}

const hasDoors = (file: Document): boolean =>
  textsLike(file, ['services', '*', 'address']).includes('nodes') ||
  pathsLike(file, ['services', '*', 'address', 'name']).length > 0;

/** A machine takes the place of the old node with its name, or else of the one with its address. The others go by their order. */
const placeNodes = (file: Document, oldNodes: readonly OldNode[], machines: readonly Machine[]): readonly Placed[] => {
  const chosen = new Map<OldNode, Machine>();
  const ways: readonly ((old: OldNode, machine: Machine) => boolean)[] = [
    (old, machine) => old.name === machine.name,
    (old, machine) => addressesOf(machine).some(({ ip }) => sameIp(ip, old.addresses[0] ?? '')),
    () => true,
  ];
  for (const fits of ways)
    for (const old of oldNodes.filter((each) => !chosen.has(each))) {
      const machine = machines.find((each) => ![...chosen.values()].includes(each) && fits(old, each));
      if (machine !== undefined) chosen.set(old, machine);
    }
  const served = servedIn(file);
  return oldNodes.flatMap((old) => {
    const machine = chosen.get(old);
    if (machine === undefined) return [];
    const near = [...old.addresses.slice(0, 1), machine.ssh.host, ...served];
    const address = near.flatMap((ip) => addressNear(machine, ip, served) ?? [])[0] ?? addressesOf(machine)[0]?.ip;
    const { host } = machine.ssh;
    const isTranslated = hasDoors(file) && parseIp(host)?.kind() === 'ipv4' && addressNear(machine, host) !== host;
    if (isTranslated) return [{ old, machine, address: host, private: address }];
    return [{ old, machine, address: address ?? host }];
  });
};

const withoutPrefix = (text: string): string => text.replace(/\/.*/, '');

/** The same address, or one in its network. After an apply that failed, a machine may have that of a service. */
const addressNear = (machine: Machine, wanted: string, served: readonly string[] = []): string | undefined => {
  const own = addressesOf(machine).filter(({ ip }) => !served.includes(ip));
  return (own.find(({ ip }) => sameIp(ip, wanted)) ?? own.find(({ ip, prefix }) => sameNetwork(ip, wanted, prefix)))
    ?.ip;
};

const setNodes = (file: Document, placed: readonly Placed[]): readonly string[] => {
  const linksOf = ({ old, machine }: Placed) =>
    textsLike(file, ['nodes', old.name, 'links', '*']).map((link) => addressNear(machine, link));
  const hasNetworks = placed.flatMap(linksOf).every((link) => link !== undefined);
  const keepsPublic = placed.every(({ old, machine, address }) =>
    textsLike(file, ['nodes', old.name, 'public'], ['nodes', old.name, 'public', '*']).every(
      (ip) => ip === address || addressesOf(machine).some((own) => sameIp(own.ip, ip)),
    ),
  );
  for (const each of placed) {
    const { old, machine, address } = each;
    const [at, links, ssh] = [['nodes', old.name], linksOf(each), loginOf(machine, address)];
    if (!isMap(file.getIn(at, true))) {
      const more = { ...(each.private && { private: each.private }), ...(ssh && { ssh }) };
      set(file, at, Object.keys(more).length === 0 ? address : { address, ...more });
      continue;
    }
    set(file, [...at, 'address'], address);
    remove(file, [...at, 'ssh'], [...at, 'links'], [...at, 'private'], ...(keepsPublic ? [] : [[...at, 'public']]));
    if (each.private !== undefined) set(file, [...at, 'private'], each.private);
    if (hasNetworks && links.length > 0) set(file, [...at, 'links'], links);
    if (ssh !== undefined) set(file, [...at, 'ssh'], ssh);
  }
  return [
    ...(hasNetworks ? [] : ['The nodes get one link: the new machines do not have all networks of the old links.']),
    ...(keepsPublic ? [] : ['The new machines lack the old public addresses. Afterwards, write theirs under public.']),
  ];
};

/** Hosts of a lab have their own key, which relais finds. */
const loginOf = ({ ssh: { host, user, identityFile } }: Machine, address: string): object | undefined =>
  identityFile !== undefined || (host === address && user === undefined)
    ? undefined
    : { ...(host !== address && { host }), ...(user !== undefined && { user }) };

const renameNodes = (file: Document, names: ReadonlyMap<string, string>): void => {
  const rename = (node: unknown): void => {
    if (isScalar(node)) node.value = names.get(String(node.value)) ?? node.value;
  };
  const nodes = file.get('nodes', true);
  if (isMap(nodes)) for (const { key } of nodes.items) rename(key);
  for (const at of pathsLike(file, ['services', '*', 'prefer'])) rename(file.getIn(at, true));
  for (const section of [file.get('constraints', true), file.get('corosync', true)])
    if (isMap(section)) visit(section, { Scalar: (place, node) => void (place !== 'key' && rename(node)) });
};

// ---- Services ----
const addressPlaces = (file: Document): readonly Path[] =>
  pathsLike(file, ['services', '*', 'address']).flatMap((at) =>
    isSeq(file.getIn(at, true)) ? pathsLike(file, [...at, '*']) : [at],
  );

const servedIn = (file: Document): readonly string[] =>
  addressPlaces(file).flatMap((at) => textsLike(file, at, [...at, 'ip']).map(withoutPrefix));

const setServiceAddresses = (
  file: Document,
  services: readonly string[],
  { addresses, machines, rehearse }: NewFileOptions,
): void => {
  for (const name of services) {
    const [first, ...more] = addresses.get(name) ?? addresses.get('') ?? [];
    const at = ['services', name, 'address'];
    // An address without a prefix is one of the same provider.
    const isRented =
      !rehearse && more.length === 0 && !first?.includes('/') && textAt(file, [...at, 'provider']) !== undefined;
    if (first !== undefined) set(file, isRented ? [...at, 'ip'] : at, more.length === 0 ? first : [first, ...more]);
  }
  for (const at of addressPlaces(file).flatMap((each) => pathsLike(file, [...each, 'nic'])))
    if (!machines.every(({ links }) => links.some(({ name }) => name === textAt(file, at)))) file.deleteIn(at);
};

const sitePaths = (field: string): readonly Path[] =>
  serviceKinds.map(({ name }) => ['services', '*', name, 'sites', '*', field]);

/** A site may have a folder for each node. */
const setRoots = (file: Document, sender: string): readonly string[] =>
  sitePaths('root')
    .flatMap((pattern) => pathsLike(file, pattern))
    .flatMap((at) => {
      const own = textAt(file, [...at, sender]);
      if (own === undefined) return [];
      set(file, at, own);
      return `All nodes get the pages that ${sender} had for ${at.at(-2)}: the backup has only those.`;
    });

// ---- Fencing ----
/** A device that was meant for an old machine may switch off somebody else's now. */
const removeFencing = (file: Document): readonly string[] => {
  const agents = ['resources', 'templates'].flatMap((section) => pathsLike(file, [section, '*']));
  const isDevice = (at: Path): boolean => /["\s](stonith:|fence_)/.test(JSON.stringify(file.getIn(at, true)));
  const written = textAt(file, ['fencing']);
  if (!agents.some(isDevice) && (written === 'none' || written === 'watchdog' || !file.has('fencing'))) return [];
  const ids = agents.filter(isDevice).map((at) => `"${at.at(-1)}"`);
  const namesDevice = (at: Path): boolean => ids.some((id) => JSON.stringify(file.getIn(at, true)).includes(id));
  const users = [...agents, ...pathsLike(file, ['constraints', '*', '*'])].filter(namesDevice);
  remove(file, ...agents.filter(isDevice), ...users, ['fencing_topology']);
  remove(file, ['properties', 'stonith-enabled'], ['properties', 'fencing-enabled']);
  for (const section of [['resources'], ['templates'], ['constraints', '*'], ['constraints'], ['properties']])
    remove(file, ...pathsLike(file, section).filter((at) => keysAt(file, at).length === 0));
  set(file, ['fencing'], 'none');
  return [
    'Fencing is off, because its devices belong to the old machines. Afterwards, write those of the new ones into the file.',
  ];
};

// ---- Arbiter and store ----
const arbiterIn = (file: Document): readonly string[] => textsLike(file, ['arbiter'], ['arbiter', 'address']);

const setArbiterAndStore = (
  file: Document,
  { store, arbiter: wished, findHere }: NewFileOptions,
): readonly string[] => {
  const [old] = arbiterIn(file);
  const isOnArbiter = store.kind === 'arbiter';
  const arbiter = wished ?? (isOnArbiter && parseIp(store.host) !== undefined ? store.host : old);
  if (arbiter !== undefined && arbiter !== old) set(file, ['arbiter'], arbiter);
  for (const at of ['identityFile', 'knownHostsFile'].flatMap((name) => pathsLike(file, ['arbiter', 'ssh', name]))) {
    const found = findHere(textAt(file, at) ?? '');
    if (found === undefined) file.deleteIn(at);
    else set(file, at, found);
  }
  const at = isMap(file.get('backups', true)) ? ['backups', 'to'] : ['backups'];
  const ownName = isOnArbiter && store.cluster !== textAt(file, ['cluster']) ? `/${store.cluster}` : '';
  const to = isOnArbiter ? `arbiter${ownName}` : store.name;
  if (textAt(file, at) !== to) set(file, at, to);
  if (store.kind !== 's3') remove(file, ...['access-key', 'secret-key', 'region'].map((name) => ['backups', name]));
  const isElsewhere = isOnArbiter && wished !== undefined && parseIp(store.host) !== undefined && wished !== store.host;
  return isElsewhere ? [`New backups go to the arbiter ${wished}. The old ones stay on ${store.host}.`] : [];
};

// ---- Paths on the admin's machine ----
const pathPatterns: readonly Path[] = [
  ...['root', 'conf', 'compose'].flatMap(sitePaths),
  ...sitePaths('compose').map((above) => [...above, 'file']),
  ...serviceKinds.flatMap(({ name }) =>
    ['conf', 'file', 'environment', 'folder'].map((field) => ['services', '*', name, field]),
  ),
  ['services', '*', 'compose'],
  ...[['cert'], ['key'], ['ca'], ['eab', 'key']].map((field) => ['services', '*', 'tls', ...field]),
  ...[['backups'], ['notify', '*'], ['providers', '*']].map((above) => [...above, '*', 'file']),
];

/** Nothing is written outside of the new folder. */
const keepPathsInside = (file: Document): void => {
  const places = pathPatterns.flatMap((pattern) => pathsLike(file, pattern));
  const isOutside = (text: string): boolean => /^(\/|~\/|\.\.(\/|$))/.test(text);
  const names = new Map<string, string>();
  for (const at of places) {
    const text = path.posix.normalize(textAt(file, at) ?? '.').replace(/(?<=.)\/$/, '');
    if (!isOutside(text)) continue;
    // Each stack has its own .env next to its file.
    const stack = at[2] === 'compose' ? at[1] : at[5] === 'compose' ? at[4] : undefined;
    const plain = `./restored/${stack === undefined ? '' : `${stack}/`}${path.posix.basename(text).replace(/^\.*$/, 'folder')}`;
    const isTaken = [...names.values()].includes(plain);
    const name = names.get(text) ?? (isTaken ? plain.replace('restored', `restored-${names.size + 1}`) : plain);
    names.set(text, name);
    set(file, at, name);
  }
};
