/** The comparison's figures as a table for people, and for a README. */
import { median } from '../beside/median.ts';
import type { Fault } from './faults.ts';
import { limitMs, type Measured, type Outage } from './measure.ts';
import { entriesLimitMs } from './measure-entries.ts';
import type { Setup } from './setups.ts';

/** Figures of one setup under one fault, a run each. */
export interface Series {
  readonly setup: Setup['name'];
  readonly fault: string;
  readonly runs: readonly Measured[];
}

/** A row for each fault, and for each return; a column for each setup. */
export const rowsOf = (
  series: readonly Series[],
  faults: readonly Pick<Fault, 'name' | 'title' | 'returns'>[],
  setups: readonly Pick<Setup, 'name'>[],
): string[][] => {
  const cells = (fault: string, outageOf: (run: Measured) => Outage | undefined): string[] =>
    setups.map(({ name }) =>
      cell(series.find((one) => one.setup === name && one.fault === fault)?.runs ?? [], outageOf),
    );
  return [
    ['', ...setups.map(({ name }) => name)],
    ...faults.flatMap(({ name, title, returns }) => [
      [title, ...cells(name, (run) => run.fault)],
      ...(returns === undefined ? [] : [[`… ${returns}`, ...cells(name, (run) => run.back)]]),
    ]),
  ];
};

/** Median and worst; one figure where there was one run. With a database, the entries that all runs have lost. */
const cell = (runs: readonly Measured[], outageOf: (run: Measured) => Outage | undefined): string => {
  const gaps = runs.flatMap((run) => outageOf(run) ?? []).map(({ gapMs = Number.POSITIVE_INFINITY }) => gapMs);
  if (gaps.length === 0) return '–';
  const entries = runs.flatMap((run) => run.entries ?? []);
  const never = `> ${(entries.length === 0 ? limitMs : entriesLimitMs) / 1000} s`;
  const print = (ms: number): string => (ms === Number.POSITIVE_INFINITY ? never : printGap(ms));
  const [middle, worst] = [median(gaps), Math.max(...gaps)];
  const time = gaps.length === 1 ? print(middle) : `${print(middle)} / ${print(worst)}`;
  if (entries.length > 0) return `${time}, ${entries.reduce((sum, { lost }) => sum + lost, 0)} lost`;
  return middle === Number.POSITIVE_INFINITY ? `not noticed (${never})` : time;
};

export const printGap = (ms: number): string => `${(ms / 1000).toFixed(2)} s`;

export const plainTable = (rows: readonly (readonly string[])[]): string => {
  const widths = rows[0]?.map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0))) ?? [];
  return rows
    .map(
      (row) =>
        `${row
          .map((text, column) => text.padEnd(widths[column] ?? 0))
          .join('  ')
          .trimEnd()}\n`,
    )
    .join('');
};

export const markdownTable = ([head = [], ...rows]: readonly (readonly string[])[]): string =>
  [head, head.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |\n`).join('');
