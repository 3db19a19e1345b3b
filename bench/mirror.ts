/**
 * What a mirrored volume costs and saves. One cluster has its folder under file replication, and then on the volume.
 *
 *     npm run bench mirror [CUTS [volume]]
 *
 * Rates and times are ratios to the same node at its own address, with a folder that is not replicated. The lab's DRBD runs in a second kernel, whose cost
 * is part of each write here.
 */
import { loadavg } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { realHostsImpossible } from '../src/extras/lab/choose-engine.ts';
import { apply } from '../test/stories/events/planned.ts';
import { lookUntil } from '../test/stories/look-until.ts';
import { limitMs, type Scene, writeFiles } from '../test/stories/scene.ts';
import { pagesIn, type Site } from '../test/stories/site.ts';
import { sqliteIn } from '../test/stories/sites/site-with-folders.ts';
import { raiseScene, takeDown } from '../test/stories/story.ts';
import { syncedFolder } from '../test/support/probes/probe.ts';
import { uploads } from '../test/support/probes/uploads.ts';
import { siteName } from '../test/support/probes/work/work-probe.ts';
import { median } from './beside/median.ts';

const impossible = await realHostsImpossible();
if (impossible !== undefined) {
  console.log(`Left out: it wants real hosts, and ${impossible}.`);
  process.exit(0);
}

const cuts = Number(process.argv[2] ?? 3);
const ways = [
  ...(process.argv[3] === 'volume' ? [] : [['file replication', 'accept: [asynchronous-files:web]\n'] as const]),
  ['volume', ''] as const,
];
const probes = [uploads, sqliteIn(syncedFolder)].map((probe) => ({ ...probe, mayLoseMs: 60_000 }));
const plainFolder = '/var/www/plain';

const page = (text: string): string =>
  `<?php $top = isset($_GET['plain']) ? '${plainFolder}' : '${syncedFolder}';\n${text}\necho 'ok';`;

const site: Site = {
  ...{ name: 'bench-mirror', debian: '13', hosts: 'both-databases-and-volumes', engines: [], work: [] },
  ...{ services: [probes], writeEveryMs: 100 },
  files: ({ web1, web2, arbiter, addresses }) => ({
    'relais.yaml': `cluster: bench-mirror
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing: none
backups: none
services:
  web:
    address: ${addresses[0]}/24
    sync: [${syncedFolder}]
    nginx: { packages: [php-sqlite3], sites: { ${siteName}: { root: ./shop, php: yes, user: www-data, busy: wait } } }
`,
    ...pagesIn('shop', probes),
    'shop/index.html': 'x'.repeat(4000),
    'shop/read.php': page("echo str_repeat(md5('x'), 125);"),
    'shop/login.php': page("session_start(); $_SESSION['at'] = microtime();"),
    'shop/upload.php': page(`file_put_contents("$top/" . mt_rand(0, 99), random_bytes(100000));`),
    'shop/commit.php': page(`$db = new PDO("sqlite:$top/bench.db");
$db->exec('PRAGMA journal_mode = WAL; CREATE TABLE IF NOT EXISTS t (n); INSERT INTO t VALUES (1)');`),
  }),
};

const tell = (way: string, what: string, figure: string): void =>
  console.log(`${way}: ${what}: ${figure}; load ${loadavg()[0]?.toFixed(0)}`);

/** Requests a second. */
const rateOf = async ({ admin }: Scene, url: string, clients: number): Promise<number> => {
  const text = await admin.on(
    'client',
    'ab -q -k -l -t 1 -n 10000000 -c "$1" -H "Host: $2" "$3"',
    `${clients}`,
    siteName,
    url,
  );
  if (/Non-2xx|Failed requests: +[1-9]/.test(text)) throw new Error(`${url} has failed:\n${text}`);
  return Number(/Requests per second: +([\d.]+)/.exec(text)?.[1]);
};

const measureRates = async (scene: Scene, way: string): Promise<void> => {
  const own = scene.network[(await scene.roles()).active === 'web1' ? 'web1' : 'web2'];
  const kinds = [
    ['a static page, 16 clients', 'index.html', 16],
    ['a page of PHP that writes nothing, 16 clients', 'read.php', 16],
    ['a page that begins a session, 4 clients', 'login.php', 4],
    ['a file of 100 kB, 1 client', 'upload.php', 1],
    ['a commit of SQLite, 1 client', 'commit.php', 1],
  ] as const;
  for (const [what, path, clients] of kinds) {
    const pairs: (readonly [number, number])[] = [];
    for (let turn = 0; turn < 7; turn += 1)
      pairs.push([
        await rateOf(scene, `http://${own}/${path}?plain`, clients),
        await rateOf(scene, `http://${scene.addresses[0]}/${path}`, clients),
      ]);
    const [plain, ratio] = [median(pairs.map(([one]) => one)), median(pairs.map(([one, other]) => other / one))];
    tell(way, what, `${ratio.toFixed(2)} of ${plain.toFixed(0)} a second`);
  }
};

/** The longest time without an acknowledgement, from before the work until some have come after it. */
const gapOf = async (scene: Scene, work: () => Promise<unknown>): Promise<number> => {
  await scene.untilStored(30);
  const sinceMs = Date.now() - 500;
  await work();
  await scene.untilStored(5);
  const writes = probes.flatMap((probe) => scene.visitors[0]?.writes(probe) ?? []);
  const times = writes.flatMap(({ acknowledged }) => acknowledged?.atMs ?? []).filter((atMs) => atMs > sinceMs);
  return Math.max(...times.toSorted((a, b) => a - b).map((atMs, at, all) => atMs - (all[at - 1] ?? sinceMs))) / 1000;
};

/** The rows that file replication sets aside are counted here, and nobody enters them. */
const untilGreen = (scene: Scene): Promise<void> =>
  lookUntil(async () => {
    const { findings, headline } = await scene.admin.status();
    if (findings.some(({ severity, code }) => severity !== 'note' && code !== 'status/entries-kept'))
      throw new Error(headline);
  }, limitMs);

const seconds = (all: readonly number[]): string => `${median(all).toFixed(1)} / ${Math.max(...all).toFixed(1)} s`;

const measureMoves = async (scene: Scene, way: string): Promise<void> => {
  const gaps: number[] = [];
  for (let turn = 0; turn < 3; turn += 1) {
    const { spare } = await scene.roles();
    gaps.push(await gapOf(scene, () => scene.admin.relais('move', 'web', spare, '--yes')));
  }
  tell(way, 'write downtime in a move, median / worst', seconds(gaps));
};

/** Counts while the dead node is off. */
const measureCuts = async (scene: Scene, way: string): Promise<void> => {
  const [gaps, [visitors]] = [[] as number[], scene.visitors];
  let lost = 0;
  for (let turn = 0; turn < cuts && visitors !== undefined; turn += 1) {
    await untilGreen(scene);
    const [{ active, spare }, sinceMs] = [await scene.roles(), Date.now()];
    gaps.push(await gapOf(scene, () => scene.failNow([active], () => scene.inLab('power', 'off', active))));
    await visitors.pause();
    for (const probe of probes) {
      const there = new Set((await probe.read(scene.lab, spare)).map(({ key }) => key));
      const last = new Map(visitors.writes(probe).map((write) => [write.key, write]));
      lost += [...last.values()].filter(
        (one) => one.sentMs > sinceMs && one.acknowledged && one.value && !there.has(one.key),
      ).length;
    }
    await scene.powerOn(active);
    visitors.resume();
  }
  tell(way, 'write downtime in a power cut, median / worst', seconds(gaps));
  tell(way, `acknowledged uploads and rows that were missing after ${cuts} power cuts`, String(lost));
};

const measureLossOfSpare = async (scene: Scene, way: string): Promise<void> => {
  await untilGreen(scene);
  const { spare } = await scene.roles();
  const gap = await gapOf(scene, () => scene.failNow([spare], () => scene.inLab('power', 'off', spare)));
  await scene.powerOn(spare);
  await untilGreen(scene);
  tell(way, 'write downtime when the spare loses its power', `${gap.toFixed(1)} s`);
};

const measureManyFiles = async (scene: Scene): Promise<void> => {
  const [{ active }, beganMs] = [await scene.roles(), Date.now()];
  const make =
    'mkdir "$1/many" && cd "$1/many" && head -c 50000K /dev/urandom | split -a 4 -b 1K && /usr/local/lib/relais/volume commit web';
  await scene.admin.on(active, make, syncedFolder);
  tell('volume', '50,000 new files are on both nodes', `${((Date.now() - beganMs) / 1000).toFixed(0)} s`);
};

await takeDown(site);
const scene = await raiseScene(site);
try {
  await scene.admin.on('client', 'apt-get -qq update && apt-get -qq install apache2-utils >/dev/null');
  for (const node of scene.nodes) await scene.admin.on(node, 'install -d -o www-data "$1"', plainFolder);
  const files = site.files(scene.network, '1');
  for (const [way, line] of ways) {
    writeFiles(scene.folder, { ...files, 'relais.yaml': files['relais.yaml'] + line });
    await scene.admin.relais(...apply);
    await untilGreen(scene);
    await pause(5000);
    await measureRates(scene, way);
    await scene.welcomeVisitors();
    scene.visitors[0]?.resume();
    await measureMoves(scene, way);
    await measureCuts(scene, way);
    await measureLossOfSpare(scene, way);
    await scene.visitors[0]?.pause();
    await lookUntil(async () => void (await scene.admin.relais('plan')), limitMs);
  }
  await measureManyFiles(scene);
} finally {
  await scene.close();
  await takeDown(site);
}
