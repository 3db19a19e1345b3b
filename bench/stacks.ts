/**
 * WordPress and two stacks at one address: how long the visitors of each wait in a move, a new version and a power cut. The method is in docs/decisions/measurements.md.
 *
 *     npm run bench stacks
 */
import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { realHostsImpossible } from '../src/extras/lab/choose-engine.ts';
import { downLab } from '../src/extras/lab/down-lab.ts';
import { findLab } from '../src/extras/lab/find-lab.ts';
import { powerOff } from '../src/extras/lab/power.ts';
import { makeOfficeImages, office } from '../test/real/compose/office.ts';
import { writeFiles } from '../test/stories/scene.ts';
import { networkOf } from '../test/stories/site.ts';
import { isServed, type Visit, visitDuring } from '../test/support/crowd.ts';
import { packagesOf } from '../test/support/host-kinds.ts';
import { networksForTests } from '../test/support/lab-for-tests.ts';
import { hyperkittyPage, hyperkittySite } from '../test/support/probes/work/hyperkitty.ts';
import { minifluxSite } from '../test/support/probes/work/miniflux.ts';
import { median } from './beside/median.ts';
import { untilQuiet } from './beside/until-quiet.ts';
import { on, relais, untilGreen } from './two-places/site.ts';

const impossible = await realHostsImpossible();
if (impossible !== undefined) {
  console.log(`Left out: it wants real hosts, and ${impossible}.`);
  process.exit(0);
}

/** Each page asks its database. */
const pages = {
  WordPress: { site: 'blog.test', path: '/feed/' },
  Miniflux: { site: minifluxSite, path: '/healthcheck' },
  HyperKitty: { site: hyperkittySite, path: hyperkittyPage },
};

const runs = Number(process.env.RELAIS_RUNS ?? 5);
const folder = path.join(tmpdir(), `relais-stacks-${process.pid}`);
const network = networkOf((await networksForTests(1))[0] ?? '');

const plans = Object.values(pages).map((page) => ({ ...page, ip: network.addresses[0], perS: 3 }));

/** The longest time without a page. */
const gapMs = (visits: readonly Visit[]): number => {
  const servedMs = visits.filter(isServed).map(({ sentMs, tookMs }) => sentMs + tookMs);
  return Math.max(...servedMs.toSorted((a, b) => a - b).map((ms, at, all) => ms - (all[at - 1] ?? ms)));
};

const cellOf = (ofRuns: readonly (readonly Visit[])[]): string => {
  const [gaps, all] = [ofRuns.map(gapMs), ofRuns.flat()];
  const seconds = [median(gaps), Math.max(...gaps)].map((ms) => (ms / 1000).toFixed(1)).join(' / ');
  return `${seconds} s; ${all.filter((each) => !isServed(each)).length} of ${all.length}`;
};

try {
  const files = office.files(network, '1');
  // The store would work on the same two processors.
  writeFiles(folder, { ...files, 'relais.yaml': files['relais.yaml']?.replace('backups: arbiter\n', '') ?? '' });
  await relais({ folder }, 'lab', 'up', '--packages', packagesOf('both-databases-and-stacks').join());
  const site = { lab: await findLab(office.name), folder };
  await on(site, 'web1', makeOfficeImages);
  await relais(site, 'apply', '--yes');
  // Only the stacks use PostgreSQL, but the image of the hosts has its driver. A timer would compile programs during a run.
  for (const node of ['web1', 'web2']) await on(site, node, 'phpdismod pgsql pdo_pgsql; systemctl start relais-setup');
  const events: Readonly<Record<string, (active: string, spare: string) => Promise<unknown>>> = {
    'planned move': (_, spare) => relais(site, 'move', 'web', spare, '--yes'),
    'new version of Miniflux': () => {
      writeFiles(folder, { 'reader/about': `${Date.now()}\n` });
      return relais(site, 'apply', '--yes');
    },
    'power cut': (active) => powerOff(site.lab, active),
  };
  console.log(`| | ${Object.keys(pages).join(' | ')} | highest load before |\n|---|---|---|---|---|`);
  for (const [name, event] of Object.entries(events)) {
    const [results, loads]: [(readonly (readonly Visit[])[])[], number[]] = [[], []];
    for (let run = 0; run < runs; run++) {
      const [active, spare] = await untilGreen(site);
      loads.push(await untilQuiet());
      results.push(await visitDuring(plans, () => event(active, spare)));
      if (name === 'power cut') await relais(site, 'lab', 'power', 'on', active);
    }
    const cells = Object.keys(pages).map((_, at) => cellOf(results.map((each) => each[at] ?? [])));
    console.log(`| ${name} | ${cells.join(' | ')} | ${Math.max(...loads).toFixed(1)} |`);
  }
} finally {
  await downLab(office.name);
  rmSync(folder, { recursive: true, force: true });
}
