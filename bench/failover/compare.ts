/** Sets the setups up one after the other, does the same to each, and prints what visitors noticed side by side. */
import { mkdtempSync, rmSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import path from 'node:path';
import { downLab } from '../../src/extras/lab/down-lab.ts';
import { clusterPackages, type DebianRelease, type Lab } from '../../src/extras/lab/lab.ts';
import { sshOfLab } from '../../src/extras/lab/log-in.ts';
import { raiseLab } from '../../src/extras/lab/raise-lab.ts';
import { openSshHost } from '../../src/hosts/ssh.ts';
import type { DatabaseFault } from './database-faults.ts';
import type { DatabaseSetup } from './databases.ts';
import type { Fault } from './faults.ts';
import { type Measured, measure, type Outage, type Place, settle, watch } from './measure.ts';
import { measureEntries } from './measure-entries.ts';
import { type Setup, type Site, saveSetUp } from './setups.ts';
import { markdownTable, plainTable, printGap, rowsOf, type Series } from './table.ts';

export interface Comparison {
  readonly setups: readonly Setup[];
  readonly faults: readonly Fault[];
  readonly databases?: { readonly setups: readonly DatabaseSetup[]; readonly faults: readonly DatabaseFault[] };
  readonly runs: number;
  readonly debian?: DebianRelease;
  readonly output: 'text' | 'markdown' | 'json';
}

/** Sets the exit code. On Ctrl-C the hosts are taken away first. @returns what was measured */
export const compare = async (comparison: Comparison): Promise<readonly Series[]> => {
  const { setups, faults, databases = { setups: [], faults: [] }, runs, debian = '13', output } = comparison;
  const interruption = new AbortController();
  const { signal } = interruption;
  const abort = (): void => interruption.abort();
  process.once('SIGINT', abort).once('SIGTERM', abort);
  const trials = [
    ...setups.map((setup) => pageTrial(setup, faults)),
    ...databases.setups.map((setup) =>
      databaseTrial(
        setup,
        databases.faults.filter(({ name }) => setup.faults.includes(name)),
      ),
    ),
  ].filter((trial) => trial.faults.length > 0);
  const series: Series[] = [];
  try {
    for (const trial of trials) series.push(...(await runTrial(trial, { runs, debian, signal })));
  } catch (error) {
    if (!signal.aborted) throw error;
    say('\nInterrupted: the hosts were taken away.\n');
    process.exit(130);
  }
  const machine = `${cpus().length} × ${cpus()[0]?.model}`;
  if (output === 'json') {
    console.log(JSON.stringify({ format: 'relais.failover/1', machine, runs, series }, undefined, 2));
    return series;
  }
  for (const table of [{ setups, faults }, databases].filter((each) => each.setups.length * each.faults.length > 0)) {
    const rows = rowsOf(series, table.faults, table.setups);
    console.log(output === 'markdown' ? markdownTable(rows) : plainTable(rows));
  }
  const figures = runs === 1 ? 'one run' : `median / worst of ${runs} runs`;
  console.log(`Longest time without an answer, ${figures}; Debian ${debian}, hosts in containers on ${machine}.`);
  for (const { name, configured } of trials) console.log(`${name}: ${configured}.`);
  return series;
};

const say = (text: string): void => {
  process.stderr.write(text);
};

/** One setup with its faults. */
interface Trial extends Pick<Setup, 'name' | 'configured'> {
  readonly hosts: readonly string[];
  readonly watchdogs?: true;
  readonly packages: readonly string[];
  readonly faults: readonly string[];
  /** @returns how each fault is measured, in the order of `faults` */
  readonly begin: (stage: Stage) => Promise<readonly (() => Promise<Measured>)[]>;
}

interface Stage {
  readonly lab: Lab;
  readonly site: Site;
  /** For the files of the setup. */
  readonly folder: string;
  readonly signal: AbortSignal;
  readonly closing: AsyncDisposableStack;
}

const pageTrial = (setup: Setup, faults: readonly Fault[]): Trial => ({
  ...setup,
  hosts: ['one', 'two', ...(setup.hasArbiter ? ['arbiter'] : [])],
  packages: clusterPackages,
  faults: faults.map(({ name }) => name),
  begin: async ({ lab, site, folder, signal, closing }) => {
    await setup.install(lab, site, folder);
    await saveSetUp(lab);
    const client = await openSshHost(lab.client.name, sshOfLab(lab, lab.client.name), { signal });
    closing.defer(() => client.close());
    const place: Place = { lab, client, site, setup, signal };
    const probe = watch(place);
    await settle(place, probe);
    await probe.stop();
    return faults.map((fault) => () => measure(place, fault));
  },
});

const databaseTrial = (setup: DatabaseSetup, faults: readonly DatabaseFault[]): Trial => ({
  ...setup,
  hosts: setup.hosts ?? ['one', 'two', 'arbiter'],
  faults: faults.map(({ name }) => name),
  begin: async (stage) => {
    await setup.install(stage.lab, stage.site, stage.folder);
    await saveSetUp(stage.lab);
    return faults.map((fault) => () => measureEntries({ ...stage, setup }, fault));
  },
});

interface Options {
  readonly runs: number;
  readonly debian: DebianRelease;
  readonly signal: AbortSignal;
}

/** Returns what was measured until then, where a setup fails in between. */
const runTrial = async (trial: Trial, { runs, debian, signal }: Options): Promise<readonly Series[]> => {
  const name = `failover-${trial.name}-${process.pid}`;
  const series = trial.faults.map((fault) => ({ setup: trial.name, fault, runs: [] as Measured[] }));
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-failover-'));
  const measureAll = async (lab: Lab): Promise<void> => {
    await using closing = new AsyncDisposableStack();
    const site = { ip: lab.services[0]?.address.split('/')[0] ?? '', serverName: 'inform.test' };
    say('setting them up … ');
    const measures = await trial.begin({ lab, site, folder, signal, closing });
    say('serving\n');
    for (let run = 1; run <= runs; run++) {
      for (const [index, { fault, runs: measured }] of series.entries()) {
        // What is never noticed is the same each time. Rows may be lost in one run, and not in another.
        const [first] = measured;
        if (first !== undefined && first.fault.gapMs === undefined && first.entries === undefined) continue;
        const result = await measures[index]?.();
        if (result === undefined) continue;
        measured.push(result);
        say(`${trial.name}, run ${run} of ${runs}, load ${result.load}: ${fault} ${tell(result)}\n`);
      }
    }
  };
  try {
    say(`${trial.name}: ${trial.hosts.length} hosts … `);
    const hosts = trial.hosts.map((host) => ({ name: host }));
    const { packages, watchdogs } = trial;
    const plan = { name, debian, hosts, services: [{ name: 'web' }], packages, ...(watchdogs && { watchdogs }) };
    // What is under way on the hosts when it is interrupted ends with them.
    await Promise.race([measureAll(await raiseLab(plan, undefined, signal)), aborted(signal)]);
  } catch (error) {
    if (signal.aborted) throw error;
    say(`\n${trial.name} was broken off: ${error instanceof Error ? error.message : error}\n`);
    process.exitCode = 1;
  } finally {
    await downLab(name);
    rmSync(folder, { recursive: true });
  }
  return series;
};

const aborted = (signal: AbortSignal): Promise<never> =>
  new Promise((_, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason as Error));
  });

const tell = ({ fault, back, entries, isSplit }: Measured): string => {
  const noticed = ({ gapMs, failedRequests }: Outage): string =>
    `${gapMs === undefined ? 'until it was undone' : printGap(gapMs)}, ${failedRequests} requests failed`;
  return [
    noticed(fault),
    ...(back === undefined ? [] : [`its return ${noticed(back)}`]),
    ...(entries === undefined ? [] : [`${entries.lost} of ${entries.acknowledged} lost, by ${entries.by.join(' > ')}`]),
    ...(isSplit ? ['both had the address'] : []),
  ].join('; ');
};
