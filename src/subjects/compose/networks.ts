/** All containers of a stack share one network with a route to the outside. Finds where compose.yaml asks for something else. */
import { unlessAccepted } from './accepted.ts';
import { type Fields, fieldsOf, isFields, isYes } from './fields.ts';
import type { Find, Reading, ServiceRead } from './reading.ts';

export const networkDifferences: Find = (sorted, reading) =>
  [internal, drivers, separate, external, leftOut].flatMap((find) => find(sorted, reading));

const networksOf = ({ fields }: ServiceRead): readonly string[] => {
  const named = Object.keys(fieldsOf(fields.networks));
  return named.length === 0 ? ['default'] : named;
};

const settingsOf = (network: string, { compose }: Reading): Fields => fieldsOf(fieldsOf(compose.top.networks)[network]);

/** `external` may be a map with a name. */
const isSet = (value: unknown): boolean => isFields(value) || Array.isArray(value) || isYes(value);

/** A container with a second, ordinary network reaches the internet with Docker, too. */
const internal: Find = ({ programs }, reading) =>
  programs
    .filter((each) => networksOf(each).every((network) => isSet(settingsOf(network, reading).internal)))
    .flatMap((program) => {
      const [network = ''] = networksOf(program);
      return unlessAccepted(reading, 'internal-network', program.name, {
        severity: 'error',
        place: reading.compose.placeOf('networks', network, 'internal'),
        message: `${program.name} would reach the internet and your other machines: the network ${network} is not internal on the nodes.`,
        remedy: 'Block that in the firewall of each node: docs/containers.md#passwords-and-closed-networks',
        otherwise: 'After that, or if it may reach them',
      });
    });

/** Options of Docker's bridge that keep packets in or out. */
const closing = /enable_(icc|ip_masquerade)":"?(false|0)|host_binding_ipv4":"(?!0\.0\.0\.0)|"isolated"/;

const drivers: Find = ({ programs }, reading) =>
  [...new Set(programs.flatMap(networksOf))].flatMap((network) => {
    const { driver, driver_opts: options } = settingsOf(network, reading);
    const key = isFields(options) ? 'driver_opts' : 'driver';
    if (key === 'driver' && (driver == null || driver === 'bridge' || driver === 'overlay')) return [];
    return unlessAccepted(reading, 'network-driver', network, {
      severity: closing.test(JSON.stringify(options ?? '')) ? 'error' : 'warning',
      place: reading.compose.placeOf('networks', network, key),
      message: `${key} of the network ${network} does not count: the containers get an ordinary bridge.`,
      remedy:
        'If it keeps somebody in or out, use the firewall of each node: docs/containers.md#passwords-and-closed-networks',
    });
  });

const separate: Find = ({ programs, replaced }, reading) =>
  programs.flatMap((program, at) => {
    const apart = [...programs.slice(at + 1), ...replaced].filter(
      (other) => !networksOf(other).some((network) => networksOf(program).includes(network)),
    );
    if (apart.length === 0) return [];
    return unlessAccepted(reading, 'separate-networks', program.name, {
      severity: 'warning',
      place: reading.compose.placeOf('services', program.name, 'networks'),
      message: `Docker keeps ${program.name} apart from ${apart.map(({ name }) => name).join(', ')}. On the nodes, they share one network.`,
      remedy: 'Make sure that those with data ask for a password.',
    });
  });

const external: Find = ({ programs }, reading) =>
  [...new Set(programs.flatMap(networksOf))]
    .filter((network) => isSet(settingsOf(network, reading).external))
    .flatMap((network) =>
      unlessAccepted(reading, 'external-network', network, {
        severity: 'warning',
        place: reading.compose.placeOf('networks', network, 'external'),
        message: `The network ${network} is external, but on the nodes the stack finds no container of another project by its name.`,
        remedy: 'If it needs one, such as a database, add that service to this compose.yaml.',
        otherwise: 'If the network was only for a proxy',
      }),
    );

/** The host of a URL, HOST:PORT, or the whole value of a variable for a host. */
const hostsIn = (variable: string, value: string): readonly string[] => [
  ...[...value.matchAll(/(?:\/\/|@)([\w.-]+)|(?:^|[\s,=])([\w.-]+):\d/g)].map(([, one, other]) => one ?? other ?? ''),
  ...(/HOST|SERVER|ADDR/i.test(variable) ? [value] : []),
];

const leftOut: Find = ({ programs }, reading) =>
  reading.wishes.without.flatMap((gone) => {
    const { container_name, hostname } = reading.compose.services.get(gone) ?? {};
    const isGone = (host: string): boolean => [gone, container_name, hostname].includes(host);
    return programs.flatMap(({ name, fields, environment }) => {
      const variables = Object.entries(environment).filter((pair) => hostsIn(...pair).some(isGone));
      const waits = Object.hasOwn(fieldsOf(fields.depends_on), gone);
      const uses = [...(waits ? ['depends_on'] : []), ...variables.map(([variable]) => variable)];
      if (uses.length === 0) return [];
      return unlessAccepted(reading, 'left-out', gone, {
        severity: 'warning',
        place: reading.compose.placeOf('services', name, waits ? 'depends_on' : 'environment'),
        message: `${name} names ${gone} in ${uses.join(', ')}, but without: leaves ${gone} out.`,
        remedy: `Switch that part off in the settings of ${name}, or take ${gone} out of without:`,
      });
    });
  });
