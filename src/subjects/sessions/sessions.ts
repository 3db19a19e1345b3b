/**
 * PHP's sessions are on every node, so that visitors stay logged in wherever they are served. The session files themselves are copied, for these reasons:
 * with `session.save_handler = redis`, programs that set another folder for their sessions have none at all, and each page ends with an error while
 * the server on its node is only a copy. Files need no setting of PHP.
 */
import { entryPoint } from '../../command/node-package.ts';
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import type { SessionsSettings } from '../../contracts/sessions.ts';
import type { Element, FileElement } from '../../plan/element.ts';
import { assistants, emptyInventory } from '../lifecycle.ts';
import type { Subject } from '../subject.ts';
import { beforeMove } from './before-move.ts';
import { phpPlace } from './php-place.ts';
import { sessionsFolder as folder, sessionsPort, sessionsUnit } from './session-names.ts';
import { status } from './status.ts';

const program = '/usr/local/lib/relais/sessions';

const addressesOf = ({ address, links }: Pick<NodeConfig, 'address' | 'links'>): readonly string[] => [
  ...new Set([address, ...links]),
];

const othersOf = ({ nodes }: ClusterConfig, { name }: NodeConfig): readonly NodeConfig[] =>
  nodes.filter((node) => node.name !== name);

const settingsOf = (config: ClusterConfig, node: NodeConfig): string => {
  const nodes = Object.fromEntries(othersOf(config, node).map((other) => [other.name, addressesOf(other)]));
  const addresses = config.services.map(({ address }) => address.ip);
  const settings: SessionsSettings = { folder, port: sessionsPort, nodes, addresses };
  return `${JSON.stringify(settings, undefined, 2)}\n`;
};

/** It stops after Pacemaker: until the address has left, visitors change their sessions. */
const unitText = (
  config: ClusterConfig,
): string => `# Made by relais: copies PHP's sessions to the other nodes. See docs/sessions.md
[Unit]
Description=Copies PHP's sessions to the other nodes
After=network-online.target
Before=pacemaker.service
Wants=network-online.target
StartLimitIntervalSec=0

[Service]
ExecStart=${program}
Restart=always
RestartSec=1
# A visitor's next page may come from the other node.
Nice=-10
RuntimeDirectory=relais-sessions
# The names of removed sessions.
StateDirectory=relais/sessions
StateDirectoryMode=0700
CapabilityBoundingSet=CAP_CHOWN CAP_DAC_OVERRIDE CAP_FOWNER
NoNewPrivileges=yes
ProtectSystem=strict
ReadWritePaths=${folder}
ProtectHome=yes
PrivateTmp=yes
IPAddressDeny=any
IPAddressAllow=localhost ${[...new Set(config.nodes.flatMap(addressesOf))].join(' ')}

[Install]
WantedBy=multi-user.target
`;

export const sessions: Subject = {
  name: 'sessions',
  title: '[PHP’s sessions](sessions.md)',
  packages: (config) => (phpPlace(config) === undefined ? [] : ['python3']),
  elements: (config, node): readonly Element[] => {
    const origin = phpPlace(config);
    if (origin === undefined) return [];
    const file = (path: string, content: string, mode = 0o644): FileElement => {
      return { kind: 'file', node: node.name, path, content, mode, owner: 'root:root', of: 'systemd', origin };
    };
    return [
      file(program, entryPoint('sessions.service'), 0o755),
      file('/etc/relais/sessions.json', settingsOf(config, node)),
      file(`/etc/systemd/system/${sessionsUnit}`, unitText(config)),
      { kind: 'unit', node: node.name, unit: sessionsUnit, enabled: true, active: true, origin },
    ];
  },
  openings: (config, node) =>
    phpPlace(config) === undefined
      ? []
      : [{ protocol: 'tcp', ports: String(sessionsPort), from: othersOf(config, node).flatMap(addressesOf) }],
  inventory: (config) =>
    phpPlace(config) === undefined
      ? emptyInventory
      : {
          ...emptyInventory,
          data: [{ what: 'the sessions', path: folder, kind: 'if there' }],
          units: assistants(sessionsUnit),
        },
  beforeMove,
  newKeys: 'nothing',
  standalone: { summary: 'visitors stay logged in', parts: () => [] },
  status,
};
