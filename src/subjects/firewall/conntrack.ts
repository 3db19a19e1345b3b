/** Enlarges the conntrack table where relais turns tracking on: the NAT of two places and of containers. Its firewall rules track nothing. */
import { programText } from '../../command/program-text.ts';
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import { serviceWithDoor } from '../../config/door.ts';
import type { Element } from '../../plan/element.ts';

export const conntrackUnit = 'relais-conntrack.service';

const program = '/usr/local/lib/relais/conntrack';

/** A file in sysctl.d would lower a higher value. Units start after systemd-sysctl, so this one sees the admin's. */
const unitText = `# Made by relais. See docs/safety.md
[Unit]
Description=Enlarges the table of tracked connections
Before=relais-door.service pacemaker.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=${program}

[Install]
WantedBy=multi-user.target
`;

export const tracksConnections = (config: ClusterConfig): boolean =>
  serviceWithDoor(config) !== undefined ||
  [...config.services, ...config.backends].some(({ server }) => server?.compose !== undefined);

const text = programText(import.meta.url, './conntrack.sh');

export const conntrackElements = (config: ClusterConfig, { name: node }: NodeConfig): readonly Element[] => {
  if (!tracksConnections(config)) return [];
  const file = { kind: 'file', node, owner: 'root:root', of: 'systemd', origin: config.place } as const;
  return [
    { ...file, path: `/etc/systemd/system/${conntrackUnit}`, content: unitText, mode: 0o644 },
    { ...file, path: program, content: text, mode: 0o755 },
    { kind: 'unit', node, unit: conntrackUnit, enabled: true, active: true, origin: config.place },
  ];
};
