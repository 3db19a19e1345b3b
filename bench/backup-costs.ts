/**
 * What `backups:` costs. Two clusters in one lab are the same but for that line. Their processor time is read over the
 * same seconds, and they write as fast as they can in turn.
 *
 *     node bench/backup-costs.ts [mariadb|postgresql] [13|12]
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { realHostsImpossible } from '../src/extras/lab/choose-engine.ts';
import { downLab } from '../src/extras/lab/down-lab.ts';
import { raiseLab } from '../src/extras/lab/raise-lab.ts';
import { packagesOf } from '../test/support/host-kinds.ts';
import { isDatabaseName } from '../test/support/numbered-databases.ts';
import { writeRowsWhile } from '../test/support/numbered-rows.ts';
import { applyShop, awaitBases, awaitSent, on, type Shop, serving, typeIn, uploads } from './backups/shop.ts';
import { median } from './beside/median.ts';

const [engine = 'mariadb', debian = '13'] = process.argv.slice(2);
if (!isDatabaseName(engine) || (debian !== '12' && debian !== '13')) {
  console.error('Usage: npm run bench backup-costs -- [mariadb|postgresql] [13|12]');
  process.exit(2);
}
const impossible = await realHostsImpossible();
if (impossible !== undefined) {
  console.log(`Left out: it wants real hosts, and ${impossible}.`);
  process.exit(0);
}

const [seconds, turns, turnS] = [100, 12, 2];

/** proc_pid_stat(5): the ticks of each process, and of its children that have ended. There are 100 in a second. */
const ticks = `cat /proc/[0-9]*/stat 2>/dev/null | sed 's/.*) //' | awk '{ sum += $12 + $13 + $14 + $15 } END { print sum }'`;

/** Percent of one core, of both nodes together. */
const timeOfNodes = async (shop: Shop): Promise<number> => {
  const read = async (): Promise<number> =>
    (await Promise.all(shop.nodes.map((node) => on(shop, node, ticks)))).reduce((sum, each) => sum + Number(each), 0);
  const before = await read();
  await pause(seconds * 1000);
  return ((await read()) - before) / seconds;
};

const addPictures = `for n in $(seq ${seconds / 5}); do
runuser -u www-data -- sh -c "head -c 200K /dev/urandom >${uploads}/$n.jpg"; sleep 5; done`;

const timeWhenBusy = async (shop: Shop): Promise<number> => {
  const node = await serving(shop);
  const measuring = timeOfNodes(shop);
  const { errors } = await writeRowsWhile(shop.site, () => Promise.all([measuring, on(shop, node, addPictures)]));
  if (errors.size > 0) throw new Error(`Requests failed: ${JSON.stringify([...errors])}`);
  return await measuring;
};

const logins = { mariadb: '"mysql:dbname=relais_rows", "www-data"', postgresql: '"pgsql:dbname=relais_rows"' };
const writer = `$insert = (new PDO(${logins[engine]}))->prepare("INSERT INTO numbered VALUES (?, 'bench')");
$first = (time() * 10 + $argv[1]) * 1000000;
for ($count = 0, $end = microtime(true) + ${turnS}; microtime(true) < $end; $count++) $insert->execute([$first + $count]);
echo "$count\\n";`;

/** Four clients, each row with its own commit. */
const writesPerSecond = async (shop: Shop): Promise<number> => {
  const four = 'cd /; for client in 1 2 3 4; do runuser -u www-data -- php -r "$1" $client & done; wait';
  const counts = (await on(shop, await serving(shop), four, writer)).split('\n').map(Number);
  if (counts.length !== 4 || counts.some((count) => !(count > 0))) throw new Error(`A client failed: ${counts}`);
  return counts.reduce((sum, count) => sum + count) / turnS;
};

const tell = (what: string, [without = 0, withBackups = 0]: readonly number[]): void =>
  console.log(
    `${what}: ${without.toFixed(1)} without, ${withBackups.toFixed(1)} with backups; ratio ${(withBackups / without).toFixed(2)}; load ${loadavg()[0]?.toFixed(0)}`,
  );

const name = `costs-${process.pid}`;
const top = mkdtempSync(path.join(tmpdir(), 'relais-bench-'));
try {
  const hosts = ['a1', 'a2', 'a3', 'b1', 'b2', 'b3'].map((each) => ({ name: each }));
  const lab = await raiseLab({ name, debian, hosts, packages: packagesOf(engine) });
  const shopOf = (letter: string, last: number): Shop => ({
    ...{ lab, engine, nodes: [`${letter}1`, `${letter}2`], arbiter: `${letter}3`, folder: path.join(top, letter) },
    site: { ip: (lab.hosts[0]?.address ?? '').replace(/\d+$/, `${last}`), site: 'rows.test' },
  });
  const shops = [shopOf('a', 100), shopOf('b', 101)] as const;
  await Promise.all([applyShop(shops[0], ''), applyShop(shops[1], 'backups: arbiter\n')]);
  // The first backups and their first test would otherwise come in the middle.
  await awaitBases(shops[1]);
  await typeIn(shops[1], 'backup', 'test');
  await awaitSent(shops[1]);
  console.log(`${engine} on Debian ${debian}`);
  tell('idle, % of a core', await Promise.all(shops.map(timeOfNodes)));
  tell('5 rows and 5 reads a second, a picture every 5 s, % of a core', await Promise.all(shops.map(timeWhenBusy)));
  const rates: [number[], number[]] = [[], []];
  for (let turn = 0; turn < turns; turn++)
    for (const at of [0, 1] as const) rates[at].push(await writesPerSecond(shops[at]));
  tell(`writes a second, medians of ${turns}`, rates.map(median));
  console.log(`  lowest to highest: ${rates.map((all) => `${Math.min(...all)} to ${Math.max(...all)}`).join('; ')}`);
} finally {
  await downLab(name);
  rmSync(top, { recursive: true });
}
