import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { faults } from '../bench/failover/faults.ts';
import type { Measured } from '../bench/failover/measure.ts';
import { flawsOf, printReadmes, readRecord } from '../bench/failover/readme.ts';
import { setups } from '../bench/failover/setups.ts';
import { markdownTable, rowsOf } from '../bench/failover/table.ts';

const gaps = (...each: readonly (number | undefined)[]): readonly Measured[] =>
  each.map((gapMs) => ({ fault: { gapMs, failedRequests: 0 } }));

test('the comparison shows median and worst, and what was not noticed at all', () => {
  const fault = 'apache-killed';
  const rows = rowsOf(
    [
      { setup: 'relais', fault, runs: gaps(300, 100, 200) },
      { setup: 'tutorial', fault, runs: gaps(300, undefined, 200) },
      { setup: 'keepalived', fault, runs: gaps(undefined) },
    ],
    faults.filter(({ name }) => name === fault),
    setups.filter(({ name }) => name !== 'relais-fenced'),
  );
  expect(markdownTable(rows)).toBe(`|  | relais | tutorial | keepalived |
| --- | --- | --- | --- |
| Apache killed (-9) | 0.20 s / 0.30 s | 0.30 s / > 20 s | not noticed (> 20 s) |
`);
});

test('a node that returns has a row of its own', () => {
  const runs: readonly Measured[] = [
    { fault: { gapMs: 1100, failedRequests: 80 }, back: { gapMs: 40, failedRequests: 0 } },
  ];
  const rows = rowsOf(
    [{ setup: 'relais', fault: 'power-off', runs }],
    faults.filter(({ name }) => name === 'power-off'),
    setups.filter(({ name }) => name === 'relais'),
  );
  expect(rows.slice(1)).toEqual([
    ['Its power cut', '1.10 s'],
    ['… its return', '0.04 s'],
  ]);
});

test('lost rows stand beside the seconds, in the manual, too', () => {
  const runs = [0, 7].map((lost) => ({
    fault: { gapMs: 3000 + 100 * lost, failedRequests: 15 },
    entries: { acknowledged: 90, lost, by: ['one', 'two'] },
  }));
  const series = [{ setup: 'patroni', fault: 'power-off', runs }];
  const [, row] = rowsOf(series, [{ name: 'power-off', title: 'power cut' }], [{ name: 'patroni' }]);
  expect(row?.[1]).toMatch(/ \/ 3.70 s, 7 lost$/);
  expect(printReadmes(series).get('docs/measured.md')).toContain(' / 3.7 s, **7 lost** |');
});

test('the manual has only figures of five runs on a quiet machine', () => {
  const [first, ...others] = readRecord();
  expect(flawsOf(readRecord())).toEqual([]);
  expect(flawsOf(others)).toEqual(['mariadb, move: 0 of 5 runs']);
  const busy = first && { ...first, runs: first.runs.map((run) => ({ ...run, load: 4 })) };
  expect(flawsOf([...(busy ? [busy] : []), ...others])).toEqual(['mariadb, move: a run began at a load of 4']);
});

test('the tables of both READMEs have the recorded figures: npm run bench:failover -- --record', () => {
  for (const [file, text] of printReadmes(readRecord())) {
    expect(readFileSync(new URL(`../${file}`, import.meta.url), 'utf8')).toBe(text);
  }
});
