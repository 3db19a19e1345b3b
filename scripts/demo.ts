/**
 * `npm run demo`: the same shop on a cluster of relais and on one as in tutorials. Visitors order in both while the machines fail, and
 * the orders are counted at the end.
 */
import { spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { setTimeout as pass } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { compare } from '../bench/failover/compare.ts';
import { faults as benchFaults } from '../bench/failover/faults.ts';
import { setups } from '../bench/failover/setups.ts';
import { entriesPerSecond } from '../src/extras/drills/entries.ts';
import { downLab } from '../src/extras/lab/down-lab.ts';
import { LabError } from '../src/extras/lab/lab.ts';
import { readLab } from '../src/extras/lab/lab-folder.ts';
import { isLabName } from '../src/extras/lab/lab-names.ts';
import type { Report } from '../src/progress/progress.ts';
import { causeByHand, faults, runDrill } from './demo/faults.ts';
import { createHosts, type DemoHosts, example, findOtherLab } from './demo/hosts.ts';
import { both, DemoFailure, type Log, openLog, phase, root, say, seconds } from './demo/narrate.ts';
import { printTable, type Round, type Row, rowsOf } from './demo/table.ts';
import { awaitOneHolder, readDatabase, setUpTutorial, type TutorialCluster, tutorialHosts } from './demo/tutorial.ts';
import { readOrders, shopName, startVisitors, type Visitors } from './demo/visitors.ts';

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

const demo = async (log: Log): Promise<void> => {
  say('The same shop with a database, twice: on two machines with relais, and on two set up as in most tutorials.');
  say(`Visitors order in both while the machines fail. The output of all commands: ${log.file}\n`);
  const hosts = await startMachines(log);
  const { lab, file, relaisIp, tutorialIp } = hosts;
  const own = lab.hosts.filter((host) => tutorialHosts.some((each) => each === host.name));
  const cluster = { lab: { ...lab, hosts: own }, ip: tutorialIp, signal };
  await phase(`relais apply ${file}, and the tutorials' commands`, signal, () =>
    both(apply(file, log), setUpTutorial(cluster, path.join(root, example, 'site'))),
  );
  const [relais, tutorial] = await orderDuringFaults(hosts, cluster, log);
  const url = await startPage(file);
  say(
    `\nVisitors sent ${entriesPerSecond} orders a second. An order is lost if the shop confirmed it, and does not have it at the end.\n`,
  );
  say(printTable(relais, tutorial));
  say(`
The tutorials' cluster has Corosync's default timings, no quorum and no fencing. Its MariaDB replicates from
${tutorialHosts.join(' to ')}, and nobody turned that around after the power cut.${await locateLost(tutorial, cluster)}

The demo took ${seconds(performance.now())}. The machines keep running, so you can look around:
  curl --resolve ${shopName}:80:${relaisIp} http://${shopName}/orders.php      (the tutorials' shop: ${tutorialIp})
  bin/relais lab power off web1 --name ${name}
  bin/relais status ${file}
To remove them: bin/relais lab down --name ${name}

The cluster in your browser (the address works once; for a new one: bin/relais web ${file}):
  ${url}`);
  if (relais.some(({ lost }) => lost.length > 0)) throw new DemoFailure('the cluster of relais lost orders');
};

const startMachines = async (log: Log): Promise<DemoHosts> => {
  let onceMs = 0;
  const report: Report = (event) => {
    if (event.kind !== 'finished') return;
    log.write(`${event.title}: ${seconds(event.elapsedMs)}`);
    if (/^lab\/(image|install)/.test(event.id)) onceMs += event.elapsedMs;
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

/** Causes each fault on both clusters at the same time. @returns the rows of relais, and those of the tutorials' cluster */
const orderDuringFaults = async (
  { file, relaisIp }: DemoHosts,
  cluster: TutorialCluster,
  log: Log,
): Promise<readonly [readonly Row[], readonly Row[]]> => {
  const [ours, theirs] = [startVisitors(relaisIp, signal), startVisitors(cluster.ip, signal)];
  const [ourRounds, theirRounds]: [Round[], Round[]] = [[], []];
  try {
    const areOpen = await both(ours.awaitOrder(30_000), theirs.awaitOrder(30_000));
    if (areOpen.includes(false)) throw new DemoFailure('a shop accepts no orders, even without a fault');
    say(`  Both shops are open, at ${relaisIp} and ${cluster.ip}, and visitors order from now on.`);
    for (const fault of faults) {
      const round = { title: fault.title, beganMs: performance.now() };
      const [our, their] = await phase(fault.phase, signal, () =>
        both(runDrill(fault, file, log), causeByHand(fault, cluster, theirs)),
      );
      say(`  with relais:      ${our.story}\n  as in tutorials:  ${their.story}`);
      ourRounds.push({ ...round, recovery: our.recovery });
      theirRounds.push({ ...round, recovery: their.recovery });
    }
    return await both(countOrders(relaisIp, ours, ourRounds), countOrders(cluster.ip, theirs, theirRounds));
  } finally {
    await Promise.all([ours.stop(), theirs.stop()]);
  }
};

const countOrders = async (ip: string, visitors: Visitors, rounds: readonly Round[]): Promise<readonly Row[]> => {
  const endMs = performance.now();
  await visitors.stop();
  const shown = await readOrders(ip);
  if (shown === undefined) throw new DemoFailure(`the shop at ${ip} does not show its orders`);
  return rowsOf(rounds, visitors.acknowledged, shown, endMs);
};

/** Looks for the lost orders in the database that visitors do not reach. @returns a sentence, if there are any */
const locateLost = async (rows: readonly Row[], cluster: TutorialCluster): Promise<string> => {
  const lost = rows.flatMap((row) => row.lost);
  if (lost.length === 0) return '';
  const holder = await awaitOneHolder(cluster);
  const other = tutorialHosts.find((host) => host !== holder) ?? '';
  const there = await readDatabase(cluster, other);
  return `\nNow ${holder} serves, and ${lost.filter((each) => there.has(each)).length} of the lost orders are only in the database of ${other}.`;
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
