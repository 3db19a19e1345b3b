/** The demo's table counts what visitors were told, and what the shop has at the end. */
import { expect, it } from 'vitest';
import { printTable, type Round, rowsOf } from '../scripts/demo/table.ts';
import { visitorsIn } from '../scripts/demo/visitors.ts';

const rounds: readonly Round[] = [
  { title: 'Power cut', beganMs: 1000, recovery: 'automatic' },
  { title: 'Apache hangs', beganMs: 5000, recovery: 'by hand' },
];
const orders = [500, 1200, 4200, 5000, 5200].map((confirmedMs, at) => ({
  number: at + 1,
  sentMs: confirmedMs - 10,
  confirmedMs,
}));

it('counts each order once, also one from before the first fault', () => {
  const rows = rowsOf(rounds, orders, visitorsIn('<td>visitor-12<td>visitor-2<td>visitor-3<td>visitor-5'), 6000);
  expect(rows).toMatchObject([
    { confirmed: 3, lost: [1], gapMs: 3000 },
    { confirmed: 2, lost: [4] },
  ]);
});

it('counts a gap that lasts until the end', () => {
  expect(rowsOf(rounds, orders, new Set(), 9200)[1]?.gapMs).toBe(4000);
});

it('prints no time for a fault that the cluster never noticed', () => {
  const rows = rowsOf(rounds, orders, new Set([2]), 6000);
  expect(printTable(rows, rows)).toMatch(
    /Power cut +3\.0 s +2 of 3 .*\n +Apache hangs +until repaired +2 of 2 .*\n +In all +4 of 5/,
  );
});
