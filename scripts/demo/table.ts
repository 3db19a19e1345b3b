/** The demo's result: for each fault and each pair, how long no order was confirmed, and how many orders were lost. */
import type { Entry } from '../../src/extras/drills/entries.ts';

/** One fault on one pair. */
export interface Row {
  readonly title: string;
  readonly gapMs: number;
  readonly confirmed: number;
  /** Confirmed orders that the shop does not show after the repair. */
  readonly lost: number;
  /** Both machines had the address. */
  readonly isSplit: boolean;
  /** What happened, in sentences. */
  readonly story: readonly string[];
}

/** Visitors who reach only one machine during a cut. */
export interface Side {
  readonly host: string;
  readonly confirmed: readonly number[];
  /** The list of orders that they get at the end of the cut, if any. */
  readonly shown: ReadonlySet<number> | undefined;
}

/** Returns the longest time without a confirmation. */
export const longestGapMs = (orders: readonly Pick<Entry, 'confirmedMs'>[], beganMs: number, endMs: number): number => {
  const times = [beganMs, ...orders.map(({ confirmedMs }) => confirmedMs).filter((ms) => ms >= beganMs), endMs];
  return Math.max(...times.map((ms, at) => ms - (times[at - 1] ?? ms)));
};

export const describeSides = (sides: readonly Side[]): readonly string[] =>
  sides.map(({ host, confirmed, shown }) => {
    const placed = `Visitors who reached only ${host} placed ${confirmed.length} orders`;
    if (shown === undefined) return `${placed}, and got no list of orders.`;
    const { length } = sides.flatMap((side) => side.confirmed).filter((number) => !shown.has(number));
    return `${placed}. Their list ${length === 0 ? 'had them all' : `lacked ${length} confirmed ones`}.`;
  });

export const printTable = (relais: readonly Row[], tutorial: readonly Row[]): string => {
  const heads = ['no orders for', 'orders lost', 'split brain'];
  const lines = [
    ['', 'with relais', '', '', 'as in tutorials'],
    ['', ...heads, ...heads],
    ...relais.map((row, at) => [row.title, ...cellsOf(row), ...cellsOf(tutorial[at])]),
  ];
  const widths = [12, 15, 13, 16, 15, 13];
  return lines
    .map((cells) => `  ${cells.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join('')}`.trimEnd())
    .join('\n');
};

const cellsOf = (row: Row | undefined): readonly string[] =>
  row ? [`${(row.gapMs / 1000).toFixed(1)} s`, `${row.lost} of ${row.confirmed}`, row.isSplit ? 'yes' : 'no'] : [];
