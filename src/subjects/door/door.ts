/** Two nodes without a common network: visitors come to either one, and reach the one that serves. src/node/relais/ingress/__init__.py says how. */
import { command, script, withTimeout } from '../../command/command.ts';
import { entryPoint } from '../../command/node-package.ts';
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import { delegationOf } from '../../config/dns-records.ts';
import { serviceWithDoor, servingPort, tunnelPort, visitedAt } from '../../config/door.ts';
import type { Element, Opening, UnitElement } from '../../plan/element.ts';
import { assistants, emptyInventory, leaveCommand, type Standalone } from '../lifecycle.ts';
import type { ControllerContent } from '../service-kind.ts';
import type { Subject } from '../subject.ts';
import { distances, doorsOfNodes } from './checks.ts';
import { dnsRecords } from './dns-check.ts';
import { endOfNameServers, nameServerFiles, nameUnits, plainNameServer } from './name-servers.ts';
import { doorRules } from './rules.ts';
import { doorProgram, otherNode, settingsFile, settingsOf } from './settings.ts';
import { status } from './status.ts';

const [doorUnit, watchUnit, servingUnit] = [
  'relais-door.service',
  'relais-door-watch.service',
  'relais-serving.service',
];

/** It has no process, so nothing restarts it. The watch may restart at any time. */
const doorUnitText = `# Made by relais. See docs/two-places.md
[Unit]
Description=Passes visitors on to the node that serves
After=network.target
Before=corosync.service pacemaker.service mariadb.service patroni.service apache2.service nginx.service haproxy.service
Wants=${watchUnit}

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=${doorProgram} up
ExecStop=${doorProgram} down

[Install]
WantedBy=multi-user.target
`;

const watchUnitText = `# Made by relais. See docs/two-places.md
[Unit]
Description=Restores the rules that pass visitors on
Requisite=${doorUnit}
PartOf=${doorUnit}
After=${doorUnit}
StartLimitIntervalSec=0

[Service]
Type=exec
ExecStart=${doorProgram} watch
Restart=always
Nice=-10

[Install]
WantedBy=multi-user.target
`;

const servingUnitText = `# Made by relais. See docs/two-places.md
[Unit]
Description=Tells a load balancer whether this node serves
StartLimitIntervalSec=0

[Service]
Type=exec
ExecStart=/usr/local/lib/relais/serving ${servingPort}
Restart=always
RestartSec=1
DynamicUser=yes
TasksMax=200

[Install]
WantedBy=multi-user.target
`;

const elements = (config: ClusterConfig, node: NodeConfig, content: ControllerContent): readonly Element[] => {
  const service = serviceWithDoor(config);
  if (service === undefined) return [];
  const about = { node: node.name, origin: service.address.place };
  const settings = settingsOf(config, node, service, content);
  const delegation = delegationOf(config);
  const families = settings.families.map(({ number }) => number);
  // A unit's file comes before its program, because an apply removes them in this order.
  const texts = {
    [`/etc/systemd/system/${doorUnit}`]: doorUnitText,
    [`/etc/systemd/system/${watchUnit}`]: watchUnitText,
    ...(delegation === undefined
      ? {
          [`/etc/systemd/system/${servingUnit}`]: servingUnitText,
          '/usr/local/lib/relais/serving': entryPoint('ingress.serving'),
        }
      : nameServerFiles(config, node, delegation, families)),
    [doorProgram]: entryPoint('ingress.commands'),
    // A newer program reads older settings, but not the other way round.
    [settingsFile]: `${JSON.stringify(settings, undefined, 2)}\n`,
  };
  const unit = (name: string): UnitElement => ({ ...about, kind: 'unit', unit: name, enabled: true, active: true });
  return [
    ...Object.entries(texts).map(([path, text]): Element => {
      const mode = text.startsWith('#!') ? 0o755 : 0o644;
      return { ...about, kind: 'file', path, content: text, mode, owner: 'root:root', of: 'systemd' };
    }),
    { ...unit(doorUnit), start: 'before databases' },
    ...[watchUnit, ...(delegation === undefined ? [servingUnit] : Object.values(nameUnits))].map(unit),
  ];
};

const openings = (config: ClusterConfig, node: NodeConfig): readonly Opening[] => {
  const door = serviceWithDoor(config)?.door;
  if (door === undefined) return [];
  const forAll = (protocol: Opening['protocol'], port: number): Opening => ({ protocol, ports: `${port}`, from: [] });
  return [
    { protocol: 'udp', ports: String(tunnelPort), from: [otherNode(config, node).address] },
    ...(door.name === undefined ? [forAll('tcp', servingPort)] : [forAll('udp', 53), forAll('tcp', 53)]),
  ];
};

const awaitBrowsers = withTimeout(script('[ ! -x "$1" ] || "$1" await-browsers', doorProgram), 120_000);

const ifDoor = <T>(config: ClusterConfig, ...values: readonly T[]): readonly T[] =>
  serviceWithDoor(config) === undefined ? [] : values;

const hasName = (config: ClusterConfig): boolean => delegationOf(config) !== undefined;

const standalone: Standalone = {
  summary: 'the kept node answers for the name, until you replace the delegation by its address',
  parts: (config) =>
    config.services.flatMap(({ address }) => (address.door ? `visitors at ${visitedAt(address)}` : [])),
  stays: (config) => {
    const name = delegationOf(config)?.name;
    return name === undefined
      ? []
      : [`nsd.service, which answers for ${name}. Replace its NS records by this node’s address, then disable it`];
  },
  ends: (config) => ifDoor(config, 'the other node’s address for visitors, after 75 s. Remove it from DNS and fronts'),
  files: (config) => (hasName(config) ? plainNameServer : []),
  afterFiles: (config) =>
    hasName(config) ? [leaveCommand('name server', command('systemctl', '--quiet', 'enable', '--now', 'nsd'))] : [],
  onOthers: (config) =>
    ifDoor(
      config,
      leaveCommand('browsers', awaitBrowsers, 120_000),
      leaveCommand('door', script('! systemctl --quiet is-active "$1" || systemctl stop "$1"', doorUnit)),
    ),
};

export const door: Subject = {
  name: 'door',
  title: '[two places](two-places.md)',
  rules: [doorRules],
  packages: (config) => [
    ...ifDoor(config, 'conntrack', 'nftables', 'python3', 'wireguard-go', 'wireguard-tools'),
    ...(hasName(config) ? ['nsd'] : []),
  ],
  elements,
  openings,
  proofs: endOfNameServers,
  checks: [doorsOfNodes, distances, dnsRecords],
  inventory: (config) => ({
    ...emptyInventory,
    units: ifDoor(config, ...assistants(doorUnit, watchUnit, hasName(config) ? 'relais-name*' : servingUnit)),
    // Far apart, two nodes that write at once get deadlocks. So requests end here before the other node accepts any.
    parts: config.services
      .filter(({ address }) => address.door !== undefined)
      .map(({ name }) => ({
        service: name,
        name: 'public address',
        role: 'route',
        commands: { release: [doorProgram, 'close'] },
      })),
  }),
  beforeMove: 'nothing',
  beforeReboot: (config) => ifDoor(config, { title: 'wait until browsers use the other node', command: awaitBrowsers }),
  newKeys: 'nothing',
  standalone,
  status,
};
