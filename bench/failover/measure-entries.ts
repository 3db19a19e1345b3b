/** One fault on one setup with a database: for how long nobody can enter anything, and what is missing afterwards. */
import { setTimeout as pass } from 'node:timers/promises';
import { runOn } from '../../src/extras/lab/log-in.ts';
import { writeRowsWhile } from '../../test/support/numbered-rows.ts';
import { untilQuiet } from '../beside/until-quiet.ts';
import type { DatabaseFault } from './database-faults.ts';
import type { Hit } from './databases.ts';
import type { Measured } from './measure.ts';
import { nodesOf, onHost, type Site } from './setups.ts';

export interface DatabasePlace extends Pick<Hit, 'lab' | 'setup' | 'folder'> {
  readonly site: Site;
  readonly signal: AbortSignal;
}

/** Entries that are not accepted again by then are not waited for. Longer than Patroni's lock lasts by default. */
export const entriesLimitMs = 50_000;

interface Acknowledged {
  readonly node: string;
  readonly atMs: number;
}

/** The gap includes the return of the machine, and the rows are looked for on all nodes after it. */
export const measureEntries = async (place: DatabasePlace, fault: DatabaseFault): Promise<Measured> => {
  const { lab, setup, site, signal } = place;
  const nodes = nodesOf(lab).map(({ name }) => name);
  const heard: Acknowledged[] = [];
  let [isBack, isSplit] = [false, false];
  await untilWhole(place);
  await setup.repair?.(lab);
  const load = await untilQuiet(signal);
  const work = async (): Promise<void> => {
    const serving = await acceptSteadily(heard, 1500, signal);
    if (serving === undefined) throw new Error(`${setup.name} does not accept entries before ${fault.name}.`);
    const hit = { ...place, serving, other: nodes.find((node) => node !== serving) ?? '' };
    await fault.inject(hit);
    isBack = (await acceptSteadily(heard, 3000, signal)) !== undefined;
    isSplit = fault.splits === true && (await countHolders(place)) > 1;
    await fault.undo?.(hit);
    await untilWhole(place);
    if ((await acceptSteadily(heard, 1500, signal)) === undefined) {
      throw new Error(`${setup.name} does not accept entries after ${fault.name}, though its nodes are healthy.`);
    }
  };
  const { acknowledged, sent, writeGapMs, ...written } = await writeRowsWhile(
    { ip: site.ip, site: site.serverName },
    work,
    { timeoutMs: 5000, onAcknowledged: (_, node) => heard.push({ node, atMs: performance.now() }) },
  );
  const outage = { ...(isBack && { gapMs: writeGapMs }), failedRequests: sent - acknowledged.length };
  const entries = { acknowledged: acknowledged.length, lost: await countLost(place, acknowledged), by: written.nodes };
  return { fault: outage, entries, load, ...(isSplit && { isSplit }) };
};

const countHolders = async ({ lab, site }: DatabasePlace): Promise<number> => {
  const ask = ['ip', '-o', 'address', 'show', 'to', site.ip, 'permanent'];
  const answers = await Promise.all(nodesOf(lab).map(({ name }) => runOn(lab, name, ask)));
  return answers.filter(({ stdout }) => stdout.includes(site.ip)).length;
};

const untilWhole = async ({ lab, setup }: DatabasePlace): Promise<void> => {
  const wait = `for turn in $(seq 150); do if ${setup.isWhole}; then exit 0; fi; sleep 1; done; exit 1`;
  // A node may still be switched off and on by the others.
  const waitOn = (node: string): Promise<void> =>
    onHost(lab, node, wait).catch(() => pass(5000).then(() => onHost(lab, node, wait)));
  await Promise.all(nodesOf(lab).map(({ name }) => waitOn(name)));
};

/** Waits until one node has accepted entries for so long, from now on. @returns its name; undefined: none within the limit */
const acceptSteadily = async (
  heard: readonly Acknowledged[],
  forMs: number,
  signal: AbortSignal,
): Promise<string | undefined> => {
  const sinceMs = performance.now();
  await pass(forMs, undefined, { signal });
  while (performance.now() < sinceMs + entriesLimitMs + forMs) {
    const nowMs = performance.now();
    const recent = heard.filter(({ atMs }) => atMs >= nowMs - forMs);
    const times = [nowMs - forMs, ...recent.map(({ atMs }) => atMs), nowMs];
    const isUnbroken = times.every((at, index) => at - (times[index - 1] ?? at) < 700);
    if (isUnbroken && new Set(recent.map(({ node }) => node)).size === 1) return recent[0]?.node;
    await pass(100, undefined, { signal });
  }
  return undefined;
};

/** A standby has the last rows a moment before it shows them. */
const countLost = async (place: DatabasePlace, acknowledged: readonly number[], tries = 5): Promise<number> => {
  const { lab, setup } = place;
  const lost = await Promise.all(nodesOf(lab).map(({ name }) => setup.findLost(lab, name, acknowledged)));
  const { size } = new Set(lost.flat());
  if (size === 0 || tries === 1) return size;
  await pass(1000);
  return await countLost(place, acknowledged, tries - 1);
};
