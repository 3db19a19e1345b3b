/** Tables that are not InnoDB, as an admin meets them: at the first apply, in status, and before a move. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { adminOf, patiently } from '../../../../../test/real/admin.ts';
import { startMariadb } from '../../../../../test/support/host-kinds.ts';
import { labForTests } from '../../../../../test/support/lab-for-tests.ts';
import { realHostsImpossible } from '../../../../extras/lab/choose-engine.ts';
import { hostOfLab } from '../../../../extras/lab/log-in.ts';

const impossible = await realHostsImpossible();

describe.skipIf(impossible !== undefined)('a site with MyISAM tables', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-tables-'));
  const machines = ['one', 'two', 'arbiter'];
  const { lab } = labForTests({ name: 'tables', nodes: machines, hosts: 'both-databases-and-stacks' });
  const { run, relais, readAll, remedyFor, serving, on } = adminOf(lab, () => folder);
  const sql = (node: string, text: string) => on(node, 'mariadb -N shop -e "SET wsrep_sync_wait = 15; $1"', text);
  const spare = async () => ((await serving()) === 'one' ? 'two' : 'one');
  afterAll(() => rmSync(folder, { recursive: true }));

  it('gets InnoDB and the time zones by its first apply', async () => {
    const [one = '', two, arbiter] = machines.map((name) => hostOfLab(lab(), name).address);
    mkdirSync(path.join(folder, 'site'));
    writeFileSync(path.join(folder, 'site/index.html'), 'shop\n');
    writeFileSync(
      path.join(folder, 'relais.yaml'),
      `cluster: tables
nodes: { one: ${one}, two: ${two} }
arbiter: ${arbiter}
fencing: none
failover: patient
services:
  web:
    address: ${one.replace(/\d+$/, '200')}/24
    database: mariadb
    nginx: { sites: { shop.test: { root: ./site } } }
`,
    );
    await on('one', `${startMariadb}\nmariadb -e 'CREATE DATABASE shop'`);
    await sql('one', 'CREATE TABLE old (id INT PRIMARY KEY, n INT) ENGINE=MyISAM; INSERT INTO old VALUES (1, 1)');
    expect(await readAll('apply', '--yes')).toContain('shop.old');
    expect(await sql('two', 'SHOW CREATE TABLE old')).toContain('ENGINE=InnoDB');
    expect(await sql('two', "SELECT HOUR(CONVERT_TZ('2026-01-01 12:00', 'UTC', 'Europe/Paris'))")).toBe('13');
  });

  it('does not move or lose a node while it has a table that InnoDB refuses', async () => {
    const from = await serving();
    const insert = "PREPARE s FROM 'INSERT INTO notes (id) VALUES (?)'; EXECUTE s USING 7";
    const columns = 'id INT, n INT AUTO_INCREMENT, PRIMARY KEY (id, n)';
    await sql(from, `CREATE TABLE notes (${columns}) ENGINE=MyISAM; ${insert}`);
    expect(await run('move', '--yes')).toMatchObject({
      exitCode: 1,
      stderr: expect.stringMatching(/shop\.notes.*relais\s+tables\s+convert/s),
    });
    expect(await readAll('tables', 'compare')).toMatch(/not compared.*shop\.notes/s);
    const leave = readFileSync(new URL('../../../../plan/leave-database.sh', import.meta.url), 'utf8');
    await expect(on(from, leave, 'hand-over')).rejects.toThrow('First run: relais tables convert');
    expect((await run('tables', 'convert', '--yes')).stderr).toContain('auto column');
    await sql(from, 'ALTER TABLE notes ADD KEY (n)');
    for (const node of ['one', 'two']) await on(node, leave, 'hand-over');
    await relais('move', '--yes');
    expect(await sql(from === 'one' ? 'two' : 'one', 'SELECT id FROM notes')).toBe('7');
  });

  it('names the rows that a conversion has set aside, until they are deleted', async () => {
    const [from, other] = [await serving(), await spare()];
    const watchers = (verb: string) =>
      Promise.all([from, other].map((node) => on(node, `systemctl ${verb} relais-database`)));
    await watchers('stop');
    await sql(other, 'CREATE TABLE lost (n INT) ENGINE=MyISAM; SET wsrep_on = OFF; INSERT INTO lost VALUES (1)');
    expect((await run('tables', 'convert', '--yes')).stderr).toContain(`relais tables convert --from ${from}`);
    await relais('tables', 'convert', '--from', from, '--yes');
    await watchers('start');
    const [typed = 'false'] = /rm -r .*/.exec(await remedyFor('lost.only-here.sql')) ?? [];
    await on(other, typed);
    expect((await run('status')).stdout).not.toContain('only-here');
  });

  it('names a table that differs at the weekly comparison, with a remedy that works', async () => {
    const other = await spare();
    await sql(other, 'SET wsrep_on = OFF; UPDATE old SET n = 2');
    const week = 'touch -d "7 days ago" /var/lib/relais/tables-compared; systemctl start relais-database-compare';
    await Promise.all([on('one', week), on('two', week)]);
    const [typed = 'false'] = /\/usr\/local.*/.exec(await remedyFor('different rows in shop.old')) ?? [];
    await on(other, typed);
    expect(await relais('tables', 'compare')).toContain('3 of 3 InnoDB tables are the same');
    await vi.waitFor(() => on(other, 'ls /var/lib/mysql*.kept-*/shop/old.ibd'), patiently(60_000));
  });
});
