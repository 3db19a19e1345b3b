import { describe, expect, it } from 'vitest';
import { judgeJob, judgeWorker, type Outage, type Report } from './judge-work.ts';

/** From words such as `one 20`: a node and a second. */
const reportsOf = (...texts: readonly string[]): readonly Report[] =>
  texts.map((text) => {
    const [node = '', second] = text.split(' ');
    return { kind: 'job', node, text: '', atMs: 1000 * Number(second) };
  });

describe('a job at second 20 of each minute', () => {
  const judged = (runs: readonly string[], ...outages: readonly Outage[]) =>
    judgeJob(20, reportsOf(...runs), { outages, fromMs: 0, nowMs: 230_000 });

  it('may be late, also until the next one is due', () => {
    expect(judged(['one 20', 'two 141', 'two 142', 'two 200'])).toEqual([]);
  });

  it('may begin with a late run that is reported when the next one is due', () => {
    expect(judged(['one 20', 'one 27', 'one 80', 'one 140'])).toEqual([]);
    expect(judged(['one 20', 'one 27', 'one 28', 'one 80', 'one 140'])).toHaveLength(1);
  });

  it('must not run on both nodes', () => {
    expect(judged(['one 20', 'one 80', 'two 81', 'one 140'])).toEqual(['the job of 00:01:20 ran once more, on two']);
    expect(judged(['one 20', 'two 20', 'one 80', 'one 140'])).toEqual(['the job of 00:00:20 ran once more, on two']);
  });

  it('must not be left out, unless a fault cuts it off', () => {
    const runs = ['one 20', 'one 80'];
    expect(judged(runs)).toEqual(['the job of 00:02:20 did not run']);
    expect(judged(runs, { node: 'one', fromMs: 141_000, untilMs: 170_000 })).toEqual([]);
  });

  it('must not be left out if the next one is on time', () => {
    expect(judged(['one 20', 'one 140', 'one 200'])).toEqual(['the job of 00:01:20 did not run']);
  });

  it('may be left out by cron once in a row', () => {
    const byCron = (...runs: readonly string[]) =>
      judgeJob(20, reportsOf(...runs), { outages: [], fromMs: 0, nowMs: 230_000 }, 'cron');
    expect(byCron('one 20', 'two 140')).toEqual([]);
    expect(byCron('one 20', 'two 200')).toEqual(['the job of 00:02:20 did not run']);
  });

  it('may be repeated once after the loss of all nodes, and not after that of one', () => {
    const runs = ['one 20', 'one 80', 'two 100', 'two 140'];
    const outage = { node: 'all', fromMs: 81_000, untilMs: 130_000 };
    expect(judged(runs, outage)).toEqual([]);
    expect(judged([...runs.slice(0, 3), 'one 101', 'two 140'], outage)).toHaveLength(1);
    expect(judged(runs, { ...outage, node: 'one' })).toHaveLength(1);
  });
});

describe('a worker', () => {
  it('may move, and move back', () => {
    expect(judgeWorker(reportsOf('one 1', 'one 2', 'two 4', 'one 9', 'one 10'))).toEqual([]);
  });

  it('must not run on two nodes', () => {
    expect(judgeWorker(reportsOf('one 1', 'one 2', 'two 2.5', 'one 3'))).toEqual([
      'the worker ran on two nodes at 00:00:03',
    ]);
  });
});
