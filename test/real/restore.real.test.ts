/** Both nodes are lost while visitors write. One command brings the site back on new machines, from the store and its password. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import https from 'node:https';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { secret } from '../../src/command/secret.ts';
import type { OffsiteState } from '../../src/contracts/offsite.ts';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { powerOff } from '../../src/extras/lab/power.ts';
import { offsiteState } from '../../src/subjects/offsite/node-files.ts';
import { readStore, type Store } from '../../src/subjects/offsite/store-address.ts';
import { storeKey } from '../../src/subjects/offsite/store-key.ts';
import { passwordFile } from '../../src/subjects/packaged/packaged-program.ts';
import { packagesOf } from '../support/host-kinds.ts';
import { labForTests, networksForTests } from '../support/lab-for-tests.ts';
import { missingIn, writeRowsWhile } from '../support/numbered-rows.ts';
import { replaceHosts } from '../support/replace-hosts.ts';
import { adminOf, patiently } from './admin.ts';
import { isAll } from './extent.ts';
import { openBrowser } from './packaged/browser.ts';
import { debianPrograms } from './packaged/debian-programs.ts';
import { runRelais } from './run-relais.ts';

const impossible = await realHostsImpossible();
const [network = ''] = impossible === undefined ? await networksForTests(1) : [];

const engines = {
  mariadb: {
    ...{ driver: 'php-mysql', login: "'mysql:host=localhost;dbname=shop', 'www-data'" },
    table: 'CREATE TABLE numbered (id INT AUTO_INCREMENT PRIMARY KEY, n BIGINT)',
    ask: 'mariadb --no-defaults -NB shop -e "$1"',
    own: {
      set: 'mkdir -p /etc/mysql/conf.d; printf "[mysqld]\\nlock_wait_timeout=77\\n" >/etc/mysql/conf.d/own.cnf',
      ask: 'SELECT @@lock_wait_timeout',
    },
  },
  postgresql: {
    ...{ driver: 'php-pgsql', login: "'pgsql:dbname=shop'" },
    table: 'CREATE TABLE numbered (id serial PRIMARY KEY, n bigint); ALTER TABLE numbered OWNER TO "www-data"',
    ask: 'cd /; runuser -u postgres -- psql -XAtq shop -c "$1"',
    own: {
      set: 'patronictl -c /etc/patroni/config.yml edit-config --force -p geqo_threshold=77',
      ask: 'SHOW geqo_threshold',
    },
  },
} as const;

/** Things of PostgreSQL that are not in its data folder. */
const outside = {
  prepare: `export DEBIAN_FRONTEND=noninteractive
apt-get -qq update && apt-get -qq install --no-install-recommends locales postgresql-17-ip4r >/dev/null
echo 'fr_FR.UTF-8 UTF-8' >>/etc/locale.gen; locale-gen; install -d -o postgres -m 700 /srv/fast`,
  make: [
    "CREATE TABLESPACE fast LOCATION '/srv/fast'",
    "CREATE EXTENSION ip4r; CREATE COLLATION french (locale = 'fr_FR.UTF-8')",
    "CREATE TABLE words (word text COLLATE french, ip ip4) TABLESPACE fast; INSERT INTO words VALUES ('z', '192.0.2.1'), ('é', '192.0.2.2')",
  ],
  ask: 'SELECT ip FROM words ORDER BY word',
};

const pagesFor = (login: string) => ({
  'index.html': 'shop\n',
  'read.php': '<?php echo "ok 0 ", gethostname();',
  'login.php': '<?php session_start(); echo $_SESSION["who"] ??= $_GET["who"] ?? "nobody";',
  'write.php': `<?php $n = (int) $_GET['n'];
file_put_contents("/srv/uploads/$n", $n);
(new PDO(${login}))->exec("INSERT INTO numbered (n) VALUES ($n)");
echo "ok $n ", gethostname();`,
});

const host = (name: string, last: number) => ({ name, addresses: [`${network}.${last}`] });
const oldNodes = [host('one', 11), host('two', 12)];
const [renamed, others] = [
  [host('new1', 11), host('new2', 12)],
  [host('new1', 21), host('new2', 22)],
];

/** Story A has MariaDB on machines with the same names and addresses. With `a new arbiter`, the old one is lost, too, and the store is on a fourth machine. */
const cases = [
  {
    engine: 'postgresql',
    debian: '13',
    nodes: others,
    has: 'other addresses, a tablespace, a locale and an extension',
  },
  { engine: 'mariadb', debian: '12', nodes: others, has: 'WordPress and a new arbiter' },
  { engine: 'postgresql', debian: '12', nodes: renamed, has: 'a new arbiter and another address for visitors' },
] as const;

describe.skipIf(impossible !== undefined).each(isAll ? cases : cases.slice(0, 1))(
  '$engine on Debian $debian, with $has',
  ({ engine, debian, nodes, has }) => {
    const [hasNewArbiter, hasWordPress] = [has.includes('new arbiter'), has.includes('WordPress')];
    const hasOutside = has.includes('tablespace');
    const top = mkdtempSync(path.join(tmpdir(), 'relais-restore-'));
    const first = [...oldNodes, host('arbiter', 13), ...(hasNewArbiter ? [host('store', 14)] : [])];
    const raised = labForTests({ name: 'restore', debian, nodes: first, hosts: engine });
    let [now, folder]: [Lab | undefined, string] = [undefined, path.join(top, 'burnt')];
    const lab = (): Lab => now ?? raised.lab();
    const { relais, status, serving, on } = adminOf(lab, () => folder);
    const sql = (node: string, text: string) => on(node, engines[engine].ask, text);
    const [oldIp, ip] = [`${network}.100`, `${network}.${has.includes('address for visitors') ? 101 : 100}`];
    const store = hasNewArbiter ? `sftp://keeper@${network}.14/shop` : `arbiter://${network}.13/shop`;
    const words = [
      ...['restore', '--from', store, ...nodes.map(({ addresses }) => `root@${addresses[0]}`)],
      ...(hasNewArbiter ? ['--arbiter', `${network}.23`] : []),
      ...(ip === oldIp ? [] : ['--address', `${ip}/24`]),
    ];
    const wordpress = debianPrograms.find(({ program }) => hasWordPress && program === 'wordpress');
    const author = openBrowser(ip, 'blog.test', 'https');
    const visit = async (at: string, page: string): Promise<string> =>
      (await openBrowser(at, 'shop.test')(page, { headers: { cookie: 'PHPSESSID=0123456789abcdefghijklmnop' } })).text;
    const acknowledged = new Map<number, number>();
    const before = { authority: '', lostAtMs: 0, post: async (): Promise<unknown> => undefined };

    /** Waits until the store has all that there was at the call. */
    const sent = async (names: readonly { readonly name: string }[]): Promise<void> => {
      const beganS = Date.now() / 1000;
      await vi.waitFor(async () => {
        const seen = await Promise.all(names.map(({ name }) => on(name, `cat ${offsiteState}`)));
        const times = seen
          .map((text) => JSON.parse(text) as OffsiteState)
          .map(({ log, files }) => [log?.at, files?.at]);
        expect(Math.max(...times.map(([log = 0, files = 0]) => Math.min(log, files))), `${seen}`).toBeGreaterThan(
          beganS,
        );
      }, patiently(600_000));
    };

    const setUp = async (): Promise<void> => {
      const password = 'the password of a test';
      const files = {
        ...Object.fromEntries(
          Object.entries(pagesFor(engines[engine].login)).map(([name, text]) => [`site/${name}`, text]),
        ),
        'backup-password': password,
        '../backup-password': password,
        'own.conf': '<VirtualHost *:80>\n  ServerName own.test\n  DocumentRoot /var/www/html\n</VirtualHost>\n',
        'relais.yaml': `cluster: shop
nodes:
  one: ${network}.11 # in the cellar
  two: ${network}.12
arbiter: ${network}.13
fencing: none
failover: patient
backups: { to: "${hasNewArbiter ? store : 'arbiter'}", also: [/srv/invoices] }
accept: [asynchronous-files:web]
services:
  web:
    address: ${oldIp}/24
    database: { engine: ${engine}, names: [shop] }
    jobs: { report: { at: "07:00", run: systemctl start report.service, user: root } }
    prefer: two
    sync: [/srv/uploads]
    tls: { issuer: own, redirect: no }
    apache:
      packages: [${engines[engine].driver}]
      sites:
        shop.test: { root: ./site, php: yes, user: www-data }
        own.test: { conf: ./own.conf }
${hasWordPress ? '        blog.test: { program: wordpress }\n' : ''}`,
      };
      mkdirSync(path.join(folder, 'site'), { recursive: true });
      for (const [name, text] of Object.entries(files)) writeFileSync(path.join(folder, name), text);
      const { publicKey } = storeKey(secret(password), readStore(store) as Store);
      const keeper = 'useradd -m -p "*" keeper; mkdir ~keeper/.ssh; echo "$1" >~keeper/.ssh/authorized_keys';
      if (hasNewArbiter) await on('store', keeper, publicKey);
      for (const { name } of oldNodes)
        await on(name, 'useradd -u 1500 billing; install -D -o billing /etc/hostname /srv/invoices/first');
      const report = 'printf "[Service]\\nType=oneshot\\nExecStart=true\\n" >/etc/systemd/system/report.service';
      for (const { name } of oldNodes) await on(name, report);
      if (hasOutside) await Promise.all(oldNodes.map(({ name }) => on(name, outside.prepare)));
      await relais('apply', '--yes', '--output', 'plain');
      for (const text of [engines[engine].table, ...(hasOutside ? outside.make : [])]) await sql(await serving(), text);
      for (const { name } of oldNodes) await on(name, engines[engine].own.set);
      before.authority = await relais('ca');
      await visit(oldIp, '/login.php?who=anna');
      await wordpress?.logIn(author, hasWordPress ? await on('one', `cat ${passwordFile('wordpress')}`) : '');
      before.post = (await wordpress?.enter(author, 'before-the-fire')) ?? before.post;
    };

    beforeAll(async () => {
      await setUp();
      await sent(oldNodes);
      const lost = [...oldNodes.map(({ name }) => name), ...(hasNewArbiter ? ['arbiter'] : [])];
      const burn = async (): Promise<void> => {
        await vi.waitUntil(() => acknowledged.size > 25, 300_000);
        await sent(oldNodes);
        // At the worst moment: the next changes are about to be sent.
        await vi.waitUntil(
          (
            (enough) => () =>
              acknowledged.size > enough
          )(acknowledged.size + 75),
          300_000,
        );
        before.lostAtMs = Date.now();
        await Promise.all(lost.map((name) => powerOff(lab(), name)));
      };
      const onAcknowledged = (number: number): void => void acknowledged.set(number, Date.now());
      await writeRowsWhile({ ip: oldIp, site: 'shop.test' }, burn, { timeoutMs: 5000, onAcknowledged });
      rmSync(folder, { recursive: true });
      const hosts = [...nodes, ...(hasNewArbiter ? [host('arbiter2', 23), host('store', 14)] : [host('arbiter', 13)])];
      now = await replaceHosts(lab(), lost, hosts, packagesOf(isAll ? 'bare' : engine));
      folder = path.join(top, 'shop');
    }, 3_600_000);
    afterAll(() => rmSync(top, { recursive: true }));

    it('refuses while a machine answers at an old address', async () => {
      const survivor = hasNewArbiter ? 'store' : 'arbiter';
      await on(survivor, `ip address add ${oldIp}/24 dev eth0`);
      const { exitCode, stderr } = await runRelais(top, [...words, '--yes']);
      await on(survivor, `ip address delete ${oldIp}/24 dev eth0`);
      expect({ exitCode, stderr }).toEqual({
        exitCode: 1,
        stderr: expect.stringContaining(`still answers at ${oldIp}`),
      });
    });

    it.runIf(isAll && engine === 'postgresql')(
      'is cut off while the data come back',
      async () => {
        const when = (_: string, said: string): boolean => /restore the files … done/.test(said);
        expect(await runRelais(top, [...words, '--yes'], { when, signal: 'SIGKILL' })).toMatchObject({ exitCode: 137 });
      },
      1_800_000,
    );

    it('brings the site back with one command', async () => {
      // The owner of the invoices has to get another number.
      await on(nodes[1]?.name ?? '', 'id billing || useradd -u 1500 somebody');
      const { exitCode, stderr, elapsedMs } = await runRelais(top, [...words, '--yes']);
      process.stdout.write(`${stderr.replaceAll(/.*running for.*\n/g, '')}All in ${Math.round(elapsedMs / 1000)} s.\n`);
      expect(exitCode, stderr).toBe(0);
      expect(readFileSync(path.join(folder, 'relais.yaml'), 'utf8')).toContain('# in the cellar');
      await relais('plan', '--detailed-exitcode');
    }, 3_600_000);

    it('starts its jobs only when the admin says so', async () => {
      const warnings = async () =>
        (await status()).findings.filter(({ severity }) => severity !== 'note').map(({ code }) => code);
      await vi.waitFor(async () => expect(await warnings()).toEqual(['status/jobs-paused']), patiently(180_000));
      const file = path.join(folder, 'relais.yaml');
      writeFileSync(file, readFileSync(file, 'utf8').replace(/^pause-jobs:.*\n/m, ''));
      await relais('apply', '--yes');
      await vi.waitFor(async () => expect(await status()).toMatchObject({ verdict: 'green' }), patiently(180_000));
    }, 900_000);

    it('has all rows and files on both nodes, but for the last minute', async () => {
      for (const { name } of nodes) {
        const [rows, files] = [await sql(name, 'SELECT n FROM numbered'), await on(name, 'ls /srv/uploads')];
        const [rowsS, filesS] = [rows, files].map((there) => {
          const times = missingIn(there, [...acknowledged.keys()]).map((number) => acknowledged.get(number) ?? 0);
          return Math.round((before.lostAtMs - Math.min(before.lostAtMs, ...times)) / 1000);
        });
        process.stdout.write(`${name} lacks ${rowsS} s of ${acknowledged.size} rows, and ${filesS} s of files.\n`);
        expect(Math.max(rowsS ?? 0, filesS ?? 0)).toBeLessThanOrEqual(60);
        expect(Math.min(rows.split('\n').length, files.split('\n').length)).toBeGreaterThan(20);
        expect(await on(name, 'stat -c %U /srv/invoices/first /srv/uploads')).toBe('billing\nwww-data');
        expect(await sql(name, engines[engine].own.ask)).toBe('77');
        await on(name, 'systemctl start report.service');
        if (hasOutside) expect(await sql(name, outside.ask)).toBe('192.0.2.2\n192.0.2.1');
      }
    });

    it('has its visitors still logged in, and a certificate that they trust', async () => {
      expect(await visit(ip, '/login.php')).toBe('anna');
      const trusted = new Promise((resolve, reject) => {
        const where = { host: ip, servername: 'shop.test', headers: { host: 'shop.test' }, agent: false };
        https
          .get({ ...where, ca: before.authority }, (answer) => resolve(answer.resume().statusCode))
          .on('error', reject);
      });
      expect(await trusted).toBe(200);
      await wordpress?.start(author);
      await before.post();
    });

    it('gives no number of a lost row to a new one, and goes on with its backups', async () => {
      expect(await visit(ip, '/write.php?n=1')).toMatch(/^ok 1 /);
      const id = await sql(await serving(), 'SELECT id FROM numbered WHERE n = 1');
      expect(Number(id)).toBeGreaterThan(10_000);
      await sent(nodes);
      expect(await relais('backup', 'test')).toMatch(/ 0 rows missing of [1-9]/);
    });
  },
);
