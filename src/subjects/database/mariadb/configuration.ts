/** Configuration of MariaDB on each node and of garbd on the arbiter. The three are one group: Galera keeps the data, and decides who may write. */

import { createHash } from 'node:crypto';
import { runPaths } from '../../../command/run-paths.ts';
import type { ArbiterConfig, ClusterConfig, NodeConfig } from '../../../config/cluster-config.ts';
import { databaseOf, firstVotePort, keysFolderOf, type Named, namedIn, programOf, usersOf } from '../names.ts';

export const configurationFile = '/etc/mysql/mariadb.conf.d/70-relais.cnf';

type Cluster = Pick<ClusterConfig, 'cluster' | 'services'>;

export const named = (config: Pick<ClusterConfig, 'services'>): Named => namedIn(config, 'mariadb');

/** Key and certificate that the nodes and the arbiter have in common; whoever has them may join. */
export const keysFolder = (config: Cluster): string => keysFolderOf({ cluster: config.cluster, ...named(config) });

/** For remedies. If PostgreSQL has this name, its program passes the verb on. */
export const askSql = `${programOf({})} sql`;

export const settingsFile = '/etc/relais/database/mariadb.json';

/** 4567 between all; by 4568 a node gets what it missed, by 4444 a full copy. */
export const groupPort = 4567;
export const copyPorts = [4568, 4444] as const;

/**
 * `gmcast.peer_timeout` is shorter than `evs.suspect_timeout`: a cut cable between the nodes is bridged through the arbiter before anybody is suspected.
 * With Galera's defaults, and with 3 s for the first, writes stop for 4 s.
 */
const timings = (profile: ClusterConfig['failover']['profile']): readonly string[] =>
  profile === 'patient'
    ? []
    : [
        'gmcast.peer_timeout=PT1S',
        'evs.keepalive_period=PT0.5S',
        'evs.inactive_check_period=PT0.25S',
        'evs.suspect_timeout=PT2S',
        'evs.inactive_timeout=PT6S',
        'evs.install_timeout=PT6S',
      ];

const encryption = (folder: string): readonly string[] => [
  `socket.ssl_key=${folder}/node.key`,
  `socket.ssl_cert=${folder}/node.pem`,
  `socket.ssl_ca=${folder}/node.pem`,
];

const inUrl = (address: string): string => (address.includes(':') ? `[${address}]` : address);

/** IPv6 has to be asked for: Galera listens on 0.0.0.0 otherwise. */
const listens = (address: string, port: number): string =>
  `gmcast.listen_addr=ssl://${address.includes(':') ? '[::]' : '0.0.0.0'}:${port}`;

/** The arbiter may serve several clusters: each has a port of its own there, which follows from its name. */
export const votePort = (config: Cluster): number =>
  firstVotePort(named(config)) + (createHash('sha256').update(config.cluster).digest().readUInt32BE() % 1000);

/**
 * With Galera's default, numbers go up by the count of all members, so that no two nodes give the same one: a small key is full three times as early. One node
 * alone takes the entries of a single service.
 */
const numbers = (config: Cluster): string =>
  usersOf(config, 'mariadb').length > 1
    ? ''
    : '# One node takes all entries: numbers count as on a single server.\nwsrep_auto_increment_control=OFF\n';

/** Services may be on different nodes. One without `names:` may use any database. With a single service, await-rows.sh is enough. */
const sharedReads = (config: Cluster): string => {
  const lists = usersOf(config, 'mariadb').map((service) => databaseOf(service, 'mariadb')?.names ?? []);
  const names = lists.flatMap((list) => [...new Set(list)]);
  const mayShare = lists.some((list) => list.length === 0) || new Set(names).size < names.length;
  return lists.length > 1 && mayShare
    ? '# Services on different nodes may use the same tables: a statement waits for all acknowledged rows.\nwsrep_sync_wait=7\n'
    : '';
};

/**
 * With a binary log, InnoDB leaves it to that log to be on the disk at a commit: with sync_binlog=0, acknowledged rows would be lost with the power.
 * relais deletes the log once a newer backup is in the store. restic reads a changed file in whole, so files are small.
 */
export const logSettings = `# The log of all entries, for the backups off the site.
log_bin=relais-log
log_slave_updates=ON
sync_binlog=1
binlog_checksum=CRC32
max_binlog_size=16M
binlog_expire_logs_seconds=1209600
loose_slave_connections_needed_for_purge=0
`;

/** @param gcache what a node may miss and still catch up without a full copy. */
export const configurationText = (
  config: Pick<ClusterConfig, 'cluster' | 'nodes' | 'arbiter' | 'failover' | 'services' | 'backups'>,
  { name, address }: Pick<NodeConfig, 'name' | 'address'>,
  gcache = '256M',
): string => {
  const { cluster, nodes, arbiter, failover } = config;
  const keys = keysFolder(config);
  const members = [
    ...nodes.map((node) => inUrl(node.address)),
    ...(arbiter === undefined ? [] : [`${inUrl(arbiter.address)}:${votePort(config)}`]),
  ];
  const provider = [
    ...encryption(keys),
    listens(address, groupPort),
    `gcache.size=${gcache}`,
    'gcache.recover=yes',
    // No flow control, and "Synced" at the usual length of the queue. The watcher ends that: flow_control.py.
    'gcs.fc_limit=1000000',
    'gcs.fc_factor=0.000016',
    ...timings(failover.profile),
  ];
  return `# Made by relais: MariaDB has the same data on every node. Settings of your own belong into a file beside this one, such as 80-own.cnf.
[galera]
wsrep_on=ON
wsrep_provider=/usr/lib/galera/libgalera_smm.so
wsrep_cluster_name=${cluster}
wsrep_cluster_address=gcomm://${members.join(',')}
wsrep_node_name=${name}
wsrep_node_address=${inUrl(address)}
wsrep_sst_method=mariabackup
wsrep_sst_auth=mysql:
# A node without a majority may have old rows.
wsrep_dirty_reads=OFF
${sharedReads(config)}# Until the nodes have converted a new table to InnoDB, its statements are replicated as text.
wsrep_mode=REPLICATE_MYISAM,REPLICATE_ARIA
# Without a log, that text has a ? in place of each value of a prepared statement.
slow_query_log=ON
wsrep_provider_options="${provider.join(';')}"
binlog_format=ROW
# Programs may make triggers and functions, as on one server. Copies get rows, so these can't differ.
log_bin_trust_function_creators=1
innodb_autoinc_lock_mode=2
${numbers(config)}# Events run beside the service's address alone: relais-database.service turns them on there, if you have them on.
loose_event_scheduler=OFF
# For relais status: who holds a lock on a table.
plugin_load_add=metadata_lock_info
# Data that a full copy replaced, where they have a disk of their own.
ignore_db_dirs=relais-kept.sst
# With 0 or 2, rows are lost when all machines lose their power.
innodb_flush_log_at_trx_commit=1
${config.backups === undefined ? '' : logSettings}[sst]
encrypt=4
tkey=${keys}/node.key
tcert=${keys}/node.pem
tca=${keys}/node.pem
`;
};

/** Debian's unit stays down after an exit code, waits 15 minutes for a stop, and kills never. One that waits for the others ignores SIGTERM. */
export const dropInText = (program: string): string => `# Made by relais. See docs/databases.md
[Unit]
StartLimitIntervalSec=0

[Service]
Restart=always
RestartSec=2s
TimeoutStopSec=60s
SendSIGKILL=yes
ExecStartPre=+${program} keep
ExecStop=-+${program} leave
ExecStopPost=-+${program} stopped
`;

export const watchUnitText = (
  program: string,
): string => `# Made by relais: says on which node MariaDB takes writes, and starts again one that hangs. See docs/databases.md
[Unit]
Description=Looks after MariaDB on this node
StartLimitIntervalSec=0

[Service]
ExecStart=${program} watch
ExecStopPost=-/bin/rm -f ${runPaths.behind}/mariadb
Restart=always
RestartSec=1

[Install]
WantedBy=multi-user.target
`;

/** The arbiter may serve several clusters: each has a unit of its own. */
export const voteUnit = ({ cluster }: Pick<ClusterConfig, 'cluster'>): string => `relais-garbd-${cluster}.service`;

export const voteProgram = '/usr/local/lib/relais/garbd';

/**
 * garbd has a vote and no data. `-w` is the line by which a total outage heals by itself: garbd keeps there who was in the last group, and a kill leaves that in
 * place. Debian's own unit knows one cluster alone, and runs as a user whose name differs between releases. The folder of the copied keys is closed to all others.
 */
export const voteUnitText = (
  config: Pick<ClusterConfig, 'cluster' | 'nodes' | 'failover' | 'services'>,
  { address }: Pick<ArbiterConfig, 'address'>,
): string => {
  const { cluster, nodes, failover } = config;
  const run = `${runPaths.garbd}-${cluster}`;
  const state = `/var/lib/relais-garbd/${cluster}`;
  const options = [...encryption(run), listens(address, votePort(config)), ...timings(failover.profile)];
  const keys = keysFolder(config);
  const peers = nodes.map((node) => `${inUrl(node.address)}:${groupPort}`);
  return `# Made by relais: a vote on the database of the cluster ${cluster}, without data. See docs/databases.md
[Unit]
Description=Vote on the database of ${cluster}
After=network-online.target
Wants=network-online.target
StartLimitIntervalSec=0

[Service]
DynamicUser=yes
StateDirectory=relais-garbd/${cluster}
RuntimeDirectory=relais-garbd-${cluster}
RuntimeDirectoryMode=0700
ExecStartPre=+/usr/bin/install -m 444 ${keys}/node.key ${keys}/node.pem ${run}/
ExecStart=${voteProgram} ${state} ${run} /etc/systemd/system/${voteUnit(config)} -a gcomm://${peers.join(',')} -g ${cluster} -w ${state} -o ${options.join(';')}
ExecStop=+${voteProgram} leave ${run}
KillSignal=SIGKILL
Restart=always
RestartSec=2s

[Install]
WantedBy=multi-user.target
`;
};
