/**
 * A pair beside one plain Debian server, in one lab: what the pair costs, and how both take a rush and a blocked queue. The method is in docs/decisions/measurements.md.
 *
 *     npm run bench busy-day [WORD…]
 *
 * Words choose among the engines, the web servers and the trials. With RELAIS_KEEP_LAB=WORD the labs stay, and are used again.
 */
import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { needPackage, realHostsImpossible } from '../src/extras/lab/choose-engine.ts';
import { downLab } from '../src/extras/lab/down-lab.ts';
import { raiseLab } from '../src/extras/lab/raise-lab.ts';
import { type DatabaseName, databases } from '../test/support/numbered-databases.ts';
import { untilQuiet } from './beside/until-quiet.ts';
import { addressOf, servers, setUpPair, setUpPlain } from './busy-day/sites.ts';
import { prepare, trials } from './busy-day/trials.ts';

const engines = Object.keys(databases) as DatabaseName[];
const words = process.argv.slice(2);
const known: readonly string[] = [...engines, ...servers, ...Object.keys(trials)];
if (words.some((word) => !known.includes(word))) {
  console.error(`Usage: npm run bench busy-day [WORD…]. The words are: ${known.join(', ')}`);
  process.exit(2);
}
const impossible = await realHostsImpossible();
if (impossible !== undefined) {
  console.log(`Left out: it wants real hosts, and ${impossible}.`);
  process.exit(0);
}

const chosen = <T extends string>(all: readonly T[]): readonly T[] =>
  all.some((each) => words.includes(each)) ? all.filter((each) => words.includes(each)) : all;

const kept = process.env.RELAIS_KEEP_LAB;
const table = new Map<string, string[]>();
const note = (what: string, result: string): void => {
  table.set(what, [...(table.get(what) ?? []), result]);
  console.error(`${what}: ${result}`);
};

await needPackage('wrk', 'wrk', () => {});
for (const engine of chosen(engines)) {
  const name = `${kept ?? process.pid}-busy-${engine}`;
  const folder = path.join(tmpdir(), `relais-${name}`);
  try {
    const hosts = ['web1', 'web2', 'arbiter', 'plain'].map((each) => ({ name: each }));
    const { packages } = databases[engine];
    const lab = await raiseLab({ name, debian: '13', hosts, services: [{ name: 'web' }], packages });
    const bench = { lab, folder, pair: lab.services[0]?.address.split('/')[0] ?? '', plain: addressOf(lab, 'plain') };
    for (const server of chosen(servers)) {
      await Promise.all([setUpPair(lab, folder, engine, server), setUpPlain(lab, engine, server)]);
      await prepare(bench);
      note('', `${engine}, ${server}`);
      note('load before', (await untilQuiet()).toFixed(1));
      for (const trial of chosen(Object.keys(trials)))
        for (const [what, result] of (await trials[trial]?.(bench)) ?? []) note(what, result);
    }
  } finally {
    if (kept === undefined) {
      await downLab(name);
      rmSync(folder, { recursive: true, force: true });
    }
  }
}
for (const [what, results] of table) {
  console.log(`| ${what} | ${results.join(' | ')} |`);
  if (what === '') console.log(`|${'---|'.repeat(results.length + 1)}`);
}
