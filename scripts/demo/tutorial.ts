/**
 * The same shop on two more hosts, as a good tutorial has it: the cluster of `npm run bench:failover`, and MariaDB's standard replication in both
 * directions. It is crash-safe, and each machine has its own numbers for new rows, so that these never conflict. lsyncd copies each upload to the
 * other machine after a second; its default is 15.
 */
import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { onAll, onHost, saveSetUp, servePhp, tutorial } from '../../bench/failover/setups.ts';
import type { Pair } from './pair.ts';
import { shopName } from './visitors.ts';

export const tutorialHosts = ['tutorial1', 'tutorial2'] as const;

export const isTutorialWhole = `${tutorial.isJoined} && mariadb -e '' && systemctl is-active --quiet apache2.service`;

export const tutorialPackages = ['lsyncd', 'rsync'];

const password = randomBytes(12).toString('hex');

/** @param site the folder with the shop's pages. @throws where a step fails */
export const setUpTutorial = async ({ lab, ip }: Pair, site: string): Promise<void> => {
  await Promise.all([
    tutorial.install(lab, { ip, serverName: shopName }),
    ...lab.hosts.map(({ name, address }, at) => onHost(lab, name, startDatabase, String(at + 1), address, password)),
    ...lab.hosts.map(({ name }, at) => onHost(lab, name, copyUploads, lab.hosts[1 - at]?.address ?? '')),
  ]);
  const files = readdirSync(site).flatMap((name) => [name, readFileSync(path.join(site, name), 'utf8')]);
  await Promise.all(tutorialHosts.map((host) => onHost(lab, host, servePhp, ...files)));
};

const startDatabase = `set -e
printf '%s\\n' '[mariadb]' log-bin log-basename=shop sync_binlog=1 slave_net_timeout=10 "server_id=$1" "gtid_domain_id=$1" \\
  auto_increment_increment=2 "auto_increment_offset=$1" "bind-address=$2" >/etc/mysql/mariadb.conf.d/60-replication.cnf
systemctl enable --quiet --now mariadb.service
mariadb -e "CREATE USER replica IDENTIFIED BY '$3'; GRANT REPLICATION SLAVE ON *.* TO replica;
CREATE DATABASE shop; CREATE USER 'www-data'@localhost IDENTIFIED VIA unix_socket; GRANT ALL ON shop.* TO 'www-data'@localhost;
FLUSH TABLES"`;

/** $1 is the other machine. */
const copyUploads = `set -e
install -d -o www-data -g www-data /var/www/uploads
printf '%s\\n' '[uploads]' 'path = /var/www/uploads' 'uid = www-data' 'gid = www-data' 'read only = no' "hosts allow = $1" \\
  'reverse lookup = no' >/etc/rsyncd.conf
mkdir -p /etc/lsyncd
cat >/etc/lsyncd/lsyncd.conf.lua <<END
settings { insist = true }
sync { default.rsync, source = "/var/www/uploads", target = "$1::uploads", delay = 1, delete = false, exclude = { ".*" },
  rsync = { update = true, timeout = 5, _extra = { "--contimeout=2" } } }
END
systemctl enable --quiet rsync.service lsyncd.service
systemctl restart rsync.service lsyncd.service`;

/** Each fault begins with a sound replication and no orders, whatever the last one has done. */
export const restartReplication = async ({ lab }: Pair): Promise<void> => {
  const reset =
    "STOP SLAVE; RESET SLAVE ALL; SET sql_log_bin=0; DROP TABLE IF EXISTS shop.orders; RESET MASTER; SET GLOBAL gtid_slave_pos=''";
  await onAll(lab, () => `mariadb -e "${reset}"`);
  await onAll(lab, (_, at) => {
    const login = `MASTER_HOST='${lab.hosts[1 - at]?.address}', MASTER_USER='replica', MASTER_PASSWORD='${password}'`;
    return `mariadb -e "CHANGE MASTER TO ${login}, MASTER_USE_GTID=slave_pos, MASTER_CONNECT_RETRY=1; START SLAVE" || exit
for turn in $(seq 100); do [ "$(mariadb -Ee 'SHOW SLAVE STATUS' | grep -c '_Running: Yes')" != 2 ] || exit 0; sleep 0.2; done
mariadb -Ee 'SHOW SLAVE STATUS'; exit 1`;
  });
  await saveSetUp(lab);
};
