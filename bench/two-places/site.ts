/** A shop in two places, its visitors on the lab's client, and its rows. */
import { spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { openEngine } from '../../src/extras/lab/choose-engine.ts';
import { takenSubnets } from '../../src/extras/lab/choose-subnets.ts';
import { findLab } from '../../src/extras/lab/find-lab.ts';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import { holds } from '../../src/net/ip.ts';
import type { ClusterStatus } from '../../src/work/status/cluster-status.ts';
import { runRelais } from '../../test/real/run-relais.ts';
import type { Visit } from './visitor-process.ts';

export const siteName = 'www.shop.test';

export const engines = {
  mariadb: { driver: 'php-mysql', login: "'mysql:host=localhost;dbname=shop'", ask: 'mariadb -N shop -e "$1"' },
  postgresql: {
    driver: 'php-pgsql',
    login: "'pgsql:dbname=shop'",
    ask: 'cd /; runuser -u postgres -- psql -XAt shop -c "$1"',
  },
} as const;

export interface Site {
  readonly lab: Lab;
  readonly folder: string;
  readonly engine: keyof typeof engines;
}

/** It prints the milliseconds of its commit. */
const storePage = (login: string): string => `<?php
$db = new PDO(${login}, 'www-data');
if (isset($_GET['prepare'])) $db->exec('CREATE TABLE IF NOT EXISTS orders (id INT PRIMARY KEY)');
$began = hrtime(true);
$db->prepare('INSERT INTO orders VALUES (?)')->execute([$_GET['row']]);
echo (hrtime(true) - $began) / 1e6;
`;

export const relais = async ({ folder }: Pick<Site, 'folder'>, ...words: readonly string[]): Promise<string> => {
  const { exitCode, stdout, stderr } = await runRelais(folder, words);
  if (exitCode !== 0) throw new Error(`relais ${words.join(' ')}\n${stdout}${stderr}`);
  return stdout;
};

export const on = async (
  { lab }: Pick<Site, 'lab'>,
  host: string,
  script: string,
  ...words: readonly string[]
): Promise<string> => {
  const ended = await runOn(lab, host, ['sh', '-c', script, 'sh', ...words], { timeoutMs: 600_000 });
  if (ended.exitCode !== 0) throw new Error(`${host}: ${script}\n${ended.stderr}`);
  return ended.stdout.trim();
};

export const setUp = async (name: string, folder: string, engine: Site['engine']): Promise<Site> => {
  const taken = await takenSubnets();
  const [one, two, third] = Array.from({ length: 256 }, (_, at) => `10.214.${at}.11`).filter(
    (ip) => !taken.some(({ subnet }) => holds(subnet, ip)),
  );
  const file = `cluster: ${name}
nodes: { web1: ${one}, web2: ${two} }
arbiter: ${third}
fencing: none
services:
  web:
    address: { name: at.shop.test }
    database: { engine: ${engine}, names: [shop] }
    apache: { packages: [${engines[engine].driver}], sites: { ${siteName}: { root: ./site, php: yes, user: www-data } } }
`;
  const files = { 'relais.yaml': file, 'site/index.html': 'shop', 'site/store.php': storePage(engines[engine].login) };
  mkdirSync(path.join(folder, 'site'), { recursive: true });
  for (const [each, text] of Object.entries(files)) writeFileSync(path.join(folder, each), text);
  await relais({ folder }, 'lab', 'up');
  const site = { lab: await findLab(name), folder, engine };
  await Promise.all([relais(site, 'apply', '--yes'), install(site, 'curl')]);
  await on(site, 'client', `systemctl restart unbound; curl -fsS "http://${siteName}/store.php?prepare&row=0"`);
  return site;
};

export const install = (site: Site, name: string): Promise<string> =>
  on(
    site,
    'client',
    'DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends "$1" >/dev/null',
    name,
  );

/** @returns the node that serves, and the other one */
export const untilGreen = async (site: Pick<Site, 'folder'>): Promise<readonly [string, string]> => {
  for (let turn = 0; turn < 100; turn++) {
    const { stdout } = await runRelais(site.folder, ['status', '--output', 'json']);
    const { verdict, services } = JSON.parse(stdout) as ClusterStatus;
    if (verdict === 'green') return services[0]?.carriers[0] === 'web1' ? ['web1', 'web2'] : ['web2', 'web1'];
    await pause(3000);
  }
  throw new Error('The cluster does not become GREEN.');
};

let firstRow = 0;

/** @param kinds see visitor-process.ts */
export const startVisitors = async ({ lab }: Site, everyMs: number, kinds: readonly string[]) => {
  const pid = await (await openEngine(lab.engine)).pidOf(lab.client.container);
  firstRow += 1_000_000;
  const program = [process.execPath, path.join(import.meta.dirname, 'visitor-process.ts')];
  const words = [lab.client.address, siteName, String(everyMs), String(firstRow), ...kinds];
  const child = spawn('nsenter', ['--target', String(pid), '--net', ...program, ...words], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const visits: Visit[] = [];
  createInterface(child.stdout).on('line', (line) => visits.push(JSON.parse(line) as Visit));
  return { visits: visits as readonly Visit[], [Symbol.dispose]: () => void child.stdin.end() };
};

/** Acknowledged rows that a node lacks. A browser does not show whether its page was an error. */
export const countLost = async (site: Site, visits: readonly Visit[]): Promise<number> => {
  const stored = visits.filter(({ isServed, kind }) => isServed && kind !== 'browser');
  await pause(2000);
  const tables = await Promise.all(
    ['web1', 'web2'].map(async (node) => {
      return new Set((await on(site, node, engines[site.engine].ask, 'SELECT id FROM orders')).split('\n').map(Number));
    }),
  );
  return stored.filter(({ row }) => tables.some((table) => !table.has(row))).length;
};
