/**
 * No healthy node or server may be given up under full load. Two nodes and an arbiter with PostgreSQL: programs that
 * never sleep take all processors, and more visitors ask for a slow page than Apache has workers. Ends with 1 otherwise.
 *
 *     node bench/full-load.ts [MINUTES]
 */
import { mkdtempSync, rmSync } from 'node:fs';
import http from 'node:http';
import { loadavg, tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { realHostsImpossible } from '../src/extras/lab/choose-engine.ts';
import { downLab } from '../src/extras/lab/down-lab.ts';
import { runOn } from '../src/extras/lab/log-in.ts';
import { raiseLab } from '../src/extras/lab/raise-lab.ts';
import { databases } from '../test/support/numbered-databases.ts';
import { applyFile } from './failover/setups.ts';

const minutes = Number(process.argv[2] ?? 10);
if (!(minutes > 0)) {
  console.error('Usage: npm run bench full-load -- [MINUTES]');
  process.exit(2);
}
const impossible = await realHostsImpossible();
if (impossible !== undefined) {
  console.log(`Left out: it wants real hosts, and ${impossible}.`);
  process.exit(0);
}

/** Debian's Apache has 150 workers. */
const visitors = 400;
const nodes = ['one', 'two'];

/** Lines of the journal that must not appear. */
const signs = {
  'a node was lost': 'A processor failed',
  "the arbiter's vote was lost":
    "didn't send echo reply|Lost contact with quorum device|lost contact with quorum device",
  'visitors were sent away': 'its visitors go to another node',
  'Apache was restarted': 'Stopping apache2',
  'PostgreSQL was killed, or moved': 'does not answer: killed|takes over PostgreSQL|PostgreSQL accepts writes here',
};

const page = `<?php $db = new PDO('pgsql:dbname=relais_rows'); $db->query('SELECT pg_sleep(0.2)'); echo 'ok';`;

/** @returns how many pages came */
const visit = async (ip: string, untilMs: number): Promise<number> => {
  let pages = 0;
  while (Date.now() < untilMs) {
    const isPage = await new Promise<boolean>((resolve) => {
      const wishes = { host: ip, headers: { host: 'slow.test' }, agent: false, signal: AbortSignal.timeout(60_000) };
      http
        .get(wishes, (answer) => answer.resume().on('close', () => resolve(answer.statusCode === 200)))
        .on('error', () => resolve(false));
    });
    if (isPage) pages += 1;
    else await pause(1000);
  }
  return pages;
};

const name = `full-load-${process.pid}`;
const folder = mkdtempSync(path.join(tmpdir(), 'relais-bench-'));
try {
  const { field, phpPackage, packages } = databases.postgresql;
  const hosts = [...nodes, 'arbiter'].map((each) => ({ name: each }));
  const lab = await raiseLab({ name, debian: '13', hosts, services: [{ name: 'web' }], packages });
  const address = lab.services[0]?.address ?? '';
  const apache = `{ packages: [${phpPackage}], sites: { slow.test: { root: ./site, php: yes, user: www-data } } }`;
  const services = `services:\n  web: { address: ${address}, database: ${field}, apache: ${apache} }\n`;
  await applyFile(lab, folder, { 'index.php': page }, `fencing: none\n${services}`);
  const on = async (node: string, text: string, ...words: readonly string[]): Promise<string> =>
    (await runOn(lab, node, ['sh', '-c', text, 'sh', ...words], { timeoutMs: 300_000 })).stdout;
  const [sinceS, untilMs] = [Math.ceil(Date.now() / 1000), Date.now() + minutes * 60_000];
  const spin = `for n in $(seq $((4 * $(nproc)))); do
systemd-run --quiet -p RuntimeMaxSec="$1" sh -c 'while :; do :; done'; done`;
  await Promise.all(nodes.map((node) => on(node, spin, String(Math.round(minutes * 60)))));
  const loads: number[] = [];
  const timer = setInterval(() => loads.push(Math.round(loadavg()[0] ?? 0)), 30_000);
  const pages = await Promise.all(Array.from({ length: visitors }, () => visit(address.split('/')[0] ?? '', untilMs)));
  clearInterval(timer);
  const count = pages.reduce((sum, each) => sum + each);
  console.log(`${minutes} minutes, load ${Math.min(...loads)} to ${Math.max(...loads)}: ${count} pages`);
  const journals = await Promise.all(nodes.map((node) => on(node, 'journalctl --since "@$1"', String(sinceS))));
  if (count === 0 || journals.includes('')) throw new Error('No page came, or a node has no journal.');
  for (const [what, pattern] of Object.entries(signs)) {
    const lines = journals.flatMap((text) => text.split('\n')).filter((line) => new RegExp(pattern).test(line));
    console.log([`${what}: ${lines.length} times`, ...lines.slice(0, 5)].join('\n    '));
    if (lines.length > 0) process.exitCode = 1;
  }
} finally {
  await downLab(name);
  rmSync(folder, { recursive: true });
}
