import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { FailureReason } from '../../work/drill-result.ts';
import { analyse, analyseArp } from './analyse.ts';
import type { Answered, ArpSighting, Failed, ProbeRecord } from './probe/probe-record.ts';

const answer = (sentMs: number, node: string, more: Partial<Answered> = {}): Answered => ({
  kind: 'answered',
  slot: sentMs / 10,
  sentUs: sentMs * 1000,
  connectedUs: sentMs * 1000 + 300,
  firstUs: sentMs * 1000 + 600,
  doneUs: sentMs * 1000 + 1000,
  status: 200,
  node,
  body: 1,
  ...more,
});

const failure = (sentMs: number, reason: FailureReason, afterMs = 1): Failed => ({
  kind: 'failed',
  slot: sentMs / 10,
  sentUs: sentMs * 1000,
  failedUs: (sentMs + afterMs) * 1000,
  reason,
});

const steps = (fromMs: number, untilMs: number): number[] =>
  Array.from({ length: (untilMs - fromMs) / 10 }, (_, i) => fromMs + i * 10);

test('a takeover: who served before and after, the gap between them, and what failed how', () => {
  const records: ProbeRecord[] = [
    ...steps(0, 1000).map((ms) => answer(ms, 'one')),
    ...steps(1000, 1200).map((ms) => failure(ms, 'refused')),
    ...steps(1200, 1500).map((ms) => failure(ms, 'connect', 2000)),
    ...steps(1500, 2500).map((ms) => answer(ms, 'two')),
  ];
  const found = analyse(records);
  expect(found).toMatchObject({ servedBefore: 'one', servedAfter: 'two' });
  expect(found.requests).toEqual({
    sent: 250,
    succeeded: 200,
    failed: 50,
    delayed: 0,
    undecided: 0,
    failedBy: { refused: 20, connect: 30 },
  });
  expect(found.longestGap).toEqual({
    ms: 510,
    fromUs: 991_000,
    untilUs: 1_501_000,
    ended: 'answered',
    stallMs: 10,
    fromNode: 'one',
    untilNode: 'two',
  });
  expect(found.moves).toEqual([{ from: 'one', to: 'two', atUs: 1_501_000, gapMs: 510 }]);
});

test('an error page does not end a gap', () => {
  const found = analyse([answer(0, 'one'), answer(10, 'one', { status: 503 }), answer(20, 'one')]);
  expect(found.longestGap?.ms).toBe(20);
  expect(found.requests.failedBy).toEqual({ 'bad-status': 1 });
});

test('a body that the node is not to serve does not end a gap', () => {
  const body = (id: number): ProbeRecord => ({ kind: 'body', id, length: 1, offset: 0, bytes: new Uint8Array([id]) });
  const records = [body(1), body(2), answer(0, 'one'), answer(10, 'one', { body: 2 }), answer(20, 'one')];
  const found = analyse(records, undefined, (seen) => (seen.head[0] === 1 ? 'right' : 'wrong'));
  expect(found.requests.failedBy).toEqual({ 'wrong-body': 1 });
  expect(found.longestGap?.ms).toBe(20);
});

test('a request that waited for a second packet is delayed, not failed', () => {
  const found = analyse([answer(0, 'one'), answer(10, 'one', { doneUs: 1_020_000 })]);
  expect(found.requests).toMatchObject({ failed: 0, delayed: 1, succeeded: 2 });
});

test('when nobody answers any more, the gap lasts to the end of the span and is said to be unended', () => {
  const found = analyse([answer(0, 'one'), ...steps(10, 3000).map((ms) => failure(ms, 'connect', 0))]);
  expect(found.longestGap).toMatchObject({ ended: 'never', ms: 2989 });
  expect(found.servedAfter).toBe('one');
});

test('without one success there is no gap to speak of', () => {
  expect(analyse([failure(0, 'refused')]).longestGap).toBeUndefined();
  expect(analyse([])).toMatchObject({ requests: { sent: 0 }, moves: [] });
});

test('what is still open at the end counts neither way', () => {
  expect(analyse([answer(0, 'one'), failure(10, 'open')]).requests).toMatchObject({ failed: 0, undecided: 1, sent: 2 });
});

test('a client that stalled itself says so', () => {
  const found = analyse([answer(0, 'one'), answer(10, 'one'), answer(150, 'one')]);
  expect(found).toMatchObject({ longestGap: { ms: 140, stallMs: 139 } });
});

test('a stall elsewhere does not excuse a gap', () => {
  const failures = steps(20, 500).map((ms) => failure(ms, 'refused'));
  const found = analyse([answer(0, 'one'), answer(10, 'one'), ...failures, answer(500, 'one'), answer(700, 'one')]);
  expect(found).toMatchObject({ longestGap: { ms: 490, stallMs: 10 } });
});

test('a span takes the requests sent in it and the successes completed in it', () => {
  const records = [
    ...steps(0, 1000).map((ms) => answer(ms, 'one')),
    ...steps(1000, 2000).map((ms) => answer(ms, 'two')),
  ];
  const late = analyse(records, { fromUs: 1_500_000, untilUs: 1_800_000 });
  expect(late.requests.sent).toBe(30);
  expect(late).toMatchObject({ servedBefore: 'two', moves: [] });
});

test('the longest gap is never shorter than any distance between neighbouring successes, and the counts add up', async () => {
  const kinds = fc.constantFrom<'ok' | 'bad' | FailureReason>('ok', 'ok', 'bad', 'refused', 'connect', 'open');
  await fc.assert(
    fc.property(fc.array(fc.tuple(kinds, fc.nat(3000)), { maxLength: 200 }), (made) => {
      const records = made.map(([kind, tookMs], i): ProbeRecord => {
        if (kind === 'ok' || kind === 'bad') {
          return answer(i * 10, 'one', { status: kind === 'ok' ? 200 : 500, doneUs: (i * 10 + tookMs) * 1000 });
        }
        return failure(i * 10, kind, tookMs);
      });
      const { requests, longestGap } = analyse(records);
      expect(requests.sent).toBe(made.length);
      expect(requests.succeeded + requests.failed + requests.undecided).toBe(made.length);
      expect(Object.values(requests.failedBy).reduce((sum, n) => sum + n, 0)).toBe(requests.failed);
      const done = made.flatMap(([kind, took], i) => (kind === 'ok' ? [i * 10 + took] : [])).toSorted((x, y) => x - y);
      expect(longestGap === undefined).toBe(done.length === 0);
      for (const [i, at] of done.entries()) {
        expect(longestGap?.ms ?? 0).toBeGreaterThanOrEqual(at - (done[i - 1] ?? at));
      }
    }),
  );
});

const a = '02:00:00:00:00:0a';

const b = '02:00:00:00:00:0b';

const c = '02:00:00:00:00:0c';

const heard = (ms: number, mac: string): ArpSighting => ({ kind: 'arp', atUs: ms * 1000, mac, how: 'reply' });

const every100 = (mac: string, fromMs: number, untilMs: number): ArpSighting[] =>
  Array.from({ length: Math.ceil((untilMs - fromMs) / 100) }, (_, i) => heard(fromMs + i * 100, mac));

test('a clean move, however fast, is no overlap', () => {
  const found = analyseArp([...every100(a, 0, 1000), ...every100(b, 1005, 2000)], 'watching-on-eth0');
  expect(found.overlaps).toEqual([]);
  expect(found.turns.map((turn) => turn.mac)).toEqual([a, b]);
  expect(found.state).toBe('watched');
});

test('a move and its return two seconds later is no overlap', () => {
  const found = analyseArp(
    [...every100(a, 0, 1000), ...every100(b, 1050, 3000), ...every100(a, 3020, 4000)],
    undefined,
  );
  expect(found.overlaps).toEqual([]);
});

test('two that answer in turns are one overlap, from the first doubt to the last', () => {
  const found = analyseArp([...every100(a, 0, 2000), ...every100(b, 1001, 3000)], 'watching-on-eth0');
  expect(found.overlaps).toHaveLength(1);
  expect(found.overlaps[0]).toMatchObject({ macs: [a, b] });
  expect(found.overlaps[0]?.fromUs).toBe(1_001_000);
  expect(found.overlaps[0]?.untilUs).toBe(1_901_000);
});

test('three that answer in turns are found too', () => {
  const found = analyseArp([...every100(a, 0, 900), ...every100(b, 10, 900), ...every100(c, 20, 900)], undefined);
  expect(found.overlaps.length).toBeGreaterThan(0);
});

test('watching without an answer is silence, and no watching is said to be none', () => {
  expect(analyseArp([], 'watching-on-eth0').state).toBe('silent');
  expect(analyseArp([], 'not-on-its-network')).toMatchObject({ state: 'not-watched', note: 'not-on-its-network' });
});

test('one holder alone never overlaps, whatever the times', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(10_000)), (times) => {
      expect(
        analyseArp(
          times.map((ms) => heard(ms, a)),
          undefined,
        ).overlaps,
      ).toEqual([]);
    }),
  );
});

test('handing over along a line of holders never overlaps', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(5000), { maxLength: 40 }), fc.nat(5000), (times, moveMs) => {
      const found = analyseArp(
        times.map((ms) => heard(ms, ms < moveMs ? a : b)),
        undefined,
      );
      expect(found.overlaps).toEqual([]);
    }),
  );
});

test('a site that asks for its password is served, although that is not its page', () => {
  const records = [answer(0, 'one', { status: 401 }), answer(10, 'one', { status: 403 })];
  expect(analyse(records, undefined, () => 'wrong').requests).toMatchObject({ succeeded: 1, failed: 1 });
});
