/** A shop and a blog get their own users while visitors order. The blog then reads nothing of the shop, and can't starve it. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { adminOf, patiently } from './admin.ts';

const impossible = await realHostsImpossible();

const shop = '/srv/relais/shop.test/live';

const pages = {
  'shop/config.php': '<?php $key = "secret of the shop";',
  'shop/public/.htaccess': 'RewriteEngine On\nRewriteRule ^pretty$ index.php?pretty [L]\n',
  'shop/public/index.php': '<?php require "../config.php"; echo getenv("USER"), $_SERVER["QUERY_STRING"];',
  'shop/public/order.php': `<?php session_id('customer'); session_start(); $id = (int) $_GET['id'];
foreach ([new PDO('mysql:dbname=shop', getenv('USER')), new PDO('sqlite:../orders.db')] as $db) {
  if ($id == 1) $db->exec('CREATE TABLE orders (id INT PRIMARY KEY)');
  $db->exec("INSERT INTO orders VALUES ($id)");
}
file_put_contents("order-$id.txt", $id) or die('no file');
echo $_SESSION['orders'] = ($_SESSION['orders'] ?? 0) + 1;`,
  'blog/index.php': '<?php echo getenv("USER");',
  'blog/hang.php': '<?php while (file_exists("/run/blog-hangs")) usleep(200000);',
  'blog/read.php': `<?php
$rows = function ($user) {
  try { return (new PDO('mysql:dbname=shop', $user))->query('SELECT id FROM orders')->fetch(); } catch (PDOException) {}
};
echo implode(' ', array_keys(array_filter([
  'config' => @file_get_contents('${shop}/config.php'),
  'rows' => $rows(getenv('USER')) || $rows('shop') || $rows(posix_getpwuid(33)['name']),
  'session' => @file_get_contents('/var/lib/php/sessions/sess_new') || @file_get_contents('/var/lib/php/sessions/site-shop.test/sess_new'),
  'opcache' => preg_grep('/shop/', array_keys(opcache_get_status()['scripts'] ?? [])),
  'socket' => @stream_socket_client('unix:///run/site-php/shop.test.sock') || @stream_socket_client('unix:///run/php/php-fpm.sock'),
])));`,
  'shop/public/login.php': `<?php session_id('new'); session_start(); $_SESSION['a'] = 1; if ($_GET) session_destroy();`,
  'static/index.html': 'static',
};

/** As a plugin of the blog could write them. */
const writeIntoBlog = `cd /srv/relais/blog.test/live
ln -sfn ${shop}/config.php link.txt; ln -sfn ${shop} folder
mkdir -p error handler; echo open | tee own.txt handler/a.txt >error/a.txt; ln -sfn own.txt own-link.txt
printf '<Files *>\\nErrorDocument 403 "%%{file:${shop}/config.php}"\\nDeny from all\\n</Files>\\n' >error/.htaccess
echo 'SetHandler proxy:unix:/run/site-php/shop.test.sock|fcgi://x' >handler/.htaccess`;

describe.skipIf(impossible !== undefined)('sites with their own users', { timeout: 900_000 }, () => {
  const { lab } = labForTests({ name: 'users', nodes: ['one', 'two', 'third'], hosts: 'both-databases-and-stacks' });
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-users-'));
  afterAll(() => rmSync(folder, { recursive: true }));
  const { relais, run, status, serving, on } = adminOf(lab, () => folder);
  const address = (at: number): string => lab().hosts[at]?.address ?? '';
  const ip = (): string => address(0).replace(/\d+$/, '100');
  const onBoth = (script: string) => Promise.all(['one', 'two'].map((node) => on(node, script)));

  const write = (server: string, users: 'shared' | 'own' | 'default', more = ''): void => {
    const user = (name: string): string => ({ own: `, user: ${name}`, shared: ', user: www-data', default: '' })[users];
    const file = `cluster: users
nodes: { one: ${address(0)}, two: ${address(1)} }
arbiter: ${address(2)}
fencing: none
failover: patient
backups: none
accept: [asynchronous-files:web]
services:
  web:
    address: ${ip()}/24
    database: mariadb
    jobs: { report: { at: "03:00", site: shop.test, run: "id -un >report.txt" } }
    ${server}:
      packages: [php-mysql, php-sqlite3]
      sites:
        shop.test: { root: ./shop, public: public, php: yes, writable: yes, database: shop${user('shop')} }
        blog.test: { root: ./blog, php: yes, writable: yes${user('blog')} }
        static.test: { root: ./static${user('static')} }
        ${more}
`;
    writeFileSync(path.join(folder, 'relais.yaml'), file);
  };

  const visit = (site: string, page = '/'): Promise<string> =>
    new Promise((resolve) => {
      const options = { host: ip(), path: page, headers: { host: site }, agent: false };
      get({ ...options, signal: AbortSignal.timeout(60_000) }, (answer) =>
        resolve(
          text(answer)
            .catch(String)
            .then((body) => `${answer.statusCode} ${body}`.trim()),
        ),
      ).on('error', (error) => resolve(String(error)));
    });

  let orders = 0;
  /** The session counts them, so each answer shows that the customer is still logged in. @returns what went wrong */
  const order = async (): Promise<readonly string[]> => {
    orders += 1;
    const answer = await visit('shop.test', `/order.php?id=${orders}`);
    return answer === `200 ${orders}` ? [] : [`${new Date().toISOString()} order ${orders}: ${answer}`];
  };

  const whileOrdering = async (...words: readonly string[]): Promise<void> => {
    const failed: string[] = [];
    const work = relais(...words, '--yes');
    const ended = Promise.allSettled([work]);
    do failed.push(...(await order()));
    while (!(await Promise.race([ended, pause(400)])));
    await work;
    expect([...failed, ...(await order())].slice(0, 5)).toEqual([]);
  };

  const expectAllOn = async (user: string): Promise<void> => {
    const count = `mariadb -NBe 'SELECT COUNT(*) FROM shop.orders'; ls ${shop}/public | grep -c ^order-
      sqlite3 -readonly ${shop}/orders.db 'SELECT COUNT(*) FROM orders'; find ${shop} ! -user ${user}`;
    const all = [orders, orders, orders].join('\n');
    await vi.waitFor(async () => expect(await onBoth(count)).toEqual([all, all]), patiently(120_000));
    expect(await visit('shop.test')).toBe(`200 ${user}`);
    await vi.waitFor(async () => {
      const { findings } = await status();
      expect(findings.filter(({ severity, code }) => severity !== 'note' && !/visitors|fencing/.test(code))).toEqual(
        [],
      );
    }, patiently(90_000));
    // Only now: a plan fails as long as a node's last look has the blog's workers blocked.
    expect(JSON.parse(await relais('plan', '--output', 'json')).differences).toEqual([]);
  };

  const readByBlog = async (): Promise<string> => {
    await visit('shop.test', '/login.php');
    const found = await visit('blog.test', '/read.php');
    await visit('shop.test', '/login.php?out');
    return found;
  };

  const expectIsolation = async (node: string): Promise<void> => {
    expect(await readByBlog()).toBe('200');
    await on(node, 'runuser -u blog -- sh -ec "$1"', writeIntoBlog);
    for (const page of ['/link.txt', '/folder/config.php', '/error/a.txt'])
      expect(await visit('blog.test', page), page).not.toContain('secret');
    expect(await visit('blog.test', '/folder/public/order-1.txt')).not.toBe('200 1');
    expect(await visit('blog.test', '/handler/a.txt')).toMatch(/^(200 open|500)/);
    expect(await visit('blog.test', '/own-link.txt')).toBe('200 open');
    expect([await visit('shop.test', '/order-1.txt'), await visit('static.test')]).toEqual(['200 1', '200 static']);
  };

  const expectOrdersWhileBlogHangs = async (): Promise<void> => {
    await onBoth('touch /run/blog-hangs');
    const [readers, failed]: [Promise<string>[], string[]] = [[], []];
    for (let count = 0; count < 30; count += 1) {
      readers.push(visit('blog.test', '/hang.php'), visit('blog.test', '/hang.php'));
      const [wrong] = await Promise.all([order(), pause(600)]);
      failed.push(...wrong);
    }
    await onBoth('rm /run/blog-hangs');
    expect(failed).toEqual([]);
    expect(new Set((await Promise.all(readers)).map((answer) => answer.slice(0, 3)))).toEqual(new Set(['200', '503']));
  };

  it('lets the blog read all of the shop as long as they share www-data', async () => {
    for (const [name, content] of Object.entries(pages)) {
      mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
      writeFileSync(path.join(folder, name), content);
    }
    write('nginx', 'shared');
    await relais('apply', '--yes');
    expect(await order()).toEqual([]);
    expect(await readByBlog()).toBe('200 config rows session opcache socket');
  });

  it('stops before a live site loses its login as www-data', async () => {
    write('nginx', 'default');
    const { exitCode, stderr } = await run('apply', '--yes');
    expect(stderr).toMatch(
      /shop.test runs as www-data.* may log in to the database shop.*write at the site: user: www-data/s,
    );
    expect([exitCode, await visit('shop.test')]).toEqual([1, '200 www-data']);
  });

  it('gives live sites their users, and loses no request, row, file or login', async () => {
    write('nginx', 'own');
    await whileOrdering('apply');
    await expectAllOn('shop');
    expect(new Set(await onBoth('id -u shop')).size).toBe(1);
  });

  it('keeps the blog out with nginx, and stores 30 of 30 orders while it hangs', async () => {
    await expectIsolation(await serving());
    await expectOrdersWhileBlogHangs();
  });

  it('moves with the login, and runs the job as the user', async () => {
    await whileOrdering('move');
    const node = await serving();
    await on(node, 'systemctl start --wait relais-job-web:report');
    expect(await on(node, `cat ${shop}/report.txt`)).toBe('shop');
  });

  it('gives everything back to www-data in a rollback', async () => {
    await whileOrdering('rollback');
    write('nginx', 'shared');
    await expectAllOn('www-data');
    expect(await onBoth('find /etc/systemd/system -name "site-php*"')).toEqual(['', '']);
  });

  it('does the same with Apache, next to a new WordPress', async () => {
    write('apache', 'own', 'news.test: { program: wordpress, user: press }');
    await relais('apply', '--yes', '--allow', 'stop:nginx');
    await expectIsolation(await serving());
    expect(await visit('shop.test', '/pretty')).toBe('200 shoppretty');
    expect(await visit('news.test')).toMatch(/^200 .*Hello world/s);
    expect(await visit('news.test', '/wp-content/themes/twentytwentyfive/style.css')).toMatch(/^200 .*Theme Name/s);
    await expectOrdersWhileBlogHangs();
    await expectAllOn('shop');
  });

  it('keeps the sites apart after relais has left', async () => {
    const node = await serving();
    await whileOrdering('leave');
    await on(node, 'systemctl restart "php*-fpm.service" apache2');
    await expectIsolation(node);
    expect(await visit('blog.test')).toBe('200 blog');
    expect(await order()).toEqual([]);
  });
});
