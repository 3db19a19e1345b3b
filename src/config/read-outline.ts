/** Reads relais.yaml before its addresses are known, to find the machines that a lab must create. */
import { type Diagnostic, inOrder, isFault } from '../diagnostic/diagnostic.ts';
import { fenceDevicesIn } from '../subjects/fencing/devices-in-file.ts';
import { isIpmiAgent } from '../subjects/fencing/ipmi-agent.ts';
import { asksForDoor } from './door.ts';
import type { Draft } from './draft.ts';
import { inspect } from './inspect.ts';
import type { PasswordSource } from './schema/password-source.ts';
import type { SchemaFault } from './schema-fault.ts';
import { valueAt } from './yaml-path.ts';
import { readYaml } from './yaml-text.ts';

export interface Outline {
  readonly cluster: string;
  readonly nodes: readonly OutlineNode[];
  /** The arbiter. Absent if the file has none, or if somebody else manages it. */
  readonly arbiter?: { readonly address?: string };
  readonly services: readonly OutlineService[];
  /** The BMCs under `fencing`, one for each node. */
  readonly bmcs?: readonly OutlineBmc[];
  /** `fencing: watchdog`. */
  readonly watchdogs?: true;
  /** The providers under `providers`, with the addresses that they move. */
  readonly providers?: readonly OutlineProvider[];
  /** Present if the nodes have no common network: the delegated name, and the names of the sites. */
  readonly door?: { readonly name?: string | undefined; readonly sites: readonly string[] };
}

interface OutlineProvider {
  readonly kind: string;
  /** Without prefix. */
  readonly addresses: readonly string[];
}

/** A BMC in the file. The lab creates one like it. */
interface OutlineBmc {
  readonly node: string;
  readonly ip: string;
  readonly port?: number;
  readonly username: string;
  readonly password: PasswordSource;
}

interface OutlineNode {
  readonly name: string;
  readonly address?: string;
  /** Link 0 first. Absent if the file has none. */
  readonly links?: readonly string[];
  readonly public?: readonly string[];
  readonly private?: string;
}

interface OutlineService {
  readonly name: string;
  /** With its prefix: 192.0.2.10/24. */
  readonly address?: string;
}

interface ReadOutline {
  /** Absent when a diagnostic is a fault. */
  readonly outline?: Outline;
  readonly diagnostics: readonly Diagnostic[];
}

/** Like readConfig, but nodes and services need no address. */
export const readOutline = (text: string, file: string): ReadOutline => {
  const yaml = readYaml(text, file);
  if (yaml.value === undefined) return { diagnostics: inOrder(yaml.diagnostics) };
  const { draft, faults, advice } = inspect(yaml);
  const told = faults.filter((each) => !isMissingAddress(each)).map((each) => each.diagnostic);
  const others = advice.filter(({ code }) => code !== 'config/missing');
  const diagnostics = inOrder([...yaml.diagnostics, ...told, ...others]);
  if (diagnostics.some(isFault)) return { diagnostics };
  const outline: Outline = {
    cluster: (yaml.value as { readonly cluster: string }).cluster,
    nodes: draft.nodes.map(({ name, path, address, links }) => ({
      name,
      ...(address && { address: address.text }),
      ...(links && { links: links.map((link) => link.text) }),
      ...doorFieldsOf(valueAt(yaml.value, path)),
    })),
    arbiter: arbiterOf(yaml.value, draft.arbiter?.text),
    services: draft.services
      .filter(({ path, addresses }) => addresses.length > 0 || valueAt(yaml.value, [...path, 'unit']) === undefined)
      .filter(({ path }) => providedAddresses(valueAt(yaml.value, [...path, 'address'])).length === 0)
      .filter(({ path }) => !asksForDoor(valueAt(yaml.value, [...path, 'address'])))
      .map(({ name, addresses: [address] }) => ({ name, ...(address && { address: address.text }) })),
    bmcs: bmcsIn(yaml.value),
    ...(valueAt(yaml.value, ['fencing']) === 'watchdog' && { watchdogs: true }),
    ...providersIn(yaml.value),
    ...doorIn(draft, yaml.value),
  };
  return { outline, diagnostics };
};

const doorFieldsOf = (node: unknown): Pick<OutlineNode, 'public' | 'private'> => ({
  ...(isMap(node) && node.public !== undefined && { public: [node.public].flat().map(String) }),
  ...(isMap(node) && typeof node.private === 'string' && { private: node.private }),
});

const doorIn = ({ services }: Draft, value: unknown): Pick<Outline, 'door'> => {
  const service = services.find(({ path }) => asksForDoor(valueAt(value, [...path, 'address'])));
  if (service === undefined) return {};
  const name = valueAt(value, [...service.path, 'address', 'name']) as string | undefined;
  const sites = service.sites.flatMap((site) => [
    site.name,
    ...((valueAt(value, [...site.path, 'aliases']) ?? []) as readonly string[]),
  ]);
  return { door: { name: name?.toLowerCase(), sites } };
};

const arbiterOf = (value: unknown, address: string | undefined): Outline['arbiter'] => {
  if (!isMap(value) || !('arbiter' in value)) return undefined;
  return isMap(value.arbiter) && value.arbiter.ssh === 'none' ? undefined : { address };
};

/** Returns the first device of each node. The lab has only devices with IPMI. */
const bmcsIn = (value: unknown): Outline['bmcs'] => {
  const devices = fenceDevicesIn((value as { readonly fencing?: unknown }).fencing);
  const found = devices.flatMap(({ agent, targets, password, value: given }): OutlineBmc[] => {
    const [node, ...others] = targets.keys();
    const ip = given.ipmi ?? given.ip;
    if (!isIpmiAgent(agent) || node === undefined || others.length > 0 || typeof ip !== 'string') return [];
    const { ipport, username = '' } = given;
    const port = ipport === undefined ? undefined : Number(ipport);
    return [{ node, ip, port, username: String(username), password: password ?? '' }];
  });
  const first = found.filter((one, index) => found.findIndex(({ node }) => node === one.node) === index);
  return first.length === 0 ? undefined : first;
};

const providersIn = (value: unknown): Pick<Outline, 'providers'> => {
  const { providers, services } = value as { readonly providers?: unknown; readonly services?: unknown };
  if (!isMap(providers)) return {};
  const addresses = isMap(services)
    ? Object.values(services).flatMap((service) => (isMap(service) ? providedAddresses(service.address) : []))
    : [];
  return {
    providers: Object.keys(providers).map((kind) => ({
      kind,
      addresses: addresses.filter((one) => one.provider === kind).map(({ ip }) => ip),
    })),
  };
};

/** Returns the addresses of a service that a provider moves: { ip, provider }, alone or in a list. */
const providedAddresses = (address: unknown): readonly { readonly ip: string; readonly provider: string }[] =>
  [address].flat().flatMap((one) => {
    if (!isMap(one) || typeof one.ip !== 'string' || typeof one.provider !== 'string') return [];
    return [{ ip: one.ip.split('/')[0] ?? one.ip, provider: one.provider }];
  });

const isMissingAddress = ({ path, diagnostic, value }: SchemaFault): boolean =>
  (diagnostic.code === 'config/missing' && path.length === 3 && path[2] === 'address') ||
  (path.length === 2 && value === null && (path[0] === 'nodes' || path[0] === 'services')) ||
  (path[0] === 'arbiter' && (path.length === 1 ? value === null : diagnostic.code === 'config/missing'));

/** Addresses from the lab for nodes and services without one in the file. */
export interface GivenAddresses {
  /** Node name → address. */
  readonly nodes: ReadonlyMap<string, string>;
  readonly arbiter?: string;
  /** Service name → address with prefix. */
  readonly services: ReadonlyMap<string, string>;
}

/** Returns the content of the file with the missing addresses. Existing ones stay. */
export const withGiven = (value: unknown, given: GivenAddresses): unknown => {
  if (!isMap(value)) return value;
  return {
    ...value,
    ...fill(value, 'nodes', given.nodes, (address) => address),
    ...fill(value, 'services', given.services, (address) => ({ address })),
    ...fillArbiter(value, given.arbiter),
  };
};

const fill = (
  value: Readonly<Record<string, unknown>>,
  key: 'nodes' | 'services',
  given: ReadonlyMap<string, string>,
  whenEmpty: (address: string) => unknown,
): Readonly<Record<string, unknown>> => {
  const entries = value[key];
  if (!isMap(entries)) return {};
  const filled = Object.entries(entries).map(([name, entry]) => {
    const address = given.get(name);
    if (address === undefined) return [name, entry];
    if (entry === null) return [name, whenEmpty(address)];
    return [name, isMap(entry) && !('address' in entry) ? { ...entry, address } : entry];
  });
  return { [key]: Object.fromEntries(filled) as unknown };
};

const fillArbiter = (
  { arbiter }: Readonly<Record<string, unknown>>,
  address: string | undefined,
): Readonly<Record<string, unknown>> => {
  if (address === undefined) return {};
  if (arbiter === null) return { arbiter: address };
  return isMap(arbiter) && !('address' in arbiter) ? { arbiter: { ...arbiter, address } } : {};
};

const isMap = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
