/**
 * The same shop on two more hosts, set up as in most tutorials: the cluster of `npm run bench:failover`, and MariaDB's standard
 * replication from the first host to the second.
 */
import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pass } from 'node:timers/promises';
import { onHost, servePhp, tutorial } from '../../bench/failover/setups.ts';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import { DemoFailure } from './narrate.ts';
import { shopName, visitorsIn } from './visitors.ts';

export const tutorialHosts = ['tutorial1', 'tutorial2'] as const;
const [primary, replica] = tutorialHosts;

export interface TutorialCluster {
  /** The lab with only these two hosts. */
  readonly lab: Lab;
  readonly ip: string;
  readonly signal: AbortSignal;
}

/** @param site the folder with the shop's pages. @throws where a step fails, or the replica does not get new rows */
export const setUpTutorial = async (cluster: TutorialCluster, site: string): Promise<void> => {
  const { lab, ip } = cluster;
  const password = randomBytes(12).toString('hex');
  await Promise.all([
    tutorial.install(lab, { ip, serverName: shopName }),
    ...lab.hosts.map(({ name, address }, at) => onHost(lab, name, startDatabase, String(at + 1), address)),
  ]);
  await onHost(lab, replica, followPrimary, lab.hosts[0]?.address ?? '', password);
  await onHost(lab, primary, createShop, password);
  await onHost(lab, replica, awaitShop);
  const files = readdirSync(site).flatMap((name) => [name, readFileSync(path.join(site, name), 'utf8')]);
  await Promise.all(tutorialHosts.map((host) => onHost(lab, host, servePhp, ...files)));
  // A real cluster is older than half a minute at its first power cut, so its set-up is on the disk.
  await Promise.all(tutorialHosts.map((host) => onHost(lab, host, 'sync --file-system /')));
  const holder = await awaitOneHolder(cluster);
  if (holder !== primary) throw new DemoFailure(`the tutorials' cluster began on ${holder}, not on ${primary}`);
};

const startDatabase = `set -e
printf '[mariadb]\\nlog-bin\\nlog-basename=shop\\nserver_id=%s\\nbind-address=%s\\n' "$1" "$2" >/etc/mysql/mariadb.conf.d/60-replication.cnf
systemctl enable --quiet --now mariadb.service`;

/** The replica starts to follow in `awaitShop`, when its account exists. */
const followPrimary = `mariadb -e "CHANGE MASTER TO MASTER_HOST='$1', MASTER_USER='replica', MASTER_PASSWORD='$2', MASTER_CONNECT_RETRY=10"`;

const createShop = `mariadb -e "CREATE USER replica IDENTIFIED BY '$1'; GRANT REPLICATION SLAVE ON *.* TO replica;
CREATE DATABASE shop; CREATE USER 'www-data'@localhost IDENTIFIED VIA unix_socket; GRANT ALL ON shop.* TO 'www-data'@localhost"`;

const awaitShop = `mariadb -e 'START SLAVE'
for turn in $(seq 100); do if mariadb shop -e '' 2>/dev/null; then exit 0; fi; sleep 0.2; done
mariadb -e 'SHOW SLAVE STATUS\\G'; exit 1`;

/** Returns the hosts that have the address. */
export const findHolders = async ({ lab, ip }: TutorialCluster): Promise<readonly string[]> => {
  const answers = await Promise.all(
    tutorialHosts.map((host) => runOn(lab, host, ['ip', '-o', 'address', 'show', 'to', ip])),
  );
  return tutorialHosts.filter((_, at) => answers[at]?.stdout.includes(ip));
};

/** Waits until both hosts are in the cluster, it has nothing left to do, and one of them has the address. */
export const awaitOneHolder = async (cluster: TutorialCluster): Promise<string> => {
  const { lab, signal } = cluster;
  const wait = `for turn in $(seq 90); do if ${tutorial.isJoined}; then exec crm_resource --wait --timeout 60s; fi; sleep 1; done; exit 1`;
  await Promise.all(tutorialHosts.map((host) => onHost(lab, host, wait)));
  for (let turn = 0; turn < 60; turn++) {
    const [holder, ...others] = await findHolders(cluster);
    if (holder !== undefined && others.length === 0) return holder;
    await pass(500, undefined, { signal });
  }
  throw new DemoFailure("the tutorials' cluster did not agree on one host for its address");
};

/** Reads the orders in the database of a host, whether or not it serves. @returns the visitors' numbers */
export const readDatabase = async ({ lab }: TutorialCluster, host: string): Promise<ReadonlySet<number>> => {
  const { exitCode, stdout, stderr } = await runOn(lab, host, ['mariadb', 'shop', '-Ne', 'SELECT name FROM orders']);
  if (exitCode !== 0) throw new DemoFailure(`the database of ${host} can't be read: ${stderr.trim()}`);
  return visitorsIn(stdout);
};
