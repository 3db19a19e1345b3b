/**
 * A pair in two places, 20 ms apart: what visitors notice, and what the distance costs. The method is in docs/decisions/measurements.md.
 *
 *     npm run bench two-places [WORD…]
 *
 * Words choose among the engines and the trials.
 */
import { rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import path from 'node:path';
import { realHostsImpossible } from '../src/extras/lab/choose-engine.ts';
import { downLab } from '../src/extras/lab/down-lab.ts';
import { engines, type Site, setUp } from './two-places/site.ts';
import { trials, usualTrials } from './two-places/trials.ts';

const words = process.argv.slice(2);
const known = [...Object.keys(engines), ...Object.keys(trials)];
if (words.some((word) => !known.includes(word))) {
  console.error(`Usage: npm run bench two-places [WORD…]. The words are: ${known.join(', ')}`);
  process.exit(2);
}
const impossible = await realHostsImpossible();
if (impossible !== undefined) {
  console.log(`Left out: it wants real hosts, and ${impossible}.`);
  process.exit(0);
}

const chosen = (all: readonly string[], usual = all): readonly string[] =>
  all.some((each) => words.includes(each)) ? all.filter((each) => words.includes(each)) : usual;

for (const engine of chosen(Object.keys(engines)) as readonly Site['engine'][]) {
  const name = `places-${process.pid}-${engine}`;
  const folder = path.join(tmpdir(), `relais-${name}`);
  try {
    const site = await setUp(name, folder, engine);
    for (const trial of chosen(Object.keys(trials), usualTrials))
      for (const [what, result] of (await trials[trial]?.(site)) ?? [])
        console.log(`| ${engine} | ${what} | ${result} | load ${loadavg()[0]?.toFixed(1)} |`);
  } finally {
    await downLab(name);
    rmSync(folder, { recursive: true, force: true });
  }
}
