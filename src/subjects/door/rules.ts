/** Rules for `address: { name: … }` and `address: nodes`. */
import { asksForDoor, isIpv6, servingPort, tunnelPort } from '../../config/door.ts';
import type { Draft, Rule } from '../../config/draft.ts';
import { valueAt } from '../../config/yaml-path.ts';
import type { YamlText } from '../../config/yaml-text.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { sameIp } from '../../net/ip.ts';

type Service = Draft['services'][number];

export const doorRules: Rule = (draft, yaml) => {
  const service = draft.services.find(({ path }) => asksForDoor(valueAt(yaml.value, [...path, 'address'])));
  if (service === undefined) return draft.isSound(['services']) ? uselessFields(draft, yaml) : [];
  return [
    ...machinesFit(service, draft, yaml),
    ...servicesFit(service, draft, yaml),
    ...portsFit(service, draft, yaml),
    ...publicAddressesFit(draft, yaml),
  ];
};

const uselessFields: Rule = ({ nodes }, yaml) =>
  nodes.flatMap(({ path }) =>
    ['public', 'private']
      .filter((field) => valueAt(yaml.value, [...path, field]) !== undefined)
      .map((field) =>
        fault('config/field-without-door', {
          place: yaml.keyPlace([...path, field]),
          message: `“${field}” is only for nodes in different networks, but no service has address: { name: … } or address: nodes.`,
          remedy: `Remove ${field}.`,
        }),
      ),
  );

const machinesFit = ({ path }: Service, { nodes }: Draft, yaml: YamlText): readonly Diagnostic[] => {
  const place = yaml.valuePlace([...path, 'address']);
  if (nodes.length !== 2) {
    const message = `This kind of address needs exactly two nodes, but the file has ${nodes.length}.`;
    return [fault('config/door-nodes', { place, message, remedy: 'Write two nodes, and a third machine as arbiter.' })];
  }
  if ('arbiter' in (yaml.value as object)) return [];
  return [
    fault('config/door-without-arbiter', {
      place,
      message: 'Nodes in two places need an arbiter. Without one, both would serve when the link between them fails.',
      remedy: 'Add a small Debian machine in a third place: arbiter: 192.0.2.30',
    }),
  ];
};

const servicesFit = (service: Service, { services }: Draft, yaml: YamlText): readonly Diagnostic[] => [
  ...services
    .filter(({ path }) => path !== service.path && valueAt(yaml.value, [...path, 'address']) !== undefined)
    .map(({ name, path }) =>
      fault('config/door-twice', {
        place: yaml.valuePlace([...path, 'address']),
        message: `${service.name} uses the nodes’ own addresses, so ${name} can’t have an address, too.`,
        remedy: `Move the sites of ${name} into ${service.name}.`,
      }),
    ),
  // A connection gets only one translation, and Podman needs it for a published port.
  ...(valueAt(yaml.value, [...service.path, 'compose']) === undefined
    ? []
    : [
        fault('config/door-and-compose', {
          place: yaml.keyPlace([...service.path, 'compose']),
          message: 'With this kind of address, containers have to be behind a site.',
          remedy: 'Move compose to a site: nginx: { sites: { app.example.org: { compose: ./compose.yaml } } }',
        }),
      ]),
];

const portsFit = ({ path }: Service, { nodes }: Draft, yaml: YamlText): readonly Diagnostic[] => {
  const hasName = valueAt(yaml.value, [...path, 'address']) !== 'nodes';
  const taken = new Map<unknown, string>([
    ...nodes.map((node) => [valueAt(yaml.value, [...node.path, 'ssh', 'port']) ?? 22, 'ssh'] as const),
    [tunnelPort, 'the tunnel'],
    hasName ? [53, 'its name server'] : [servingPort, 'the page /serving'],
  ]);
  const ports = valueAt(yaml.value, [...path, 'ports']);
  return (Array.isArray(ports) ? ports : []).flatMap((port, index) => {
    const user = taken.get(Number.parseInt(String(port), 10));
    if (user === undefined) return [];
    return fault('config/door-port', {
      place: yaml.valuePlace([...path, 'ports', index]),
      message: `Each node needs port ${port} for ${user}.`,
      remedy: 'Use another port for the service.',
    });
  });
};

const publicAddressesFit: Rule = ({ nodes, isSound }, yaml) => {
  const found = nodes.flatMap(({ name, path, address }) => {
    const field = (key: string): unknown => valueAt(yaml.value, [...path, key]);
    if (address === undefined || !isSound(path)) return [];
    const addresses = [field('public') ?? address.text].flat().map(String);
    return [{ name, path, own: address.text, addresses, real: field('private') as string | undefined }];
  });
  const familiesOf = (addresses: readonly string[]): string =>
    [...new Set(addresses.map((ip) => (isIpv6(ip) ? 'IPv6' : 'IPv4')))].toSorted().join(' and ');
  return found.flatMap(({ name, path, own, addresses, real }, index) => {
    const refuse = (key: string, message: string, remedy: string): readonly Diagnostic[] => {
      const at = valueAt(yaml.value, [...path, key]) === undefined ? path : [...path, key];
      return [fault(`config/bad-${key}-address`, { place: yaml.keyPlace(at), message, remedy })];
    };
    const earlier = found[index - 1];
    if (real !== undefined && (isIpv6(real) || isIpv6(own) || sameIp(real, own)))
      return refuse('private', `private and address of ${name} must be two addresses of IPv4.`, 'Remove private.');
    if (addresses.length === 2 && !familiesOf(addresses).includes(' '))
      return refuse('public', `${name} has two public addresses of one family.`, 'Keep one of IPv4 and one of IPv6.');
    if (earlier === undefined) return [];
    const twice = addresses.find((ip) => earlier.addresses.some((other) => sameIp(ip, other)));
    if (twice !== undefined)
      return refuse('public', `${twice} is already the address of ${earlier.name}.`, `Use an address of ${name}.`);
    if (familiesOf(addresses) === familiesOf(earlier.addresses)) return [];
    return refuse(
      'public',
      `Visitors reach ${name} by ${familiesOf(addresses)}, but ${earlier.name} by ${familiesOf(earlier.addresses)}. Some would lose the site when it moves.`,
      'Give both nodes the same families, such as: public: [203.0.113.10, "2001:db8::10"]',
    );
  });
};
