/** Causes a fault on a pair while visitors order, repairs it, and counts the orders. */
import { setTimeout as pass } from 'node:timers/promises';
import { dropFrom, hearAll } from '../../bench/failover/database-faults.ts';
import { powerCut } from '../../bench/failover/faults.ts';
import { saveSetUp, tutorial } from '../../bench/failover/setups.ts';
import { DemoFailure } from './narrate.ts';
import { awaitWhole, findHolders, namesOf, type Pair } from './pair.ts';
import { describeSides, longestGapMs, type Row, type Side } from './table.ts';
import { findLost, orderAt, startVisitors } from './visitors.ts';

export interface DemoFault {
  /** With a number, it is the visitor's name in the form. */
  readonly mark: string;
  /** In the table. */
  readonly title: string;
  /** While it lasts. */
  readonly phase: string;
  /** Returns when the fault has lasted its time, with what the visitors on each side of a cut have got. */
  readonly cause: (pair: Pair, active: string, mark: string) => Promise<readonly Side[]>;
  readonly repair: (pair: Pair, active: string) => Promise<unknown>;
}

/** About twice the time in which the tutorials' cluster notices a lost machine. */
const faultLastsS = 15;

export const faults: readonly DemoFault[] = [
  {
    ...{ mark: 'power-', title: 'Power cut', phase: 'The active machine loses its power, and comes back' },
    cause: async ({ lab, signal }, active) => {
      await powerCut.inject(lab, active, tutorial);
      return await pass(faultLastsS * 1000, [], { signal });
    },
    repair: ({ lab }, active) => powerCut.undo(lab, active, tutorial),
  },
  {
    ...{ mark: 'link-', title: 'Link cut', phase: 'The two machines lose all contact, and get it back' },
    cause: async (pair, _, mark) => {
      const [one = '', other = ''] = namesOf(pair);
      await Promise.all([dropFrom(pair.lab, one, other), dropFrom(pair.lab, other, one)]);
      return await Promise.all([one, other].map((host) => orderAt(pair, host, mark, faultLastsS)));
    },
    repair: (pair) => Promise.all(namesOf(pair).map((host) => hearAll(pair.lab, host))),
  },
];

/** The pair is healthy before and afterwards. */
export const tryFault = async ({ mark, title, cause, repair }: DemoFault, pair: Pair): Promise<Row> => {
  const active = await awaitWhole(pair);
  const visitors = startVisitors(pair, mark);
  const awaitOrder = async (when: string): Promise<void> => {
    if (!(await visitors.awaitOrder(60_000))) throw new DemoFailure(`the shop at ${pair.ip} accepts no orders ${when}`);
  };
  try {
    await awaitOrder('even without a fault');
    await saveSetUp(pair.lab);
    await pass(2000, undefined, { signal: pair.signal });
    const beganMs = performance.now();
    const sides = await cause(pair, active, mark);
    const holders = await findHolders(pair);
    await repair(pair, active);
    await awaitWhole(pair);
    await awaitOrder('after the repair');
    const gapMs = longestGapMs(visitors.acknowledged, beganMs, performance.now());
    await visitors.stop();
    const orders = [...visitors.acknowledged.map(({ number }) => number), ...sides.flatMap((side) => side.confirmed)];
    const story = [describeHolders(holders, active), ...describeSides(sides)];
    const lost = await findLost(pair, mark, orders);
    return { title, gapMs, confirmed: orders.length, lost: lost.length, isSplit: holders.length > 1, story };
  } finally {
    await visitors.stop();
  }
};

const describeHolders = ([holder, other]: readonly string[], before: string): string => {
  if (other !== undefined) return 'Both machines had the address.';
  if (holder === undefined) return 'No machine had the address.';
  return holder === before ? `${holder} kept the address.` : `${holder} took over from ${before}.`;
};
