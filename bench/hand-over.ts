/**
 * The longest wait of a static site, of PHP on MariaDB, and of a stack on PostgreSQL at one address, whoever moves it. A released version sets the
 * cluster up and is measured; then this version is applied, and measured in the same way.
 *
 *     npm run bench hand-over [COMMIT]
 */
import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { realHostsImpossible } from '../src/extras/lab/choose-engine.ts';
import { downLab } from '../src/extras/lab/down-lab.ts';
import { findLab } from '../src/extras/lab/find-lab.ts';
import { checkOutRelais } from '../test/real/earlier-relais.ts';
import { runRelais } from '../test/real/run-relais.ts';
import { writeFiles } from '../test/stories/scene.ts';
import { networkOf } from '../test/stories/site.ts';
import { isServed, type Visit, visitDuring } from '../test/support/crowd.ts';
import { packagesOf } from '../test/support/host-kinds.ts';
import { networksForTests } from '../test/support/lab-for-tests.ts';
import { makeImage } from '../test/support/php-image.ts';
import { median } from './beside/median.ts';
import { untilQuiet } from './beside/until-quiet.ts';
import { on, relais } from './two-places/site.ts';

const impossible = await realHostsImpossible();
if (impossible !== undefined) {
  console.log(`Left out: it wants real hosts, and ${impossible}.`);
  process.exit(0);
}

const [commit = 'adfa4f22'] = process.argv.slice(2);
const runs = Number(process.env.RELAIS_RUNS ?? 5);
const name = `hand-over-${process.pid}`;
const folder = path.join(tmpdir(), `relais-${name}`);
const { web1, web2, arbiter, addresses } = networkOf((await networksForTests(1))[0] ?? '');

const pages = [
  { site: 'static.test', path: '/' },
  { site: 'php.test', path: '/order.php' },
  { site: 'stack.test', path: '/order.php' },
].map((page) => ({ ...page, ip: addresses[0], perS: 5, patienceMs: 60_000 }));

const fileText = (ofStack: string): string => `cluster: ${name}
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing: none
services:
  web:
    address: ${addresses[0]}/24
    database: [postgresql, { engine: mariadb, names: [shop] }]
    nginx:
      packages: [php-mysql]
      sites:
        static.test: { root: ./static }
        php.test: { root: ./shop, php: yes }
        stack.test: { compose: { file: ./compose.yaml, volumes: { ./pages: copy }${ofStack} } }
`;

const orderPage = (login: string): string => `<?php http_response_code(500);
$database = new PDO(${login});
try { $database->exec('INSERT INTO orders VALUES (DEFAULT)'); http_response_code(200); }
catch (PDOException) { $database->exec('CREATE TABLE IF NOT EXISTS orders (id SERIAL PRIMARY KEY)'); }
`;

const files = {
  'relais.yaml': fileText(''),
  'compose.yaml': `services:
  app:
    image: localhost/php:1
    command: [dash, -c, "php -r 'sleep(4);' && exec php -d extension=pdo -d extension=pdo_pgsql -q -S 0.0.0.0:8080 -t /pages"]
    ports: ["8080:8080"]
    environment: { PHP_CLI_SERVER_WORKERS: 4 }
    volumes: [./pages:/pages]
  db:
    image: postgres:17
    environment: { POSTGRES_USER: app, POSTGRES_PASSWORD: of-a-bench }
`,
  'static/index.html': 'static',
  'shop/index.php': 'shop',
  'shop/order.php': orderPage("'mysql:host=localhost;dbname=shop', 'www-data'"),
  'pages/index.php': 'stack',
  'pages/order.php': orderPage("'pgsql:host=db;dbname=app', 'app', 'of-a-bench'"),
};

const cellOf = (ofRuns: readonly (readonly Visit[])[]): string => {
  const [waits, all] = [ofRuns.map((visits) => Math.max(...visits.map(({ tookMs }) => tookMs))), ofRuns.flat()];
  const seconds = [median(waits), Math.max(...waits)].map((ms) => (ms / 1000).toFixed(1)).join(' / ');
  return `${seconds} s; ${all.filter((each) => !isServed(each)).length} of ${all.length}`;
};

/** Both databases and the web server are ready on the spare. `status` would also wait until past errors are forgotten. */
const isReady = `crm_resource --wait --timeout 60 && /usr/local/lib/relais/database state | grep -q '"state": "standby"' &&
for name in database-mariadb nginx; do attrd_updater --query --name $name-ready | grep -q 'value="1"' || exit; done`;
const idle = 'crm_resource --wait --timeout 120';

const until = async (attempt: () => Promise<unknown>): Promise<void> => {
  for (const endMs = Date.now() + 300_000; ; await pause(1000)) {
    try {
      return void (await attempt());
    } catch (error) {
      if (Date.now() > endMs) throw error;
    }
  }
};

const measure = async (version: string, program?: string): Promise<void> => {
  const site = { lab: await findLab(name) };
  const type = async (...words: readonly string[]): Promise<void> => {
    const { exitCode, stderr } = await runRelais(folder, [...words, '--yes'], undefined, {}, program);
    if (exitCode !== 0) throw new Error(stderr);
  };
  const events: Readonly<Record<string, (active: string, spare: string) => Promise<unknown>>> = {
    '`relais move`': (_, spare) => type('move', 'web', spare),
    'new version of the stack': () => {
      writeFiles(folder, { 'pages/index.php': String(Date.now()) });
      return type('apply');
    },
    '`crm_standby`': (active) => on(site, active, `crm_standby --update on; ${idle}`),
    '`systemctl reboot`': async (active, spare) => {
      await on(site, active, 'systemd-run --quiet --on-active=1 --timer-property=AccuracySec=1ms systemctl reboot');
      await on(site, spare, `until ip address | grep -qF " $1/"; do sleep 0.5; done`, addresses[0]);
    },
  };
  await type('apply');
  // Its timer would compile the programs of the nodes in the middle of a run.
  for (const node of ['web1', 'web2']) await on(site, node, 'systemctl start relais-setup');
  for (const [title, event] of Object.entries(events)) {
    const [results, loads]: [(readonly (readonly Visit[])[])[], number[]] = [[], []];
    for (let run = 0; run < runs; run++) {
      const isOnFirst = (await on(site, 'web1', 'ip address')).includes(` ${addresses[0]}/`);
      const [active, spare] = isOnFirst ? (['web1', 'web2'] as const) : (['web2', 'web1'] as const);
      loads.push(await untilQuiet());
      results.push(await visitDuring(pages, () => event(active, spare)));
      const resting = title.startsWith('new version') ? spare : active;
      await until(() => on(site, resting, `crm_standby --delete; ${isReady}`));
    }
    const cells = pages.map((_, at) => cellOf(results.map((each) => each[at] ?? [])));
    console.log(`| ${title} | ${version} | ${cells.join(' | ')} | ${Math.max(...loads).toFixed(1)} |`);
  }
};

try {
  using released = checkOutRelais(commit);
  writeFiles(folder, files);
  await relais({ folder }, 'lab', 'up', '--packages', packagesOf('both-databases-and-stacks').join());
  await on({ lab: await findLab(name) }, 'web1', makeImage);
  // Only the stack uses PostgreSQL. The image of the hosts has its driver for other tests.
  for (const node of ['web1', 'web2']) await on({ lab: await findLab(name) }, node, 'phpdismod pgsql pdo_pgsql');
  console.log('| | version | static | PHP | stack | highest load before |\n|---|---|---|---|---|---|');
  await measure(commit, released.program);
  writeFiles(folder, { 'relais.yaml': fileText(', overlap: yes') });
  await measure('this one');
} finally {
  await downLab(name);
  rmSync(folder, { recursive: true, force: true });
}
