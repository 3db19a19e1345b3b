/** The demo's result: for each fault and each cluster, how long no order was confirmed, and how many orders were lost. */
import type { Entry } from '../../src/extras/drills/entries.ts';

/** One fault on one cluster. It lasts from its beginning to the beginning of the next one. */
export interface Round {
  readonly title: string;
  /** As performance.now(). */
  readonly beganMs: number;
  /** `by hand`: the shop stayed down until the demo repaired the fault. */
  readonly recovery: 'automatic' | 'by hand';
}

export interface Row {
  readonly title: string;
  readonly recovery: Round['recovery'];
  /** The longest time between two confirmations. */
  readonly gapMs: number;
  readonly confirmed: number;
  /** Numbers of the confirmed orders that the shop does not show at the end. */
  readonly lost: readonly number[];
}

/** Each order counts in exactly one row: those before the first fault in the first. @param shown numbers in the shop's list */
export const rowsOf = (
  rounds: readonly Round[],
  orders: readonly Entry[],
  shown: ReadonlySet<number>,
  endMs: number,
): readonly Row[] =>
  rounds.map(({ title, beganMs, recovery }, at) => {
    const untilMs = rounds[at + 1]?.beganMs ?? Number.POSITIVE_INFINITY;
    const own = orders.filter(({ confirmedMs }) => (at === 0 || confirmedMs >= beganMs) && confirmedMs < untilMs);
    const times = own.map(({ confirmedMs }) => confirmedMs).filter((ms) => ms >= beganMs);
    const limits = [beganMs, ...times, Math.min(untilMs, endMs)];
    return {
      title,
      recovery,
      gapMs: Math.max(...limits.map((ms, index) => ms - (limits[index - 1] ?? ms))),
      confirmed: own.length,
      lost: own.map(({ number }) => number).filter((number) => !shown.has(number)),
    };
  });

export const printTable = (relais: readonly Row[], tutorial: readonly Row[]): string => {
  const lines = [
    ['', 'with relais', '', 'as in tutorials', ''],
    ['', 'no orders for', 'orders lost', 'no orders for', 'orders lost'],
    ...relais.map((row, at) => [row.title, ...cellsOf(row), ...cellsOf(tutorial[at])]),
    ['In all', '', lostIn(relais), '', lostIn(tutorial)],
  ];
  const widths = [25, 15, 17, 17, 0];
  return lines
    .map((cells) => `  ${cells.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join('')}`.trimEnd())
    .join('\n');
};

const cellsOf = (row: Row | undefined): readonly string[] =>
  row === undefined
    ? ['', '']
    : [row.recovery === 'by hand' ? 'until repaired' : `${(row.gapMs / 1000).toFixed(1)} s`, lostIn([row])];

const lostIn = (rows: readonly Row[]): string =>
  `${rows.flatMap(({ lost }) => lost).length} of ${rows.reduce((sum, { confirmed }) => sum + confirmed, 0)}`;
