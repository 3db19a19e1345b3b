/** A site has its user from the first apply, with PostgreSQL. It loses the user, gets it back, and its node loses power. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { adminOf, patiently } from '../../../test/real/admin.ts';
import { labForTests } from '../../../test/support/lab-for-tests.ts';
import { realHostsImpossible } from '../../extras/lab/choose-engine.ts';
import { powerOff, powerOn } from '../../extras/lab/power.ts';

const impossible = await realHostsImpossible();

const orderPage = `<?php $db = new PDO('pgsql:dbname=shop', getenv('USER'));
$db->exec('CREATE TABLE IF NOT EXISTS orders (id serial); INSERT INTO orders DEFAULT VALUES');
session_id('customer'); session_start(); touch('/srv/invoices/' . uniqid());
$_SESSION['orders'] = ($_SESSION['orders'] ?? 0) + 1;
echo getenv('USER'), ' ', $db->query('SELECT count(*) FROM orders')->fetchColumn(), " $_SESSION[orders] ", count(glob('/srv/invoices/*'));`;

describe.skipIf(impossible !== undefined)('the user of a site with PostgreSQL', { timeout: 900_000 }, () => {
  const { lab } = labForTests({ name: 'user-pg', nodes: ['one', 'two', 'third'], hosts: 'both-databases-and-stacks' });
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-user-'));
  afterAll(() => rmSync(folder, { recursive: true }));
  const { relais, serving, on, tryOn } = adminOf(lab, () => folder);
  const address = (at: number): string => lab().hosts[at]?.address ?? '';
  const ip = (): string => address(0).replace(/\d+$/, '100');
  const write = (name: string, text: string): void => writeFileSync(path.join(folder, name), text);
  const visit = async (url: string): Promise<string> =>
    (await execa('curl', ['-sS', '-m30', '--noproxy', '*', url])).stdout;

  const apply = async (fields: string): Promise<void> => {
    write(
      'relais.yaml',
      `cluster: users
nodes: { one: ${address(0)}, two: ${address(1)} }
arbiter: ${address(2)}
fencing: none
failover: patient
backups: none
accept: [asynchronous-files:web]
services:
  web:
    address: ${ip()}/24
    database: postgresql
    sync: [{ folder: /srv/invoices, site: shop.test }]
    nginx: { packages: [php-pgsql], sites: { shop.test: { root: ./shop, php: yes, database: shop, ${fields} } } }
`,
    );
    await relais('apply', '--yes');
  };

  const expectOrder = async (user: string, count: number): Promise<void> => {
    expect(await visit(`${ip()}/order.php`)).toBe(`${user} ${count} ${count} ${count}`);
    for (const node of ['one', 'two'])
      await vi.waitFor(
        async () => expect(await on(node, `find /srv/invoices/* -user ${user} | wc -l`)).toBe(String(count)),
        patiently(120_000),
      );
  };

  it('has the database and the folder from the first apply, and www-data has no login', async () => {
    mkdirSync(path.join(folder, 'shop'));
    write('shop/index.php', '<?php echo getenv("USER");');
    write('shop/order.php', orderPage);
    await apply('user: shop');
    await expectOrder('shop', 1);
    expect(await tryOn('one', 'runuser -u www-data -- psql shop -c "TABLE orders" 2>&1')).toContain('FATAL');
  });

  it('gives rows, files and the session to www-data when the file says so', async () => {
    await apply('user: www-data');
    await expectOrder('www-data', 2);
  });

  it('gives the site its default account with the grants, default privileges and settings that www-data had', async () => {
    const node = await serving();
    const as = (user: string, sql: string) =>
      on(node, `cd /; runuser -u ${user} -- psql -XAtq -v ON_ERROR_STOP=1 shop -c "$1"`, sql);
    await as(
      'postgres',
      `CREATE SCHEMA "Own"; CREATE TABLE "Own".rates (id serial, rate int); CREATE ROLE reports;
      GRANT USAGE ON SCHEMA "Own" TO "www-data"; GRANT SELECT, INSERT (rate) ON "Own".rates TO "www-data";
      GRANT USAGE ON SEQUENCE "Own".rates_id_seq TO "www-data"; ALTER ROLE "www-data" SET search_path = public, "Own";
      ALTER DEFAULT PRIVILEGES FOR ROLE "www-data" GRANT SELECT ON TABLES TO reports`,
    );
    await apply('user: site_shop_test');
    const uses =
      "INSERT INTO rates (rate) VALUES (7); CREATE TABLE later (); SELECT rate, has_table_privilege('reports', 'later', 'SELECT') FROM rates";
    expect(await as('site_shop_test', uses)).toBe('7|t');
    await expectOrder('site_shop_test', 3);
  });

  it('gives them back in a rollback', async () => {
    await relais('rollback', '--yes');
    await expectOrder('www-data', 4);
    await apply('user: shop');
  });

  it('continues on the other node after a power cut, and has its PHP after the boot', async () => {
    const node = await serving();
    await powerOff(lab(), node);
    await vi.waitFor(async () => expect(await visit(ip())).toBe('shop'), patiently(180_000));
    await powerOn(lab(), node);
    await vi.waitFor(async () => expect(await on(node, 'curl -s 127.0.0.1')).toBe('shop'), patiently(180_000));
    await expectOrder('shop', 5);
  });
});
