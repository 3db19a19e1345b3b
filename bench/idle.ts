/**
 * The processor time of each program on idle nodes, for a static site, PHP on MariaDB, and a stack on PostgreSQL. `more` adds Valkey, a copied folder
 * and a job. An earlier version sets the cluster up and is measured; then this version is applied, and measured in the same way.
 *
 *     npm run bench idle [COMMIT [more]]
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
import { packagesOf } from '../test/support/host-kinds.ts';
import { networksForTests } from '../test/support/lab-for-tests.ts';
import { makeImage } from '../test/support/php-image.ts';
import { measurePrograms } from './idle/processor-time.ts';
import { on, relais, untilGreen } from './two-places/site.ts';

const impossible = await realHostsImpossible();
if (impossible !== undefined) {
  console.log(`Left out: it wants real hosts, and ${impossible}.`);
  process.exit(0);
}

const [commit = 'adfa4f22', size] = process.argv.slice(2);
/** The period of relais-setup.timer. */
const seconds = 180;
const name = `idle-${process.pid}`;
const folder = path.join(tmpdir(), `relais-${name}`);
const { web1, web2, arbiter, addresses } = networkOf((await networksForTests(1))[0] ?? '');

const more = `    valkey: yes
    sync: [/var/www/data]
    jobs: { report: { at: "03:00", run: /bin/true, site: php.test } }
`;

const files = {
  'relais.yaml': `cluster: ${name}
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
        stack.test: { compose: { file: ./compose.yaml, volumes: { ./pages: copy } } }
${size === 'more' ? more : ''}`,
  'compose.yaml': `services:
  app:
    image: localhost/php:1
    command: [php, -q, -S, "0.0.0.0:8080", -t, /pages]
    ports: ["8080:8080"]
    volumes: [./pages:/pages]
  db:
    image: postgres:17
    environment: { POSTGRES_USER: app, POSTGRES_PASSWORD: of-a-bench }
`,
  'static/index.html': 'static',
  'shop/index.php': 'shop',
  'pages/index.php': 'stack',
};

const measure = async (version: string, program?: string): Promise<void> => {
  const { exitCode, stderr } = await runRelais(folder, ['apply', '--yes'], undefined, {}, program);
  if (exitCode !== 0) throw new Error(stderr);
  const lab = await findLab(name);
  const isOnFirst = (await on({ lab }, 'web1', 'ip address')).includes(` ${addresses[0]}/`);
  const nodes = isOnFirst ? ['web1', 'web2'] : ['web2', 'web1'];
  // The timer reads all changes once, and watchers ask more often in their first minute.
  await Promise.all([pause(60_000), ...nodes.map((node) => on({ lab }, node, 'systemctl start relais-setup'))]);
  printTable(version, await Promise.all(nodes.map((node) => measurePrograms(lab, node, seconds))));
};

const printTable = (version: string, nodes: readonly ReadonlyMap<string, number>[]): void => {
  const programs = [...new Set(nodes.flatMap((node) => [...node.keys()]))].toSorted();
  const printRow = (title: string, names: readonly string[]): void => {
    const sums = nodes.map((node) => names.reduce((sum, each) => sum + (node.get(each) ?? 0), 0));
    if (Math.max(...sums) >= 0.01) console.log(`| ${title} | ${sums.map((sum) => sum.toFixed(2)).join(' | ')} |`);
  };
  const own = programs.filter((each) => !each.startsWith('('));
  console.log(`\n| ${version}: % of a core | serving | spare |\n|---|---|---|`);
  for (const each of programs) printRow(each, [each]);
  printRow("relais's own programs", own);
  printRow('all', programs);
};

try {
  using earlier = checkOutRelais(commit);
  writeFiles(folder, files);
  await relais({ folder }, 'lab', 'up', '--packages', packagesOf('both-databases-and-stacks').join());
  await on({ lab: await findLab(name) }, 'web1', makeImage);
  await measure(commit, earlier.program);
  await measure('this one');
  // A watcher that does not run would look cheap.
  await untilGreen({ folder });
} finally {
  await downLab(name);
  rmSync(folder, { recursive: true, force: true });
}
