/**
 * The longest wait of a static site, of PHP on MariaDB, and of a stack on PostgreSQL at one address, whoever moves it. With another checkout, that
 * version sets the cluster up and is measured first; then this version is applied.
 *
 *     npm run bench hand-over [CHECKOUT/bin/relais]
 */
import { setTimeout as pause } from 'node:timers/promises';
import { findLab } from '../src/extras/lab/find-lab.ts';
import { runEarlierRelais, runRelais } from '../test/real/run-relais.ts';
import { writeFiles } from '../test/stories/scene.ts';
import { isServed, type Visit, visitDuring } from '../test/support/crowd.ts';
import { median } from './beside/median.ts';
import { untilQuiet } from './beside/until-quiet.ts';
import { fileText, folder, ip, name, withLab } from './hand-over/site.ts';
import { on } from './two-places/site.ts';

const [earlier] = process.argv.slice(2);
const runs = Number(process.env.RELAIS_RUNS ?? 5);

const pages = [
  { site: 'static.test', path: '/' },
  { site: 'php.test', path: '/order.php' },
  { site: 'stack.test', path: '/order.php' },
].map((page) => ({ ...page, ip, perS: 5, patienceMs: 60_000 }));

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

const measure = async (version: string, run: typeof runRelais): Promise<void> => {
  const site = { lab: await findLab(name) };
  const type = async (...words: readonly string[]): Promise<void> => {
    const { exitCode, stderr } = await run(folder, [...words, '--yes']);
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
      await on(site, spare, `until ip address | grep -qF " $1/"; do sleep 0.5; done`, ip);
    },
  };
  await type('apply');
  // Its timer would compile the programs of the nodes in the middle of a run.
  for (const node of ['web1', 'web2']) await on(site, node, 'systemctl start relais-setup');
  for (const [title, event] of Object.entries(events)) {
    const [results, loads]: [(readonly (readonly Visit[])[])[], number[]] = [[], []];
    for (let run = 0; run < runs; run++) {
      const isOnFirst = (await on(site, 'web1', 'ip address')).includes(` ${ip}/`);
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

await withLab(async () => {
  console.log('| | version | static | PHP | stack | highest load before |\n|---|---|---|---|---|---|');
  if (earlier !== undefined) await measure('the earlier one', (at, words) => runEarlierRelais(earlier, at, words));
  // Without `default:`, the plan for a cluster of an earlier version stops.
  writeFiles(folder, { 'relais.yaml': fileText(', overlap: yes').replace('root: ./static', '$&, default: yes') });
  await measure('this one', runRelais);
});
