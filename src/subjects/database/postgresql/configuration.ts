/** Texts that Patroni reads on each node, and etcd on the arbiter: one node accepts writes, and the other one has every write that was acknowledged. */

import { createHash } from 'node:crypto';
import { stringify } from 'yaml';
import { runPaths } from '../../../command/run-paths.ts';
import type { ArbiterConfig, ClusterConfig, NodeConfig, ServiceConfig } from '../../../config/cluster-config.ts';
import type { Settings } from '../../../contracts/postgresql.ts';
import { firstVotePort, keysFolderOf, type Named, namedIn, usersOf } from '../names.ts';

type Cluster = Pick<ClusterConfig, 'cluster' | 'nodes' | 'arbiter' | 'services'>;

export const named = (config: Pick<ClusterConfig, 'services'>): Named => namedIn(config, 'postgresql');

/** The authority of the database's machines, and a key with its certificate for each: `ADDRESS.pem`. See make-keys.sh */
export const keysFolder = (config: Pick<ClusterConfig, 'cluster' | 'services'>): string =>
  keysFolderOf({ cluster: config.cluster, ...named(config) });

/** The service that asks for it; undefined where none does. */
export const serviceOf = (config: Pick<ClusterConfig, 'services'>): ServiceConfig | undefined =>
  usersOf(config, 'postgresql')[0];

/** Runs a program while visitors wait. */
export const roleProgram = '/usr/local/lib/relais/database-role-changed';
/** Lists all that a machine needs to serve the same data. */
export const needsProgram = '/usr/local/lib/relais/database-needs';
/** Gives a node a full copy of the data. */
export const copyProgram = '/usr/local/lib/relais/database-copy';
export const startProgram = '/usr/local/lib/relais/run-patroni';

/** The program `database` reads there what it has to know of the cluster. */
export const settingsFile = '/etc/relais/database/postgresql.json';

/** Written on the node: where its version of PostgreSQL has its data. */
export const pathsFile = '/etc/relais/database/patroni.env';

/** The node that accepts writes, for a backup that comes back: `psql service=relais` with PGSERVICEFILE. */
export const serviceFile = '/etc/relais/database/pg_service.conf';

export const patroniFile = '/etc/patroni/config.yml';
export const patroniUnit = 'patroni.service';

export const serverPort = 5432;
/** Patroni on one node asks the other one there how far it is. */
export const patroniPort = 8008;

/** An arbiter may serve several clusters: each has an etcd on ports of its own, this one and the next. */
export const storePort = (config: Pick<ClusterConfig, 'cluster' | 'services'>): number =>
  firstVotePort(named(config)) + 2 * (createHash('sha256').update(config.cluster).digest().readUInt16BE() % 500);

const inUrl = (address: string): string => (address.includes(':') ? `[${address}]` : address);

/** The name under which a machine's certificate knows it, and its address. */
export const machinesOf = ({ nodes, arbiter }: Pick<ClusterConfig, 'nodes' | 'arbiter'>) => [
  ...nodes.map(({ name, address }) => ({ name, address })),
  ...(arbiter === undefined ? [] : [{ name: 'arbiter', address: arbiter.address }]),
];

/**
 * Without `bootstrap`: a node that finds neither data nor a store waits for the others, and never begins an empty database by itself.
 * Debian 12 has Patroni 3.0, which ignores the words that it does not know.
 */
export const patroniText = (config: Cluster, { name, address }: Pick<NodeConfig, 'name' | 'address'>): string => {
  const folder = keysFolder(config);
  const [authority, own] = [`${folder}/ca.pem`, `${folder}/${address}.pem`];
  const login = { sslmode: 'verify-ca', sslrootcert: authority, sslcert: own, sslkey: own };
  const api = `${inUrl(address)}:${patroniPort}`;
  const text = stringify(
    {
      scope: config.cluster,
      namespace: '/relais/',
      name,
      restapi: {
        ...{ listen: api, connect_address: api },
        ...{ certfile: own, keyfile: own, cafile: authority, verify_client: 'optional' },
      },
      // The cluster's own fencing may use that device.
      watchdog: { mode: 'off' },
      ctl: { cacert: authority, certfile: own, keyfile: own },
      etcd3: {
        hosts: config.arbiter === undefined ? [] : [`${inUrl(config.arbiter.address)}:${storePort(config)}`],
        ...{ protocol: 'https', cacert: authority, cert: own, key: own },
      },
      postgresql: {
        // Others reach it only where the admin's lines of pg_hba.conf let them in: see shared_settings.py, `listen`.
        listen: `localhost,${inUrl(address)}:${serverPort}`,
        connect_address: `${inUrl(address)}:${serverPort}`,
        // Else it logs in to localhost by TCP.
        ...{ use_unix_socket: true, use_unix_socket_repl: true },
        pgpass: '/run/postgresql/patroni.pgpass',
        authentication: {
          superuser: { username: 'postgres' },
          replication: { username: 'relais_replication', ...login },
          rewind: { username: 'relais_rewind', ...login },
        },
        parameters: {
          unix_socket_directories: '/var/run/postgresql',
          ...{ ssl: 'on', ssl_ca_file: authority, ssl_cert_file: own, ssl_key_file: own },
        },
        ...{ create_replica_methods: ['relais_copy'], relais_copy: { command: copyProgram } },
        pre_promote: roleProgram,
        callbacks: { on_start: roleProgram, on_role_change: roleProgram, on_stop: roleProgram },
      },
    },
    // Python reads YAML 1.1, where a bare on is a boolean.
    { aliasDuplicateObjects: false, lineWidth: 0, version: '1.1' },
  );
  return `# Made by relais. Change the settings of all nodes by: patronictl edit-config. See docs/databases.md\n${text}`;
};

/**
 * Patroni's settings that all nodes have in common. `synchronous_mode` without `strict`: the standby is waited for as long as there is one, and only one that
 * has everything may take over. `failsafe_mode`: the arbiter may be away while both nodes see each other.
 */
const sharedSettings = ({ nodes }: Pick<ClusterConfig, 'nodes'>): Settings['shared'] => ({
  // The least that Patroni accepts; loop_wait + 2 * retry_timeout has to fit in it.
  ...{ ttl: 20, loop_wait: 2, retry_timeout: 8, primary_start_timeout: 30 },
  // With a lower limit for the lag, writes that nobody acknowledged would keep the other node from taking over.
  // Each node has every acknowledged write. Patroni waits for one alone otherwise, and a third node could never take over.
  synchronous_node_count: nodes.length - 1,
  ...{ synchronous_mode: true, failsafe_mode: true, maximum_lag_on_failover: 2 ** 40 },
  postgresql: {
    ...{ use_pg_rewind: true, use_slots: true },
    ...{ remove_data_directory_on_rewind_failure: true, remove_data_directory_on_diverged_timelines: true },
    parameters: {
      ...{ wal_log_hints: 'on', wal_sender_timeout: '5s', wal_receiver_timeout: '5s' },
      // Commits wait for a standby that connects again, after a switchover or a restart.
      wal_retrieve_retry_interval: '500ms',
      // Debian 12 drops the slot of a node that is away: it gets what it missed all the same.
      ...{ wal_keep_size: '512MB', max_slot_wal_keep_size: '2GB' },
    },
    pg_hba: [
      'local all postgres peer map=relais-local',
      'local replication relais_replication peer map=relais-local',
      ...nodes.flatMap(({ address }) => [
        `hostssl replication,postgres relais_replication,relais_rewind ${network(address)} cert map=relais`,
        // Brings back what is in a backup of the other node.
        `hostssl all postgres ${network(address)} cert map=relais`,
      ]),
      'host all relais_replication,relais_rewind all reject',
    ].map((line) => `${line} # relais`),
    // Accounts of the machine and names in certificates are two things: a node may have the name of somebody's account.
    pg_ident: [
      ...['postgres', 'root'].flatMap((account) =>
        ['postgres', 'relais_replication'].map((user) => `relais-local ${account} ${user}`),
      ),
      ...nodes.flatMap(({ name }) =>
        ['relais_replication', 'relais_rewind', 'postgres'].map((user) => `relais ${name} ${user}`),
      ),
    ],
  },
});

/** The PostgreSQL manual, "The Connection Service File". */
export const serviceText = (config: Cluster, { address }: Pick<NodeConfig, 'address'>): string => {
  const folder = keysFolder(config);
  const own = `${folder}/${address}.pem`;
  return `# Made by relais: psql finds the node that accepts writes by it. See docs/databases.md
[relais]
host=${config.nodes.map((node) => node.address).join(',')}
port=${serverPort}
dbname=postgres
user=postgres
application_name=relais
sslmode=verify-ca
sslrootcert=${folder}/ca.pem
sslcert=${own}
sslkey=${own}
connect_timeout=3
target_session_attrs=read-write
`;
};

const network = (address: string): string => `${address}/${address.includes(':') ? 128 : 32}`;

export const settingsText = (config: Cluster, { name }: Pick<NodeConfig, 'name'>): string =>
  `${JSON.stringify(
    {
      cluster: config.cluster,
      node: name,
      nodes: Object.fromEntries(config.nodes.map((node) => [node.name, node.address])),
      arbiter: { address: config.arbiter?.address, port: storePort(config) },
      keys: keysFolder(config),
      addresses: usersOf(config, 'postgresql').map(({ address }) => address.ip),
      shared: sharedSettings(config),
      ...named(config),
    } satisfies Settings,
    undefined,
    2,
  )}\n`;

/** Patroni stops PostgreSQL itself: the last checkpoint of a large database takes minutes. */
export const dropInText = (program: string): string => `# Made by relais. See docs/databases.md
[Unit]
After=network-online.target
Wants=network-online.target
Before=pacemaker.service
StartLimitIntervalSec=0

[Service]
EnvironmentFile=${pathsFile}
ExecStartPre=+${program} keep
ExecStartPre=+/bin/sh -c 'cat ${patroniFile} ${settingsFile} | sha256sum >${runPaths.patroniStarted}'
ExecStart=
ExecStart=${startProgram} ${patroniFile}
SyslogIdentifier=patroni
Restart=always
RestartSec=2s
TimeoutSec=300s
`;

export const watchUnitText = (
  program: string,
): string => `# Made by relais: reports on which node PostgreSQL accepts writes, and starts again one that hangs. See docs/databases.md
[Unit]
Description=Looks after PostgreSQL on this node
StartLimitIntervalSec=0

[Service]
ExecStart=${program} watch
Restart=always
RestartSec=1

[Install]
WantedBy=multi-user.target
`;

export const storeUnit = ({ cluster }: Pick<ClusterConfig, 'cluster'>): string => `relais-etcd-${cluster}.service`;

export const storeFolder = ({ cluster }: Pick<ClusterConfig, 'cluster'>): string => `/var/lib/relais-etcd/${cluster}`;

/**
 * One etcd, on the arbiter alone: it keeps the note of which node accepts writes, and which other one has them all. An empty store knows nothing of that, and a
 * standby that lacks rows would be promoted: so it starts only where its data are, or where an apply has just allowed a new one (the file `new`).
 */
export const storeUnitText = (
  config: Pick<ClusterConfig, 'cluster' | 'services'>,
  { address }: Pick<ArbiterConfig, 'address'>,
): string => {
  const keys = keysFolder(config);
  const folder = storeFolder(config);
  const unit = storeUnit(config);
  const run = `relais-etcd-${config.cluster}`;
  const port = storePort(config);
  const own = `https://${inUrl(address)}:${port}`;
  const peer = `https://127.0.0.1:${port + 1}`;
  return `# Made by relais: remembers which node's PostgreSQL accepts writes, for the cluster ${config.cluster}. See docs/databases.md
[Unit]
Description=Vote on the database of ${config.cluster}
After=network-online.target
Wants=network-online.target
StartLimitIntervalSec=0

[Service]
Type=notify
User=etcd
StateDirectory=relais-etcd/${config.cluster}
StateDirectoryMode=0700
RuntimeDirectory=${run}
Environment=ETCD_NAME=arbiter ETCD_DATA_DIR=${folder}/store ETCD_AUTO_COMPACTION_RETENTION=1 ETCD_LOG_LEVEL=warn
Environment=ETCD_LISTEN_CLIENT_URLS=${own},https://127.0.0.1:${port} ETCD_ADVERTISE_CLIENT_URLS=${own}
Environment=ETCD_LISTEN_PEER_URLS=${peer} ETCD_INITIAL_ADVERTISE_PEER_URLS=${peer} ETCD_INITIAL_CLUSTER=arbiter=${peer}
Environment=ETCD_CLIENT_CERT_AUTH=true ETCD_TRUSTED_CA_FILE=${keys}/ca.pem ETCD_CERT_FILE=${keys}/${address}.pem ETCD_KEY_FILE=${keys}/${address}.pem
Environment=ETCD_PEER_TRUSTED_CA_FILE=${keys}/ca.pem ETCD_PEER_CERT_FILE=${keys}/${address}.pem ETCD_PEER_KEY_FILE=${keys}/${address}.pem
ExecCondition=/bin/sh -c '[ -d ${folder}/store/member ] || [ -e ${folder}/new ]'
ExecStartPre=/bin/sh -c 'sha256sum </etc/systemd/system/${unit} >/run/${run}/started'
ExecStart=/usr/bin/etcd
ExecStartPost=/bin/rm -f ${folder}/new
# While etcd stops in order, it answers with errors, and Patroni takes those for the loss of its lock.
KillSignal=SIGKILL
SuccessExitStatus=SIGKILL
Restart=always
RestartSec=2s
LimitNOFILE=65536

[Install]
WantedBy=multi-user.target
`;
};
