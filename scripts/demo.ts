/**
 * `npm run demo`: the same shop on a cluster of relais and on one as in tutorials. Visitors order and upload in both while the machines fail,
 * and what is missing is counted.
 */
import { spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { setTimeout as pass } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { compare } from '../bench/failover/compare.ts';
import { galera } from '../bench/failover/databases.ts';
import { faults as benchFaults } from '../bench/failover/faults.ts';
import { setups } from '../bench/failover/setups.ts';
import { entriesPerSecond } from '../src/extras/drills/entries.ts';
import { downLab } from '../src/extras/lab/down-lab.ts';
import { LabError } from '../src/extras/lab/lab.ts';
import { readLab } from '../src/extras/lab/lab-folder.ts';
import { isLabName } from '../src/extras/lab/lab-names.ts';
import type { Report } from '../src/progress/progress.ts';
import { volumeAttribute } from '../src/subjects/address/address-resource.ts';
import { faults, tryFault } from './demo/faults.ts';
import { createHosts, type DemoHosts, example, findOtherLab } from './demo/hosts.ts';
import { both, DemoFailure, type Log, openLog, phase, root, say, seconds } from './demo/narrate.ts';
import type { Pair } from './demo/pair.ts';
import { lacksSomething, printTable, type Row } from './demo/table.ts';
import { isTutorialWhole, restartReplication, setUpTutorial, tutorialHosts } from './demo/tutorial.ts';
import { shopName } from './demo/visitors.ts';

const usage = `npm run demo [-- --name NAME] [-- --compare]

  --name NAME  of the lab that it creates (demo): a second one next to the first
  --compare    instead, measure pages without a database with relais, the tutorials' configuration and keepalived,
               each on separate hosts, which are removed: npm run bench:failover -- --runs 1
`;

const { values: options } = parseArgs({
  options: {
    name: { type: 'string', default: 'demo' },
    compare: { type: 'boolean', default: false },
    help: { type: 'boolean', short: 'h', default: false },
  },
});
const { name } = options;
const folder = path.join(process.env.XDG_STATE_HOME || path.join(homedir(), '.local', 'state'), 'relais', 'demo');
const place = { name, copy: path.join(folder, name) };
const interruption = new AbortController();
const { signal } = interruption;

/** A node gets this attribute when its copy of the volume is complete. */
const isWhole = `${galera.isWhole} && [ "$(crm_attribute -q -G -l reboot -n ${volumeAttribute('web')})" = 1 ]`;

const demo = async (log: Log): Promise<void> => {
  say(
    'The same shop with a database and uploads, twice: on two machines with relais, and on two set up as in a good tutorial.',
  );
  say(`Visitors use both while the machines fail. The output of all commands: ${log.file}\n`);
  const { lab, file, relaisIp, tutorialIp } = await startMachines(log);
  const only = (...names: readonly string[]) => ({
    ...lab,
    hosts: lab.hosts.filter((host) => names.includes(host.name)),
  });
  const ours = { lab: only('web1', 'web2'), ip: relaisIp, signal, isWhole };
  const theirs = { lab: only(...tutorialHosts), ip: tutorialIp, signal, isWhole: isTutorialWhole };
  await phase(`relais apply ${file}, and the tutorials' commands`, signal, () =>
    both(apply(file, log), setUpTutorial(theirs, path.join(root, example, 'site'))),
  );
  const [relais, tutorial] = await orderDuringFaults(ours, theirs);
  const url = await startPage(file);
  say(
    `\nVisitors sent ${entriesPerSecond} orders and uploads a second. Missing: confirmed, but not in the shop at the end of the fault.\n`,
  );
  say(printTable(relais, tutorial));
  say(`
The tutorials' cluster has Corosync's default timings, no quorum and no fencing. Its MariaDB and lsyncd replicate
in both directions. This shop only adds rows and files, which can be merged after a split brain. Two changes of one
row, such as the stock of an item, can't. In containers, relais's DRBD runs in a second kernel, which slows it down.

The demo took ${seconds(performance.now())}. The machines keep running, so you can look around:
  curl --resolve ${shopName}:80:${relaisIp} http://${shopName}/orders.php      (the tutorials' shop: ${tutorialIp})
  bin/relais drill power-off ${file}
  bin/relais status ${file}
To remove them: bin/relais lab down --name ${name}

The cluster in your browser (the address works once; for a new one: bin/relais web ${file}):
  ${url}`);
  if (relais.some(lacksSomething)) throw new DemoFailure('the cluster of relais lacked orders or uploads');
  if (relais.some(({ isSplit }) => isSplit)) throw new DemoFailure('the cluster of relais had a split brain');
};

const startMachines = async (log: Log): Promise<DemoHosts> => {
  let onceMs = 0;
  const isOnce = ({ id }: { readonly id: string }): boolean => /^lab\/(image|install)/.test(id);
  const report: Report = (event) => {
    if (event.kind === 'started' && isOnce(event) && onceMs === 0)
      process.stderr.write('their image is built first, which takes some minutes … ');
    if (event.kind !== 'finished') return;
    log.write(`${event.title}: ${seconds(event.elapsedMs)}`);
    if (isOnce(event)) onceMs += event.elapsedMs;
  };
  const hosts = await phase('Six Debian machines in containers: two for each shop, an arbiter, a client', signal, () =>
    createHosts(place, report, signal),
  );
  if (onceMs > 0) say(`  ${seconds(onceMs)} of this was for their image with Debian's packages, which is kept.`);
  if (!hosts.file.startsWith(example))
    say("  This machine already uses the example's network, so they have other addresses.");
  return hosts;
};

const apply = async (file: string, log: Log): Promise<void> => {
  const { code } = await log.relais('apply', file, '--yes', '--output', 'plain');
  if (code !== 0) throw new DemoFailure(`relais apply ended with exit code ${code}`);
};

/** Causes each fault on both pairs at the same time. @returns the rows of each */
const orderDuringFaults = async (ours: Pair, theirs: Pair): Promise<readonly [readonly Row[], readonly Row[]]> => {
  const [ourRows, theirRows]: [Row[], Row[]] = [[], []];
  const tell = (who: string, { story }: Row): void => say(`  ${who.padEnd(18)}${story.join('\n'.padEnd(21))}`);
  for (const fault of faults) {
    const [our, their] = await phase(fault.phase, signal, async () => {
      await restartReplication(theirs);
      return await both(tryFault(fault, ours), tryFault(fault, theirs));
    });
    tell('with relais:', our);
    tell('as in tutorials:', their);
    ourRows.push(our);
    theirRows.push(their);
  }
  return [ourRows, theirRows];
};

/** Starts `relais web` in the background, for as long as the lab exists. @returns the address of its page */
const startPage = async (file: string): Promise<string> => {
  const output = path.join(folder, `${name}.web.log`);
  const to = openSync(output, 'w', 0o600);
  const program = path.join(import.meta.dirname, 'demo-page.ts');
  const child = spawn(process.execPath, [program, name, file], {
    cwd: root,
    stdio: ['ignore', to, to],
    detached: true,
  });
  child.unref();
  closeSync(to);
  for (let turn = 0; turn < 600 && child.exitCode === null; turn++) {
    const url = /^http:\S+(?=\n)/m.exec(readFileSync(output, 'utf8'))?.[0];
    if (url !== undefined) return url;
    await pass(100, undefined, { signal });
  }
  throw new DemoFailure(`relais web printed no address: see ${output}`);
};

/** Ctrl-C ends the demo and leaves nothing; a second one ends it at once. */
const onInterrupt = (): void => {
  if (!signal.aborted) {
    interruption.abort();
    return;
  }
  say(`\nStopped at once. Parts of the lab may still exist. To remove it: bin/relais lab down --name ${name}`);
  process.exit(130);
};

const fail = async (error: unknown, log: Log): Promise<void> => {
  if (signal.aborted) {
    process.stderr.write('Interrupted. Removing the machines … ');
    await downLab(name);
    say('done.');
    process.exit(130);
  }
  process.exitCode = 1;
  say(`\nThe demo failed: ${error instanceof Error ? error.message : error}`);
  if (error instanceof LabError) {
    say(error.diagnostic.code === 'lab/not-root' ? 'Type: sudo npm run demo' : error.diagnostic.remedy);
  } else {
    say(
      `The last lines of ${log.file}:\n${log
        .lastLines(15)
        .map((line) => `  ${line.slice(0, 200)}`)
        .join('\n')}`,
    );
  }
  if ((await readLab(name)) === undefined) return;
  say(`
The machines still exist, so you can check them: bin/relais lab ssh --name ${name} web1
To remove them: bin/relais lab down --name ${name}`);
};

if (options.help) {
  process.stdout.write(usage);
} else if (options.compare) {
  await compare({ setups, faults: benchFaults, runs: 1, output: 'text' });
} else if (!isLabName(name)) {
  say(`A lab can't have the name '${name}'. Use letters and digits: npm run demo -- --name demo2`);
  process.exitCode = 2;
} else if ((await findOtherLab(place)) !== undefined) {
  say(
    `There is already a lab ${name}, which this demo did not create. Choose another name: npm run demo -- --name ${name}2`,
  );
  process.exitCode = 1;
} else {
  const log = openLog(path.join(folder, `${name}.log`), signal);
  process.on('SIGINT', onInterrupt).on('SIGTERM', onInterrupt);
  await demo(log).catch((error: unknown) => fail(error, log));
}
