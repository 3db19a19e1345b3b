/** On real hosts: databases that have everything are backed up, deleted, and come back with every part and every row. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { adminOf, patiently } from '../../../../test/real/admin.ts';
import { labForTests } from '../../../../test/support/lab-for-tests.ts';
import { realHostsImpossible } from '../../../extras/lab/choose-engine.ts';
import { runOn } from '../../../extras/lab/log-in.ts';

const impossible = await realHostsImpossible();

interface Server {
  readonly client: readonly string[];
  /** sh: deletes all databases and accounts of the test. */
  readonly wipe: string;
  /** sh: prints all of them as text, rows included, but for the next numbers. */
  readonly print: string;
  /** SQL: enters a row, deletes its table, and after the restore enters another one. */
  readonly lose: string;
  readonly enter: string;
}

const mariadb = 'mariadb --no-defaults --default-character-set=utf8mb4 -NB';
const psql = 'psql -XAtq -h /run/postgresql -U postgres';

const servers: Readonly<Record<'mariadb' | 'postgresql', Server>> = {
  mariadb: {
    client: ['mariadb', '--no-defaults', '--default-character-set=utf8mb4', '-NB'],
    wipe: `${mariadb} <<'END'
SET foreign_key_checks = 0;
DROP DATABASE shop; DROP DATABASE \`www.shop.test\`; DROP DATABASE \`ledger-2026\`; DROP DATABASE empty_one;
DROP ROLE reader, clerk; DROP USER 'shop'@'%';
END`,
    // mariadb-dump prints 6 digits of a FLOAT. Events rest on the node where they were not made.
    print: `for database in shop www.shop.test ledger-2026 empty_one; do
  ${mariadb} -e "SHOW CREATE DATABASE \\\`$database\\\`"
  mariadb-dump --no-defaults --default-character-set=utf8mb4 --single-transaction --routines --events --triggers --dump-history --hex-blob --skip-comments $database |
    sed -E 's/ AUTO_INCREMENT=[0-9]+//; s/(SETVAL\\(.*), [0-9]+,/\\1/; s/ (ENABLE|DISABLE ON SLAVE|DISABLE) DO / DO /'
done
${mariadb} -e "SELECT id, weight + 0e0, secret FROM shop.orders; SELECT * FROM shop.over_gone; SELECT * FROM \\\`ledger-2026\\\`.sums"
for account in "'shop'@'%'" reader clerk; do ${mariadb} -e "SHOW GRANTS FOR $account" | sort; done`,
    lose: "INSERT INTO shop.trail (what) VALUES ('lost'); SELECT MAX(id) FROM shop.trail; DROP TABLE shop.trail",
    enter: "INSERT INTO shop.trail (what) VALUES ('new'); SELECT MAX(id) FROM shop.trail",
  },
  postgresql: {
    client: ['runuser', '-u', 'postgres', '--', 'psql', '-XAtq', '-h', '/run/postgresql', '-v', 'ON_ERROR_STOP=1'],
    wipe: `cd / && runuser -u postgres -- ${psql} -v ON_ERROR_STOP=1 <<'END'
DROP TABLE notes;
DROP DATABASE shop; DROP DATABASE "www.shop.test"; ALTER DATABASE mould IS_TEMPLATE false; DROP DATABASE mould;
DROP ROLE "odd name"; DROP ROLE shop; DROP ROLE reader;
END`,
    print: `cd /; for database in shop www.shop.test mould postgres; do
  runuser -u postgres -- pg_dump --create -h /run/postgresql --exclude-schema=relais $database | grep -vE '^\\\\(un)?restrict|^-- Dumped|setval'
done
runuser -u postgres -- pg_dumpall --roles-only -h /run/postgresql | grep -v restrict`,
    lose: `\\connect shop
INSERT INTO orders (customer, net) VALUES (1, 1);
SELECT max(id) FROM orders;
DROP TABLE orders CASCADE;`,
    enter: `\\connect shop
INSERT INTO orders (customer, net) VALUES (1, 1);
SELECT max(id) FROM orders;`,
  },
};

describe.skipIf(impossible !== undefined).each(['mariadb', 'postgresql'] as const)('%s', (engine) => {
  const server = servers[engine];
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-everything-'));
  const { lab } = labForTests({ name: `all-${engine}`, nodes: ['one', 'two', 'arbiter'], hosts: engine });
  const admin = adminOf(lab, () => folder);
  const { relais, readAll, on } = admin;

  const run = async (argv: readonly string[], stdin = ''): Promise<string> => {
    const input = stdin === '' ? {} : { stdin };
    const { exitCode, stdout, stderr } = await runOn(lab(), 'one', argv, { ...input, timeoutMs: 120_000 });
    expect(exitCode, stderr).toBe(0);
    return stdout.trim();
  };

  beforeAll(async () => {
    mkdirSync(path.join(folder, 'site'));
    writeFileSync(path.join(folder, 'site', 'index.html'), 'shop\n');
    const [one, two, arbiter] = lab().hosts.map(({ address }) => address);
    writeFileSync(
      path.join(folder, 'relais.yaml'),
      `cluster: all-${engine}
nodes: { one: ${one}, two: ${two} }
arbiter: ${arbiter}
fencing: none
services:
  web:
    address: ${one?.replace(/\d+$/, '100')}/24
    database: ${engine}
    apache: { sites: { shop.test: { root: ./site } } }
`,
    );
    await relais('apply', '--yes', '--output', 'plain');
    await run(server.client, readFileSync(path.join(import.meta.dirname, `everything-${engine}.sql`), 'utf8'));
    // The nodes note every 30 s which events are on. A backup before that says that it does not know.
    const noted = async () => expect(await run(server.client, 'SELECT name FROM relais.events')).toContain('nightly');
    if (engine === 'mariadb') await vi.waitFor(noted, patiently(120_000));
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it('waits for a backup that runs, and then makes its own', async () => {
    const holdLock = 'mkdir -p /var/backups/relais; systemd-run --quiet flock /var/backups/relais/.lock sleep 20';
    await Promise.all(['one', 'two'].map((node) => on(node, holdLock)));
    expect(await readAll('backup', 'now')).toContain('Another backup is running.');
  });

  it('comes back whole after everything was deleted', async () => {
    const before = await run(['sh', '-c', server.print]);
    await relais('backup', 'now');
    await run(['sh', '-c', server.wipe]);
    expect(await readAll('backup', 'restore', 'all', '--yes')).toContain('all is back, on every node.');
    expect(await run(['sh', '-c', server.print])).toBe(before);
  });

  it('gives no new row the number of a lost one, however often the table is deleted', async () => {
    for (const _ of [1, 2]) {
      const lost = Number(await run(server.client, server.lose));
      await relais('backup', 'restore', engine === 'mariadb' ? 'shop.trail' : 'shop.orders', '--yes');
      expect(Number(await run(server.client, server.enter))).toBeGreaterThan(lost);
    }
  });

  describe.runIf(engine === 'mariadb')('the backups of each night', () => {
    const nodes = ['one', 'two'];
    const sql = (node: string, text: string): Promise<string> => on(node, `${mariadb} -e "$1"`, text);
    /** The node of each backup. */
    const listBackups = async (): Promise<readonly string[]> => {
      const { backups } = JSON.parse(await relais('backup', 'list', '--output', 'json')) as {
        backups: { node: string }[];
      };
      return backups.map(({ node }) => node);
    };

    it('are made on every node', async () => {
      await sql('one', 'CREATE TABLE empty_one.numbers (id INT PRIMARY KEY) SELECT seq AS id FROM shop.seq_1_to_5000');
      // A node that has a backup of today makes no other one.
      for (const node of nodes) await on(node, 'rm -rf /var/backups/relais/[0-9]*');
      await Promise.all(nodes.map((node) => on(node, 'systemctl start relais-backup')));
      expect((await listBackups()).toSorted()).toEqual(nodes);
    });

    it('keep the table that they replace', async () => {
      await sql('one', 'UPDATE empty_one.numbers SET id = -id WHERE id > 4000');
      await relais('backup', 'restore', 'empty_one.numbers', '--yes');
      expect(await sql('two', 'SELECT COUNT(*) FROM empty_one.numbers WHERE id > 0')).toBe('5000');
      const kept = await sql('two', "SHOW DATABASES LIKE 'empty\\_one\\_before%'");
      expect(await sql('two', `SELECT COUNT(*) FROM ${kept}.numbers WHERE id < 0`)).toBe('1000');
    });

    it('leave no foreign key of a kept table on one that is in use', async () => {
      await sql(
        'one',
        `USE empty_one; CREATE TABLE carts (id INT PRIMARY KEY); INSERT INTO carts VALUES (1);
CREATE TABLE items (cart INT PRIMARY KEY, FOREIGN KEY (cart) REFERENCES carts (id)); INSERT INTO items VALUES (1)`,
      );
      await relais('backup', 'now');
      await relais('backup', 'restore', 'empty_one.items', '--yes');
      await expect(sql('one', 'DELETE FROM empty_one.carts')).rejects.toThrow('foreign key constraint fails');
      await sql('one', 'DELETE FROM empty_one.items; DELETE FROM empty_one.carts');
      await relais('backup', 'restore', 'empty_one', '--yes');
      expect(await sql('two', 'SELECT COUNT(*) FROM empty_one.items')).toBe('1');
    });

    it('are refused where one is damaged', async () => {
      const before = await listBackups();
      for (const node of nodes) await on(node, 'truncate -s -1 /var/backups/relais/*/data.xb.zst');
      const { exitCode, stderr } = await admin.run('backup', 'restore', 'empty_one.numbers', '--yes');
      expect([exitCode, stderr]).toEqual([1, expect.stringContaining('backup/none')]);
      expect(await listBackups()).toEqual(before);
      expect(await sql('one', 'SELECT COUNT(*) FROM empty_one.numbers WHERE id > 0')).toBe('5000');
    });
  });
});
