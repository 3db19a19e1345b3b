/**
 * `valkey: yes`: programs find Valkey, or Redis on Debian 12, at localhost:6379 of every node. The server of the node with the address accepts writes, and the
 * others copy it. The address agent has them change places: see valkey.py. Sentinel would be a second vote, which may choose another node than the cluster.
 */
import { programText } from '../../command/program-text.ts';
import type { ClusterConfig, NodeConfig, ServiceConfig } from '../../config/cluster-config.ts';
import type { Rule } from '../../config/draft.ts';
import { isYes } from '../../config/schema/fields.ts';
import { valueAt } from '../../config/yaml-path.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import type { Element, FileElement } from '../../plan/element.ts';
import { visitorsWaitProgram } from '../address/hold-visitors.ts';
import { waitProgram } from '../database/postgresql/configuration.ts';
import type { Subject } from '../subject.ts';
import { valkeyInUse } from './checks.ts';

const valkeyProgram = '/usr/local/lib/relais/valkey';
const linkFile = '/etc/relais/valkey-link.conf';

/** The port at which a node lets the others in. The next ones, on each node, are those of the first, second, … node. */
const valkeyPort = 21_991;

/** They differ between releases of Debian. Only one of them is installed. */
const servers = [
  { unit: 'valkey-server.service', program: '/usr/bin/valkey-server', file: '/etc/valkey/valkey.conf' },
  { unit: 'redis-server.service', program: '/usr/bin/redis-server', file: '/etc/redis/redis.conf' },
] as const;

const valkeyService = ({ services }: Pick<ClusterConfig, 'services'>): ServiceConfig | undefined =>
  services.find((service) => service.valkey !== undefined);

const addressesOf = ({ address, links }: Pick<NodeConfig, 'address' | 'links'>): readonly string[] => [
  ...new Set([address, ...links]),
];

const portOf = ({ nodes }: Pick<ClusterConfig, 'nodes'>, node: NodeConfig): number =>
  valkeyPort + 1 + nodes.findIndex(({ name }) => name === node.name);

/** Programs of all services use the same server, so two of them can't follow two addresses. */
const onlyOne: Rule = ({ services }, yaml) => {
  const [first, ...others] = services.filter(({ path }) => isYes(valueAt(yaml.value, [...path, 'valkey'])));
  return others.map(({ path }) =>
    fault('config/two-valkeys', {
      place: yaml.keyPlace([...path, 'valkey']),
      message: `The service ${first?.name} has valkey: yes already. There is one Valkey, for the programs of all services.`,
      remedy: 'Delete this line: this service finds the same Valkey at localhost:6379.',
    }),
  );
};

/**
 * The options follow those of the file, so they win. It starts as a copy of nobody: valkey.py compares the data of all nodes before it accepts writes. Otherwise a
 * server that has lost its data would have the others delete theirs.
 */
const dropIn = ({ program, file }: (typeof servers)[number], announcedPort: number): string =>
  `# Made by relais: the cluster decides which node accepts writes. See docs/sessions.md
[Unit]
Before=pacemaker.service

[Service]
ExecStart=
ExecStart=${program} ${file} --supervised systemd --daemonize no --bind 127.0.0.1 127.0.0.2 -::1 --port 6379 --appendonly yes \\
  --replicaof 127.0.0.1 1 --replica-announce-ip 127.0.0.1 --replica-announce-port ${announcedPort} --repl-diskless-sync-delay 0 \\
  --repl-timeout 10 --repl-ping-replica-period 2 --repl-backlog-size 16mb
Restart=always
RestartSec=1
`;

/** stunnel(8): encrypted, and only for who has the key of the nodes. */
const linkText = (config: ClusterConfig, node: NodeConfig): string => {
  const others = config.nodes.filter(({ name }) => name !== node.name);
  return `; Made by relais: connects to Valkey on the other nodes.
foreground = yes
pid =
syslog = no
debug = 4
setuid = stunnel4
setgid = stunnel4
cert = /etc/relais/node-key/node.pem
key = /etc/relais/node-key/node.key
CAfile = /etc/relais/node-key/node.pem
requireCert = yes
verifyPeer = yes
TIMEOUTconnect = 2
TIMEOUTclose = 0
socket = l:TCP_NODELAY=1
socket = r:TCP_NODELAY=1

[in]
accept = ${node.address.includes(':') ? '::' : '0.0.0.0'}:${valkeyPort}
connect = 127.0.0.2:6379
${others
  .map(
    (other) => `
[${other.name}]
client = yes
accept = 127.0.0.1:${portOf(config, other)}
failover = prio
${addressesOf(other)
  .map((address) => `connect = ${address}:${valkeyPort}\n`)
  .join('')}`,
  )
  .join('')}`;
};

const linkUnit = (config: ClusterConfig): string => `# Made by relais: see docs/sessions.md
[Unit]
Description=Connects to Valkey on the other nodes
After=network-online.target
Wants=network-online.target
Before=pacemaker.service
StartLimitIntervalSec=0

[Service]
ExecStart=/usr/bin/stunnel4 ${linkFile}
Restart=always
RestartSec=1
NoNewPrivileges=yes
ProtectSystem=strict
ProtectHome=yes
PrivateTmp=yes
IPAddressDeny=any
IPAddressAllow=localhost ${[...new Set(config.nodes.flatMap(addressesOf))].join(' ')}

[Install]
WantedBy=multi-user.target
`;

const watchUnit = `# Made by relais: see docs/sessions.md
[Unit]
Description=Has Valkey accept writes on the node with the address, and copy them to the others
After=relais-valkey-link.service valkey-server.service redis-server.service
Before=pacemaker.service
StartLimitIntervalSec=0

[Service]
ExecStart=${valkeyProgram} watch
Restart=always
RestartSec=1
RuntimeDirectory=relais-valkey
RuntimeDirectoryPreserve=yes

[Install]
WantedBy=multi-user.target
`;

const program = [
  programText(import.meta.url, './valkey.py'),
  programText(import.meta.url, './take-over.py'),
  programText(import.meta.url, './watch.py'),
].join('\n\n');

const elements = (config: ClusterConfig, node: NodeConfig): readonly Element[] => {
  const service = valkeyService(config);
  const origin = service?.valkey;
  if (service === undefined || origin === undefined) return [];
  const file = (path: string, content: string, mode = 0o644): FileElement => {
    return { kind: 'file', node: node.name, path, content, mode, owner: 'root:root', of: 'systemd', origin };
  };
  const unit = (name: string): Element => {
    return { kind: 'unit', node: node.name, unit: name, enabled: true, active: true, origin };
  };
  const settings = {
    own: node.name,
    address: service.address.ip,
    ports: Object.fromEntries(config.nodes.map((each) => [each.name, portOf(config, each)])),
  };
  return [
    file(valkeyProgram, program, 0o755),
    file(waitProgram, visitorsWaitProgram, 0o755),
    file('/etc/relais/valkey.json', `${JSON.stringify(settings, undefined, 2)}\n`),
    file(linkFile, linkText(config, node)),
    file('/etc/systemd/system/relais-valkey-link.service', linkUnit(config)),
    file('/etc/systemd/system/relais-valkey.service', watchUnit),
    ...servers.flatMap((server) => [
      file(`/etc/systemd/system/${server.unit}.d/relais.conf`, dropIn(server, portOf(config, node))),
      { ...unit(server.unit), only: 'where installed' } as Element,
    ]),
    unit('relais-valkey-link.service'),
    unit('relais-valkey.service'),
  ];
};

export const valkey: Subject = {
  name: 'valkey',
  rules: [onlyOne],
  packages: (config) =>
    valkeyService(config) === undefined ? [] : ['valkey-server|redis-server', 'stunnel4', 'python3'],
  elements,
  openings: (config, node) =>
    valkeyService(config) === undefined
      ? []
      : [
          {
            protocol: 'tcp',
            ports: String(valkeyPort),
            from: config.nodes.filter(({ name }) => name !== node.name).flatMap(addressesOf),
          },
        ],
  checks: [valkeyInUse],
  kept: [
    {
      patterns: ['/var/lib/valkey/*.kept-*', '/var/lib/redis/*.kept-*'],
      code: 'status/valkey-kept',
      what: 'data of Valkey that no other node has',
      remedy: (path) => `${valkeyProgram} kept ${path} keys "*"`,
    },
  ],
};
