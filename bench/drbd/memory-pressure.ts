/** Three kernels in a ring, each the primary of one volume and the spare of another, write with nearly full memory. */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { kernels, type Node, type Rig, waitUntil } from './rig.ts';
import { createVolume, readWrites, verify } from './volume.ts';

const sizes = { memoryMb: 1024, diskMb: 2400 };
const sizeMb = 640;
const availableMb = 64;
const loops = ['write_large', 'write_small', 'write_beside', 'check_snapshot'];
/** A loop that ends no round in this time has stalled. */
const stallMs = 600_000;
const alarms =
  /blocked for more than|oom-kill|allocation failure|BUG:|WARNING:|EXT4-fs error|I\/O error|conn\( Connected -> (?!Verify)|Invalidating|network is lost/;

export const writeUnderPressure = async (rig: Rig, minutes: number): Promise<void> => {
  const nodes = await Promise.all(kernels.map((kernel, at) => rig.newNode(at + 1, kernel, sizes)));
  // A volume has the number of its primary.
  for (const [at, primary] of nodes.entries())
    await createVolume({ minor: primary.id, primary, spare: nodes[(at + 1) % 3] ?? primary, sizeMb });
  await Promise.all(nodes.map(fillMemory));
  const before = await Promise.all(nodes.map(startLoad));
  const endsAt = Date.now() + minutes * 60_000;
  console.log(`The writes run until ${new Date(endsAt).toISOString()}.`);
  const columns = await Promise.all(
    nodes.map(async (node, at) => {
      const samples = await watch(node, endsAt);
      return describe(node, before[at] ?? {}, samples);
    }),
  );
  console.log(`| | ${kernels.join(' | ')} |\n|---|---|---|---|`);
  for (const title of Object.keys(columns[0] ?? {}))
    console.log(`| ${title} | ${columns.map((column) => column[title]).join(' | ')} |`);
  await Promise.all(nodes.map(stopLoad));
  await Promise.all(nodes.map((primary) => verify({ minor: primary.id, primary })));
  await Promise.all(nodes.map(expectNoAlarm));
  console.log('No stall and no alarm of a kernel. Both copies of each volume are equal, and pass e2fsck.');
};

type Counters = Readonly<Record<string, number>>;

const readCounters = async (node: Node): Promise<Counters> => {
  const text = await node.run(`cat /proc/vmstat /proc/meminfo; grep -s '' /run/*.rounds /dev/null | cut -c6-
    awk '$3 == "drbd${node.id}" { print "written_sectors", $10 }' /proc/diskstats`);
  return Object.fromEntries(
    [...text.matchAll(/^(\w+)(?:\.rounds)?[: ]+(\d+)/gm)].map(([, name = '', value]) => [name, Number(value)]),
  );
};

const fillMemory = (node: Node): Promise<string> =>
  node.run(`mkfifo /run/memory; in_background hold_memory ${availableMb}; head -c 1 /run/memory`, stallMs);

const startLoad = async (node: Node): Promise<Counters> => {
  const counters = await readCounters(node);
  await node.run(`for loop in write_large write_small write_beside watch_network; do in_background repeat $loop ${node.id}; done
    in_background repeat check_snapshot ${node.id} ${((node.id + 1) % 3) + 1} ${sizeMb + 16}
    in_background write_files ${node.id} 1`);
  return counters;
};

/** @throws at the first stall, with the kernel's blocked tasks in its console log */
const watch = async (node: Node, endsAt: number): Promise<readonly Counters[]> => {
  const samples: Counters[] = [];
  const movedAt = new Map(loops.map((loop) => [loop, Date.now()]));
  try {
    while (Date.now() < endsAt) {
      await pause(Math.min(30_000, endsAt - Date.now()));
      // No answer counts as no progress.
      const now = await readCounters(node).catch(() => samples.at(-1) ?? {});
      for (const loop of loops) if (now[loop] !== samples.at(-1)?.[loop]) movedAt.set(loop, Date.now());
      samples.push(now);
      for (const [loop, at] of movedAt) assert(Date.now() - at < stallMs, `${loop} has stalled on ${node.kernel}`);
    }
    return samples;
  } catch (error) {
    await node.run('echo 8 >/proc/sys/kernel/printk; echo w >/proc/sysrq-trigger', 20_000).catch(() => {});
    throw error;
  }
};

const expectNoAlarm = async (node: Node): Promise<void> => {
  const lines = (await node.readConsole()).split('\n').filter((line) => alarms.test(line));
  assert.deepEqual(lines, []);
  assert.equal(await node.run('cat /run/background.log /run/handler-calls'), '');
};

const describe = async (node: Node, first: Counters, samples: readonly Counters[]): Promise<Record<string, string>> => {
  const growth = (prefix: string): number =>
    Object.entries(samples.at(-1) ?? {})
      .filter(([name]) => name.startsWith(prefix))
      .reduce((sum, [name, value]) => sum + value - (first[name] ?? 0), 0);
  const megabytes = (name: string): string => spread(samples.map((sample) => (sample[name] ?? 0) / 1024));
  const readMs = async (order: string): Promise<string> =>
    spread((await node.run(`touch /run/${order}.ms; cat /run/${order}.ms`)).split('\n').map(Number));
  const writes = await readWrites(node);
  assert(growth('pgsteal_file') > 0, `${node.kernel} has reclaimed nothing`);
  return {
    kernel: await node.run('uname -r'),
    'anonymous memory, MB': megabytes('AnonPages'),
    'available memory, MB': megabytes('MemAvailable'),
    'written to DRBD, GB': (growth('written_sectors') / 2 ** 21).toFixed(1),
    ...Object.fromEntries(loops.map((loop) => [`rounds of ${loop}`, String(growth(loop))])),
    ...Object.fromEntries(vmstat.map((name) => [name, String(growth(name))])),
    'files of write_files': String(writes.length),
    'one of them with fsync, ms': spread(writes.map(({ ms }) => ms)),
    'suspended with suspend-first, ms': await readMs('suspend-first'),
    'suspended with load-first, ms': await readMs('load-first'),
  };
};

const vmstat = [
  'pgsteal_kswapd',
  'pgsteal_direct',
  'allocstall',
  'nr_vmscan_immediate_reclaim',
  'nr_written',
  'oom_kill',
];

/** Least, median and most. */
const spread = (values: readonly number[]): string =>
  [0, values.length >> 1, -1].map((at) => Math.round(values.toSorted((a, b) => a - b).at(at) ?? 0)).join(' / ');

const stopLoad = async (node: Node): Promise<void> => {
  await node.run('touch /run/stop');
  const haveEnded = async () =>
    Number(await node.run('ls /run | grep -cE "(write|check)_.*ended" || true')) > loops.length;
  await waitUntil(`the writers of ${node.kernel} have ended`, haveEnded, stallMs);
  assert((await readWrites(node)).every(({ isAcknowledged }) => isAcknowledged));
  await node.run(`check_small /media/${node.id}`);
};
