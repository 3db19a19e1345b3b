/** Causes a fault on a pair while visitors order and upload, repairs it, and counts what is missing. */
import { setTimeout as pass } from 'node:timers/promises';
import { dropFrom, hearAll } from '../../bench/failover/database-faults.ts';
import { powerCut } from '../../bench/failover/faults.ts';
import { saveSetUp, tutorial } from '../../bench/failover/setups.ts';
import { DemoFailure } from './narrate.ts';
import { awaitWhole, findHolders, namesOf, type Pair } from './pair.ts';
import { type Count, type Counts, describeRepair, describeSides, longestGapMs, type Row, type Side } from './table.ts';
import { findMissing, type Kind, kinds, orderAt, startVisitors } from './visitors.ts';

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
  const visitors = { orders: startVisitors(pair, 'orders', mark), uploads: startVisitors(pair, 'uploads', mark) };
  const stop = () => Promise.all(kinds.map((kind) => visitors[kind].stop()));
  const awaitNext = async (when: string): Promise<void> => {
    for (const kind of kinds)
      if (!(await visitors[kind].awaitNext(60_000)))
        throw new DemoFailure(`the shop at ${pair.ip} accepts no ${kind} ${when}`);
  };
  const count = async (kind: Kind, sides: readonly Side[], patienceS: number): Promise<Count> => {
    const ofSides = kind === 'orders' ? sides.flatMap((side) => side.confirmed) : [];
    const confirmed = [...visitors[kind].acknowledged.map(({ number }) => number), ...ofSides];
    const missing = await findMissing(pair, { kind, mark, confirmed }, patienceS);
    return { confirmed: confirmed.length, missing: missing.length };
  };
  const countAll = async (sides: readonly Side[], patienceS: number): Promise<Counts> => {
    const [orders, uploads] = await Promise.all([
      count('orders', sides, patienceS),
      count('uploads', sides, patienceS),
    ]);
    return { orders, uploads };
  };
  try {
    await awaitNext('even without a fault');
    await saveSetUp(pair.lab);
    await pass(2000, undefined, { signal: pair.signal });
    const beganMs = performance.now();
    const sides = await cause(pair, active, mark);
    const [during, holders] = [await countAll(sides, 0), await findHolders(pair)];
    await repair(pair, active);
    await awaitWhole(pair);
    await awaitNext('after the repair');
    const gapMs = longestGapMs(visitors.orders.acknowledged, beganMs, performance.now());
    await stop();
    const after = await countAll(sides, 30);
    const story = [describeHolders(holders, active), ...describeSides(sides), describeRepair(after)];
    return { title, gapMs, during, after, isSplit: holders.length > 1, story };
  } finally {
    await stop();
  }
};

const describeHolders = ([holder, other]: readonly string[], before: string): string => {
  if (other !== undefined) return 'Both machines had the address.';
  if (holder === undefined) return 'No machine had the address.';
  return holder === before ? `${holder} kept the address.` : `${holder} took over from ${before}.`;
};
