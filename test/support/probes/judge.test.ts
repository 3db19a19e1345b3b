/** The judge of the probes is itself proven: a case for each thing that it must find, and for each that it must allow. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { runs } from '../../fuzz/runs.ts';
import { cutBetween, describeDamages, type Evidence, judge, type Value, type Write } from './judge.ts';

const first = { content: 'first', bytes: 1000 };
const second = { content: 'second', bytes: 2000 };
const files = { mayLoseMs: 2000 };
const cuts = [{ hosts: ['one'], atMs: 10_000 }];

const stored = (value: Value | undefined, atMs: number, node = 'one'): Write => {
  return { key: 'k', value, sentMs: atMs - 10, acknowledged: { atMs, node } };
};
const unanswered = (value: Value | undefined, sentMs: number): Write => ({ key: 'k', value, sentMs });

const evidenceOf = (writes: readonly Write[], one: Value | undefined, two: Value | undefined): Evidence => {
  const items = (value: Value | undefined) => (value === undefined ? [] : [{ key: 'k', ...value }]);
  return { writes, cuts, untilMs: 60_000, items: new Map(Object.entries({ one: items(one), two: items(two) })) };
};
const found = (evidence: Evidence, promised: Parameters<typeof judge>[0] = files): readonly string[] =>
  judge(promised, evidence).damages.map(({ kind, node }) => `${kind} on ${node}`);

it.each<[string, readonly Write[], Value | undefined, Value | undefined]>([
  ['missing on two', [stored(first, 8000)], first, undefined],
  ['missing on one', [stored(first, 10_001)], undefined, first],
  ['missing on one', [stored(first, 9900, 'two')], undefined, first],
  ['missing on one', [stored(first, 1000), stored(second, 9900)], undefined, first],
  ['empty on one', [stored(first, 1000)], { content: '', bytes: 0 }, first],
  ['empty on one', [stored(first, 9900)], { content: '', bytes: 0 }, first],
  ['short on two', [unanswered(first, 9990)], undefined, { content: 'fi', bytes: 400 }],
  ['different on two', [stored(first, 1000)], first, { content: 'zeros', bytes: 1000 }],
  ['outdated on two', [stored(first, 1000), stored(second, 5000)], second, first],
  ['back from the dead on one', [stored(first, 1000), stored(undefined, 5000)], first, undefined],
  ['unlike its copy on two', [stored(first, 9900)], first, undefined],
  ['unlike its copy on two', [stored(first, 1000), unanswered(second, 9990)], first, second],
  ['never written on one', [], first, undefined],
])('finds: %s', (damage, writes, one, two) => {
  expect(found(evidenceOf(writes, one, two))).toEqual([damage]);
});

it.each<[string, readonly Write[], Value | undefined]>([
  ['what was stored', [stored(first, 1000)], first],
  ['what replaced it', [stored(first, 1000), stored(second, 5000)], second],
  ['nothing after a deletion', [stored(first, 1000), stored(undefined, 5000)], undefined],
  ['nothing of the last 2 s', [stored(first, 8001)], undefined],
  ['the value before a change of the last 2 s', [stored(first, 1000), stored(undefined, 9000)], first],
  ['a write without an answer', [unanswered(first, 1000)], first],
  ['nothing of a write without an answer', [unanswered(first, 1000)], undefined],
])('allows on both nodes: %s', (_, writes, value) => {
  expect(found(evidenceOf(writes, value, value))).toEqual([]);
});

it('allows no row to be lost, however young', () => {
  const evidence = evidenceOf([stored(first, 10_000)], undefined, undefined);
  expect(found(evidence, { mayLoseMs: 0 })).toEqual(['missing on one', 'missing on two']);
});

it('counts an allowed loss as lost, but not a write without an answer', () => {
  const young = stored(first, 9000);
  expect(judge(files, evidenceOf([young], undefined, undefined))).toEqual({ damages: [], lost: [young] });
  expect(judge(files, evidenceOf([unanswered(first, 9000)], undefined, undefined)).lost).toEqual([]);
});

it('finds a row that was entered twice', () => {
  const item = { key: 'k', ...first };
  const evidence = { ...evidenceOf([stored(first, 1000)], first, first), items: new Map([['one', [item, item]]]) };
  expect(found(evidence)).toEqual(['doubled on one']);
});

it('lets nodes differ in what is being written during the comparison', () => {
  expect(found(evidenceOf([stored(first, 60_500)], first, undefined))).toEqual([]);
  expect(found(evidenceOf([stored(first, 1000), stored(second, 60_500)], second, first))).toEqual([]);
});

it('does not miss what the program itself has deleted for its age', () => {
  const evidence = evidenceOf([stored(first, 1000)], undefined, first);
  expect(found(evidence, { ...files, keptMs: 50_000 })).toEqual([]);
  expect(found(evidence, { ...files, keptMs: 70_000 })).toEqual(['missing on one']);
});

it('finds a logout that is undone, however old', () => {
  const evidence = evidenceOf([stored(first, 1000), stored(undefined, 2000)], undefined, first);
  expect(found(evidence, { ...files, keptMs: 50_000 })).toEqual(['back from the dead on two']);
});

it('accepts only the last value of any history that was acknowledged long before the cut', async () => {
  const value = fc.constantFrom(first, second, undefined);
  await fc.assert(
    fc.property(fc.array(value, { minLength: 1, maxLength: 6 }), value, value, (values, one, two) => {
      const writes = values.map((each, at) => stored(each, 100 * (at + 1)));
      expect(found(evidenceOf(writes, one, two)).length === 0).toBe(one === values.at(-1) && two === one);
    }),
    { seed: 1, numRuns: runs(200) },
  );
});

it('dates a cut by the last answer of its hosts, so that a slow switch excuses no loss', () => {
  const writes = [stored(first, 11_500), stored(first, 12_500, 'two'), stored(first, 30_000)];
  expect(cutBetween(['one'], 10_000, 13_000, writes).atMs).toBe(11_500);
  expect(cutBetween(['arbiter'], 10_000, 13_000, writes).atMs).toBe(10_000);
});

it('names the node, the damage and the age', () => {
  const { damages } = judge(files, evidenceOf([stored(first, 6500)], first, undefined));
  expect(describeDamages('uploads', damages, cuts)).toEqual([
    'uploads: 1 missing on two: k (1000 bytes, acknowledged by one 3.5 s before the last cut)',
  ]);
});
