/** A folder, a unit and a stack go back in time, while visitors of the blog write. */
import { mkdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pass } from 'node:timers/promises';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { hostOfLab } from '../../src/extras/lab/log-in.ts';
import { quickenStore } from '../stories/events/quick-store.ts';
import { writeFiles } from '../stories/scene.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { adminOf, patiently } from './admin.ts';
import { prepareNode } from './compose/overlap-site.ts';
import { openBrowser } from './packaged/browser.ts';
import { runRelais } from './run-relais.ts';

const impossible = await realHostsImpossible();
const nodes = ['web1', 'web2'] as const;
const live = '/srv/relais/shop.test/live';

/** A POST is an order. Prints the version, and the number of orders in each database and in the folder. */
const page = (version: number, folder: string, ...databases: readonly string[]): string => `<?php
$id = $_SERVER['REQUEST_METHOD'] == 'POST' ? uniqid() : '';
if (!$id && !isset($_GET['count'])) exit('ok');
$counts = [];
foreach ([${databases.map((each) => `new PDO(${each})`).join(', ')}] as $db) {
  if (isset($_GET['first'])) $db->exec('CREATE TABLE orders (id CHAR(13) PRIMARY KEY)');
  if ($id) $db->exec("INSERT INTO orders VALUES ('$id')");
  $counts[] = $db->query('SELECT COUNT(*) FROM orders')->fetchColumn();
}
if (isset($_GET['late-file'])) sleep(5);
if ($id) file_put_contents("${folder}/order-$id", $id);
echo 'v${version} ', implode(' ', $counts), ' ', count(glob('${folder}/order-*'));`;

/** The second migration fails if it runs twice on the same database. */
const filesOf = (version: number) => ({
  'shop/index.php': page(version, '.', "'mysql:dbname=shop', 'shop'", "'sqlite:orders.db'"),
  'shop/migrate.sql':
    version === 1
      ? 'DO 1'
      : 'CREATE TABLE notes (id CHAR(13) PRIMARY KEY REFERENCES orders (id)); CREATE VIEW noted AS SELECT * FROM notes',
  'blog/index.php': page(1, '.', "'mysql:dbname=blog', 'blog'"),
  'app/index.php': page(version, '/srv/app-files', "'mysql:dbname=app', 'www-data'"),
  'app.service': '[Service]\nUser=www-data\nExecStart=/usr/bin/php -q -S 127.0.0.1:8000 -t /srv/relais/app/current\n',
  'stack/code/index.php': page(1, '/files', "'pgsql:host=db;dbname=stack', 'stack', 'secret'"),
  'stack/compose.yaml': `services:
  app:
    image: localhost/empty:1
    user: "1000"
    init: true
    command: php8.4 -d extension=pdo -d extension=pdo_pgsql -q -S 0.0.0.0:8080 -t /code
    ports: ["80:8080"]
    volumes: ["/usr:/usr:ro", ./code:/code, files:/files]
    environment: { DB_HOST: db }
  db: { image: "postgres:17", environment: { POSTGRES_USER: stack, POSTGRES_PASSWORD: secret } }
volumes: { files: }
`,
});

/** Prints the second before the first snapshot with the stack's last order. */
const beforeSecondOrderIsStored = `restic='/usr/local/lib/relais/offsite restic all'
ids=$($restic find --no-lock "$(ls /srv/volumes/stack/files | tail -n 1)" | awk '/^Found matching/ { print $6 }'); [ -n "$ids" ] || exit
at=$($restic snapshots --no-lock $ids | grep -o 'at=[0-9]*' | sort | head -n 1 | cut -c 4-)
date -d "@$((at - 1))" '+%F %T'`;

describe.skipIf(impossible !== undefined)('relais backup restore-site', { timeout: 900_000 }, () => {
  const hosts = 'both-databases-and-volumes';
  const { lab } = labForTests({ name: 'site', nodes: [...nodes, 'arbiter'], hosts, volumes: true });
  const folder = (): string => path.join(tmpdir(), lab().name);
  afterAll(() => (process.env.RELAIS_KEEP_LAB ? undefined : rmSync(folder(), { recursive: true })));
  const admin = adminOf(lab, folder);
  const { on, relais, readAll, run, serving, status } = admin;
  const addressOf = (host: string): string => hostOfLab(lab(), host).address;
  const ip = (): string => addressOf('web1').replace(/\d+$/, '100');
  const everywhere = (script: string) => Promise.all(nodes.map((node) => on(node, script)));
  const visit = (site: string, query: string, form?: { body: string }): Promise<string> =>
    openBrowser(ip(), `${site}.test`)(`/${query}`, form).then(
      ({ status: code, text }) => (code === 200 ? text : `HTTP ${code}`),
      String,
    );
  const order = (site: string, query = '') => visit(site, query, { body: '' });
  const count = (site: string) => visit(site, '?count');
  const restore = (site: string, ...words: readonly string[]) => ['backup', 'restore-site', `${site}.test`, ...words];
  const moment = () => on('web1', 'cat /root/moment');
  let refusal = '';

  /** Returns the answers of the site. */
  const orderDuring = async (site: string, work: Promise<unknown>): Promise<readonly string[]> => {
    const [answers, ended] = [[] as string[], Promise.allSettled([work])];
    do answers.push(await order(site));
    while (!(await Promise.race([ended, pass(1000)])));
    return answers;
  };

  const whileBlogWrites = async <T>(work: Promise<T>): Promise<T> => {
    const answers = await orderDuring('blog', work);
    const [result, first] = [await work, Number(answers[0]?.split(' ')[1])];
    expect(answers).toEqual(answers.map((_, at) => `v1 ${first + at} ${first + at}`));
    process.stderr.write(`requests to the blog: ${answers.length}\n`);
    return result;
  };

  const expectOnBoth = (orders: number) => {
    const ask = `mariadb -NBe 'SELECT COUNT(*) FROM shop.orders'; ls ${live} | grep -c ^order-
      sqlite3 -readonly ${live}/orders.db 'SELECT COUNT(*) FROM orders'; find ${live} ! -user shop -o -name '*conflict*'`;
    const all = [orders, orders, orders].join('\n');
    return vi.waitFor(async () => expect(await everywhere(ask)).toEqual([all, all]), patiently(30_000));
  };

  it('sets up four sites, with one order each', async () => {
    mkdirSync(folder(), { recursive: true });
    await everywhere(prepareNode);
    writeFiles(folder(), {
      ...filesOf(1),
      'relais.yaml': `cluster: sites
nodes: { web1: ${addressOf('web1')}, web2: ${addressOf('web2')} }
arbiter: ${addressOf('arbiter')}
fencing: none
failover: patient
backups: arbiter
services:
  web:
    address: ${ip()}/24
    database: [mariadb, postgresql]
    sync: [{ folder: /srv/app-files, site: app.test }]
    workers: { queue: { site: shop.test, run: sleep infinity } }
    nginx:
      packages: [php-mysql, php-sqlite3, php-pgsql]
      sites:
        shop.test: { root: ./shop, php: yes, writable: yes, user: shop, database: shop, migrate: mariadb shop <migrate.sql }
        blog.test: { root: ./blog, php: yes, writable: yes, user: blog, database: blog }
        app.test: { proxy: "http://127.0.0.1:8000", database: app }
        stack.test: { compose: { file: ./stack/compose.yaml, volumes: { /usr: no, ./code: copy, files: sync } } }
  app:
    unit: { name: app, file: ./app.service, folder: ./app }
    expect: http://127.0.0.1:8000/
`,
    });
    await relais('apply', '--yes');
    await quickenStore({ admin, folder: folder() }, '/var/lib/relais-store/clusters/sites');
    for (const site of ['shop', 'blog', 'app', 'stack']) expect(await order(site, '?first')).toMatch(/^v1( 1)+$/);
  });

  it('gets a backup, then a new version and more orders', async () => {
    const since = Date.now() / 1000;
    await vi.waitFor(async () => {
      await order('blog');
      const { offsite } = JSON.parse(await relais('backup', 'list', '--output', 'json'));
      const { database, secondDatabase, files } = offsite;
      expect(files.to).toBeGreaterThan(Math.max(since + 10, database.at(-1).from, secondDatabase.at(-1).from));
      await on('web1', 'echo "$1" >/root/moment', files.toText);
    }, patiently(300_000));
    // Within the hour, the store would forget that snapshot.
    await everywhere('mkdir -p /run/systemd/system/relais-offsite.service.d');
    await everywhere(`printf '[Service]\\nRuntimeMaxSec=9min\\n' >/run/systemd/system/relais-offsite.service.d/test.conf
      systemctl daemon-reload`);
    for (const site of ['shop', 'app']) expect(await order(site)).toMatch(/^v1( 2)+$/);
    // So the row is older than the last second before any snapshot that has the file.
    expect(await order('stack', '?late-file')).toBe('v1 2 2');
    writeFiles(folder(), filesOf(2));
    await relais('apply', '--yes');
  });

  it('refuses a moment whose files are unknown, and changes nothing in a dry run', async () => {
    const between = await vi.waitFor(async () => on(await serving(), beforeSecondOrderIsStored), patiently(120_000));
    for (const time of ['3d', between]) {
      const { exitCode, stderr } = await run(...restore('stack', '--to', time, '--dry-run'));
      expect([exitCode, stderr]).toEqual([1, expect.stringContaining('Take the moment of a snapshot')]);
      refusal = stderr;
    }
    const shown = await readAll(...restore('shop', '--to', await moment(), '--dry-run', '-y'));
    expect(shown).toMatch(/replaces.*orders: 1 rows, 2 now.*1 removed.*Nothing was changed/s);
    expect(await count('shop')).toBe('v2 2 2 2');
  });

  it('stays closed after a kill, and the undo brings back each order that was acknowledged', async () => {
    const when = (_: string, stderr: string): boolean => stderr.includes('Replacing the version');
    const killed = runRelais(folder(), restore('shop', '--to', await moment(), '-y'), { signal: 'SIGKILL', when });
    const answers = await whileBlogWrites(orderDuring('shop', killed));
    expect((await killed).exitCode, (await killed).stderr).toBe(137);
    expect([...new Set(answers.map((each) => each.replace(/^v2 .*/, 'v2')))]).toEqual(['v2', 'HTTP 503']);
    expect(await everywhere('pgrep -u shop "sleep|php" || :')).toEqual(['', '']);
    expect((await status()).findings.map(({ code }) => code)).toContain('status/site-restore-unfinished');
    expect((await run('apply', '--yes')).stderr).toContain('an apply would start that site');
    await whileBlogWrites(relais(...restore('shop', '--undo', '-y')));
    expect(await count('shop')).toBe(answers.findLast((each) => each.startsWith('v2')));
  });

  it('takes a folder back with MariaDB and SQLite, and undoes that by the printed command', async () => {
    const before = await count('shop');
    const output = await whileBlogWrites(readAll(...restore('shop', '--to', await moment(), '-y')));
    expect(await count('shop')).toBe('v1 1 1 1');
    await expectOnBoth(1);
    expect(await on('web1', "mariadb -NBe 'SHOW TABLES FROM shop'")).toBe('orders');
    expect(await readAll('plan')).toContain('migration of shop.test');
    await whileBlogWrites(relais(...(/relais (.* --undo)/.exec(output)?.[1]?.split(' ') ?? []), '-y'));
    expect(await count('shop')).toBe(before);
    await expectOnBoth(Number(before.split(' ')[1]));
    expect(JSON.parse(await relais('plan', '--output', 'json')).differences).toEqual([]);
    expect((await everywhere('pgrep -cu shop sleep || :')).toSorted()).toEqual(['0', '1']);
  });

  it('takes a stack back with PostgreSQL, and gets its later rows by the command of the refusal', async () => {
    await whileBlogWrites(relais(...restore('stack', '--to', await moment(), '-y')));
    expect(await count('stack')).toBe('v1 1 1');
    const [, words = '', time = ''] = /relais (backup restore stack .*--to) '(.*)'/.exec(refusal) ?? [];
    expect(words, refusal).toContain('--engine postgresql');
    await whileBlogWrites(relais(...words.split(' '), time, '--yes'));
    expect([await count('stack'), await order('stack')]).toEqual(['v1 2 1', 'v1 3 2']);
  });

  it('undoes the restore of the stack, with the owners of its mirrored volume', async () => {
    await whileBlogWrites(relais(...restore('stack', '--undo', '-y')));
    expect(await count('stack')).toBe('v1 2 2');
    const owners = 'mountpoint -q /srv/volumes/stack && stat -c %u /srv/volumes/stack/files/order-*';
    expect(await on(await serving(), owners)).toBe('1000\n1000');
  });

  it('moves a site that is in maintenance, and continues the restore of its unit there', async () => {
    const when = (_: string, stderr: string): boolean => stderr.includes('Replacing the database');
    const words = restore('app', '--to', await moment(), '-y');
    const killed = await whileBlogWrites(runRelais(folder(), words, { signal: 'SIGKILL', when }));
    expect(killed.exitCode, killed.stderr).toBe(137);
    const answers = await whileBlogWrites(orderDuring('app', relais('move', '--yes')));
    expect(new Set(answers)).toEqual(new Set(['HTTP 503']));
    await whileBlogWrites(relais(...restore('app', '--continue', '-y')));
    expect([await count('app'), await order('app')]).toEqual(['v1 1 1', 'v1 2 2']);
    expect(await count('stack')).toBe('v1 2 2');
  });
});
