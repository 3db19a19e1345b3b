/** Backups off the site on real hosts: back to a moment through a power cut, and what happens to sender and store meanwhile. */
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { adminOf, patiently } from '../../../test/real/admin.ts';
import { isAll } from '../../../test/real/extent.ts';
import { labForTests } from '../../../test/support/lab-for-tests.ts';
import {
  makeRowsTable,
  missingIn,
  pagesForRows,
  printRows,
  writeRowsWhile,
} from '../../../test/support/numbered-rows.ts';
import { makeRowsInPostgresql, pagesForPostgresql } from '../../../test/support/rows-in-postgresql.ts';
import type { Moments, OffsiteState } from '../../contracts/offsite.ts';
import { realHostsImpossible } from '../../extras/lab/choose-engine.ts';
import { powerOff, powerOn } from '../../extras/lab/power.ts';
import { offsiteProgram, offsiteState, offsiteUnit, walUnit } from './node-files.ts';

const impossible = await realHostsImpossible();

const engines = {
  mariadb: { pages: pagesForRows, driver: 'php-mysql', ask: 'mariadb --no-defaults -NB "$1" -e "$2"' },
  postgresql: {
    pages: pagesForPostgresql,
    driver: 'php-pgsql',
    ask: 'cd /; runuser -u postgres -- psql -XAtq "$1" -c "$2"',
  },
} as const;

const clusters = [
  { engine: 'mariadb', debian: '13' },
  { engine: 'postgresql', debian: '13' },
  { engine: 'mariadb', debian: '12' },
  { engine: 'postgresql', debian: '12' },
] as const;

describe.skipIf(impossible !== undefined).each(clusters.slice(0, isAll ? 4 : 1))(
  '$engine on Debian $debian',
  (cluster) => {
    const { engine, debian } = cluster;
    const folder = mkdtempSync(path.join(tmpdir(), 'relais-offsite-'));
    const { lab } = labForTests({ name: 'offsite', debian, nodes: ['one', 'two', 'arbiter'], hosts: engine });
    const { run, relais, readAll, status, serving, remedyFor, on, tryOn } = adminOf(lab, () => folder);
    const site = () => ({ ip: (lab().hosts[0]?.address ?? '').replace(/\d+$/, '100'), site: 'rows.test' });
    const other = (node: string): string => (node === 'one' ? 'two' : 'one');
    const sql = async (text: string, database = 'relais_rows') =>
      await on(await serving(), engines[engine].ask, database, text);
    const stateOf = async (node: string) => JSON.parse(await on(node, `cat ${offsiteState}`)) as OffsiteState;
    const moments = async () =>
      (JSON.parse(await relais('backup', 'list', '--output', 'json')) as { offsite: Moments }).offsite;

    /** Waits until this node has sent all that there was at the call. @returns the seconds that this took */
    const sentBy = async (node: string): Promise<number> => {
      const beganS = Date.now() / 1000;
      await vi.waitFor(async () => {
        const { log, files, troubles } = await stateOf(node);
        expect(Math.min(log?.at ?? 0, files?.at ?? 0), JSON.stringify(troubles)).toBeGreaterThan(beganS);
      }, patiently(400_000));
      return Math.round(Date.now() / 1000 - beganS);
    };

    beforeAll(async () => {
      mkdirSync(path.join(folder, 'site'));
      for (const [name, text] of Object.entries(engines[engine].pages))
        writeFileSync(path.join(folder, 'site', name), text);
      const [one, two, arbiter] = lab().hosts.map(({ address }) => address);
      const tell =
        'printf \'#!/bin/sh\\necho "$2" >>/var/tmp/told\\n\' >/usr/local/bin/tell; chmod 755 /usr/local/bin/tell';
      for (const node of ['one', 'two']) await on(node, tell);
      writeFileSync(
        path.join(folder, 'relais.yaml'),
        `cluster: offsite
nodes: { one: ${one}, two: ${two} }
arbiter: ${arbiter}
fencing: none
notify: [{ command: /usr/local/bin/tell }]
accept: [asynchronous-files:web]
services:
  web:
    address: ${site().ip}/24
    database: { engine: ${engine}, names: [relais_rows] }
    sync: [/var/www/uploads]
    apache: { packages: [${engines[engine].driver}], sites: { rows.test: { root: ./site, php: yes, user: www-data } } }
`,
      );
      await relais('apply', '--yes', '--output', 'plain');
      await (engine === 'mariadb' ? sql(makeRowsTable) : on(await serving(), makeRowsInPostgresql));
    });
    afterAll(() => rmSync(folder, { recursive: true }));

    it('begins by an apply that costs visitors no row and no request', async () => {
      appendFileSync(path.join(folder, 'relais.yaml'), 'backups: arbiter\n');
      const written = await writeRowsWhile(site(), async () => {
        await relais('apply', '--yes', '--output', 'plain');
        await sentBy(other(await serving()));
      });
      process.stdout.write(printRows('backups: is added', written));
      expect([...written.errors]).toEqual([]);
      expect(missingIn(await sql('SELECT n FROM numbered'), written.acknowledged)).toEqual([]);
    });

    it('has every row of a deleted table back, with a power cut before it', async () => {
      const lost = await serving();
      const written = await writeRowsWhile(site(), async () => {
        await sentBy(other(lost));
        await powerOff(lab(), lost);
        await vi.waitFor(async () => expect(await serving()).toBe(other(lost)), patiently(120_000));
        await sentBy(other(lost));
      });
      await sql('DROP TABLE numbered');
      const output = await readAll('backup', 'restore', 'relais_rows.numbered', '--before-drop', '--yes');
      process.stdout.write(printRows(`${engine} on Debian ${debian}`, written) + output);
      expect(output).toMatch(/somebody ran DROP TABLE \S*numbered/);
      expect(written.nodes).toContain(other(lost));
      expect(missingIn(await sql('SELECT n FROM numbered'), written.acknowledged)).toEqual([]);
      await powerOn(lab(), lost);
      await sentBy(lost);
    });

    it('goes back to a second, from the store, and proves that by its own test', async () => {
      const before = await sql('SELECT COUNT(*) FROM numbered');
      const time = await on(await serving(), 'sleep 1; date +%T; sleep 1');
      await sql('DELETE FROM numbered');
      // With a newer backup the nodes delete their log.
      await relais('backup', 'now');
      await relais('backup', 'restore', 'relais_rows', '--to', time, '--as', 'earlier', '--yes');
      expect(await sql('SELECT COUNT(*) FROM numbered', 'earlier')).toBe(before);
      await writeRowsWhile(site(), async () =>
        expect(await relais('backup', 'test')).toMatch(/ 0 rows missing of [1-9]/),
      );
      expect(await relais('status')).toMatch(/restored on \w+day: .* 0 rows missing/);
      expect((await moments()).stored).toHaveLength(1);
    });

    it.runIf(engine === 'mariadb')(
      'fails its test for a row that the log lacks, until there is a new backup',
      async () => {
        const unlogged = "SET wsrep_on = OFF, sql_log_bin = 0; INSERT INTO numbered VALUES (1, 'nowhere')";
        for (const node of ['one', 'two']) await on(node, engines.mariadb.ask, 'relais_rows', unlogged);
        expect(await run('backup', 'test')).toMatchObject({
          exitCode: 1,
          stdout: expect.stringContaining(' 1 rows missing'),
        });
        expect(await remedyFor('The test of the backup failed')).toContain('relais backup now && relais backup test');
        await relais('backup', 'now');
        expect(await relais('backup', 'test')).toContain(' 0 rows missing');
      },
    );

    it('lets no node delete from the store', async () => {
      const list = `${offsiteProgram} restic all snapshots --json --tag kind=base`;
      const before = JSON.parse(await on('one', list)) as readonly { readonly id: string }[];
      expect(
        await tryOn('one', `timeout -s INT 20 ${offsiteProgram} restic all forget ${before[0]?.id} 2>&1`),
      ).toContain('403');
      expect(JSON.parse(await on('one', list))).toEqual(expect.arrayContaining([...before]));
    });

    it.runIf(isAll)('goes on when the sender dies in the middle, and leaves no lock', async () => {
      const [stays, sender] = [await serving(), other(await serving())];
      const locks = 'find /var/lib/relais-store/clusters/offsite/*/locks -type f';
      const { errors } = await writeRowsWhile(site(), async () => {
        await on(stays, 'runuser -u www-data -- sh -c "head -c 100M /dev/urandom >/var/www/uploads/film"');
        await on(
          'arbiter',
          'until [ -n "$(find /var/lib/relais-store -path "*/all/data/*" -size +2M)" ]; do sleep 0.1; done',
        );
        await powerOff(lab(), sender);
        process.stdout.write(`The other node had sent everything after ${await sentBy(stays)} s.\n`);
      });
      expect([...errors.keys()].filter((each) => each.startsWith('/read'))).toEqual([]);
      await vi.waitFor(async () => expect(await on('arbiter', locks)).toBe(''), patiently(180_000));
      expect(
        await on(stays, `${offsiteProgram} restic all dump latest /var/www/uploads/film --tag kind=files | sha256sum`),
      ).toBe(await on(stays, 'sha256sum </var/www/uploads/film'));
      await on(stays, 'rm /var/www/uploads/film');
      await powerOn(lab(), sender);
      await sentBy(sender);
    });

    /** Visitors write all the time. The trouble has to be named by status and in a message, and to leave no gap. */
    const goThrough = async (
      begin: () => Promise<unknown>,
      named: RegExp,
      told: string,
      end: () => Promise<unknown>,
    ) => {
      const sender = other(await serving());
      const trouble = async (): Promise<void> => {
        await begin();
        await remedyFor(named);
        await vi.waitFor(
          async () => expect(await tryOn(sender, 'cat /var/tmp/told')).toContain(told),
          patiently(600_000),
        );
        await end();
        await sentBy(sender);
      };
      const written = await writeRowsWhile(site(), trouble, { everyMs: 1000 });
      const { errors } = written;
      process.stdout.write(printRows(`${engine} on Debian ${debian}, ${named.source}`, written));
      expect([...errors]).toEqual([]);
      await on(sender, ': >/var/tmp/told');
      expect((await moments()).stored).toHaveLength(1);
      await vi.waitFor(async () => {
        expect((await status()).findings.filter(({ code }) => code.includes('offsite'))).toEqual([]);
      }, patiently(300_000));
    };

    const late = 'The off-site backup';

    it.runIf(isAll)(
      'outlasts a store that is away for an hour',
      async () => {
        const [one, two] = lab().hosts.map(({ address }) => address);
        const rules = `table inet away { chain in { type filter hook input priority 0; ip saddr { ${one}, ${two} } tcp dport 22 drop; }; }`;
        const backAt = Date.now() + 3_600_000;
        const end = () => pause(backAt - Date.now()).then(() => on('arbiter', 'nft delete table inet away'));
        await goThrough(() => on('arbiter', 'nft "$1"', rules), /The store does not answer/, late, end);
        expect(await relais('backup', 'test')).toMatch(/ 0 rows missing of [1-9]/);
      },
      5_400_000,
    );

    it.runIf(isAll)('outlasts a store that is full', async () => {
      const small = `cd /var/lib/relais-store; mount -t tmpfs -o size=1400M none /mnt; cp -a clusters/. /mnt
mount --bind /mnt clusters; fallocate -l 500M clusters/filler`;
      const end = () => on('arbiter', 'rm /mnt/filler; mount -o remount,size=8G /mnt');
      await goThrough(() => on('arbiter', small), /The store is full/, late, end);
    });

    it.runIf(isAll)('outlasts a clock that is a year ahead', async () => {
      const sender = other(await serving());
      const restart = `systemctl daemon-reload; systemctl restart ${offsiteUnit}`;
      const dropIn = `/run/systemd/system/${offsiteUnit}.d`;
      // The program's own first line would make Python ignore the variable.
      const python = `/usr/bin/python3 -B ${offsiteProgram}`;
      const ahead = `mkdir -p /run/ahead ${dropIn}
echo 'import time; real = time.time; time.time = lambda: real() + 365 * 86400' >/run/ahead/sitecustomize.py
printf '[Service]\\nEnvironment=PYTHONPATH=/run/ahead\\nExecStart=\\nExecStart=${python} run\\n' >${dropIn}/ahead.conf; ${restart}`;
      const end = () => on(sender, `PYTHONPATH=/run/ahead ${python} clean; rm -r ${dropIn}; ${restart}`);
      await goThrough(() => on(sender, ahead), /clock is \d+ minutes ahead/, 'clock', end);
      expect(await relais('backup', 'test')).toMatch(/ 0 rows missing/);
    });

    it.runIf(isAll)('ends by an apply that costs visitors nothing, and leaves the store as it is', async () => {
      const snapshots = 'find /var/lib/relais-store -path "*/snapshots/*" -type f';
      const before = (await on('arbiter', snapshots)).split('\n');
      const file = path.join(folder, 'relais.yaml');
      writeFileSync(file, readFileSync(file, 'utf8').replace('backups: arbiter\n', ''));
      const { errors } = await writeRowsWhile(site(), () => relais('apply', '--yes', '--output', 'plain'));
      expect([...errors]).toEqual([]);
      for (const node of ['one', 'two'])
        expect(await tryOn(node, `systemctl is-active ${offsiteUnit} ${walUnit}`)).toBe('inactive\ninactive');
      expect((await on('arbiter', snapshots)).split('\n')).toEqual(expect.arrayContaining(before));
      await relais('plan', '--detailed-exitcode');
    });
  },
);
