/** The ways to keep a site's database on two hosts that `bench/failover.ts` sets side by side. A third host is the arbiter, or has Patroni's etcd. */

import type { Lab, LabHost } from '../../src/extras/lab/lab.ts';
import { hostOfLab } from '../../src/extras/lab/log-in.ts';
import { databases, type NumberedDatabase } from '../../test/support/numbered-databases.ts';
import { relais as program, timed } from '../beside/timed.ts';
import { applyFile, areJoined, giveBmcs, keepalivedOn, nodesOf, onAll, onHost, type Site, servePhp } from './setups.ts';

export interface DatabaseSetup extends Pick<NumberedDatabase, 'findLost' | 'processes' | 'packages'> {
  readonly name: string;
  /** What was configured, for the reader of the table. */
  readonly configured: string;
  /** Default: two nodes and `arbiter`. */
  readonly hosts?: readonly string[];
  readonly watchdogs?: true;
  /** The names of its faults. */
  readonly faults: readonly string[];
  /** From hosts with their packages to a site that writes rows. @throws Error where a step fails */
  readonly install: (lab: Lab, site: Site, folder: string) => Promise<void>;
  /** Shell: succeeds on a node that serves with a healthy database, or that could take over. */
  readonly isWhole: string;
  /** Comes before each fault. */
  readonly repair?: (lab: Lab) => Promise<void>;
  /** The database and the address move to the other node, as for maintenance. */
  readonly move: (hit: Hit) => Promise<unknown>;
}

/** The place of a fault. */
export interface Hit {
  readonly lab: Lab;
  readonly setup: DatabaseSetup;
  /** Has the relais.yaml of a setup with relais. */
  readonly folder: string;
  /** The node that accepts entries. */
  readonly serving: string;
  readonly other: string;
}

const lostMachine = ['power-off', 'freeze-node', 'pull-cable'];
export const usualFaults = ['move', ...lostMachine, 'database-killed', 'database-frozen', 'link-cut', 'dies-alone'];

type Fencing = (lab: Lab, folder: string) => Promise<string> | string;

const withRelais = (
  name: keyof typeof databases,
  isHealthy: string,
  fencing: Fencing = () => 'none',
): DatabaseSetup => {
  const { field, phpPackage, pages, makeTable, findLost, processes, packages } = databases[name];
  return {
    ...{ name, findLost, processes, packages, faults: usualFaults },
    configured: `database: ${name}, tls and sync with file replication, an arbiter, fencing: none, failover: balanced; applied by relais apply`,
    install: async (lab, { ip, serverName }, folder) => {
      const apache = `{ packages: [${phpPackage}], sites: { ${serverName}: { root: ./site, php: yes, user: www-data } } }`;
      const web = `address: ${ip}/24, tls: { issuer: own, redirect: no }, database: ${field}, sync: [/var/www/uploads], apache: ${apache}`;
      await applyFile(
        lab,
        folder,
        pages,
        `fencing: ${await fencing(lab, folder)}\naccept: [asynchronous-files:web]\nservices:\n  web: { ${web} }\n`,
      );
      await onAll(lab, () => `${state} | grep -q '"serving": *true' || exit 0\n${makeTable}`);
    },
    isWhole: `${areJoined(2)} && ${state} | grep -Eq '${isHealthy}' && ${hasVotes} && ${isApacheReady}`,
    move: ({ other, folder }) => timed([program, 'move', 'web', other, `${folder}/relais.yaml`, '--yes']),
  };
};

const state = '/usr/local/lib/relais/database state';
const hasVotes = `corosync-quorumtool | grep -q 'Total votes: *3'`;
const isApacheReady = 'grep -qx well /run/relais-apache2-ready && [ -z "$(ls /run/relais-behind)" ]';

const patronictl = 'patronictl -c /etc/patroni/config.yml';
const askPatroni = (path: string): string => `/usr/bin/curl -fsm 1 -o /dev/null http://127.0.0.1:8008/${path}`;

/** Patroni's documentation, "YAML Configuration Settings": only what has no default, and `use_pg_rewind` as in its sample files. */
const patroniOn = (lab: Lab, { name, address }: LabHost, timings: string): string => `set -e
version=$(ls /usr/lib/postgresql)
pg_dropcluster --stop "$version" main 2>/dev/null || :
cat >/etc/patroni/config.yml <<END
scope: failover
name: ${name}
restapi: { listen: "0.0.0.0:8008", connect_address: "${address}:8008" }
etcd3: { host: "${hostOfLab(lab, 'arbiter').address}:2379" }
bootstrap: { dcs: { ${timings}postgresql: { use_pg_rewind: true } }, initdb: [data-checksums] }
postgresql:
  listen: 0.0.0.0:5432
  connect_address: ${address}:5432
  data_dir: /var/lib/postgresql/patroni
  bin_dir: /usr/lib/postgresql/$version/bin
  authentication: { superuser: { username: postgres }, replication: { username: replicator } }
  pg_hba:
    - local all all peer
${['127.0.0.1', ...nodesOf(lab).map((node) => node.address)]
  .flatMap((from) => ['all', 'replication'].map((what) => `    - host ${what} all ${from}/32 trust`))
  .join('\n')}
END
systemctl enable --quiet --now patroni.service
`;

const isPatroniWhole = `${askPatroni('primary')} || curl -fsm 1 http://127.0.0.1:8008/replica | grep -q streaming`;

const withPatroni = (title: string, timings: string): DatabaseSetup => ({
  name: title,
  configured: `Patroni with ${timings || 'its defaults (ttl 30 s), '}asynchronous, one etcd on a third host; keepalived keeps the address where /primary answers`,
  faults: usualFaults,
  packages: databases.postgresql.packages,
  findLost: databases.postgresql.findLost,
  processes: databases.postgresql.processes,
  install: async (lab, site) => {
    const etcd = `http://${hostOfLab(lab, 'arbiter').address}:2379`;
    await onHost(
      lab,
      'arbiter',
      `printf 'ETCD_LISTEN_CLIENT_URLS=%s\\nETCD_ADVERTISE_CLIENT_URLS=%s\\n' "$1" "$1" >/etc/default/etcd
systemctl enable --quiet --now etcd.service`,
      etcd,
    );
    await onAll(
      lab,
      (host, index) => patroniOn(lab, host, timings) + keepalivedOn(site, host, index, askPatroni('primary')),
    );
    const pages = Object.entries(databases.postgresql.pages).flat();
    await Promise.all(nodesOf(lab).map(({ name }) => onHost(lab, name, servePhp, ...pages)));
    await onAll(
      lab,
      () => `set -e
until ${isPatroniWhole}; do sleep 1; done
${askPatroni('primary')} || exit 0
cd /
runuser -u postgres -- psql -qc 'CREATE ROLE "www-data" LOGIN' -c 'CREATE DATABASE relais_rows OWNER "www-data"'
${databases.postgresql.makeTable}`,
    );
  },
  isWhole: isPatroniWhole,
  move: ({ lab, serving, other }) => onHost(lab, serving, `${patronictl} switchover --force --candidate ${other}`),
});

const isInStep = '"state": "standby", "since|"state": "ready", "since.*"serving": true';
const postgresql = withRelais('postgresql', isInStep);

export const galera = withRelais('mariadb', '"members": *"3".*"state": *"ready"|"state": *"ready".*"members": *"3"');

export const databaseSetups: readonly DatabaseSetup[] = [
  galera,
  { ...postgresql, faults: [...usualFaults, 'corosync-restarted', 'with-arbiter'] },
  {
    ...withRelais('postgresql', isInStep, giveBmcs),
    ...{ name: 'postgresql-bmc', configured: 'as postgresql, with a simulated BMC each', faults: lostMachine },
  },
  {
    ...withRelais('postgresql', isInStep, () => 'watchdog'),
    ...{ name: 'postgresql-watchdog', configured: 'as postgresql, with fencing: watchdog', faults: ['power-off'] },
    watchdogs: true,
  },
  {
    ...postgresql,
    ...{
      name: 'postgresql-three',
      configured: 'as postgresql, with three nodes',
      faults: ['power-off'],
    },
    hosts: ['one', 'two', 'three', 'arbiter'],
    isWhole: `${areJoined(3)} && ${state} | grep -Eq '${isInStep}' && ${isApacheReady}`,
  },
  withPatroni('patroni', ''),
  // The lowest values that it accepts: "Dynamic Configuration Settings".
  withPatroni('patroni-tuned', 'ttl: 20, loop_wait: 1, retry_timeout: 3, primary_start_timeout: 0, '),
];
