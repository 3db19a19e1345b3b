/** The same SQL on a plain MariaDB and on relais's pair: clients get the same answers, and all three have the same rows. */
import { readFileSync } from 'node:fs';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { runs } from '../../../../test/fuzz/runs.ts';
import { releases } from '../../../../test/real/releases.ts';
import { galeraServers, type Server } from '../../../../test/support/galera-servers.ts';
import {
  playStatements,
  randomStatements,
  type Statement,
  schemaWith,
} from '../../../../test/support/sql-statements.ts';
import { modulesFor } from '../../../command/node-package.ts';
import { quote } from '../../../command/quote.ts';
import { realHostsImpossible } from '../../../extras/lab/choose-engine.ts';
import { makeDatabases } from './named-databases.ts';
import { readTablesAnswer, tablesProgram } from './tables/program.ts';

const impossible = await realHostsImpossible();
const seeds = Array.from({ length: runs(2) }, (_, at) => at + 1);

/** Statements that succeed on a single server, and fail with this error. */
const knownDifferences = [
  [1180, "BEGIN; INSERT INTO orders (v) VALUES ('b'); INSERT INTO notes (v) VALUES ('b'); COMMIT"],
  [1235, 'CREATE SEQUENCE numbers'],
  [1235, "XA START 'a'"],
] as const;

/** Prints the number of orders that a visitor sees on `two` after its address has come, by a new or an open connection. */
const afterArrival = (connection: 'new' | 'open', arrive: string): string => `<?php
${connection === 'open' ? "$db = new mysqli('localhost', 'root', '', 'shop');" : ''}
system('${arrive}');
$db ??= new mysqli('localhost', 'root', '', 'shop');
try { echo $db->query('SELECT COUNT(*) FROM orders')->fetch_column(); } catch (mysqli_sql_exception) { echo 'closed'; }`;

/** On a single server, the second connection waits for the first one. */
const migration = (change: string): string => `<?php
[$first, $second] = [new mysqli('localhost', 'root', '', 'shop'), new mysqli('localhost', 'root', '', 'shop')];
foreach (['BEGIN', 'SELECT * FROM keyless', 'INSERT INTO audit () VALUES ()'] as $each) $first->query($each);
$second->query('${change}', MYSQLI_ASYNC);
$third = new mysqli('localhost', 'root');
do {
  $read = $failed = $rejected = [$second];
  $waits = $third->query("SELECT 1 FROM information_schema.processlist WHERE state LIKE '%metadata lock'")->num_rows;
} while (!mysqli_poll($read, $failed, $rejected, 1) && !$waits);
try { $first->commit(); echo 'committed'; } catch (mysqli_sql_exception $error) { echo $error->getCode(); }
$second->reap_async_query();`;

const putLogins = Object.entries(modulesFor('site_users.logins')).map(
  ([path, text]) => `printf %s ${quote(text)} | install -D /dev/stdin ${path}`,
);

/** Programs of an apply that create a database, by its name. */
const creators = {
  named: makeDatabases(undefined, ['named']).argv.map(quote).join(' '),
  owned: `cd /tmp
${putLogins.join('\n')}
python3 -c 'from relais.site_users.logins import Mariadb; Mariadb("owned").grant("shop", 0, [])'`,
};

describe.skipIf(impossible !== undefined).each(releases)('SQL on Debian %s', (debian) => {
  const { on, tryOn, sql, watchWhile } = galeraServers(debian);
  const manual = readFileSync(new URL('../../../../docs/databases.md', import.meta.url), 'utf8');
  const onPlainAndPair = <T>(work: (server: Server) => Promise<T>) => Promise.all([work('plain'), work('one')]);
  const onNodes = (words: string) =>
    Promise.all([on('one', `${tablesProgram} ${words}`), on('two', `${tablesProgram} ${words}`)]);
  const create = (schema: string) => onPlainAndPair((server) => sql(server, `USE shop; ${schema}`));
  const play = (statements: readonly Statement[]) =>
    onPlainAndPair(async (server) => (await on(server, 'php', playStatements(statements))).split('\n'));
  /** A checksum for each row, by mariadb-dump, and not by the code under test. */
  const rowsOn = async (server: Server): Promise<readonly string[]> => {
    await sql(server, 'SHOW TABLES FROM shop');
    const shorten = `perl -MDigest::MD5=md5_hex -ne 'print "$1 ", md5_hex($_), "\\n" if /^INSERT INTO .(\\w+)/' /tmp/dump`;
    return (await on(server, `mariadb-dump --skip-extended-insert shop >/tmp/dump && ${shorten}`))
      .split('\n')
      .toSorted();
  };
  const expectSameRows = async (): Promise<void> => {
    const [plain, one, two] = await Promise.all([rowsOn('plain'), rowsOn('one'), rowsOn('two')]);
    expect(plain.length).toBeGreaterThan(10);
    expect(two, 'the nodes').toEqual(one);
    expect(one, 'the plain server').toEqual(plain);
  };
  const expectSame = async (statements: readonly Statement[]): Promise<void> => {
    const [plain, pair] = await play(statements);
    expect(plain.filter((line) => !line.includes(': error')).length).toBeGreaterThan(statements.length / 2);
    expect(pair).toEqual(plain);
    await expectSameRows();
  };
  beforeEach(async () => {
    await onPlainAndPair((server) => sql(server, 'DROP DATABASE IF EXISTS shop; CREATE DATABASE shop'));
  });

  it.each(seeds)('is the same with InnoDB, seed %i', async (seed) => {
    await create(schemaWith('InnoDB', 'InnoDB'));
    await expectSame(await randomStatements(seed, 600));
  });

  it('is the same for a dump with MyISAM and Aria tables, and after their conversion', async () => {
    await sql('plain', `USE shop; ${schemaWith('MyISAM', 'Aria')}`);
    await on('plain', 'php', playStatements(await randomStatements(101, 300)));
    await create(await on('plain', 'mariadb-dump shop'));
    await expectSameRows();
    await onNodes("convert '' shop/notes shop/visits");
    await sql('plain', 'ALTER TABLE shop.notes ENGINE=InnoDB; ALTER TABLE shop.visits ENGINE=InnoDB');
    await expectSame(await randomStatements(102, 300));
  });

  describe('on a node that gets the address while it still applies rows', () => {
    const arrive = '/usr/local/lib/relais/await-rows arrive 192.0.2.1';
    /** The lock stands for any slow statement. */
    const delayOrder = async (seconds: number): Promise<void> => {
      await sql('one', `USE shop; ${schemaWith('InnoDB', 'InnoDB')}`);
      await sql('two', 'SHOW TABLES FROM shop');
      const lock = `SET GLOBAL wsrep_desync = ON; FLUSH TABLES WITH READ LOCK; SELECT 1; DO SLEEP(${seconds}); UNLOCK TABLES`;
      const asServer = `runuser -u mysql -- mariadb -n -e '${lock}; SET GLOBAL wsrep_desync = OFF'`;
      await on(
        'two',
        `rm -f /tmp/locked; ${asServer} >/tmp/locked 2>&1 & until [ -s /tmp/locked ]; do sleep 0.1; done`,
      );
      await sql('one', 'INSERT INTO shop.orders (k) VALUES (1)');
    };
    const setting = () => on('two', "mariadb -Ne 'SELECT @@global.wsrep_sync_wait'");

    it.each([
      ['is old without the agent', 'new', 'true', 8, '0'],
      ['has the order for a new connection', 'new', arrive, 5, '1'],
      ['has the order for an open connection', 'open', arrive, 5, '1'],
      ['is refused to an open connection if the address can wait no longer', 'open', arrive, 20, 'closed'],
    ] as const)('%s', async (_, connection, agent, seconds, seen) => {
      await delayOrder(seconds);
      expect(await on('two', 'php', afterArrival(connection, agent))).toBe(seen);
      await sql('two', 'SELECT 1 FROM shop.orders');
      await watchWhile(() => vi.waitFor(async () => expect(await setting()).toBe('0'), 30_000));
    });
  });

  it('gets flow control from its watcher, once it has caught up', () =>
    watchWhile(async () => {
      const options = () => sql('two', 'SELECT @@wsrep_provider_options');
      await vi.waitFor(async () => expect(await options()).toMatch(/fc_factor = 1\b.*fc_limit = 16;/), 60_000);
    }));

  it('is the same for sysbench, and the nodes can be compared while it writes', async () => {
    const sysbench = 'sysbench oltp_read_write --mysql-user=root --mysql-db=shop --table-size=2000 --rand-seed=1';
    // Only `run` uses the seed.
    await create(await on('plain', `${sysbench} prepare >&2 && mariadb-dump shop`));
    await onPlainAndPair((server) => on(server, `${sysbench} --events=200 --time=0 run`));
    await expectSameRows();
    const pid = await on('one', `${sysbench} --threads=4 --time=600 run >/tmp/sysbench 2>&1 & echo $!`);
    try {
      const [compared] = await onNodes('compare');
      expect(readTablesAnswer('compare', compared)).toEqual({ tables: 1, differing: [], undecided: [] });
    } finally {
      await on('one', `kill ${pid}`);
    }
  });

  it.each(knownDifferences)('fails with error %i, as the manual says: %s', async (error, text) => {
    await create(schemaWith('MyISAM', 'Aria'));
    const [plain, pair] = await play(text.split('; ').map((each) => ({ text: each })));
    expect(plain.join()).not.toContain('error');
    expect(pair.join()).toContain(`error ${error}`);
    expect(manual.includes(`error ${error}`)).toBe(true);
  });

  it.each(['TRUNCATE keyless', 'ALTER TABLE keyless ADD n INT'])(
    'aborts a transaction for %s, as the manual says',
    async (change) => {
      await create(schemaWith('InnoDB', 'InnoDB'));
      expect(await onPlainAndPair((server) => on(server, 'php', migration(change)))).toEqual(['committed', '1213']);
      expect(manual.includes('error 1213')).toBe(true);
    },
  );

  it.each(Object.entries(creators))(
    'refuses CREATE while a backup ends, as the manual says, but an apply waits for its %s database',
    async (name, program) => {
      await sql('one', `DROP DATABASE IF EXISTS ${name}`);
      const backup = on('one', "mariadb -e 'BACKUP STAGE START; BACKUP STAGE BLOCK_DDL; DO SLEEP(8)'");
      const tryCreate = async () => (await tryOn('one', "mariadb -e 'CREATE DATABASE IF NOT EXISTS shop'")).stderr;
      await vi.waitFor(async () => expect(await tryCreate()).toContain('Aborting TOI'), 30_000);
      await Promise.all([on('one', program), backup]);
      expect(await sql('two', `SHOW DATABASES LIKE '${name}'`)).toBe(name);
    },
  );

  it.each(seeds)(
    'differs between the nodes only in tables that status names, until their conversion, seed %i',
    async (seed) => {
      await sql('one', `USE shop; ${schemaWith('MyISAM', 'Aria')}`);
      await on('one', 'php', playStatements(await randomStatements(seed, 300)));
      const [one, two] = await Promise.all([rowsOn('one'), rowsOn('two')]);
      expect(two).not.toEqual(one);
      const named = readTablesAnswer('list', await on('one', `${tablesProgram} list`));
      await onNodes(`convert one ${named.map(({ file }) => file).join(' ')}`);
      expect(await Promise.all([rowsOn('one'), rowsOn('two')])).toEqual([one, one]);
    },
  );
});
