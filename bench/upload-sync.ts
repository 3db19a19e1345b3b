/**
 * What it costs that uploads reach the disk soon, and how soon they do. One cluster runs in turn with and without the unit that syncs them.
 *
 *     npm run bench upload-sync
 */
import { rmSync } from 'node:fs';
import { loadavg } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { realHostsImpossible } from '../src/extras/lab/choose-engine.ts';
import { downLab } from '../src/extras/lab/down-lab.ts';
import { powerOffAll, powerOn, waitForLogin } from '../src/extras/lab/power.ts';
import { raiseLab } from '../src/extras/lab/raise-lab.ts';
import { runRelais } from '../test/real/run-relais.ts';
import { arbiter, nodes, siteWithData } from '../test/real/site-with-data.ts';
import { packagesOf } from '../test/support/host-kinds.ts';
import { linesOn } from '../test/support/probes/probe.ts';
import { uploads, uploadsFolder } from '../test/support/probes/uploads.ts';
import { startVisitors, type Visitors } from '../test/support/probes/visitors.ts';
import { median } from './beside/median.ts';

const impossible = await realHostsImpossible();
if (impossible !== undefined) {
  console.log(`Left out: it wants real hosts, and ${impossible}.`);
  process.exit(0);
}

type Site = ReturnType<typeof siteWithData>;
type Way = 'without' | 'with';

const unit = 'relais-files-flush@www-data.service';
const switches: Readonly<Record<Way, string>> = {
  without: `systemctl mask --runtime --now ${unit} && ! systemctl is-active ${unit}`,
  with: `systemctl unmask --runtime ${unit} && systemctl reset-failed && systemctl start ${unit} && sleep 1 && systemctl is-active ${unit}`,
};

const onNodes = ({ lab }: Site, script: string) => Promise.all(nodes.map((node) => linesOn(lab, node, script)));

/** Each way comes first equally often, because a turn inherits the copying that the one before has left. */
const inTurns = async (site: Site, pairs: number, measure: () => Promise<number>): Promise<Record<Way, number[]>> => {
  const figures: Record<Way, number[]> = { without: [], with: [] };
  for (let pair = 0; pair < pairs; pair++)
    for (const way of pair % 2 === 0 ? (['without', 'with'] as const) : (['with', 'without'] as const)) {
      await onNodes(site, switches[way]);
      figures[way].push(await measure());
    }
  return figures;
};

const tell = (what: string, figures: Record<Way, readonly number[]>): void => {
  const text = (all: readonly number[]): string =>
    `${median(all).toFixed(1)} (${Math.min(...all).toFixed(1)} to ${Math.max(...all).toFixed(1)})`;
  const ratio = (median(figures.with) / median(figures.without)).toFixed(2);
  console.log(
    `${what}: ${text(figures.without)} without, ${text(figures.with)} with; ratio ${ratio}; load ${loadavg()[0]?.toFixed(0)}`,
  );
};

const acknowledged = (visitors: Visitors): number => visitors.writes(uploads).filter((one) => one.acknowledged).length;

/** Each client sends its next upload after the answer and a pause. @returns uploads a second */
const upload = async (
  visitors: Visitors,
  { clients = 1, bytes = 20_000, pauseMs = 0 },
  work: Promise<unknown>,
): Promise<number> => {
  const [before, fromMs] = [acknowledged(visitors), Date.now()];
  let isOver = false;
  const client = async (): Promise<void> => {
    while (!isOver) await Promise.all([visitors.store(uploads, bytes), pause(pauseMs)]);
  };
  await Promise.all([work.finally(() => (isOver = true)), ...Array.from({ length: clients }, client)]);
  return ((acknowledged(visitors) - before) * 1000) / (Date.now() - fromMs);
};

/** proc_pid_stat(5): the ticks of each process, and of its children that have ended. The kernel's own threads are not among them. */
const ticks = `cat /proc/[0-9]*/stat 2>/dev/null | sed 's/.*) //' | awk '{ sum += $12 + $13 + $14 + $15 } END { print sum }'`;

/** Percent of one core, of both nodes together. */
const timeOfNodes = async (site: Site, work: () => Promise<unknown>): Promise<number> => {
  const read = async (): Promise<number> => (await onNodes(site, ticks)).reduce((sum, [each]) => sum + Number(each), 0);
  const [before, fromMs] = [await read(), Date.now()];
  await work();
  return (((await read()) - before) * 1000) / (Date.now() - fromMs);
};

/**
 * Prints for each upload of the next seconds how long after its last change its content was on this node's disk. FIEMAP marks the parts of a file that are
 * only in memory: the kernel's Documentation/filesystems/fiemap.rst.
 */
const watchDisk = `import fcntl, glob, os, struct, sys, time
FIEMAP, DELALLOC, UNWRITTEN = 0xC020660B, 0x4, 0x800
def is_on_disk(path):
    answer = bytearray(struct.pack("QQIIII", 0, 1 << 40, 0, 0, 1, 0) + bytes(56))
    with open(path, "rb") as file:
        fcntl.ioctl(file, FIEMAP, answer)
    return struct.unpack_from("I", answer, 20)[0] and not struct.unpack_from("I", answer, 72)[0] & (DELALLOC | UNWRITTEN)
def files():
    return set(glob.glob(sys.argv[1] + "/*/*.jpg"))
known, waiting, end = files(), set(), time.time() + 15
while time.time() < end or (waiting and time.time() < end + 40):
    if time.time() < end:
        waiting |= files() - known
        known |= waiting
    for path in [path for path in waiting if is_on_disk(path)]:
        print(time.time() - os.stat(path).st_mtime)
        waiting.remove(path)
    time.sleep(0.03)
for path in waiting:
    print("Infinity")`;

const tellDelays = async (site: Site, visitors: Visitors, way: Way): Promise<void> => {
  await onNodes(site, switches[way]);
  const serving = visitors.writes(uploads).findLast((one) => one.acknowledged)?.acknowledged?.node ?? '';
  const watching = linesOn(site.lab, serving, 'python3 -c "$1" "$2"', watchDisk, uploadsFolder);
  await upload(visitors, { pauseMs: 230 }, watching);
  const delays = (await watching).map(Number);
  console.log(
    `seconds until the content is on the serving node's disk, ${way}: median ${median(delays).toFixed(2)}, longest ${Math.max(...delays).toFixed(2)}, of ${delays.length} uploads; load ${loadavg()[0]?.toFixed(0)}`,
  );
};

const untilGreen = async ({ folder }: Site): Promise<void> => {
  for (let look = 0; look < 100; look++) {
    if ((await runRelais(folder, ['status'])).stdout.includes('GREEN')) return;
    await pause(2000);
  }
  throw new Error(`The cluster is not GREEN:\n${(await runRelais(folder, ['status'])).stdout}`);
};

/** Only a cut shows that the file's name is on a disk, too. @returns the age of the oldest upload that both nodes lost, in seconds */
const ageLostByCut = async (site: Site, visitors: Visitors): Promise<number> => {
  const fromMs = Date.now();
  const cutting = pause(4000 + Math.random() * 2000).then(async () => {
    const beforeMs = Date.now();
    await powerOffAll(site.lab, nodes, 'unsynced');
    return visitors.noteCut(nodes, beforeMs, Date.now());
  });
  await upload(visitors, { pauseMs: 50 }, cutting);
  const { atMs } = await cutting;
  await Promise.all(nodes.map((node) => powerOn(site.lab, node).then(() => waitForLogin(site.lab, node, 120_000))));
  await untilGreen(site);
  const { lost, problems } = await visitors.check(uploads, 60_000);
  for (const problem of problems) console.log(`  ${problem}`);
  const ages = lost.flatMap(({ sentMs, acknowledged }) => (sentMs < fromMs ? [] : atMs - (acknowledged?.atMs ?? atMs)));
  return Math.max(0, ...ages) / 1000;
};

const measure = async (site: Site): Promise<void> => {
  const applied = await runRelais(site.folder, ['apply', '--yes', '--output', 'plain']);
  if (applied.exitCode !== 0) throw new Error(`The apply failed:\n${applied.stdout}${applied.stderr}`);
  const visitors = await startVisitors(site, [uploads]);
  await visitors.pause();
  await visitors.store(uploads, 1000);
  for (const way of ['without', 'with'] as const) await tellDelays(site, visitors, way);
  const ages: string[] = [];
  for (let cut = 0; cut < 4; cut++) ages.push((await ageLostByCut(site, visitors)).toFixed(2));
  console.log(`seconds that the oldest lost upload had, at cuts of both nodes, with: ${ages.join(', ')}`);
  tell('idle, % of a core', await inTurns(site, 3, () => timeOfNodes(site, () => pause(8000))));
  const steadily = () => timeOfNodes(site, () => upload(visitors, { pauseMs: 200 }, pause(10_000)));
  tell('5 uploads of 20 kB a second, % of a core', await inTurns(site, 3, steadily));
  for (const bytes of [20_000, 2_000_000])
    tell(
      `uploads of ${bytes / 1000} kB a second, 4 clients`,
      await inTurns(site, 5, () => upload(visitors, { clients: 4, bytes }, pause(2000))),
    );
};

const name = `upload-sync-${process.pid}`;
try {
  const hosts = [...nodes, arbiter].map((each) => ({ name: each }));
  const lab = await raiseLab({ name, debian: '13', hosts, packages: packagesOf('mariadb') });
  const site = siteWithData(lab, { probes: [uploads] });
  await measure(site).finally(() => rmSync(site.folder, { recursive: true }));
} finally {
  await downLab(name);
}
