/** The program `tables` between two real servers: it names, converts and compares tables, while a visitor writes. */
import { readFileSync } from 'node:fs';
import { beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { releases } from '../../../../../test/real/releases.ts';
import { galeraServers, type Server } from '../../../../../test/support/galera-servers.ts';
import { installPackage } from '../../../../command/node-package.ts';
import { realHostsImpossible } from '../../../../extras/lab/choose-engine.ts';
import { askMachine, readMachine } from '../machine-seen.ts';
import { readTablesAnswer, tablesProgram } from './program.ts';

const impossible = await realHostsImpossible();

/**
 * Gives its first number a parameter, and makes the nodes differ. Without the slow log, and unless the table is InnoDB, the other node gets the text with its `?`.
 * That holds for `one` only: a server with a binary log puts the values into the text.
 */
const prepared = (statement: string): string =>
  `SET slow_query_log = OFF; PREPARE s FROM "${statement.replace(/\b\d+\b(?!`)/, '$& + ?')}"; EXECUTE s USING 0;`;

/** Inserts rows until /tmp/stop is there, every other one by a prepared statement. An error ends it. */
const visitor = `<?php
$db = new mysqli('localhost', 'root', '', 'shop');
$insert = $db->prepare('INSERT INTO notes (id) VALUES (?)');
for ($id = 1; !file_exists('/tmp/stop'); $id++, usleep(20000))
  $id % 2 ? $insert->execute([$id]) : $db->query("INSERT INTO notes (id) VALUES ($id)");
echo $id - 1;`;

/** Makes tables for ten seconds as installers and dumps do, and writes to them at once. Prints its longest wait. */
const installer = `<?php
$db = new mysqli('localhost', 'root', '', 'shop');
$longest = 0;
$run = function ($text, $values = null) use ($db, &$longest) {
  $began = microtime(true);
  $values ? $db->execute_query($text, $values) : $db->query($text);
  $longest = max($longest, microtime(true) - $began);
};
$run("CREATE TABLE cache (n INT) ENGINE=MyISAM COMMENT 'relais: local'");
foreach (['MyISAM', 'Aria', 'MEMORY', 'MyISAM', 'Aria', 'MyISAM'] as $at => $engine) {
  $run("CREATE TEMPORARY TABLE scratch$at (n INT) ENGINE=$engine");
  $run("INSERT INTO scratch$at VALUES (1)");
  $run("CREATE TABLE t$at (id INT AUTO_INCREMENT PRIMARY KEY, v VARCHAR(40)) ENGINE=$engine");
  $run("LOCK TABLES t$at WRITE");
  $run("ALTER TABLE t$at DISABLE KEYS");
  $run("INSERT INTO t$at (v) VALUES (UUID())");
  $run("ALTER TABLE t$at ENABLE KEYS");
  $run('UNLOCK TABLES');
  for ($row = 1; $row < 40; $row++, usleep(50000)) $run("INSERT INTO t$at (v) VALUES (?)", [$row]);
  foreach (range(0, $at) as $each) $run("ALTER TABLE t$each ADD c$at INT");
}
echo $longest;`;

describe.skipIf(impossible !== undefined).each(releases)('the tables of MariaDB on Debian %s', (debian) => {
  const { on, tryOn, sql, watchWhile } = galeraServers(debian);
  beforeAll(async () => {
    const { argv, stdin } = installPackage();
    const install = argv.map((word) => `'${String(word).replaceAll("'", `'\\''`)}'`).join(' ');
    for (const server of ['plain', 'one', 'two'] as const) await on(server, install, String(stdin));
  });
  const shop = (server: Server, statements: string) => sql(server, `USE shop;\n${statements}`);
  const onBoth = <T>(work: (server: Server) => Promise<T>) => Promise.all([work('one'), work('two')]);
  const together = async (words: string): Promise<string> => {
    const [one, two] = await onBoth((server) => on(server, `${tablesProgram} ${words}`));
    expect(two).toBe(one);
    return one;
  };
  const convert = async (files: string, from = '') =>
    readTablesAnswer('convert', await together(`convert '${from}' ${files}`));
  const compare = async () => readTablesAnswer('compare', await together('compare'));
  const troubles = (server: Server) => on(server, `${tablesProgram} troubles`);
  const seenOn = async (server: Server) => {
    const [, , program] = askMachine({ part: 'data', cluster: 'shop' }).argv;
    return readMachine({ stdout: await on(server, 'perl - data shop /none /none', String(program)) });
  };
  /** @returns the number of acknowledged rows */
  const writeWhile = async (writer: Server, work: () => Promise<void>): Promise<string> => {
    const writing = tryOn(writer, 'rm -f /tmp/stop; php', visitor);
    await vi.waitFor(async () => expect(await shop('one', 'SELECT COUNT(*) > 9 FROM notes')).toBe('1'), 60_000);
    try {
      await work();
    } finally {
      await on(writer, 'touch /tmp/stop');
    }
    expect(await writing).toMatchObject({ exitCode: 0, stderr: '' });
    return (await writing).stdout;
  };
  const empty = 'DROP DATABASE IF EXISTS shop; CREATE DATABASE shop CHARACTER SET utf8mb4;';
  beforeEach(async () => void (await sql('one', empty)));

  it('names each table whose rows can stay on one node, and no other', async () => {
    await shop(
      'one',
      `CREATE TABLE \`é-1\` (n INT) ENGINE=MyISAM; CREATE TABLE a (n INT) ENGINE=Aria; CREATE TABLE m (n INT) ENGINE=MEMORY;
      CREATE TABLE c (n INT NOT NULL) ENGINE=CSV; CREATE TABLE p (n INT) ENGINE=MyISAM PARTITION BY HASH (n);
      CREATE TABLE good (n INT) PARTITION BY HASH (n); CREATE VIEW v AS SELECT 1; CREATE SEQUENCE s NOCACHE;
      CREATE TABLE cache (n INT) ENGINE=MyISAM; ALTER TABLE cache COMMENT 'relais: local';
      ${['`é-1`', 'a', 'c', 'm', 'p'].map((table) => prepared(`INSERT INTO ${table} VALUES (1), (1)`)).join('')}`,
    );
    expect(JSON.parse(await on('one', '/usr/local/lib/relais/database state'))).toMatchObject({
      unsafeTables: 'shop.é-1 (MyISAM), shop.a (Aria), shop.c (CSV), shop.p (MyISAM)',
      memoryTables: 'shop.m (MEMORY)',
    });
    expect(await tryOn('one', '/usr/local/lib/relais/database hand-over two')).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('may be on one only. First run: relais tables convert'),
    });
    const { tables } = await convert((await seenOn('one')).unsafeTables?.join(' ') ?? '');
    expect(tables.map(({ why, rows }) => why ?? rows.one)).toEqual([2, 2, 2, 2, 2]);
    expect(await troubles('two')).toBe('');
  });

  it.each([
    ['one', ''],
    ['two', 'two'],
  ] as const)('converts a table while a visitor writes on %s: no error, and no row is lost', async (writer, from) => {
    await shop('one', 'CREATE TABLE notes (id INT PRIMARY KEY) ENGINE=MyISAM');
    await shop(writer, 'SET wsrep_on = OFF; INSERT INTO notes VALUES (0)');
    const written = await writeWhile(writer, async () => {
      const [table] = (await convert('shop/notes', from)).tables;
      expect(table?.why).toBeUndefined();
      expect(table?.rows.two).not.toBe(table?.rows.one);
    });
    expect(await onBoth((server) => shop(server, 'SELECT COUNT(*) - 1 FROM notes'))).toEqual([written, written]);
  });

  it.each(['MyISAM', 'Aria'])('replicates prepared statements on a new table of %s', async (engine) => {
    await shop('one', `CREATE TABLE notes (id INT PRIMARY KEY) ENGINE=${engine}`);
    const written = await writeWhile('one', async () => {});
    expect(await shop('two', 'SELECT COUNT(*) FROM notes')).toBe(written);
  });

  it('converts the tables of an installer by itself, which gets no error, and leaves a local one', async () => {
    const engines = "SELECT GROUP_CONCAT(table_name) FROM information_schema.tables WHERE engine <> 'InnoDB'";
    await watchWhile(async () => {
      expect(Number(await on('one', 'php', installer))).toBeLessThan(10);
      for (const node of ['one', 'two'] as const)
        await vi.waitFor(async () => expect(await sql(node, `${engines} AND table_schema = 'shop'`)).toBe('cache'), {
          ...{ timeout: 90_000, interval: 1000 },
        });
    });
    const dump = 'mariadb-dump --compact --skip-extended-insert --no-create-info shop | grep ^INSERT';
    const [one, two] = await onBoth((server) => on(server, dump));
    expect(one.split('\n')).toHaveLength(6 * 40);
    expect(two).toBe(one);
  });

  it('converts by itself what one node has left, but not an old table of which the other node has more', async () => {
    await shop('one', 'CREATE TABLE half (n INT) ENGINE=MyISAM; CREATE TABLE old (n INT) ENGINE=MyISAM');
    await shop('two', 'SET wsrep_on = OFF; INSERT INTO old VALUES (1)');
    await watchWhile(async () => {
      await on('one', '/usr/local/lib/relais/database convert');
      expect(await troubles('one')).toBe('unsafe\tshop.old (MyISAM)');
      await shop('two', 'SET wsrep_on = OFF; ALTER TABLE half ENGINE=Aria');
      await on('two', '/usr/local/lib/relais/database convert');
      expect(await troubles('two')).toBe('unsafe\tshop.old (MyISAM)');
    });
    expect(await shop('two', 'SELECT n FROM old')).toBe('1');
  });

  it('finds an account that was changed on one node only', async () => {
    await shop('one', "CREATE OR REPLACE USER clerk IDENTIFIED BY 'a'; GRANT SELECT ON shop.* TO clerk");
    expect(await compare()).toMatchObject({ differing: [] });
    await sql('two', "SET wsrep_on = OFF; ALTER USER clerk IDENTIFIED BY 'b'; GRANT INSERT ON shop.* TO clerk");
    expect(await compare()).toMatchObject({ differing: ['mysql.global_priv', 'mysql.db'] });
    await sql('one', 'DROP USER clerk');
    expect(await compare()).toMatchObject({ differing: [] });
  });

  it('finishes a conversion that only one node has done', async () => {
    await shop('one', 'CREATE TABLE t (n INT PRIMARY KEY) ENGINE=MyISAM');
    await shop('one', 'SET wsrep_on = OFF; ALTER TABLE t ENGINE=InnoDB; SET wsrep_on = ON; INSERT INTO t VALUES (1)');
    expect((await convert('shop/t')).tables).toMatchObject([{ rows: { one: 1, two: 1 } }]);
    expect(await tryOn('two', `${tablesProgram} troubles`)).toEqual({ exitCode: 0, stdout: '', stderr: '' });
  });

  it('keeps values of each type, the counter and the triggers, which do not fire again', async () => {
    const bytes = Buffer.from(Array.from({ length: 256 }, (_, at) => at)).toString('hex');
    await shop(
      'one',
      `SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO';
      CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, b LONGBLOB, t TEXT, l CHAR(9) CHARSET latin1, f FLOAT, d DATE,
        s TIMESTAMP(3) NULL, e ENUM('2', '1'), i BIT(9), g POINT, u UUID, j JSON, v INT AS (id + 1),
        h INT INVISIBLE DEFAULT 0, FULLTEXT (t)) ENGINE=Aria TRANSACTIONAL=1 ROW_FORMAT=PAGE;
      CREATE TRIGGER marks BEFORE INSERT ON t FOR EACH ROW SET NEW.t = CONCAT(NEW.t, 'é;'), NEW.h = NEW.h + 1;
      ${prepared(`INSERT INTO t (id, b, t, l, f, d, s, e, i, g, u, j) VALUES (0, REPEAT(X'${bytes}0d0a', 3000), '😀''', 'é',
        1.2345678, '0000-00-00', NOW(3), '1', 300, POINT(1, 2), UUID(), '[1]')`)}
      ${prepared("INSERT INTO t (id, l) VALUES (1, 'NULL'), (2, NULL), (70, '')")} ${prepared('DELETE FROM t WHERE id = 70')}`,
    );
    const dump = (server: Server) => on(server, 'mariadb-dump --compact --hex-blob --no-create-info shop | md5sum');
    const before = await dump('one');
    await convert('shop/t');
    expect(await onBoth(dump)).toEqual([before, before]);
    expect(await shop('two', 'SHOW CREATE TABLE t')).toContain('ENGINE=InnoDB AUTO_INCREMENT=71');
  });

  it('lets the admin choose if the other node has rows of its own, and keeps the rows that it replaces', async () => {
    await shop('one', `CREATE TABLE t (n INT) ENGINE=MyISAM; ${prepared('INSERT INTO t VALUES (1)')}`);
    await shop('two', 'SET wsrep_on = OFF; INSERT INTO t VALUES (2), (3)');
    const rows = () => onBoth((server) => shop(server, 'SELECT GROUP_CONCAT(n ORDER BY n) FROM t'));
    expect((await convert('shop/t')).tables).toMatchObject([{ why: 'undecided', ownRows: { two: 2 } }]);
    expect(await rows()).toEqual(['1', '2,3']);
    const { backup } = await convert('shop/t', 'two');
    expect(await rows()).toEqual(['2,3', '2,3']);
    await on('one', `grep -F '(1)' ${backup}/shop/t.sql && mariadb <${backup}/shop/t.only-here.sql`);
    expect(await rows()).toEqual(['1,2,3', '1,2,3']);
  });

  it('gives the reason for a table that has to stay, and continues with the others', async () => {
    await shop(
      'one',
      `CREATE TABLE a (g INT, n INT AUTO_INCREMENT, PRIMARY KEY (g, n)) ENGINE=MyISAM;
      CREATE TABLE b (n INT) ENGINE=MyISAM; CREATE TABLE whole (n INT) ENGINE=MERGE UNION=(b);
      CREATE TABLE c (n INT) ENGINE=MyISAM ROW_FORMAT=FIXED`,
    );
    const { tables } = await convert('shop/a shop/b shop/c');
    expect(tables.map(({ why }) => why?.match(/auto column|MERGE/)?.[0])).toEqual(['auto column', 'MERGE', undefined]);
    expect(await troubles('two')).toBe('unsafe\tshop.a (MyISAM), shop.b (MyISAM)');
  });

  it('converts only the named tables of a single server, and never one node by itself', async () => {
    await sql('plain', `${empty} USE shop; CREATE TABLE a ENGINE=MyISAM SELECT 1; CREATE TABLE b ENGINE=Aria SELECT 1`);
    await on('plain', `${tablesProgram} convert-alone shop/a`);
    expect(await troubles('plain')).toBe('unsafe\tshop.b (Aria)');
    expect((await tryOn('one', `${tablesProgram} convert-alone shop/a`)).stderr).toContain('replicated already');
  });

  it('finds one different value in a table that a visitor writes to, and none where there is none', async () => {
    await shop('one', 'CREATE TABLE notes (id INT PRIMARY KEY, n INT); CREATE TABLE quiet SELECT 1');
    await writeWhile('one', async () => {
      await shop('two', 'SELECT 1 FROM notes LIMIT 1; SET wsrep_on = OFF; UPDATE notes SET n = 0 WHERE id = 1');
      expect(await compare()).toMatchObject({ differing: ['shop.notes'], undecided: [] });
      expect(await troubles('one')).toBe('differ\tshop.notes');
      await shop('two', 'SET wsrep_on = OFF; UPDATE notes SET n = NULL WHERE id = 1');
      expect(JSON.parse(await together('weekly'))).toMatchObject({ differing: [], undecided: [] });
    });
    expect([await troubles('one'), await together('weekly')]).toEqual(['', '']);
  });

  it('loads the time zones on each node, without emptying those of the other', async () => {
    const load = readFileSync(new URL('../time-zones.sh', import.meta.url), 'utf8');
    await sql('one', 'TRUNCATE mysql.time_zone_name');
    for (const server of ['one', 'two'] as const) {
      expect((await seenOn(server)).lacksTimeZones).toBe(true);
      await on(server, load);
    }
    expect(await onBoth(seenOn)).toMatchObject([{ lacksTimeZones: false }, { lacksTimeZones: false }]);
    const ask = "SELECT HOUR(CONVERT_TZ('2026-01-01 12:00', 'UTC', 'Europe/Paris'))";
    expect(await onBoth((server) => sql(server, ask))).toEqual(['13', '13']);
  });
});
