/**
 * `valkey: yes`: programs find Valkey, or Redis on Debian 12, at localhost:6379 of every node. The server of the node with the address accepts writes, and the
 * others copy it. The hand-over has them change places: see src/node/relais/valkey/. Sentinel would be a second vote, which may choose
 * another node than the cluster.
 */

import { entryPoint } from '../../command/node-package.ts';
import { runPaths } from '../../command/run-paths.ts';
import { addressId } from '../../config/address-id.ts';
import type { ClusterConfig, NodeConfig, ServiceConfig } from '../../config/cluster-config.ts';
import type { Rule } from '../../config/draft.ts';
import { isYes } from '../../config/schema/fields.ts';
import { valueAt } from '../../config/yaml-path.ts';
import type { ValkeySettings } from '../../contracts/valkey.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import type { Constraint } from '../../formats/cib/model/constraints.ts';
import type { Element, FileElement } from '../../plan/element.ts';
import { ruledLocation } from '../address/address-resource.ts';
import { assistants, emptyInventory, type Inventory, type Standalone, type Unit } from '../lifecycle.ts';
import { plainText } from '../plain-server.ts';
import type { Subject } from '../subject.ts';
import { beforeMove } from './before-move.ts';
import { valkeyCommands, valkeyInUse } from './checks.ts';
import { addressesOf, copyOptions, linkFile, linkText, linkUnit, portOf, stopLine, valkeyPort } from './link.ts';
import {
  plainFilesOfStack,
  stackElements,
  stackInventory,
  stacksData,
  stackValkeysOf,
  valkeyPart,
} from './of-stacks.ts';
import { status } from './status.ts';
import { valkeyProgram } from './valkey-fact.ts';

/** They differ between releases of Debian. Only one of them is installed. */
const servers = [
  { unit: 'valkey-server.service', program: '/usr/bin/valkey-server', file: '/etc/valkey/valkey.conf' },
  { unit: 'redis-server.service', program: '/usr/bin/redis-server', file: '/etc/redis/redis.conf' },
] as const;

const valkeyService = ({ services }: Pick<ClusterConfig, 'services'>): ServiceConfig | undefined =>
  services.find((service) => service.valkey !== undefined);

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
 * The options follow those of the file, so they win. It starts as a copy of nobody: roles.py compares the data of all nodes before it accepts writes. Otherwise a
 * server that has lost its data would have the others delete theirs.
 * `+` runs a command as root, and `-` starts the server even if that fails: systemd.service(5).
 */
const dropIn = ({ program, file }: (typeof servers)[number], announcedPort: number): string =>
  `# Made by relais: the cluster decides which node accepts writes. See docs/sessions.md
[Unit]
Before=pacemaker.service
StartLimitIntervalSec=0

[Service]
ExecStartPre=-+${valkeyProgram} repair
ExecStartPost=-+/bin/rm -f ${runPaths.valkey}/starting
ExecStart=
ExecStart=${program} ${file} --supervised systemd --daemonize no --bind 127.0.0.1 127.0.0.2 -::1 --port 6379 --appendonly yes \\
  --replicaof 127.0.0.1 1 --replica-announce-ip 127.0.0.1 --replica-announce-port ${announcedPort} \\
  ${copyOptions}
${stopLine}
Restart=always
RestartSec=1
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

const elements = (config: ClusterConfig, node: NodeConfig): readonly Element[] => {
  const service = valkeyService(config);
  const ofStacks = stackValkeysOf(config);
  const origin = service?.valkey ?? ofStacks[0]?.place;
  if (origin === undefined) return [];
  const file = (path: string, content: string, mode = 0o644): FileElement => {
    return { kind: 'file', node: node.name, path, content, mode, owner: 'root:root', of: 'systemd', origin };
  };
  const unit = (name: string): Element => {
    return { kind: 'unit', node: node.name, unit: name, enabled: true, active: true, origin };
  };
  const common = [
    file(valkeyProgram, entryPoint('valkey.program'), 0o755),
    ...ofStacks.flatMap((each) => stackElements(each, config, node)),
  ];
  if (service === undefined) return common;
  const settings: ValkeySettings = {
    own: node.name,
    address: service.address.ip,
    ports: Object.fromEntries(config.nodes.map((each) => [each.name, portOf(config, each)])),
  };
  return [
    ...common,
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

/**
 * Higher than any preference, and lower than the score of a web server that answers, because some pages may not need Valkey. It is a bonus: if Valkey is dead on
 * all nodes, the address stays.
 */
const readyScore = '500';

/** watch.py sets the node attribute to 1 where the server runs and has the current data. */
const constraints = (config: ClusterConfig): readonly Constraint[] => {
  const service = valkeyService(config);
  if (service === undefined) return [];
  const address = addressId(service);
  return [ruledLocation(`${address}-where-valkey-has-the-data`, address, readyScore, { 'valkey-ready': '1' })];
};

const keptIn = (name: string): readonly string[] => [
  `/var/lib/valkey/${name}`,
  `/var/lib/redis/${name}`,
  `${stacksData}/*/${name}`,
];
const openKept = (path: string): string => `${valkeyProgram} kept ${path} keys "*"`;

/** relais.conf comes later in the alphabet, so it counts until it is deleted. Debian's own settings would save the data only once an hour. */
const plainDropIn = ({ program, file }: (typeof servers)[number]): string =>
  `# Set up by relais, which has left. Change it as you like.
[Service]
ExecStart=
ExecStart=${program} ${file} --supervised systemd --daemonize no --bind 127.0.0.1 127.0.0.2 -::1 --port 6379 --appendonly yes
`;

const titlesOf = (config: ClusterConfig): readonly string[] => [
  ...(valkeyService(config) === undefined ? [] : ['Valkey']),
  ...stackValkeysOf(config).map(({ name }) => `the Valkey of ${name}`),
];

const standalone: Standalone = {
  summary: 'a single server with all its data',
  parts: titlesOf,
  stays: (config) => titlesOf(config).map((title) => `${title} with all its data, as a single server`),
  files: (config) => [
    ...(valkeyService(config) === undefined ? [] : servers).map((server) =>
      plainText(`/etc/systemd/system/${server.unit}.d/append-only.conf`, plainDropIn(server)),
    ),
    ...stackValkeysOf(config).flatMap(plainFilesOfStack),
  ],
};

const inventory = (config: ClusterConfig): Inventory => {
  const service = valkeyService(config);
  const ofStacks = stackInventory(stackValkeysOf(config));
  if (service === undefined) return { ...emptyInventory, ...ofStacks };
  const units = [
    ...servers.map(({ unit }): Unit => ({ name: unit, role: 'stores' })),
    ...assistants('relais-valkey.service', 'relais-valkey-link.service'),
  ];
  const data = ['/var/lib/valkey', '/var/lib/redis'].map(
    (path) => ({ what: 'its data', path, kind: 'if there' }) as const,
  );
  const log = { of: `${service.name}:valkey`, units: units.map(({ name }) => name), identifiers: [], files: [] };
  return {
    ...emptyInventory,
    data: [...data, ...ofStacks.data],
    units: [...units, ...ofStacks.units],
    logs: [log, ...ofStacks.logs],
    parts: [valkeyPart(service), ...ofStacks.parts],
  };
};

export const valkey: Subject = {
  name: 'valkey',
  title: '[`valkey:`](sessions.md)',
  rules: [onlyOne],
  packages: (config) =>
    titlesOf(config).length === 0 ? [] : ['valkey-server|redis-server', 'stunnel4', 'python3', 'python3-hiredis'],
  elements,
  constraints,
  openings: (config, node) =>
    [
      ...(valkeyService(config) === undefined ? [] : [valkeyPort]),
      ...stackValkeysOf(config).map(({ linkPort }) => linkPort),
    ].map((port) => ({
      protocol: 'tcp',
      ports: String(port),
      from: config.nodes.filter(({ name }) => name !== node.name).flatMap(addressesOf),
    })),
  checks: [valkeyInUse, valkeyCommands],
  kept: [
    // A power cut may cost these, so they are only a note.
    {
      patterns: keptIn('last-seconds.*.kept-*'),
      code: 'status/valkey-kept',
      what: 'what Valkey got in its last seconds before a failure',
      remedy: openKept,
      isNote: true,
    },
    {
      patterns: [...keptIn('unreadable.aof.kept-*'), ...keptIn('appendonlydir.kept-*')],
      code: 'status/valkey-kept',
      what: 'damaged data of Valkey, which started without them',
      remedy: (path) => `${valkeyProgram} kept ${path}`,
    },
    {
      patterns: keptIn('*.kept-*'),
      code: 'status/valkey-kept',
      what: 'data of Valkey that no other node has',
      remedy: openKept,
    },
  ],
  inventory,
  beforeMove,
  newKeys: 'nothing',
  standalone,
  status,
};
