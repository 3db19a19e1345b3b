/** Compares what jobs and workers have reported with what was due. Pure, like ../judge.ts. Times are in ms, by one clock. */

export interface Report {
  readonly kind: 'job' | 'worker' | 'notice';
  readonly node: string;
  /** A job's second of the minute, a worker's version, or a notice's words. */
  readonly text: string;
  readonly atMs: number;
}

/** From a fault until the cluster was healthy again. */
export interface Outage {
  /** `all` if no node was left. */
  readonly node: string;
  readonly fromMs: number;
  untilMs: number;
}

const minuteMs = 60_000;

/** A run that a move holds up may come just after the next one was due. */
const lateMs = minuteMs + 15_000;

/**
 * Judges a job that is due at one second of each minute. Each run must belong to another minute, and each minute must be followed by a run. A fault may cut a
 * run off, and after the loss of all nodes one may be repeated: docs/programs.md#jobs.
 * @param by cron does not make up for a run at whose time no node has the address (docs/twin.md), so one in a row may be left out
 */
export const judgeJob = (
  second: number,
  runs: readonly Report[],
  { outages, fromMs, nowMs }: { readonly outages: readonly Outage[]; readonly fromMs: number; readonly nowMs: number },
  by: 'relais' | 'cron' = 'relais',
): readonly string[] => {
  const dueBy = (atMs: number): number => Math.floor((atMs - second * 1000) / minuteMs) * minuteMs + second * 1000;
  const outageAt = (atMs: number, beforeMs: number): Outage | undefined =>
    outages.find((outage) => atMs >= outage.fromMs - beforeMs && atMs <= outage.untilMs);
  const [done, repeated] = [new Set<number>(), new Set<Outage>()];
  const problems: string[] = [];
  for (const { node, atMs } of runs) {
    // Of two runs close to each other, one may be the late one of the minute before. The very first run may be that, too.
    const isLate = (one: number): boolean =>
      atMs - one < lateMs && (one > (runs[0]?.atMs ?? 0) || (node === runs[0]?.node && by === 'relais'));
    const due = [dueBy(atMs), ...[dueBy(atMs) - minuteMs].filter(isLate)].find((one) => !done.has(one));
    const outage = outageAt(atMs, 0);
    if (due !== undefined) done.add(due);
    else if (outage?.node === 'all' && !repeated.has(outage)) repeated.add(outage);
    else problems.push(`the job of ${clock(dueBy(atMs))} ran once more, on ${node}`);
  }
  for (let due = dueBy(fromMs) + minuteMs; due + lateMs < nowMs; due += minuteMs) {
    const isExcused = outageAt(due, 5000) !== undefined || (by === 'cron' && done.has(due - minuteMs));
    if (!done.has(due) && !isExcused) problems.push(`the job of ${clock(due)} did not run`);
  }
  return problems;
};

/** A worker that reports every second runs twice if a node's reports continue after another one's have begun. */
export const judgeWorker = (reports: readonly Report[]): readonly string[] => {
  const both = reports.find(
    ({ node, atMs }, at) =>
      reports[at - 1]?.node !== node && reports[at - 2]?.node === node && atMs - (reports[at - 2]?.atMs ?? 0) < 3000,
  );
  return both === undefined ? [] : [`the worker ran on two nodes at ${clock(both.atMs)}`];
};

const clock = (atMs: number): string => new Date(atMs).toISOString().slice(11, 19);
