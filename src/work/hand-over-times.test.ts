import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { partTimeLines, partTimeWords, readPartTimes, readWritePausesMs, timesOfMove } from './hand-over-times.ts';

const line = (seconds: number, text: string): string => `${seconds}.000000 host relais-move[7]: web: ${text}\n`;

const ofOld = [
  line(96, 'release visitors took 120 ms'),
  line(98, 'PostgreSQL says: no writes for 0.8 s'),
  line(98, 'release PostgreSQL took 1240 ms'),
  line(99, 'release volumes of shop timed out after 60000 ms'),
  line(101, 'finish visitors took 60 ms'),
  line(119, 'take volumes of shop took 500 ms'),
].join('');
const ofNew = line(99, 'take volumes of shop took 300 ms') + line(104, 'start stack shop took 4100 ms');
const times = readPartTimes(new Map(Object.entries({ one: ofOld, two: ofNew })));

it('prints each part of one move with the time of its steps', () => {
  expect(partTimeLines(timesOfMove(times, [undefined, 100_000, 120_000]))).toEqual([
    'hand-over, in seconds          release  take  start  finish',
    'PostgreSQL                         1.2',
    'stack shop                                      4.1',
    'visitors                           0.1                  0.1',
    'volumes of shop        timed out: 60.0   0.3',
  ]);
  expect(readWritePausesMs(ofOld)).toEqual([800]);
});

it('does not count the end of one move for the next one', () => {
  expect(timesOfMove(times, [100_000, 120_000, undefined])).toMatchObject([{ step: 'take', node: 'one', ms: 500 }]);
});

it('reads any name of a part, and takes no output of a command for a step', async () => {
  const check = (part: string, ms: number): void => {
    const text = `take ${part} took ${ms} ms`;
    expect(text).toMatch(new RegExp(partTimeWords));
    const journal = line(1, text) + line(2, `files says: ${text}`);
    expect(readPartTimes(new Map([['one', journal]]))).toMatchObject([{ part, ms, outcome: 'done' }]);
  };
  await fc.assert(fc.property(fc.string({ minLength: 1 }), fc.nat(), check), { seed: 79 });
});
