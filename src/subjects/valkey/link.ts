/** The encrypted connections over which the nodes copy Valkey's data. */
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';

export const linkFile = '/etc/relais/valkey-link.conf';

/** The port at which a node lets the others in. The next ones, on each node, are those of the first, second, … node. */
export const valkeyPort = 21_991;

export const copyOptions =
  '--repl-diskless-sync-delay 0 --repl-timeout 10 --repl-ping-replica-period 2 --repl-backlog-size 16mb';

/** After a full copy, a server ignores SIGTERM until it has written its first AOF. systemd sends only one, and would wait for ever. */
export const stopLine = `ExecStop=-+/bin/sh -c 'while kill "$$MAINPID" 2>/dev/null; do sleep 0.3; done'`;

export const addressesOf = ({ address, links }: Pick<NodeConfig, 'address' | 'links'>): readonly string[] => [
  ...new Set([address, ...links]),
];

export const portOf = ({ nodes }: Pick<ClusterConfig, 'nodes'>, node: NodeConfig): number =>
  valkeyPort + 1 + nodes.findIndex(({ name }) => name === node.name);

interface Ends {
  /** At which it lets the other nodes in. */
  readonly port: number;
  /** Address and port of the node's server. */
  readonly server: string;
  /** The address at which the servers of the other nodes appear. */
  readonly host: string;
}

const ofNodes: Ends = { port: valkeyPort, server: '127.0.0.2:6379', host: '127.0.0.1' };

/** stunnel(8): encrypted, and only for who has the key of the nodes. */
export const linkText = (config: ClusterConfig, node: NodeConfig, { port, server, host } = ofNodes): string => {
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
accept = ${node.address.includes(':') ? '::' : '0.0.0.0'}:${port}
connect = ${server}
${others
  .map(
    (other) => `
[${other.name}]
client = yes
accept = ${host}:${portOf(config, other)}
failover = prio
${addressesOf(other)
  .map((address) => `connect = ${address}:${port}\n`)
  .join('')}`,
  )
  .join('')}`;
};

export const linkUnit = (config: ClusterConfig, file = linkFile): string => `# Made by relais: see docs/sessions.md
[Unit]
Description=Connects to Valkey on the other nodes
After=network-online.target
Wants=network-online.target
Before=pacemaker.service
StartLimitIntervalSec=0

[Service]
ExecStart=/usr/bin/stunnel4 ${file}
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
