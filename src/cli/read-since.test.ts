import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { readSince } from './read-since.ts';

const now = Date.parse('2026-12-24T12:00:00Z');

it.each([
  ['10m', '2026-12-24T11:50:00Z'],
  ['2 hours ago', '2026-12-24T10:00:00Z'],
  ['3d', '2026-12-21T12:00:00Z'],
  ['07:00', '2026-12-24T07:00:00Z'],
  ['8:50+01:00', '2026-12-24T07:50:00Z'],
  ['00:30+13:00', '2026-12-24T11:30:00Z'],
  ['23:00', '2026-12-23T23:00:00Z'],
  ['2026-12-20', '2026-12-20T00:00:00Z'],
  ['2026-12-20 07:00:01.250', '2026-12-20T07:00:01.250Z'],
  ['2026-12-20T07:00+01:00', '2026-12-20T06:00:00Z'],
])('reads %s', (text, time) => {
  expect(readSince(text, now)).toBe(Date.parse(time));
});

it.each(['', '10', '3 months', '25:00', '2026-02-31', '2026-13-01', '-5m'])('refuses “%s” with examples', (text) => {
  expect(() => readSince(text, now)).toThrow(/10m/);
});

it('reads every time that relais logs prints', async () => {
  const times = fc.integer({ min: 0, max: now });
  await fc.assert(
    fc.property(times, (ms) => readSince(new Date(ms).toISOString().replace('T', ' ').slice(0, 23), now) === ms),
    { seed: 1 },
  );
});
