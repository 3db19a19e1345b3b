import { expect, it } from 'vitest';
import { countRuns, type Run } from './count-runs.ts';

const run = (wokenAt: number, node = 'one'): Run => ({ job: 'mail', wokenAt, ranAt: wokenAt + 1, node });

const count = (...runs: readonly Run[]) => countRuns([{ name: 'mail', second: 10 }], runs, 0, 180);

it('accepts a late run, also just before the next one', () => {
  expect(count(run(10), run(128, 'two'), run(130, 'two'))).toEqual({ due: 3, twice: [], leftOut: [], latestS: 59 });
});

it('finds a run that another node repeated, and one that no node did', () => {
  expect(count(run(10), run(15, 'two'), run(130))).toMatchObject({
    twice: [run(15, 'two')],
    leftOut: [{ job: 'mail', at: 70 }],
  });
});
