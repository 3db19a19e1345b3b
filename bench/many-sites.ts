/**
 * What 5, 20 and 50 PHP sites cost, each with its own account and database. It fails if a figure grows faster than the sites.
 *
 *     npm run bench many-sites
 */
import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { realHostsImpossible } from '../src/extras/lab/choose-engine.ts';
import { downLab } from '../src/extras/lab/down-lab.ts';
import { findLab } from '../src/extras/lab/find-lab.ts';
import { writeFiles } from '../test/stories/scene.ts';
import { networkOf } from '../test/stories/site.ts';
import { visit } from '../test/support/crowd.ts';
import { packagesOf } from '../test/support/host-kinds.ts';
import { networksForTests } from '../test/support/lab-for-tests.ts';
import { usedMib } from './beside/memory.ts';
import { relais as program, timed } from './beside/timed.ts';
import { measurePrograms } from './idle/processor-time.ts';
import { on, relais, untilGreen } from './two-places/site.ts';

const impossible = await realHostsImpossible();
if (impossible !== undefined) {
  console.log(`Left out: it wants real hosts, and ${impossible}.`);
  process.exit(0);
}

const name = `many-sites-${process.pid}`;
const folder = path.join(tmpdir(), `relais-${name}`);
const { web1, web2, arbiter, addresses } = networkOf((await networksForTests(1))[0] ?? '');
const counts = [5, 20, 50] as const;

const usersOf = (count: number): readonly string[] => Array.from({ length: count }, (_, at) => `site${at}`);

const siteLine = (user: string): string => `        ${user}.test: { root: ./site, php: yes, database: ${user} }\n`;

const filesOf = (count: number) => ({
  'relais.yaml': `cluster: ${name}
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing: none
services:
  web:
    address: ${addresses[0]}/24
    database: mariadb
    nginx:
      packages: [php-mysql]
      sites:
${usersOf(count).map(siteLine).join('')}`,
  'site/index.php': `<?php $site = strtok($_SERVER['SERVER_NAME'], '.'); new PDO("mysql:dbname=$site", getenv('USER')); echo $site;`,
});

const measure = async (count: number): Promise<readonly number[]> => {
  writeFiles(folder, filesOf(count));
  await relais({ folder }, 'apply', '--yes');
  const [lab, [active, spare]] = [await findLab(name), await untilGreen({ folder })];
  for (const user of usersOf(count)) {
    const { body } = await visit({ ip: addresses[0], site: `${user}.test`, path: '/' });
    if (body !== user) throw new Error(`${user}.test answers: ${body}`);
  }
  // Its timer would read the changes during the measurement.
  await Promise.all([active, spare].map((node) => on({ lab }, node, 'systemctl start relais-setup')));
  const seconds = async (verb: string) => (await timed([program, verb, `${folder}/relais.yaml`])) / 1000;
  const times = [await seconds('plan'), await seconds('status')];
  const percent = [...(await measurePrograms(lab, active, 30)).values()].reduce(
    (sum, each) => sum + each.percentOfCore,
    0,
  );
  return [Number(await on({ lab }, active, usedMib)), percent, ...times];
};

try {
  writeFiles(folder, filesOf(counts[0]));
  await relais({ folder }, 'lab', 'up', '--packages', packagesOf('both-databases-and-stacks').join());
  console.log('| sites | memory, MiB | idle, % of a core | `plan`, s | `status`, s |\n|---|---|---|---|---|');
  let ofFewest: readonly number[] | undefined;
  for (const count of counts) {
    const figures = await measure(count);
    ofFewest ??= figures;
    console.log(`| ${count} | ${figures.map((each, at) => each.toFixed(at === 0 ? 0 : 1)).join(' | ')} |`);
    if (ofFewest.some((each, at) => (figures[at] ?? 0) / count > each / counts[0])) {
      console.log('  A figure grows faster than the sites.');
      process.exitCode = 1;
    }
  }
} finally {
  await downLab(name);
  rmSync(folder, { recursive: true, force: true });
}
