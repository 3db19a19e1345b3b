/** Faults around a node that lacks rows: it shows no old ones, holds up nobody, and gets them by itself. */
import { expect, vi } from 'vitest';
import { cutCable, healCable } from '../../src/extras/lab/cut-cable.ts';
import { powerOff, powerOn } from '../../src/extras/lab/power.ts';
import { on, patiently } from './admin.ts';
import type { databaseFaults } from './database-faults.ts';

const sql = 'mariadb -N relais_rows -e "$1"';
const behind = '/run/relais-behind/mariadb';
const patience = patiently(240_000);

/** Without a key, the other node searches the table for each row. */
const slowUpdate = `CREATE OR REPLACE TABLE keyless SELECT seq AS n, 0 AS m FROM seq_1_to_9000; UPDATE keyless SET m = 1`;

const intoMyisam = `CREATE OR REPLACE TABLE plugin (n INT) ENGINE=MyISAM; PREPARE s FROM 'INSERT INTO plugin VALUES (?)';
${'EXECUTE s USING 1;'.repeat(10)}`;

/** The donor sends this table while it blocks all commits. */
const largeStatistics = `SET wsrep_on = OFF; INSERT INTO mysql.column_stats (db_name, table_name, column_name, histogram)
VALUES ${Array.from({ length: 150 }, (_, at) => `('none', 'none', ${at}, REPEAT('x', 1e6))`).join()}`;

/** As a power cut leaves it while Galera's script moves the files into place. */
const halfCopy = `systemctl stop mariadb && cd /var/lib/mysql && mkdir .sst && chown mysql: .sst && mv ib_logfile0 mysql .sst/
sed -i 's/^uuid:.*/uuid:    00000000-0000-0000-0000-000000000000/; s/^seqno:.*/seqno:   -1/' grastate.dat
systemctl --no-block start mariadb
for turn in $(seq 2000); do pid=$(pidof mariadb-upgrade) && kill -9 $pid && exit; sleep 0.1; done; exit 1`;

export const catchingUpFaults: typeof databaseFaults = {
  'the serving node dies while the other one applies a large update': async ({ lab, rows }, serving, other) => {
    const order = 9e12 + Date.now();
    await on(lab, serving, sql, `${slowUpdate}; INSERT INTO numbered VALUES (${order}, ''); ${intoMyisam}`);
    await powerOff(lab, serving);
    const read = `curl -fsm 60 --connect-timeout 0.3 -H 'Host: ${rows.site}' http://${rows.ip}/read.php`;
    const page = await on(lab, other, `for turn in $(seq 300); do ${read} && exit; sleep 0.1; done; exit 1`);
    expect(page).toBe(`ok ${order} ${other}`);
    expect(await on(lab, other, sql, 'SELECT COUNT(*) FROM plugin')).toBe('10');
    await vi.waitFor(async () => expect(await on(lab, other, sql, 'SELECT @@wsrep_sync_wait')).toBe('0'), patience);
    await powerOn(lab, serving);
    const converted = 'SELECT COUNT(*) FROM plugin; SHOW CREATE TABLE plugin';
    await vi.waitFor(async () => expect(await on(lab, serving, sql, converted)).toMatch(/^10\n.*=InnoDB/), patience);
  },

  'a node has no majority': async ({ lab, untilWhole }, _, other) => {
    await cutCable(lab, other);
    await vi.waitFor(() => on(lab, other, `test -e ${behind}`), patience);
    await expect(on(lab, other, sql, 'SELECT COUNT(*) FROM numbered')).rejects.toThrow('ERROR 1047');
    await healCable(lab, other);
    await untilWhole();
    await vi.waitFor(() => on(lab, other, `test ! -e ${behind}`), patiently(5000));
  },

  'a node dies at the end of its full copy': async ({ lab, untilWritesOn, untilWhole }, serving, other) => {
    await on(lab, serving, sql, largeStatistics);
    await on(lab, other, 'systemctl stop mariadb; find /var/lib/mysql -mindepth 1 -delete; sync /var/lib/mysql');
    await on(lab, other, 'systemctl --no-block start mariadb');
    const locked = "SELECT 1 FROM information_schema.metadata_lock_info WHERE lock_mode LIKE '%BACKUP_WAIT_COMMIT'";
    await on(lab, serving, `until ${sql} | grep -q 1; do sleep 0.05; done`, locked);
    await powerOff(lab, other);
    await vi.waitFor(() => on(lab, serving, 'journalctl -qt relais | grep "the copy is ended"'), patiently(60_000));
    await untilWritesOn(serving);
    await on(lab, serving, sql, 'SET wsrep_on = OFF; TRUNCATE mysql.column_stats');
    await powerOn(lab, other);
    await untilWhole();
  },

  'a full copy and the upgrade after it are cut off': async ({ lab }, _, other) => {
    await on(lab, other, halfCopy);
    await vi.waitFor(() => on(lab, other, 'grep MariaDB /var/lib/mysql/m*_upgrade_info'), patience);
  },

  'a returning node applies nothing for a while': async ({ lab, untilWhole }, serving, other) => {
    await on(lab, serving, sql, 'CREATE OR REPLACE TABLE many (n INT AUTO_INCREMENT PRIMARY KEY)');
    await on(lab, other, 'systemctl stop relais-database && systemctl restart mariadb');
    await vi.waitFor(() => on(lab, other, sql, 'SELECT 1 FROM many'), patience);
    const lock = `(echo 'LOCK TABLES many WRITE; SELECT 1;'; sleep 300) | mariadb -n relais_rows >/run/locked`;
    await on(lab, other, 'systemd-run -q -u lock sh -c "$1"; until [ -s /run/locked ]; do sleep 0.1; done', lock);
    await on(lab, serving, `timeout 60 ${sql}`, 'INSERT INTO many () VALUES ();'.repeat(300));
    await on(lab, other, 'systemctl start relais-database');
    const state = () => on(lab, other, '/usr/local/lib/relais/database state');
    await vi.waitFor(async () => expect(await state()).toContain('"state":"joining"'), patience);
    await on(lab, other, 'systemctl stop lock; rm /run/locked');
    await untilWhole();
    const options = () => on(lab, other, sql, 'SELECT @@wsrep_provider_options');
    await vi.waitFor(async () => expect(await options()).toMatch(/fc_factor = 1\b.*fc_limit = 16;/), patience);
  },
};
