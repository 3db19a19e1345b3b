/** A cluster like the README's, with visitors who write and read all the time, and what can be said about their rows. */
import { rmSync } from 'node:fs';
import { setTimeout as pass } from 'node:timers/promises';
import { afterAll, beforeAll, expect, type TestContext, vi } from 'vitest';
import type { Lab } from '../../../src/extras/lab/lab.ts';
import { labForTests } from '../../support/lab-for-tests.ts';
import { describeDamages, judge } from '../../support/probes/judge.ts';
import type { Probe } from '../../support/probes/probe.ts';
import { ask } from '../../support/probes/request.ts';
import { databaseName, type Engine, rowsIn } from '../../support/probes/tables.ts';
import { startVisitors, type Visitors } from '../../support/probes/visitors.ts';
import { adminOf, patiently } from '../admin.ts';
import { keepLogs } from '../keep-logs.ts';
import { arbiter, nodes, siteWithData } from '../site-with-data.ts';

/** These only end a wait for something that will not come. How long things took is printed. */
export const takeoverLimitMs = 90_000;
export const recoveryLimitMs = 300_000;

const everyMs = 150;

const awaitWhole = `for n in $(seq 20); do
  /usr/local/lib/relais/database state | grep -Eq '"state": *"(ready|standby)"' && [ -z "$(ls /run/relais-behind)" ] &&
    crmadmin --status "$(crmadmin --quiet --dc_lookup)" | grep -q S_IDLE && exit
  sleep 1
done; exit 1`;

export interface Scene {
  readonly lab: Lab;
  readonly engine: Engine;
  readonly folder: string;
  readonly admin: ReturnType<typeof adminOf>;
  /** The roles at the beginning of the trial. */
  readonly active: string;
  readonly spare: string;
  /** They fail the trial at its end. */
  readonly problems: string[];
  readonly lastError: () => string;
  /** Until both databases are complete, and Pacemaker has nothing to do. */
  readonly untilWhole: () => Promise<void>;
  /** Until writes pause, another node acknowledges them, or the condition holds. */
  readonly untilChange: (isOver: () => boolean) => Promise<void>;
  /** @returns when the node acknowledged its first write since then, or undefined if it has not stored three in time */
  readonly awaitWrites: (node: string, sinceMs: number, limitMs: number) => Promise<number | undefined>;
  /** Names the acknowledged rows that the node lacks now. */
  readonly findMissing: (node: string) => Promise<readonly string[]>;
}

/** It ends with all machines running. */
export type Trial = (scene: Scene) => Promise<void>;

/** For a describe block. @returns runs a trial. Afterwards, the cluster must become GREEN, with all rows on both nodes, and no read may have gone back in time. */
export const watchedSite = (engine: Engine): ((trial: Trial, context: TestContext) => Promise<void>) => {
  const debian = process.env.RELAIS_DEBIAN === '12' ? '12' : '13';
  const { lab } = labForTests({ name: `work-${engine}`, nodes: [...nodes, arbiter], hosts: engine, debian });
  const rows: Probe = { ...rowsIn[engine], isAppendOnly: true };
  const admin = adminOf(lab, () => site.folder);
  const reads = { found: 0, old: [] as string[] };
  let site: ReturnType<typeof siteWithData>;
  let visitors: Visitors;
  let reader: NodeJS.Timeout;
  let isHealthy = true;

  beforeAll(async () => {
    const service = [`database: { engine: ${engine}, names: [${databaseName}] }`];
    site = siteWithData(lab(), { probes: [rows], service });
    await admin.relais('apply', '--yes', '--output', 'plain');
    visitors = await startVisitors(site, [rows], everyMs);
    reader = setInterval(() => void readNewest(), everyMs);
    await untilGreen();
  }, 1_800_000);
  afterAll(async () => {
    clearInterval(reader);
    await visitors?.pause();
    if (site !== undefined) rmSync(site.folder, { recursive: true });
  });

  const findNewest = () => visitors.writes(rows).findLast(({ acknowledged }) => acknowledged !== undefined);

  /** An error is an answer, but "it is not there" is a step back in time. */
  const readNewest = async (): Promise<void> => {
    const [newest, time] = [findNewest(), new Date().toISOString().slice(11, 23)];
    if (newest === undefined) return;
    const { kind } = await ask(site, rows, `do=find&key=${newest.key}`);
    if (kind === 'acknowledged') reads.found++;
    if (kind === 'absent') reads.old.push(`at ${time}, without the row ${newest.key} of ${newest.acknowledged?.node}`);
  };

  const untilWhole = (): Promise<void> =>
    vi.waitFor(async () => void (await Promise.all(nodes.map((node) => admin.on(node, awaitWhole)))), {
      timeout: recoveryLimitMs,
      interval: 1000,
    });

  const untilGreen = (): Promise<void> =>
    vi.waitFor(async () => {
      const { verdict, findings } = await admin.status();
      const messages = findings.map(({ message }) => message).join(' ');
      // This one lasts for a minute after each outage.
      const isOver = findings.every(({ code, severity }) => severity === 'note' || code === 'status/visitors-lost');
      if (!isOver) throw new Error(`The cluster stays ${verdict}: ${messages}`);
    }, patiently(recoveryLimitMs));

  const untilChange = async (active: string, isOver: () => boolean): Promise<void> => {
    for (; !isOver(); await pass(20)) {
      const last = findNewest()?.acknowledged;
      if (last?.node !== active || Date.now() - last.atMs > 4 * everyMs) return;
    }
  };

  const awaitWrites: Scene['awaitWrites'] = async (node, sinceMs, limitMs) => {
    for (const untilMs = Date.now() + limitMs; Date.now() < untilMs; await pass(100)) {
      const stored = visitors.writes(rows).filter((one) => one.sentMs > sinceMs && one.acknowledged?.node === node);
      if (stored.length >= 3) return Math.min(...stored.map(({ acknowledged }) => acknowledged?.atMs ?? 0));
    }
    return undefined;
  };

  const findMissing: Scene['findMissing'] = async (node) => {
    const [untilMs, writes] = [Date.now(), visitors.writes(rows)];
    // The work may just be restarting its database.
    const all = await vi.waitFor(() => rows.read(lab(), node), patiently(takeoverLimitMs));
    const items = all.filter(({ key }) => Number(key) >= Number(writes[0]?.key));
    const { damages } = judge(rows, { writes, cuts: [], items: new Map([[node, items]]), untilMs });
    return describeDamages(rows.name, damages, []);
  };

  const play = async (trial: Trial, problems: string[]): Promise<void> => {
    const active = await vi.waitFor(() => findNewest()?.acknowledged?.node ?? expect.fail('No row yet.'), 30_000);
    const spare = nodes.find((node) => node !== active) ?? '';
    await trial({
      ...{ lab: lab(), engine, folder: site.folder, admin, active, spare, problems },
      ...{ untilWhole, awaitWrites, findMissing },
      untilChange: (isOver) => untilChange(active, isOver),
      lastError: () => visitors.lastError(rows),
    });
    // Each `relais status` takes the processors from the node that returns. It says what is wrong if that one does not.
    await untilWhole().catch(() => {});
    const [, checked] = await Promise.all([untilGreen(), visitors.check(rows, 60_000)]);
    problems.push(...checked.problems);
    isHealthy = true;
  };

  return async (trial, { skip, task }) => {
    skip(!isHealthy, 'the cluster has not come back after an earlier fault');
    const [fromMs, foundBefore] = [Date.now(), reads.found];
    const problems: string[] = [];
    isHealthy = false;
    await play(trial, problems).catch(({ message }: Error) => problems.push(message));
    const old = reads.old.splice(0);
    if (old.length > 0) problems.push(`${old.length} reads went back in time, the first ${old[0]}.`);
    if (reads.found === foundBefore) problems.push('No read has found a row.');
    if (problems.length === 0) return;
    const folder = await keepLogs(lab(), fromMs - 10_000, { 'status.txt': (await admin.run('status')).stdout });
    const text = `FAILED: ${task.name}\n${problems.join('\n')}\nThe logs are in ${folder}`;
    // A long run shows its failures as they come.
    process.stdout.write(`${text}\n`);
    expect.fail(text);
  };
};
