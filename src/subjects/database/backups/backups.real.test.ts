/** Backups on real hosts: a table that somebody deletes while visitors write comes back with all its rows, on both nodes. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { adminOf } from '../../../../test/real/admin.ts';
import { labForTests } from '../../../../test/support/lab-for-tests.ts';
import { findLostRows, makeRowsTable, pagesForRows, writeRowsWhile } from '../../../../test/support/numbered-rows.ts';
import { realHostsImpossible } from '../../../extras/lab/choose-engine.ts';
import { runOn } from '../../../extras/lab/log-in.ts';

const impossible = await realHostsImpossible();
const folder = mkdtempSync(path.join(tmpdir(), 'relais-backups-'));
const nodes = ['one', 'two'] as const;

describe.skipIf(impossible !== undefined)('backups of a database', () => {
  const { lab } = labForTests({ name: 'backups', nodes: [...nodes, 'arbiter'], hosts: 'mariadb' });
  const { run, relais } = adminOf(lab, () => folder);

  const sql = async (node: string, statement: string): Promise<string> => {
    const { exitCode, stdout, stderr } = await runOn(lab(), node, ['mariadb', '--no-defaults', '-NBe', statement]);
    expect(exitCode, stderr).toBe(0);
    return stdout.trim();
  };
  const site = () => ({ ip: (lab().hosts[0]?.address ?? '').replace(/\d+$/, '100'), site: 'rows.test' });
  const countBackups = async (): Promise<number> =>
    (JSON.parse(await relais('backup', 'list', '--output', 'json')) as { backups: readonly unknown[] }).backups.length;

  beforeAll(async () => {
    mkdirSync(path.join(folder, 'site'));
    for (const [name, text] of Object.entries(pagesForRows)) writeFileSync(path.join(folder, 'site', name), text);
    const [one, two, arbiter] = lab().hosts.map(({ address }) => address);
    writeFileSync(
      path.join(folder, 'relais.yaml'),
      `cluster: backups
nodes: { one: ${one}, two: ${two} }
arbiter: ${arbiter}
fencing: none
services:
  web:
    address: ${site().ip}/24
    database: { engine: mariadb, names: [relais_rows] }
    apache: { packages: [php-mysql], sites: { rows.test: { root: ./site, php: yes } } }
`,
    );
    await relais('apply', '--yes', '--output', 'plain');
    await sql('one', makeRowsTable);
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it('are made on every node, one after the other', async () => {
    await Promise.all(
      nodes.map((node) => runOn(lab(), node, ['systemctl', 'start', 'relais-backup'], { timeoutMs: 600_000 })),
    );
    expect(await countBackups()).toBe(nodes.length);
  });

  it('bring back a deleted table while visitors write, and lose none of their rows', async () => {
    await sql(
      'one',
      'CREATE TABLE relais_rows.orders (id INT PRIMARY KEY); INSERT INTO relais_rows.orders SELECT seq FROM relais_rows.seq_1_to_5000',
    );
    const written = await writeRowsWhile(site(), async () => {
      await relais('backup', 'now');
      await sql('two', 'DROP TABLE relais_rows.orders');
      await relais('backup', 'restore', 'relais_rows.orders', '--yes');
    });
    expect(written.acknowledged.length).toBeGreaterThan(20);
    for (const node of nodes) {
      expect(await sql(node, 'SELECT COUNT(*) FROM relais_rows.orders')).toBe('5000');
      expect(await findLostRows(lab(), node, written.acknowledged)).toEqual([]);
    }
  });

  it('keep the table that they replace', async () => {
    await sql('one', 'UPDATE relais_rows.orders SET id = -id WHERE id > 4000');
    await relais('backup', 'restore', 'relais_rows.orders', '--yes');
    expect(await sql('two', 'SELECT COUNT(*) FROM relais_rows.orders WHERE id > 0')).toBe('5000');
    const kept = await sql('two', "SHOW DATABASES LIKE 'relais\\_rows\\_before%'");
    expect(await sql('two', `SELECT COUNT(*) FROM ${kept}.orders WHERE id < 0`)).toBe('1000');
  });

  it('are refused where one is damaged', async () => {
    const before = await countBackups();
    for (const node of nodes)
      await runOn(lab(), node, [
        'sh',
        '-c',
        'for file in /var/backups/relais/*/data.xb.zst; do [ ! -e "$file" ] || truncate -s -1 "$file"; done',
      ]);
    const { exitCode, stderr } = await run('backup', 'restore', 'relais_rows.orders', '--yes');
    expect(exitCode).toBe(1);
    expect(stderr).toContain('backup/none');
    expect(await countBackups()).toBe(before);
    expect(await sql('one', 'SELECT COUNT(*) FROM relais_rows.orders WHERE id > 0')).toBe('5000');
  });
});
