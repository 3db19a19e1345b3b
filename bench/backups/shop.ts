/** A cluster whose PHP site writes rows and takes uploads, for the benches of backups. */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { OffsiteState } from '../../src/contracts/offsite.ts';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { hostOfLab, runOn } from '../../src/extras/lab/log-in.ts';
import { runTool } from '../../src/extras/lab/tool.ts';
import { offsiteState } from '../../src/subjects/offsite/node-files.ts';
import { type DatabaseName, databases } from '../../test/support/numbered-databases.ts';
import type { RowsSite } from '../../test/support/numbered-rows.ts';
import { relais } from '../beside/timed.ts';

export interface Shop {
  readonly lab: Lab;
  readonly engine: DatabaseName;
  readonly nodes: readonly string[];
  readonly arbiter: string;
  readonly site: RowsSite;
  /** Of relais.yaml. */
  readonly folder: string;
}

export const uploads = '/srv/uploads';

const timeoutMs = 3_600_000;

/** @returns what a script of sh printed. @throws Error where it fails */
export const on = async ({ lab }: Shop, host: string, script: string, ...words: readonly string[]): Promise<string> => {
  const { exitCode, stdout, stderr } = await runOn(lab, host, ['sh', '-c', script, 'sh', ...words], { timeoutMs });
  if (exitCode !== 0) throw new Error(`On ${host}, exit code ${exitCode}:\n${script}\n${stdout}${stderr}`);
  return stdout.trim();
};

const clients = {
  mariadb: 'mariadb --no-defaults -NB relais_rows -e "$1"',
  postgresql: 'cd /; runuser -u postgres -- psql -XAtq relais_rows -c "$1"',
} as const;

export const sql = (shop: Shop, node: string, text: string): Promise<string> =>
  on(shop, node, clients[shop.engine], text);

/** Runs relais in the shop's folder. @returns all that it printed. @throws Error where it fails */
export const typeIn = ({ folder }: Shop, ...words: readonly string[]): Promise<string> =>
  runTool(['sh', '-c', 'cd "$1" && shift && exec "$@" 2>&1', 'sh', folder, relais, ...words], { timeoutMs });

/** Asks until there is an answer. @throws Error after an hour */
const awaitAnswer = async <T>(what: string, ask: () => Promise<T | undefined>): Promise<T> => {
  for (const until = Date.now() + timeoutMs; Date.now() < until; await pause(2000)) {
    const answer = await ask();
    if (answer !== undefined) return answer;
  }
  throw new Error(`Not within an hour: ${what}`);
};

/** A node without power counts as one that prints nothing. */
const printedBy = (shop: Shop, script: string): Promise<readonly string[]> =>
  Promise.all(shop.nodes.map((node) => on(shop, node, script).catch(() => '')));

export const serving = (shop: Shop): Promise<string> =>
  awaitAnswer('a node has the address', async () => {
    const printed = await printedBy(shop, `ip -o address show to ${shop.site.ip}`);
    return shop.nodes[printed.findIndex((text) => text !== '')];
  });

const senderStates = async (shop: Shop): Promise<readonly OffsiteState[]> =>
  (await printedBy(shop, `cat ${offsiteState}`)).flatMap((text) => (text ? [JSON.parse(text) as OffsiteState] : []));

/** Waits until the store has all that there was at the call. */
export const awaitSent = async (shop: Shop): Promise<void> => {
  const beganS = Date.now() / 1000;
  await awaitAnswer('the store has everything', async () =>
    (await senderStates(shop)).find(({ log, files }) => Math.min(log?.at ?? 0, files?.at ?? 0) > beganS),
  );
};

/** Waits until each node has sent its first backup of the database. */
export const awaitBases = async (shop: Shop): Promise<void> => {
  const hasBase = 'test ! -e /var/lib/relais-offsite/chain.json || echo yes';
  for (const node of shop.nodes)
    await awaitAnswer(`${node} has sent its backup`, async () => (await on(shop, node, hasBase)) || undefined);
};

/** Writes relais.yaml with these further lines, and applies it. */
export const applyShop = async (shop: Shop, more: string): Promise<void> => {
  const { lab, engine, nodes, arbiter, site, folder } = shop;
  const { field, phpPackage, pages, makeTable } = databases[engine];
  mkdirSync(path.join(folder, 'site'), { recursive: true });
  for (const [name, text] of Object.entries(pages)) writeFileSync(path.join(folder, 'site', name), text);
  const file = `cluster: shop
nodes: { ${nodes.map((name) => `${name}: ${hostOfLab(lab, name).address}`).join(', ')} }
arbiter: ${hostOfLab(lab, arbiter).address}
fencing: none
failover: patient
accept: [asynchronous-files:web]
services:
  web:
    address: ${site.ip}/24
    database: ${field}
    sync: [${uploads}]
    apache: { packages: [${phpPackage}], sites: { ${site.site}: { root: ./site, php: yes, user: www-data } } }
${more}`;
  writeFileSync(path.join(folder, 'relais.yaml'), file);
  await typeIn(shop, 'apply', '--yes', '--output', 'plain');
  await on(shop, await serving(shop), makeTable);
};
