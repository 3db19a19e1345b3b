/**
 * `relais status` and an unchanged `relais plan`, beside those of another checkout. Each version has its own cluster in one lab, and they are timed in
 * turns: with one page, and with 100,000 files in the site.
 *
 *     npm run bench beside-released CHECKOUT/bin/relais
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import path from 'node:path';
import { realHostsImpossible } from '../src/extras/lab/choose-engine.ts';
import { downLab } from '../src/extras/lab/down-lab.ts';
import { clusterPackages } from '../src/extras/lab/lab.ts';
import { raiseLab } from '../src/extras/lab/raise-lab.ts';
import { median } from './beside/median.ts';
import { relais, timed } from './beside/timed.ts';

const turns = 9;
const [earlier] = process.argv.slice(2);
if (earlier === undefined) {
  console.log('Left out: it wants the bin/relais of another checkout, to compare with.');
  process.exit(0);
}

const impossible = await realHostsImpossible();
if (impossible !== undefined) {
  console.log(`Left out: it wants real hosts, and ${impossible}.`);
  process.exit(0);
}

interface Side {
  readonly program: string;
  readonly file: string;
}

const writePages = (site: string, count: number): void => {
  mkdirSync(site, { recursive: true });
  writeFileSync(path.join(site, 'index.html'), '<title>bench</title>\n');
  for (let at = 1; at < count; at++) {
    const folder = path.join(site, `part-${at % 500}`);
    mkdirSync(folder, { recursive: true });
    writeFileSync(path.join(folder, `${at}.html`), `page ${at}\n`);
  }
};

const compare = async (words: readonly string[], sides: readonly Side[]): Promise<string> => {
  const times = sides.map((): number[] => []);
  // The first turn fills the caches. The sides change places in each turn.
  for (let turn = 0; turn <= turns; turn++)
    for (const [at, { program, file }] of turn % 2 === 0 ? sides.entries() : [...sides.entries()].reverse()) {
      const ms = await timed([program, ...words, file]);
      if (turn > 0) times[at]?.push(ms);
    }
  const [before = 0, now = 0] = times.map((each) => Math.round(median(each)));
  return `${words[0]}: ${before} ms with ${earlier}, ${now} ms now, ${(now / before).toFixed(2)} times`;
};

const name = `bench-${process.pid}`;
const folder = mkdtempSync(path.join(tmpdir(), 'relais-bench-'));
try {
  const hosts = ['a1', 'a2', 'b1', 'b2'].map((host) => ({ name: host }));
  const lab = await raiseLab({ name, debian: '13', hosts, packages: clusterPackages });
  const sides = [earlier, relais].map((program, at): Side => {
    const nodes = lab.hosts.slice(2 * at, 2 * at + 2);
    const address = nodes[0]?.address.replace(/\d+$/, `20${at}`);
    const file = path.join(folder, `${at}.yaml`);
    writeFileSync(
      file,
      `cluster: bench-${at}
nodes: { ${nodes.map((node) => `${node.name}: ${node.address}`).join(', ')} }
fencing: none
failover: patient
services:
  web: { address: ${address}/24, apache: { sites: { inform.test: { root: ./site } } } }
`,
    );
    return { program, file };
  });
  for (const count of [1, 100_000]) {
    writePages(path.join(folder, 'site'), count);
    for (const { program, file } of sides) await timed([program, 'apply', file, '--yes', '--confirm-timeout', '600']);
    console.log(`${count} files in the site, load ${loadavg()[0]?.toFixed(1)}`);
    for (const words of [['status'], ['plan', '--detailed-exitcode']]) console.log(`  ${await compare(words, sides)}`);
  }
} finally {
  await downLab(name);
  rmSync(folder, { recursive: true });
}
