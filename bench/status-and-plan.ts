/**
 * `relais status` and a plan without a change, beside `ssh HOST true` on all hosts at once: two nodes, an arbiter, and a PHP site with
 * MariaDB and uploads. Their budget is twice the time of ssh, and 0.4 s. With the bin/relais of another checkout, that version is
 * measured in the same turns. With a folder, the running lab of its relais.yaml is measured, and stays.
 *
 *     npm run bench status-and-plan -- [--beside PROGRAM] [--folder FOLDER]
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { realHostsImpossible } from '../src/extras/lab/choose-engine.ts';
import { downLab } from '../src/extras/lab/down-lab.ts';
import { findLabOfFile } from '../src/extras/lab/find-lab.ts';
import { sshWords } from '../src/extras/lab/log-in.ts';
import { writeFiles } from '../test/stories/scene.ts';
import { networkOf } from '../test/stories/site.ts';
import { packagesOf } from '../test/support/host-kinds.ts';
import { networksForTests } from '../test/support/lab-for-tests.ts';
import { median } from './beside/median.ts';
import { relais as program, timed } from './beside/timed.ts';
import { relais, untilGreen } from './two-places/site.ts';

const turns = 9;
const floor = 'ssh HOST true';

const { values: options } = parseArgs({ options: { beside: { type: 'string' }, folder: { type: 'string' } } });

const impossible = await realHostsImpossible();
if (impossible !== undefined) {
  console.log(`Left out: it wants real hosts, and ${impossible}.`);
  process.exit(0);
}

/** Processor time in ms. A tick is a hundredth of a second: proc_pid_stat(5), proc_stat(5). */
const readClocks = () => {
  const ticksIn = (text: string | undefined, fields: readonly number[]): number =>
    fields.reduce((sum, at) => sum + Number(text?.split(/ +/)[at]), 0);
  return {
    time: performance.now(),
    controller: 10 * ticksIn(readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1), [13, 14]),
    machine: 10 * ticksIn(readFileSync('/proc/stat', 'utf8').split('\n')[0], [1, 2, 3, 6, 7]),
  };
};

type Clocks = ReturnType<typeof readClocks>;

const measure = async (folder: string): Promise<void> => {
  const file = path.resolve(folder, 'relais.yaml');
  const lab = await findLabOfFile(file);
  if (lab === undefined) throw new Error(`${file} has no lab.`);
  const subjects = new Map([[floor, lab.hosts.map((host) => ['ssh', ...sshWords(lab, host), 'true'])]]);
  for (const verb of ['status', 'plan']) {
    // A plan with changes would end with 2.
    subjects.set(verb, [[program, verb, file, ...(verb === 'plan' ? ['--detailed-exitcode'] : [])]]);
    if (options.beside !== undefined) subjects.set(`${verb}, beside`, [[path.resolve(options.beside), verb, file]]);
  }
  const runs = new Map<string, readonly (readonly [Clocks, Clocks])[]>();
  // In turns, so that other load meets all of them. The first turn fills the caches, and does not count.
  for (let turn = 0; turn <= turns; turn++) {
    for (const [subject, commands] of subjects) {
      const before = readClocks();
      await Promise.all(commands.map((words) => timed(words, 1)));
      if (turn > 0) runs.set(subject, [...(runs.get(subject) ?? []), [before, readClocks()]]);
    }
  }
  const medianMs = (subject: string, clock: keyof Clocks): number =>
    Math.round(median(runs.get(subject)?.map(([before, after]) => after[clock] - before[clock]) ?? []));
  console.log('| ms | time | processor time: controller | whole machine |\n|---|---|---|---|');
  for (const subject of subjects.keys()) {
    const cells = (['time', 'controller', 'machine'] as const).map((clock) => medianMs(subject, clock));
    console.log(`| ${subject} | ${cells.join(' | ')} |`);
  }
  console.log(
    `Budget: ${2 * medianMs(floor, 'time') + 400} ms. Medians of ${turns}; load ${loadavg()[0]?.toFixed(1)}.`,
  );
};

const measureNewLab = async (): Promise<void> => {
  const name = `status-${process.pid}`;
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-bench-'));
  const { web1, web2, arbiter, addresses } = networkOf((await networksForTests(1))[0] ?? '');
  const text = `cluster: ${name}
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing: none
accept: [asynchronous-files:web]
services:
  web:
    address: ${addresses[0]}/24
    database: { engine: mariadb, names: [shop] }
    sync: [/var/www/uploads]
    apache: { packages: [php-mysql], sites: { shop.test: { root: ./site, php: yes } } }
`;
  try {
    writeFiles(folder, { 'relais.yaml': text, 'site/index.php': 'shop' });
    await relais({ folder }, 'lab', 'up', '--packages', packagesOf('mariadb').join());
    await relais({ folder }, 'apply', '--yes');
    await untilGreen({ folder });
    // Watchers ask more often in their first minute.
    await pause(60_000);
    await measure(folder);
  } finally {
    await downLab(name);
    rmSync(folder, { recursive: true });
  }
};

await (options.folder === undefined ? measureNewLab() : measure(options.folder));
