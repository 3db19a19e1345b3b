/** The demo's table counts what visitors were told, and what the shop has at the end. */
import { expect, it } from 'vitest';
import { describeSides, longestGapMs, printTable } from '../scripts/demo/table.ts';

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

it('prints each pair in its own columns', () => {
  const row = { title: 'Link cut', gapMs: 3000, confirmed: 9, lost: 0, isSplit: false, story: [] };
  expect(printTable([row], [{ ...row, lost: 2, isSplit: true }])).toMatch(/3\.0 s +0 of 9 +no +3\.0 s +2 of 9 +yes$/);
});
