/** Rules about services: addresses, ports, servers and the names of their sites. */
import { type Diagnostic, fault, warning } from '../../diagnostic/diagnostic.ts';
import { parseIp, printIp } from '../../net/ip.ts';
import { serviceKinds } from '../../subjects/service-kinds.ts';
import type { Rule, Written } from '../draft.ts';
import { isYes } from '../schema/fields.ts';
import { valueAt } from '../yaml-path.ts';

/** Nodes, links and services must all have different addresses. */
export const addressesOnce: Rule = (draft, yaml) => {
  const holders = new Map<string, string>();
  const faults: Diagnostic[] = [];
  const told = new Set<string>();
  const claim = (written: Written | undefined, holder: string, remedy: string): void => {
    const ip = parseIp(written?.text.split('/', 1)[0] ?? '');
    if (written === undefined || ip === undefined) return;
    const address = printIp(ip);
    const before = holders.get(address);
    if (before === undefined) {
      holders.set(address, holder);
      // A node may have its own address also in its links.
    } else if ((before !== holder || !holder.startsWith('node ')) && !told.has(`${holder} ${address}`)) {
      told.add(`${holder} ${address}`);
      faults.push(
        fault('config/address-twice', {
          place: yaml.valuePlace(written.path),
          message: `${written.text} is already the address of ${before}.`,
          remedy,
        }),
      );
    }
  };
  for (const node of draft.nodes) {
    claim(node.address, `node ${node.name}`, `Use the address of the machine ${node.name}.`);
    for (const link of node.links ?? [])
      claim(link, `node ${node.name}`, `Use a different address for each link of ${node.name}.`);
  }
  for (const service of draft.services) {
    for (const address of service.addresses)
      claim(
        address,
        `service ${service.name}`,
        'Use a free address that belongs to no machine, because it moves between the nodes.',
      );
  }
  claim(
    draft.arbiter,
    'the arbiter',
    'Use a machine that is not a node, because the arbiter must still work when a node fails.',
  );
  return faults;
};

/** A site name must be in only one service. */
export const serverNamesOnce: Rule = (draft, yaml) => {
  const owners = new Map<string, string>();
  return draft.services.flatMap((service) =>
    service.sites.flatMap((site) => {
      const name = site.name.toLowerCase();
      const owner = owners.get(name);
      owners.set(name, owner ?? service.name);
      if (owner === undefined) return [];
      return [
        fault('config/server-name-twice', {
          place: yaml.keyPlace(site.path),
          message: `Service ${owner} already has the site ${site.name}. Only one of the two would answer.`,
          remedy: 'Each site can only be in one service.',
        }),
      ];
    }),
  );
};

/** A service must have only one server, because certificates are for the sites of one server. */
export const oneServer: Rule = ({ services, isSound }, yaml) =>
  services.flatMap(({ name, path }) => {
    const service = (valueAt(yaml.value, path) ?? {}) as Readonly<Record<string, unknown>>;
    // A timer has its own remedy.
    const kinds = serviceKinds.filter((kind) => service[kind.name] !== undefined && isSound([...path, kind.name]));
    const [first, second] = kinds;
    if (first === undefined || second === undefined) return [];
    return [
      fault('config/two-servers', {
        place: yaml.keyPlace([...path, second.name]),
        message: `${name} has ${first.title} and ${second.title}, but an address can only have one of them.`,
        remedy:
          kinds.some((kind) => kind.name === 'compose') && kinds.some((kind) => valueAt(service, [kind.name, 'sites']))
            ? 'Move compose with its fields to a site: app.example.org: { compose: ./compose.yaml }'
            : `Make a separate service with its own address for each.${kinds.some((kind) => kind.name === 'unit') ? ' A unit without a port is a worker: workers: { NAME: { unit: UNIT } }' : ''}`,
      }),
    ];
  });

/** A service needs an address, except programs for others on the same node. */
export const addressNeeded: Rule = ({ services, isSound }, yaml) =>
  services.flatMap(({ name, path }) => {
    if (!isSound(path)) return [];
    const service = (valueAt(yaml.value, path) ?? {}) as Readonly<Record<string, unknown>>;
    if (service.address !== undefined) return [];
    const needsNone = ['prefer', 'sync', 'replaces'].every((field) => service[field] === undefined);
    if (isAccepted(service, 'no address') && needsNone) return [];
    return [
      fault('config/missing', {
        place: yaml.keyPlace(path),
        message: `services.${name} has no “address”, which is required.`,
        remedy: 'Add it, for example: address: 192.168.78.139/24',
      }),
    ];
  });

/** `once: yes` is only for kinds that accept it, because web servers always run on every node. */
export const onceAccepted: Rule = ({ services }, yaml) =>
  services.flatMap(({ name, path }) => {
    const service = (valueAt(yaml.value, path) ?? {}) as Readonly<Record<string, unknown>>;
    if (!isYes(service.once) || isAccepted(service, 'once')) return [];
    return [
      fault('config/once-without-unit', {
        place: yaml.keyPlace([...path, 'once']),
        message: `${name} has no unit, so “once” has no effect.`,
        remedy: 'Remove once, or add the unit: unit: myapp.',
      }),
    ];
  });

const isAccepted = (service: Readonly<Record<string, unknown>>, what: 'once' | 'no address'): boolean =>
  serviceKinds.some(({ name, accepts = [] }) => service[name] !== undefined && accepts.includes(what));

/** Every server runs on every node, so two kinds cannot use the same port. */
export const portsOnce: Rule = ({ services }, yaml) => {
  const listening = new Map<number, Listener>();
  return services.flatMap(({ name, path }) =>
    serviceKinds.flatMap(({ name: kind, title, ports: usual }) => {
      if (valueAt(yaml.value, [...path, kind]) === undefined) return [];
      const hasSites = valueAt(yaml.value, [...path, kind, 'sites']) !== undefined;
      // Sites are always on the usual ports. The admin's own configuration of a whole server has those of `ports:`.
      const ports =
        hasSites || usual.length === 0 ? usual : (tcpPorts(valueAt(yaml.value, [...path, 'ports'])) ?? usual);
      const other = ports
        .map((port) => ({ port, by: listening.get(port) }))
        .find(({ by }) => by !== undefined && by.kind !== kind);
      for (const port of ports) if (!listening.has(port)) listening.set(port, { kind, title, service: name, hasSites });
      if (other?.by === undefined) return [];
      const own = hasSites ? other.by : { title, service: name, hasSites };
      return [
        fault('config/port-twice', {
          place: yaml.keyPlace([...path, kind]),
          message: `${title} and ${other.by.title} of ${other.by.service} would both listen on TCP port ${other.port} of every node.`,
          remedy: own.hasSites
            ? `Use the same server for both: ${other.by.kind}: also for ${name}.`
            : `Let ${own.title} listen on another port, and name that next to the address of ${own.service}: ports: [8080].`,
        }),
      ];
    }),
  );
};

interface Listener {
  readonly kind: string;
  readonly title: string;
  readonly service: string;
  readonly hasSites: boolean;
}

/** Undefined if the file names no ports. */
const tcpPorts = (written: unknown): readonly number[] | undefined =>
  Array.isArray(written) && written.length > 0
    ? written.filter((port) => /^\d+(\/tcp)?$/.test(String(port))).map((port) => Number.parseInt(String(port), 10))
    : undefined;

/** A cluster needs at least one service or resource. */
export const somethingToServe: Rule = ({ services, isSound }, yaml) =>
  services.length === 0 && isSound(['services']) && valueAt(yaml.value, ['resources']) === undefined
    ? [
        warning('config/no-service', {
          place: yaml.keyPlace(['services']),
          message: 'The file has no services, so the cluster would have nothing to do.',
          remedy: 'Add one: services: { web: { address: 192.0.2.10/24 } }.',
        }),
      ]
    : [];
