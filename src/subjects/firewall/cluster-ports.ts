/** Closes the cluster's TCP ports for other machines, and those at localhost for the accounts of sites. UDP needs none: Corosync and WireGuard answer no stranger. */
import { programText } from '../../command/program-text.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { ownedSites } from '../../config/site-accounts.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';
import { parseIp, printIp } from '../../net/ip.ts';
import type { Element, FileElement, Opening } from '../../plan/element.ts';
import { sshRules } from '../ssh/rules.ts';
import { valkeyRules } from '../valkey/of-sites.ts';

export const portsUnit = 'relais-ports.service';

const [program, table] = ['/usr/local/lib/relais/close-cluster-ports', 'inet relais_ports'];

const text = programText(import.meta.url, './close-cluster-ports.bash');

const unitText = `# Made by relais. See docs/security.md
[Unit]
Description=Closes the cluster's ports for other machines
Before=corosync-qnetd.service mariadb.service patroni.service
StartLimitIntervalSec=0

[Service]
Type=notify
NotifyAccess=all
ExecStart=${program}
ExecStopPost=-/bin/sh -c '[ $$SERVICE_RESULT != success ] || nft delete table ${table}'
Restart=always
RestartSec=2
StateDirectory=relais-ports
RuntimeDirectory=relais-ports

[Install]
WantedBy=multi-user.target
`;

/** Each address has a blank on both sides, by which the program finds it. */
const rulesOf = (openings: readonly Opening[]): readonly string[] =>
  openings
    .filter(({ protocol, from, isShared }) => protocol === 'tcp' && from.length > 0 && !isShared)
    .flatMap(({ ports, from }) => [
      ...[...new Set(from.flatMap((each) => parseIp(each) ?? []).map(printIp))].map(
        (ip) => `add rule ${table} allowed ip${ip.includes(':') ? 6 : ''} saddr ${ip} tcp dport ${ports} accept`,
      ),
      `add rule ${table} closed tcp dport ${ports} reject with tcp reset`,
    ]);

const elementsOf = (
  name: string,
  rules: readonly string[],
  about: { node: string; origin: Place },
): readonly Element[] => {
  if (rules.length === 0) return [];
  const file = (path: string, content: string, mode = 0o644): FileElement => {
    return { kind: 'file', ...about, path, content, mode, owner: 'root:root', of: 'systemd' };
  };
  return [
    file(program, text, 0o755),
    file(
      `/etc/relais/ports/${name}.nft`,
      ['# Made by relais. Your own rules belong into another file here.', ...rules, ''].join('\n'),
    ),
    file(`/etc/systemd/system/${portsUnit}`, unitText),
    { kind: 'unit', ...about, unit: portsUnit, enabled: true, active: true, start: 'before databases' },
  ];
};

export const closedOnArbiter = (
  { cluster }: ClusterConfig,
  openings: readonly Opening[],
  about: { node: string; origin: Place },
) => elementsOf(`cluster-${cluster}`, rulesOf(openings), about);

export const closedOnNode = (
  config: ClusterConfig,
  openings: readonly Opening[],
  about: { node: string; origin: Place },
) => {
  const add = `add rule ${table} leaving oifname lo tcp flags & (syn | ack) == syn`;
  const accounts = [...new Set(ownedSites(config).map(({ user }) => `"${user}"`))];
  // Patroni shows its settings to everybody.
  const hasPatroni = accounts.length > 0 && openings.some(({ ports }) => ports === '8008');
  const ofSites = [
    ...(hasPatroni ? [`${add} meta skuid { ${accounts.join(', ')} } tcp dport 8008 reject with tcp reset`] : []),
    ...valkeyRules(config, add),
  ];
  const chain = ofSites.length === 0 ? [] : [`add chain ${table} leaving { type filter hook output priority 10; }`];
  return elementsOf('node', [...rulesOf(openings), ...chain, ...ofSites, ...sshRules(config, table)], about);
};
