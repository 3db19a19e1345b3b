/**
 * How long a large database takes to come back: after a power cut and a DROP TABLE, with the site running; then on two
 * bare machines after the loss of both. It fails if a row is missing. The disk needs five times the size.
 *
 *     node bench/large-backup.ts [mariadb|postgresql] [13|12] [GIGABYTES]      # 1 GB by default
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { realHostsImpossible } from '../src/extras/lab/choose-engine.ts';
import { downLab } from '../src/extras/lab/down-lab.ts';
import { powerOff } from '../src/extras/lab/power.ts';
import { raiseLab } from '../src/extras/lab/raise-lab.ts';
import { packagesOf } from '../test/support/host-kinds.ts';
import { isDatabaseName } from '../test/support/numbered-databases.ts';
import { missingIn, printRows, writeRowsWhile } from '../test/support/numbered-rows.ts';
import { replaceHosts } from '../test/support/replace-hosts.ts';
import { applyShop, awaitBases, awaitSent, on, type Shop, serving, sql, typeIn } from './backups/shop.ts';

const [engine = 'mariadb', debian = '13', size = '1'] = process.argv.slice(2);
if (!isDatabaseName(engine) || (debian !== '12' && debian !== '13') || !(Number(size) > 0)) {
  console.error('Usage: npm run bench large-backup -- [mariadb|postgresql] [13|12] [GIGABYTES]');
  process.exit(2);
}
const impossible = await realHostsImpossible();
if (impossible !== undefined) {
  console.log(`Left out: it wants real hosts, and ${impossible}.`);
  process.exit(0);
}

/** A row has 1,800 characters, half of them random digits: zstd packs them to a quarter. A table takes 100 MB. */
const [rowsInTable, tables, oldOrders] = [49_000, Math.ceil(Number(size) * 10), 200_000];
const texts = {
  mariadb: {
    begin: `INSERT INTO numbered SELECT seq, 'before' FROM seq_1_to_${oldOrders}`,
    table: (name: string) => `CREATE TABLE ${name} (id INT PRIMARY KEY, body TEXT);
INSERT INTO ${name} SELECT seq, CONCAT(HEX(RANDOM_BYTES(450)), REPEAT('an order ', 100)) FROM seq_1_to_${rowsInTable}`,
    bytes: 'du -sb /var/lib/mysql/relais_rows',
  },
  postgresql: {
    begin: `CREATE EXTENSION pgcrypto; INSERT INTO numbered SELECT generate_series(1, ${oldOrders}), 'before'`,
    table: (name: string) => `CREATE TABLE ${name} (id int PRIMARY KEY, body text);
INSERT INTO ${name} SELECT n, encode(gen_random_bytes(450), 'hex') || repeat('an order ', 100)
FROM generate_series(1, ${rowsInTable}) AS n`,
    bytes: 'du -sb /var/lib/postgresql/*/main/base',
  },
}[engine];

const timed = async <T>(what: string, work: () => Promise<T>): Promise<T> => {
  const began = performance.now();
  const result = await work();
  console.log(`== ${what}: ${Math.round((performance.now() - began) / 1000)} s; load ${loadavg()[1]?.toFixed(0)}`);
  return result;
};

const typeAndShow = async (shop: Shop, ...words: readonly string[]): Promise<void> =>
  console.log((await typeIn(shop, ...words)).replaceAll(/.*(running for.*|done \((\d+ ms|\d\.\d s)\))\n/g, ''));

const fill = async (shop: Shop): Promise<void> => {
  const node = await serving(shop);
  await sql(shop, node, texts.begin);
  for (let at = 0; at < tables; at++) await sql(shop, node, texts.table(`ballast${at}`));
  console.log(`${(Number.parseInt(await on(shop, node, texts.bytes), 10) / 1e9).toFixed(1)} GB of tables`);
};

const beginBackups = async (shop: Shop): Promise<void> => {
  await applyShop(shop, 'backups: arbiter\n');
  await awaitBases(shop);
  await awaitSent(shop);
};

const rowsOn = async (shop: Shop, node: string): Promise<string> => {
  const rows = await sql(shop, node, 'SELECT n FROM numbered');
  const all = Array.from({ length: tables }, (_, at) => `SELECT COUNT(*) FROM ballast${at}`).join(' UNION ');
  if ((await sql(shop, node, all)) !== `${rowsInTable}` || rows.split('\n').length < oldOrders)
    throw new Error(`${node} lacks rows from before the backup.`);
  return rows;
};

const goBack = async (shop: Shop): Promise<void> => {
  const lost = await serving(shop);
  const written = await writeRowsWhile(shop.site, async () => {
    await awaitSent(shop);
    await powerOff(shop.lab, lost);
    await pause(30_000);
  });
  console.log(printRows('a power cut', written));
  const node = await serving(shop);
  await sql(shop, node, 'DROP TABLE numbered');
  await timed('backup restore --before-drop', () =>
    typeAndShow(shop, 'backup', 'restore', 'relais_rows.numbered', '--before-drop', '--yes'),
  );
  const missing = missingIn(await rowsOn(shop, node), written.acknowledged);
  console.log(`${missing.length} of ${written.acknowledged.length} acknowledged rows are missing.`);
  if (missing.length > 0 || !written.nodes.includes(node)) throw new Error('Rows are missing.');
};

const loseAll = async (old: Shop): Promise<void> => {
  const acknowledged = new Map<number, number>();
  let lostAtMs = 0;
  const burn = async (): Promise<void> => {
    await awaitSent(old);
    // The next changes are about to be sent.
    await pause(15_000);
    const node = await serving(old);
    lostAtMs = Date.now();
    await powerOff(old.lab, node);
  };
  await writeRowsWhile(old.site, burn, { timeoutMs: 5000, onAcknowledged: (n) => acknowledged.set(n, Date.now()) });
  const hosts = old.lab.hosts.map(({ name, address }) => ({ name, addresses: [address] }));
  const shop = { ...old, lab: await replaceHosts(old.lab, old.nodes, hosts, []) };
  const [one, two, arbiter] = shop.lab.hosts.map(({ address }) => address);
  const words = ['--from', `arbiter://${arbiter}/shop`, `root@${one}`, `root@${two}`, '--folder', 'restored', '--yes'];
  await timed('restore', () => typeAndShow(shop, 'restore', ...words));
  for (const node of shop.nodes) {
    const times = missingIn(await rowsOn(shop, node), [...acknowledged.keys()]).map((n) => acknowledged.get(n) ?? 0);
    const missingS = Math.round((lostAtMs - Math.min(lostAtMs, ...times)) / 1000);
    console.log(`${node} lacks the last ${missingS} s: ${times.length} of ${acknowledged.size} rows.`);
    if (times.length === acknowledged.size) throw new Error('No row of the last minute came back.');
  }
};

const name = `large-${process.pid}`;
const folder = mkdtempSync(path.join(tmpdir(), 'relais-bench-'));
console.log(`${engine} on Debian ${debian}. After a failure, the lab stays: relais lab down --name ${name}`);
const hosts = ['one', 'two', 'arbiter'].map((each) => ({ name: each }));
const lab = await raiseLab({ name, debian, hosts, packages: packagesOf(engine) });
const site = { ip: (lab.hosts[0]?.address ?? '').replace(/\d+$/, '100'), site: 'rows.test' };
const shop: Shop = { lab, engine, nodes: ['one', 'two'], arbiter: 'arbiter', site, folder };
await applyShop(shop, '');
await timed('fill the tables', () => fill(shop));
await timed('backups: is added, and both nodes have sent a backup', () => beginBackups(shop));
await goBack(shop);
await loseAll(shop);
await downLab(name);
rmSync(folder, { recursive: true });
