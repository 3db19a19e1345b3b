/** MariaDB on real hosts: visitors write numbered rows while something fails, and none that was acknowledged is missing afterwards. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { adminOf, patiently } from '../../../../test/real/admin.ts';
import { cutOff } from '../../../../test/real/cut-off.ts';
import {
  type DatabaseSite,
  databaseFaults,
  findLostWhile,
  pass,
  triedFaults,
} from '../../../../test/real/database-faults.ts';
import { isAll } from '../../../../test/real/extent.ts';
import { catchingUpFaults } from '../../../../test/real/mariadb-faults.ts';
import { releases } from '../../../../test/real/releases.ts';
import { startMariadb } from '../../../../test/support/host-kinds.ts';
import { labForTests } from '../../../../test/support/lab-for-tests.ts';
import { findLostRows, makeRowsTable, pagesForRows, writeRowsWhile } from '../../../../test/support/numbered-rows.ts';
import { realHostsImpossible } from '../../../extras/lab/choose-engine.ts';
import { hostOfLab } from '../../../extras/lab/log-in.ts';
import { powerOff, powerOn } from '../../../extras/lab/power.ts';

const impossible = await realHostsImpossible();
const nodes = ['one', 'two'] as const;
const patience = patiently(400_000);

/** Rows that `one` had before relais came. */
const earlier = Array.from({ length: 1000 }, (_, at) => at + 1);

/** sh: a server with these rows. */
const makeEarlierRows = `${startMariadb}
mariadb -e "${makeRowsTable} INSERT INTO relais_rows.numbered SELECT seq, 'one' FROM relais_rows.seq_1_to_${earlier.length}"`;

describe.skipIf(impossible !== undefined).each(releases)('a site with MariaDB on Debian %s', (debian) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-mariadb-'));
  const machines = [...nodes, 'arbiter', ...(isAll ? ['spare'] : [])];
  const { lab } = labForTests({ name: 'mariadb', debian, nodes: machines, hosts: 'mariadb' });
  const { run, relais, readAll, remedyFor, on } = adminOf(lab, () => folder);
  let site: DatabaseSite;

  const reportOf = async (node: string): Promise<{ state?: string; members?: string; serving?: boolean }> =>
    JSON.parse((await on(node, '/usr/local/lib/relais/database state').catch(() => '')) || '{}');
  const untilWhole = (): Promise<readonly [string, string]> =>
    vi.waitFor(async () => {
      const [one, two] = await Promise.all(nodes.map(reportOf));
      const isFirst = one?.serving === true;
      const whole = { state: 'ready', members: '3' };
      expect(isFirst ? [one, two] : [two, one]).toMatchObject([
        { ...whole, serving: true },
        { ...whole, serving: false },
      ]);
      return isFirst ? (['one', 'two'] as const) : (['two', 'one'] as const);
    }, patience);
  const writeFile = (failover: 'balanced' | 'patient', third = 'arbiter'): void => {
    const [one, two, arbiter] = [...nodes, third].map((name) => hostOfLab(lab(), name).address);
    writeFileSync(
      path.join(folder, 'relais.yaml'),
      `cluster: mariadb
nodes: { one: ${one}, two: ${two} }
arbiter: ${arbiter}
fencing: none
failover: ${failover}
services:
  web:
    address: ${site.rows.ip}/24
    database: mariadb
    apache: { packages: [php-mysql], sites: { shop.test: { root: ./site, php: yes, user: www-data } } }
`,
    );
  };
  /** relais is killed as soon as it begins with the node's database. */
  const applyCutOff = (node: string): Promise<unknown> =>
    cutOff(lab(), folder, { cut: 'relais killed', node, step: `${node}/database`, words: ['--yes', '--wait', '60'] });

  beforeAll(async () => {
    site = {
      ...{ lab: lab(), label: `Debian ${debian}`, relais, untilWhole },
      rows: { ip: hostOfLab(lab(), 'one').address.replace(/\d+$/, '100'), site: 'shop.test' },
      server: { unit: 'mariadb', data: '/var/lib/mysql' },
      signalServer: (node, signal) => on(node, `systemctl kill --signal=${signal} mariadb`),
      findLost: (node, acknowledged) => findLostRows(lab(), node, acknowledged),
    };
    mkdirSync(path.join(folder, 'site'));
    for (const [name, text] of Object.entries(pagesForRows)) writeFileSync(path.join(folder, 'site', name), text);
    writeFile('balanced');
    await on('one', makeEarlierRows);
    for (const node of nodes) await applyCutOff(node);
    await relais('apply', '--yes', '--output', 'plain', '--wait', '60');
  }, 1_800_000);
  afterAll(() => rmSync(folder, { recursive: true }));

  it('has all earlier rows on both nodes after an apply that was cut off at each of them', async () => {
    await untilWhole();
    for (const node of nodes) expect(await site.findLost(node, earlier), node).toEqual([]);
    expect(await readAll('plan')).toContain('Nothing to do');
  });

  it('names a locked table, a slow DELETE without a key and missing time zones, each with a remedy that works', async () => {
    const [serving, other] = await untilWhole();
    const type = (remedy: string, node: string) => on(node, remedy.split(/[Tt]ype on \w+: /)[1] ?? 'false');
    const inBackground = (statements: string) =>
      on(serving, `systemd-run --quiet sh -c '(echo "$0"; sleep 100) | mariadb relais_rows' "$1"`, statements);
    await on(serving, `mariadb relais_rows -e 'CREATE TABLE log SELECT seq AS n FROM seq_1_to_24000'`);
    await inBackground('LOCK TABLES log WRITE;');
    await pass(1);
    await inBackground('DELETE FROM log WHERE n % 2 = 0;');
    await type(await remedyFor('a lock on the table relais_rows.log'), serving);
    await type(await remedyFor(/table relais_rows\.log for .* no primary key/), other);
    expect(await on(serving, `mariadb -N relais_rows -e 'SELECT COUNT(row_id) FROM log'`)).toBe('12000');

    await on(other, `mariadb -e 'SET wsrep_on = OFF; TRUNCATE mysql.time_zone_name'`);
    await type(await remedyFor(`but not on ${other}`), other);
    const convert = `mariadb -N -e "SELECT CONVERT_TZ('2026-01-01 12:00', 'UTC', 'Europe/Paris')"`;
    for (const node of nodes) expect(await on(node, convert), node).toBe('2026-01-01 13:00:00');
  });

  it('waits for the upgrade that Debian runs after a full copy', async () => {
    const [, other] = await untilWhole();
    await on(other, 'systemctl stop mariadb && find /var/lib/mysql -mindepth 1 -delete');
    const join = '/usr/local/lib/relais/database join >/dev/null && cat /var/lib/mysql/m*_upgrade_info';
    expect(await on(other, join)).toContain('MariaDB');
  });

  // The deadlock was seen only on Debian 13.
  it.runIf(debian !== '12')('ends a deadlock of that upgrade with accounts that the other node makes', async () => {
    const [serving, other] = await untilWhole();
    const repeat = (node: string, script: string) =>
      on(node, 'systemd-run --quiet --unit=again sh -c "$1"', `until [ -e /run/enough ]; do ${script}; done`);
    await repeat(serving, `mariadb -e 'CREATE USER passing; DROP USER passing'`);
    await repeat(other, 'mariadb-upgrade --force');
    await vi.waitFor(() => on(other, 'journalctl -qt relais | grep -m1 "held up all rows"'), patience);
    const end = 'touch /run/enough; while systemctl -q is-active again; do sleep 0.2; done';
    await Promise.all(nodes.map((node) => on(node, end)));
    await vi.waitFor(() => on(other, 'grep MariaDB /var/lib/mysql/m*_upgrade_info'), patience);
    await untilWhole();
    expect((await writeRowsWhile(site.rows, () => pass(2))).acknowledged).not.toEqual([]);
  });

  const faults: typeof databaseFaults = {
    ...databaseFaults,
    // The one that is back must not go on with old data, though it waits for longer than any program does before it tries something else.
    'the other node is away for minutes, and then the one that went on dies': async (_, serving, other) => {
      await powerOff(lab(), other);
      await pass(150);
      await powerOff(lab(), serving);
      await powerOn(lab(), other);
      await pass(100);
      expect(await remedyFor(`${other} waits for ${serving}`)).toContain('relais recover');
      await powerOn(lab(), serving);
    },
    'an apply is cut off half-way, and run again': async (_site, _serving, other) => {
      writeFile('patient');
      await applyCutOff(other);
      await relais('apply', '--yes', '--wait', '60');
      writeFile('balanced');
      await relais('apply', '--yes');
    },
  };
  it.each([...Object.entries(catchingUpFaults), ...triedFaults(faults)])(
    'keeps every acknowledged row when %s',
    async (name, fault) => {
      expect(await findLostWhile(site, name, fault)).toEqual([]);
    },
  );

  it('goes on with a fresh copy when the other node is lost for good, and keeps what that one had should it come back', async () => {
    // The power fails before the kernel has written this copy by itself.
    const [, copied] = await untilWhole();
    await on(copied, 'systemctl stop mariadb && find /var/lib/mysql -mindepth 1 -delete && systemctl start mariadb');
    let gone = '';
    const lost = await findLostWhile(
      site,
      'the only node with the newest rows is given up',
      async (_, serving, other) => {
        gone = serving;
        await powerOff(lab(), other);
        await pass(8);
        await powerOff(lab(), serving);
        await powerOn(lab(), other);
        expect(await remedyFor(`${other} waits for ${serving}`)).toContain('relais recover');
        await vi.waitFor(async () => expect(await reportOf(other)).toMatchObject({ state: 'waiting' }), patience);
        await relais('recover', '--off', serving);
        await powerOn(lab(), serving);
      },
    );
    expect(lost.length).toBeGreaterThan(0);
    await vi.waitFor(() => on(gone, 'ls -d /var/lib/mysql.relais-before.kept-*'), patience);
  });

  it.runIf(isAll)('goes on with another arbiter where the old one and a node are lost for good', async () => {
    const [serving, other] = await untilWhole();
    await Promise.all([other, 'arbiter'].map((host) => powerOff(lab(), host)));
    expect(await remedyFor(`${serving} waits for ${other}`)).toContain('name another one in the file');
    writeFile('balanced', 'spare');
    const { stderr } = await run('apply', '--allow-missing', '--yes');
    expect(stderr).toContain('If it is lost for good: relais recover');
    expect(await readAll('recover', '--off', other)).toContain(`entered only on ${other} will be missing`);
    const { acknowledged } = await writeRowsWhile(site.rows, () => pass(5));
    expect(acknowledged.length).toBeGreaterThan(10);
  });
});
