/** Rules about systemd units: some must not be managed by a cluster, and some programs must not run on two nodes at once. */
import type { Rule } from '../../../config/draft.ts';
import { isYes } from '../../../config/schema/fields.ts';
import { valueAt, type YamlPath } from '../../../config/yaml-path.ts';
import { type Diagnostic, fault, warning } from '../../../diagnostic/diagnostic.ts';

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

/** Each node would have different data. This is only a warning, because the admin may have set up replication. */
const databasesApart: Rule = (draft, yaml) =>
  draft.nodes.length < 2
    ? []
    : unitsOf(draft, yaml).flatMap(({ unit, at, once }) => {
        const title = databases.find(([name]) => name.test(unit))?.[1];
        if (title === undefined || once) return [];
        return [
          warning('config/databases-apart', {
            place: yaml.valuePlace(at),
            message: `${title} runs on every node, but each node has its own data. New data is only on one node, unless there is replication.`,
            remedy:
              'Set up replication between them first. Without it, keep the data on one machine that all nodes reach.',
          }),
        ];
      });

interface Unit {
  readonly unit: string;
  readonly at: YamlPath;
  readonly once: boolean;
  readonly role: 'service' | 'worker';
}

/** Returns the units that the file names. */
export const unitsOf = ({ services, isSound }: Parameters<Rule>[0], yaml: Parameters<Rule>[1]): readonly Unit[] =>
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
      if (typeof proxy !== 'string' || !/^https?:\/\/(localhost|127\.|\[::1\])/.test(proxy)) return [];
      if (known.includes(portOf(proxy))) return [];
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

const portOf = (url: string): string => {
  if (!URL.canParse(url)) return '';
  const { port, protocol } = new URL(url);
  return port === '' ? (protocol === 'https:' ? '443' : '80') : port;
};

export const unitRules: readonly Rule[] = [unitsOfSystem, databasesApart, programsKnown];
