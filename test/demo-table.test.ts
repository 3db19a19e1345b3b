/** The demo's table counts what visitors were told, and what the shop has at the end. */
import { expect, it } from 'vitest';
import { describeSides, lacksSomething, longestGapMs, printTable } from '../scripts/demo/table.ts';

const orders = [-9000, 1200, 4200, 5200].map((confirmedMs) => ({ confirmedMs }));

it('counts a gap from the fault on, also one that lasts until the end', () => {
  expect([6000, 9200].map((endMs) => longestGapMs(orders, 1000, endMs))).toEqual([3000, 4000]);
});

it('says what each side of a cut has seen', () => {
  const sides = [
    { host: 'one', confirmed: [1, 2], shown: new Set([1, 2]) },
    { host: 'two', confirmed: [7, 8, 9], shown: undefined },
  ];
  expect(describeSides(sides).join('\n')).toMatch(/one placed 2 .* lacked 3 .*\n.*two placed 3 .* no list/);
});

const whole = { orders: { confirmed: 9, missing: 0 }, uploads: { confirmed: 8, missing: 0 } };
const short = { ...whole, uploads: { confirmed: 8, missing: 2 } };
const row = { title: 'Link cut', gapMs: 3000, during: whole, after: whole, isSplit: false, story: [] };

it('prints each pair in its own line', () => {
  expect(printTable([row], [{ ...row, during: short, isSplit: true }])).toMatch(
    /relais +3\.0 s +0 of 9 +0 of 8 +no\n.*tutorials +3\.0 s +0 of 9 +2 of 8 +yes$/,
  );
});

it('also counts what comes back with the repair', () => {
  const rows = [row, { ...row, during: short }, { ...row, after: short }];
  expect(rows.map(lacksSomething)).toEqual([false, true, true]);
});
