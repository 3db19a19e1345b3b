/** The demo's result: for each fault and each pair, how long no order was confirmed, and what was missing. */
import type { Entry } from '../../src/extras/drills/entries.ts';

/** What the shop has confirmed, and how much of that its list lacks. */
export interface Count {
  readonly confirmed: number;
  readonly missing: number;
}

export type Counts = Readonly<Record<'orders' | 'uploads', Count>>;

/** One fault on one pair. */
export interface Row {
  readonly title: string;
  readonly gapMs: number;
  /** At the end of the fault, and after the repair. */
  readonly during: Counts;
  readonly after: Counts;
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

export const describeRepair = ({ orders, uploads }: Counts): string =>
  orders.missing + uploads.missing === 0
    ? 'After the repair, nothing was missing.'
    : `After the repair, ${orders.missing} orders and ${uploads.missing} uploads were still missing.`;

export const lacksSomething = ({ during, after }: Row): boolean =>
  [during, after].some(({ orders, uploads }) => orders.missing + uploads.missing > 0);

export const printTable = (relais: readonly Row[], tutorial: readonly Row[]): string => {
  const lines = [
    ['', '', 'no orders for', 'orders missing', 'uploads missing', 'split brain'],
    ...relais.flatMap((row, at) => [
      [row.title, 'with relais', ...cellsOf(row)],
      ['', 'as in tutorials', ...cellsOf(tutorial[at])],
    ]),
  ];
  const widths = [11, 18, 15, 16, 17];
  return lines
    .map((cells) => `  ${cells.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join('')}`.trimEnd())
    .join('\n');
};

const cellsOf = (row: Row | undefined): readonly string[] => {
  if (row === undefined) return [];
  const counts = [row.during.orders, row.during.uploads].map(({ missing, confirmed }) => `${missing} of ${confirmed}`);
  return [`${(row.gapMs / 1000).toFixed(1)} s`, ...counts, row.isSplit ? 'yes' : 'no'];
};
