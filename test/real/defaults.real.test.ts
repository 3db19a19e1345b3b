/** A file without any option for safety, as a neighbour site, a visitor and another machine of the network meet it. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { powerOff, powerOn, waitForLogin } from '../../src/extras/lab/power.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { adminOf, patiently } from './admin.ts';

const impossible = await realHostsImpossible();

const shop = '/srv/relais/shop.test/live';

/** Valkey's inline commands need no extension of PHP. */
const valkey = `<?php function valkey($command, $at = 'tcp://localhost:6379') {
  $server = @stream_socket_client($at, $code, $why, 3);
  if (!$server) return '';
  fwrite($server, "$command\\r\\n");
  $line = fgets($server);
  return trim($line[0] == '$' && $line[1] != '-' ? fgets($server) : $line);
}`;

/** Prints what it can read of the others. */
const pry = `${valkey}
$rows = function ($dsn, $user) {
  try { return (new PDO($dsn, $user))->query('SELECT 1')->fetch(); } catch (PDOException) {}
};
$servers = ['tcp://localhost:6379', 'tcp://127.0.0.2:6379', 'tcp://127.0.0.1:21992', 'tcp://127.0.0.1:21993'];
foreach (glob('/etc/relais/valkeys/*.json') as $file) {
  $own = json_decode(file_get_contents($file));
  foreach ([$own->port, ...array_values((array) $own->ports)] as $port) $servers[] = "tcp://$own->host:$port";
}
session_id('customer'); session_start(['read_and_close' => true]);
echo getenv('USER'), ': ', implode(' ', array_keys(array_filter([
  'source' => @file_get_contents('${shop}/order.php'),
  'upload' => @file_get_contents('/srv/invoices/1.txt'),
  'settings' => getenv('USER') != 'site_own_test' && @file_get_contents('/var/www/own/settings.txt'),
  'mariadb' => array_filter([getenv('USER'), 'site_shop_test', posix_getpwuid(33)['name']], fn ($user) => $rows('mysql:dbname=shop', $user)),
  'postgresql' => getenv('USER') != 'site_blog_test' && $rows('pgsql:dbname=blog', getenv('USER')),
  'login' => $_SESSION['orders'] ?? false,
  'keys' => array_filter($servers, fn ($at) => in_array('secret', [valkey('GET cart', $at), valkey('GET shared', $at)])),
  'patroni' => @stream_socket_client('tcp://' . $_GET['node'] . ':8008', $code, $why, 3),
  'status' => str_contains((string) @file_get_contents('http://127.0.0.1/server-status'), 'Apache Server Status'),
])));`;

const pages = {
  'intranet/index.html': 'internal',
  'shop/index.php': `${valkey} echo valkey('SET seen 1') == '+OK' ? getenv('USER') : http_response_code(500);`,
  'shop/order.php': `${valkey} session_id('customer'); session_start(); $id = (int) $_GET['id'];
foreach ([new PDO('mysql:dbname=shop', getenv('USER')), new PDO('sqlite:orders.sqlite')] as $db) {
  if ($id == 1) $db->exec('CREATE TABLE orders (id INT PRIMARY KEY)');
  $db->exec("INSERT INTO orders VALUES ($id)");
}
file_put_contents("/srv/invoices/$id.txt", $id) or die('no file');
valkey('SET cart secret');
echo $_SESSION['orders'] = ($_SESSION['orders'] ?? 0) + 1, ' ', valkey('INCR orders');`,
  'shop/slow.php': '<?php echo microtime(true); sleep(4);',
  'shop/settings.php': `<?php echo json_encode([function_exists('shell_exec'), ini_get('memory_limit'), ini_get('upload_tmp_dir'), ini_get('opcache.validate_timestamps')]);`,
  'blog/index.php': `<?php new PDO('pgsql:dbname=blog'); echo getenv('USER');`,
  'blog/pry.php': pry,
  'nginx.conf': `server { listen 80; server_name own.test; root /var/www/own/public; index index.php;
location ~ \\.php$ { include snippets/fastcgi-php.conf; fastcgi_pass unix:/run/php/php-fpm.sock; } }\n`,
  'apache.conf': '<VirtualHost *:80>\nServerName own.test\nDocumentRoot /var/www/own/public\n</VirtualHost>\n',
};

const byHand = `mkdir -p /var/www/own/public; cd /var/www/own; echo secret >settings.txt
echo '<?php echo getenv("USER");' >public/index.php; printf %s "$1" >public/pry.php
printf '#!/bin/sh\\n[ ! -e /run/no-mail ] && echo "$2" >>/var/lib/pacemaker/alerts\\n' >/usr/local/bin/tell; chmod 755 /usr/local/bin/tell
cd /etc/php/*/fpm; echo 'opcache.validate_timestamps = 0' >conf.d/99-fast.ini
printf 'php_admin_value[disable_functions] = shell_exec\\nphp_admin_value[memory_limit] = 77M\\n' >>pool.d/www.conf`;

/** Prints the ports among its parameters that accept a connection. */
const knock = `perl -MIO::Socket::INET -e 'print join " ", grep { IO::Socket::INET->new(PeerAddr => $_, Timeout => 3) } @ARGV' "$@"`;

describe.skipIf(impossible !== undefined)('a cluster with the defaults', { timeout: 900_000 }, () => {
  const { lab } = labForTests({ name: 'defaults', nodes: ['one', 'two', 'third'], hosts: 'both-databases-and-stacks' });
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-defaults-'));
  afterAll(() => rmSync(folder, { recursive: true }));
  const { relais, readAll, run, status, serving, on } = adminOf(lab, () => folder);
  const address = (at: number): string => lab().hosts[at]?.address ?? '';
  const ip = (): string => address(0).replace(/\d+$/, '100');
  const onBoth = (script: string, ...words: string[]) =>
    Promise.all(['one', 'two'].map((node) => on(node, script, ...words)));

  const write = (server: string): void =>
    writeFileSync(
      path.join(folder, 'relais.yaml'),
      `cluster: defaults
nodes: { one: ${address(0)}, two: ${address(1)} }
arbiter: ${address(2)}
fencing: none
failover: patient
notify: [{ command: /usr/local/bin/tell }]
accept: [asynchronous-files:web]
services:
  web:
    address: ${ip()}/24
    database: [mariadb, postgresql]
    valkey: yes
    sync: [{ folder: /srv/invoices, site: shop.test }]
    ${server}:
      packages: [php-mysql, php-pgsql, php-sqlite3]
      sites:
        intranet.test: { root: ./intranet }
        shop.test: { root: ./shop, php: yes, writable: yes, database: shop, php-workers: 8 }
        blog.test: { root: ./blog, php: yes, database: { name: blog, engine: postgresql } }
        own.test: { conf: ./${server}.conf, php: yes, valkey: no }
`,
    );

  const visit = (site: string, page = '/'): Promise<string> =>
    new Promise((resolve) => {
      const options = { host: ip(), path: page, headers: { host: site }, agent: false };
      get({ ...options, signal: AbortSignal.timeout(60_000) }, (answer) =>
        resolve(text(answer).then((body) => `${answer.statusCode} ${body}`.trim())),
      ).on('error', (error) => resolve(String(error)));
    });

  let orders = 0;
  /** The session and Valkey count them, too. */
  const order = async (): Promise<void> => {
    orders += 1;
    expect(await visit('shop.test', `/order.php?id=${orders}`)).toBe(`200 ${orders} :${orders}`);
  };

  const expectNoLeak = async (): Promise<void> => {
    await order();
    const node = await serving();
    await on(node, 'valkey-cli set shared secret');
    const page = `/pry.php?node=${address(node === 'one' ? 0 : 1)}`;
    expect([await visit('blog.test', page), await visit('own.test', page)]).toEqual([
      '200 site_blog_test:',
      '200 site_own_test:',
    ]);
    expect(await on(node, `ls ${shop}/orders.sqlite`)).not.toBe('');
    expect(await visit('shop.test', '/orders.sqlite')).toMatch(/^40[34]/);
    for (const name of ['unknown.test', ip()]) expect(await visit(name)).toMatch(/^404/);
    expect(await visit('intranet.test')).toBe('200 internal');
  };

  const expectGreen = (): Promise<void> =>
    vi.waitFor(
      async () => expect((await status()).findings.filter(({ severity }) => severity !== 'note')).toEqual([]),
      patiently(180_000),
    );

  it('refuses an arbiter without room, and ends the first apply with a tested backup and alert', async () => {
    for (const [name, content] of Object.entries(pages)) {
      mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
      writeFileSync(path.join(folder, name), content);
    }
    await onBoth(byHand, pry);
    write('nginx');
    await on('third', 'mkdir -p /var/lib/relais-store; mount -t tmpfs -o size=500m small /var/lib/relais-store');
    const refused = await run('plan');
    expect(refused.stderr).toMatch(/The arbiter has .* free, and the backups need .*backups: none/s);
    expect(refused.exitCode).toBe(1);
    await on('third', 'umount /var/lib/relais-store');
    expect(await readAll('apply', '--yes')).toMatch(/The first backup is in arbiter:.*0 rows missing/);
    expect(await onBoth('cat /var/lib/pacemaker/alerts')).toEqual([
      expect.stringContaining('A test from one'),
      expect.stringContaining('A test from two'),
    ]);
  });

  it('keeps neighbours and visitors out with nginx', expectNoLeak);

  it('would show that neighbour all, were it the shop', async () => {
    const node = await serving();
    await on(node, `printf %s "$1" >${shop}/pry.php`, pry);
    expect(await visit('shop.test', '/pry.php?node=127.0.0.1')).toBe(
      '200 site_shop_test: source upload mariadb login keys',
    );
  });

  it('closes the ports of the cluster for another machine, also after a firewall has deleted all rules', async () => {
    const listening = await Promise.all(
      ['one', 'two', 'third'].map((host) => on(host, 'ss -Htln | awk \'{ sub(/.*:/, "", $4); print $4 }\' | sort -u')),
    );
    const doors = listening.flatMap((ports, at) => ports.split('\n').map((port) => `${address(at)}:${port}`));
    const open = async () => (await on('client', knock, ...doors)).split(' ').filter((door) => !door.endsWith(':80'));
    const ssh = [0, 1, 2].map((at) => `${address(at)}:22`);
    expect(doors).toEqual(expect.arrayContaining([`${address(0)}:8008`, `${address(1)}:4567`, `${address(2)}:5403`]));
    expect(await open()).toEqual(ssh);
    for (const host of ['one', 'two', 'third']) await on(host, 'nft flush ruleset');
    await vi.waitFor(async () => expect(await open()).toEqual(ssh), { timeout: 10_000 });
    await on('third', 'systemctl stop relais-ports');
    expect(await open()).toContain(`${address(2)}:5403`);
    await on('third', 'systemctl start relais-ports');
  });

  it('gives PHP the limits of Debian’s pool, and workers for requests that come at once', async () => {
    expect(await visit('shop.test', '/settings.php')).toBe('200 [false,"77M","\\/var\\/tmp","1"]');
    const node = await serving();
    await on(node, 'systemctl kill --signal=STOP site-php-shop.test');
    const held = Promise.all(Array.from({ length: 6 }, () => visit('shop.test', '/slow.php')));
    await on(node, 'sleep 0.3; systemctl kill --signal=KILL site-php-shop.test');
    const begun = (await held).map((answer) => Number(answer.slice(4)));
    // Each takes 4 s, so none has waited for another.
    expect(Math.max(...begun) - Math.min(...begun)).toBeLessThan(4);
  });

  it('moves with the keys of each site', async () => {
    await expectGreen();
    await relais('move', '--yes');
    await expectNoLeak();
  });

  it('brings back a dropped table with all its rows, and has the uploads on the arbiter', async () => {
    await order();
    const node = await serving();
    await on(node, "mariadb -e 'DROP TABLE shop.orders'");
    await relais('backup', 'restore', 'shop.orders', '--before-drop', '--yes');
    expect(await on(node, "mariadb -NBe 'SELECT COUNT(*) FROM shop.orders'")).toBe(`${orders}`);
    const saved = () =>
      on(node, `/usr/local/lib/relais/offsite restic all dump --tag kind=files latest /srv/invoices/${orders}.txt`);
    await vi.waitFor(async () => expect(await saved()).toBe(`${orders}`), patiently(120_000));
  });

  it('serves after a power cut while that node is off, and sends an alert that waited there', async () => {
    await expectGreen();
    const node = await serving();
    await on(node, 'touch /run/no-mail; runuser -u hacluster -- /usr/local/lib/relais/notify tell "It waits."');
    await powerOff(lab(), node);
    await vi.waitFor(async () => expect(await visit('shop.test')).toBe('200 site_shop_test'), patiently(120_000));
    await expectNoLeak();
    await powerOn(lab(), node);
    await waitForLogin(lab(), node, 120_000);
    await vi.waitFor(
      async () => expect(await on(node, 'cat /var/lib/pacemaker/alerts')).toContain('It waits.'),
      patiently(180_000),
    );
  });

  it('keeps neighbours and visitors out with Apache', async () => {
    write('apache');
    await relais('apply', '--yes', '--allow', 'stop:nginx');
    await expectNoLeak();
  });

  it('leaves each site its account and its keys when relais has left', async () => {
    await expectGreen();
    const node = await serving();
    await relais('leave', '--yes');
    await on(node, 'systemctl restart "stack-valkey-*" "php*-fpm.service" apache2');
    await order();
    expect(await visit('blog.test', '/pry.php?node=127.0.0.1')).toBe('200 site_blog_test:');
    expect(await visit('unknown.test')).toMatch(/^404/);
  });
});
