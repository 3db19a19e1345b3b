/** MariaDB as admins have it: data on another disk, a password for root, a name with dots, settings that refuse entries. No row is lost, and each remedy is typed. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { adminOf, patiently } from '../../../../test/real/admin.ts';
import { startMariadb } from '../../../../test/support/host-kinds.ts';
import { labForTests } from '../../../../test/support/lab-for-tests.ts';
import { realHostsImpossible } from '../../../extras/lab/choose-engine.ts';
import { hostOfLab } from '../../../extras/lab/log-in.ts';
import { powerOff } from '../../../extras/lab/power.ts';

const impossible = await realHostsImpossible();
const patience = patiently(300_000);
const program = '/usr/local/lib/relais/database';

/** The second node of the file has the data, behind a link. */
const makeData = `${startMariadb}
systemctl stop mariadb && mv /var/lib/mysql /srv/data && ln -s /srv/data /srv/mysql
printf '[mysqld]\\ndatadir=/srv/mysql\\n' >/etc/mysql/mariadb.conf.d/60-own.cnf
systemctl start mariadb && mariadb -e 'CREATE DATABASE \`www.shop.test\`; CREATE TABLE \`www.shop.test\`.orders (id INT AUTO_INCREMENT PRIMARY KEY, t TEXT);
INSERT INTO \`www.shop.test\`.orders (t) SELECT seq FROM \`www.shop.test\`.seq_1_to_1000; ALTER USER root@localhost IDENTIFIED BY "secret"'`;

/** sh: rows and a history that only this node has, as after a recover without it. $1 the data. */
const writeAlone = `systemctl stop mariadb
mariadbd --no-defaults --user=mysql --datadir="$1" --skip-networking --skip-grant-tables --socket=/run/mysqld/alone.sock >/dev/null 2>&1 &
alone='mariadb --no-defaults --socket=/run/mysqld/alone.sock'
until $alone -e 'DO 1' 2>/dev/null; do sleep 0.3; done
$alone -e 'INSERT INTO \`www.shop.test\`.orders VALUES (5000, "only here")'
mariadb-admin --no-defaults --socket=/run/mysqld/alone.sock shutdown && wait
sed -i 's/^uuid:.*/uuid:    11111111-fe9d-11f1-880f-efcdc938a4a2/; s/^seqno:.*/seqno:   9/' "$1/grastate.dat"`;

/** sh: a crash, after which the log has only zeros behind its header. MariaDB reads only its end. $1 the data. */
const damageAria = `systemctl kill --signal=KILL mariadb
log=$(ls "$1"/aria_log.0* | tail -n 1); size=$(stat -c %s "$log"); truncate -s 8192 "$log"; truncate -s "$size" "$log"`;

describe.skipIf(impossible !== undefined)('a MariaDB that was there before', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-mariadb-own-'));
  const { lab } = labForTests({ name: 'mariadb-own', nodes: ['one', 'two', 'arbiter'], hosts: 'mariadb' });
  const { run, relais, status, remedyFor, on } = adminOf(lab, () => folder);
  const orders = (node: string): Promise<string> =>
    on(node, `${program} sql 'SELECT COUNT(*) FROM \`www.shop.test\`.orders'`);
  const serving = async (): Promise<string> => (await status()).database?.writesOn ?? '';

  beforeAll(async () => {
    const [one, two, arbiter] = ['one', 'two', 'arbiter'].map((name) => hostOfLab(lab(), name).address);
    mkdirSync(path.join(folder, 'site'));
    writeFileSync(path.join(folder, 'site', 'index.html'), 'shop');
    writeFileSync(
      path.join(folder, 'relais.yaml'),
      `cluster: own
nodes: { one: ${one}, two: ${two} }
arbiter: ${arbiter}
fencing: none
services:
  web:
    address: ${one?.replace(/\d+$/, '100')}/24
    database: mariadb
    apache: { sites: { shop.test: { root: ./site } } }
`,
    );
    await on('two', makeData);
    const { exitCode, stdout, stderr } = await run('apply', '--yes', '--output', 'plain', '--wait', '60');
    expect(exitCode, stdout + stderr).toBe(0);
  }, 1_200_000);
  afterAll(() => rmSync(folder, { recursive: true }));

  it('is on both nodes with every row', async () => {
    for (const node of ['one', 'two']) expect(await orders(node)).toBe('1000');
  });

  it('loses the address where it refuses entries, until the command of status was typed', async () => {
    const first = await serving();
    await on(first, `${program} sql 'SET GLOBAL read_only=ON'`);
    const began = Date.now();
    const found = await vi.waitFor(async () => {
      const { findings, services } = await status();
      const refuses = findings.find(({ code }) => code === 'status/database-refuses');
      expect(refuses).toBeDefined();
      expect(services[0]?.carriers).not.toContain(first);
      return refuses;
    }, patience);
    process.stderr.write(`address away from a server that is read_only after ${(Date.now() - began) / 1000} s\n`);
    await on(first, found?.remedy.replace(/^On \w+: /, '') ?? 'false');
    await vi.waitFor(async () => {
      const codes = (await status()).findings.map(({ code }) => code);
      expect(codes).not.toContain('status/database-refuses');
    }, patience);
  });

  it('keeps rows that only one node had when it gets a copy, and prints them', async () => {
    await on('two', writeAlone, '/srv/data');
    await expect(on('two', `${program} join 22222222-fe9d-11f1-880f-efcdc938a4a2`)).rejects.toThrow();
    await on('two', 'systemctl start mariadb');
    const kept = await vi.waitFor(async () => {
      const found = (await status()).findings.find(({ code }) => code === 'status/database-kept');
      expect(found).toBeDefined();
      return found;
    }, patience);
    const command = /type on two: (.+)/.exec(kept?.remedy ?? '')?.[1] ?? 'false';
    expect(await on('two', command)).toContain("VALUES (5000,'only here')");
    expect(await orders('two')).toBe('1000');
  });

  it('gets all data again where its own are damaged', async () => {
    const damaged = (await serving()) === 'one' ? 'two' : 'one';
    const data = damaged === 'one' ? '/var/lib/mysql' : '/srv/data';
    await on(damaged, damageAria, data);
    await vi.waitFor(
      async () => expect(await on(damaged, `${program} state`)).toContain('"state":"copying"'),
      patience,
    );
    await vi.waitFor(async () => expect(await orders(damaged)).toBe('1000'), patience);
  });

  it('is repaired by recover where the last node has a damaged log of Aria', async () => {
    await powerOff(lab(), 'two');
    await vi.waitFor(async () => expect(await serving()).toBe('one'), patience);
    await on('one', `${program} sql 'CREATE USER late'; ${damageAria}`, '/var/lib/mysql');
    await vi.waitFor(async () => expect(await on('one', `${program} state`)).toContain('"state":"damaged"'), patience);
    expect(await remedyFor('one waits for two')).toContain('relais recover');
    await relais('recover', '--off', 'two');
    expect(await orders('one')).toBe('1000');
    await on('one', 'ls /var/lib/mysql.relais-aria.kept-*/mysql/global_priv.MAD');
    await vi.waitFor(async () => expect(await serving()).toBe('one'), patience);
  });
});
