/** Rules about systemd units: some must not be managed by a cluster, and some programs must not run on two nodes at once. */
import type { Risk } from '../../../config/accept.ts';
import type { ClusterConfig } from '../../../config/cluster-config.ts';
import type { Rule } from '../../../config/draft.ts';
import { isLocalUrl, isProxyTo, localEndpoint, portOf } from '../../../config/local-url.ts';
import { isYes } from '../../../config/schema/fields.ts';
import { valueAt, type YamlPath } from '../../../config/yaml-path.ts';
import { type Diagnostic, fault, warning } from '../../../diagnostic/diagnostic.ts';
import { joinNames } from '../../../plan/impact/impact.ts';

/** Units that the login, the network or the cluster needs. If they stopped with a service, the node would be lost. */
const ofSystem =
  /^(sshd?|dropbear|dbus(-broker)?|systemd-.*|networking|NetworkManager|network-manager|ifup@.*|getty@.*|serial-getty@.*|user@.*|polkit|pacemaker|pacemaker_remote|corosync(-qdevice|-qnetd)?|pcsd|sbd|nftables|netfilter-persistent|firewalld|ufw|chrony|ntp(sec)?|openntpd|relais-.*)$/;

const unitsOfSystem: Rule = (draft, yaml) =>
  unitsOf(draft, yaml).flatMap(({ unit, at }) =>
    ofSystem.test(unit)
      ? [
          fault('config/unit-of-system', {
            place: yaml.valuePlace(at),
            message: `The login, the network or the cluster of a node needs ${unit}, but the cluster would stop it together with the service.`,
            remedy: 'Use the program for your visitors. If only the address must move, remove unit.',
          }),
        ]
      : [],
  );

const databases: readonly (readonly [RegExp, string])[] = [
  [/^(mariadb|mysqld?)(@.*)?$/, 'MariaDB'],
  [/^postgresql(@.*)?$/, 'PostgreSQL'],
  [/^(mongod|mongodb)$/, 'MongoDB'],
  [/^slapd$/, 'OpenLDAP'],
  [/^influxdb$/, 'InfluxDB'],
];

/** The admin who has set up replication accepts it. */
export const databasesApart = ({ nodes, services, backends }: ClusterConfig): readonly Risk[] =>
  [...services, ...backends].flatMap(({ server }) => {
    const unit = server?.unit?.replace(/\.service$/, '') ?? '';
    const title = databases.find(([name]) => name.test(unit))?.[1];
    if (server === undefined || title === undefined || server.once || nodes.length < 2) return [];
    return {
      ...{ name: `databases-apart:${unit}` as const, code: 'config/databases-apart', place: server.place },
      message: `${title} runs on every node, but each node has its own data. New data is only on one node, unless there is replication.`,
      remedy: /MariaDB|PostgreSQL/.test(title)
        ? `Remove this unit, and let relais replicate it. Write next to address: database: ${title.toLowerCase()}`
        : 'Keep the data on one machine that all nodes reach, or set up replication between the nodes.',
    };
  });

interface Unit {
  readonly unit: string;
  readonly at: YamlPath;
  readonly once: boolean;
  readonly role: 'service' | 'worker';
}

/** Returns the units that the file names. */
export const unitsOf = (
  { services, isSound }: Pick<Parameters<Rule>[0], 'services' | 'isSound'>,
  yaml: Parameters<Rule>[1],
): readonly Unit[] =>
  services.flatMap(({ path }) => {
    const named = (at: YamlPath, role: Unit['role'], once: boolean): readonly Unit[] => {
      const name = valueAt(yaml.value, at);
      return typeof name === 'string' && isSound(at) ? [{ unit: name.replace(/\.service$/, ''), at, once, role }] : [];
    };
    const isSet = (...at: YamlPath): boolean => isYes(valueAt(yaml.value, [...path, ...at]));
    return [
      ...named([...path, 'unit'], 'service', isSet('once')),
      ...named([...path, 'unit', 'name'], 'service', isSet('once')),
      ...Object.keys(valueAt(yaml.value, [...path, 'workers']) ?? {}).flatMap((name) =>
        named([...path, 'workers', name, 'unit'], 'worker', !isSet('workers', name, 'everywhere')),
      ),
    ];
  });

/** The address moves away from a failed program only if relais knows the program's port. */
const programsKnown: Rule = ({ services, isSound }, yaml) => {
  const fieldOf = (path: YamlPath, ...more: YamlPath): unknown => valueAt(yaml.value, [...path, ...more]);
  const silent = services.filter(
    ({ path }) =>
      isSound(path) &&
      ['address', 'expect', 'ports'].every((field) => fieldOf(path, field) === undefined) &&
      fieldOf(path, 'unit') !== undefined,
  );
  const known = services.flatMap(({ path }) => {
    const expected = fieldOf(path, 'expect', 'url') ?? fieldOf(path, 'expect');
    const ports = fieldOf(path, 'ports');
    return [
      ...(typeof expected === 'string' ? [portOf(expected)] : []),
      ...(Array.isArray(ports) ? ports.map((port) => String(port)) : []),
    ];
  });
  const [program] = silent;
  if (program === undefined) return [];
  return services.flatMap(({ sites }) =>
    sites.flatMap(({ name, path }): readonly Diagnostic[] => {
      const proxy = fieldOf(path, 'proxy');
      if (!isLocalUrl(proxy) || known.includes(portOf(proxy))) return [];
      return [
        warning('config/program-unknown', {
          place: yaml.valuePlace([...path, 'proxy']),
          message: `${name} leads to ${proxy}, but relais does not know which unit of the file answers there. If it fails on a node, visitors would not be moved to another one.`,
          remedy: `If it is ${program.name}, add this to it: expect: ${proxy}`,
        }),
      ];
    }),
  );
};

/** Without an address, `once: yes` means: with the address of the site in front. */
const onceHasSite: Rule = ({ services, isSound }, yaml) => {
  const fieldOf = (path: YamlPath, ...more: YamlPath): unknown => valueAt(yaml.value, [...path, ...more]);
  const units = unitsOf({ services, isSound }, yaml).filter(({ role }) => role === 'service');
  return services.flatMap(({ name, path }): readonly Diagnostic[] => {
    const own = units.find(({ at }) => at[1] === name);
    if (!isSound(path) || own?.once !== true || fieldOf(path, 'address') !== undefined) return [];
    const refuse = (message: string, remedy: string) => [
      fault('config/once-without-site', { place: yaml.keyPlace([...path, 'once']), message, remedy }),
    ];
    const expected = fieldOf(path, 'expect', 'url') ?? fieldOf(path, 'expect');
    const endpoint = localEndpoint(expected);
    if (endpoint === undefined)
      return refuse(
        `${name} has no address, so it has to be behind a site. For that, relais needs its port at 127.0.0.1.`,
        `Write its URL next to once, such as expect: http://127.0.0.1:${portOf(String(expected)) || 3000}/ and the same URL as proxy: of a site. Or give it its own address: address: 192.168.78.139/24`,
      );
    const fronts = services.filter(({ sites }) =>
      sites.some((site) => isProxyTo(fieldOf(site.path, 'proxy'), expected)),
    );
    if (fronts.length === 0)
      return refuse(
        `${name} runs only with an address, but it has none, and no site has it as its proxy.`,
        `Add a site for it: ${name}.example.org: { proxy: http://${endpoint} }. Or give it its own address: address: 192.168.78.139/24`,
      );
    if (fronts.length > 1)
      return refuse(
        `${name} runs on one node, but it has sites at the addresses of ${joinNames(fronts.map((each) => each.name))}, which may be on different nodes.`,
        `Write all its sites under ${fronts[0]?.name}.`,
      );
    const other = units.find(({ unit, at }) => unit === own.unit && at[1] !== name);
    return other === undefined
      ? []
      : refuse(
          `${name} and ${String(other.at[1])} have the same unit, but with “once” and no address it can belong to only one of them.`,
          `Remove ${String(other.at[1])}, or give the program its own address and name its ports: ports: [8069, 8072]`,
        );
  });
};

export const unitRules: readonly Rule[] = [unitsOfSystem, programsKnown, onceHasSite];
