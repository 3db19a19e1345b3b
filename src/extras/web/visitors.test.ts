import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { recordedConfig } from '../../../test/status-of-recording.ts';
import { commandKey, type Recording, recordedHost } from '../../../test/support/recorded-host.ts';
import type { ActionEnvironment } from '../../actions/action-context.ts';
import { journalQuery } from '../../work/read-journal.ts';
import { addUp, countsText } from './counts.ts';
import { readPast } from './marks.ts';
import { minutesIn, type NodeMinutes, type Period, readVisitors, visitorsOf } from './visitors.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-web-visitors-'));
afterAll(() => rmSync(folder, { recursive: true }));

const askAbout = (file: string, settings = file): NodeMinutes => {
  const { ask, read } = minutesIn(file, settings);
  const [program = '', ...words] = ask.argv;
  const { status, stdout, stderr } = spawnSync(program, words, { encoding: 'utf8' });
  return read({ exitCode: status ?? 1, stdout, stderr, elapsedMs: 0 });
};

const nodeWith = (text: string): NodeMinutes => {
  writeFileSync(path.join(folder, 'minutes'), text);
  return askAbout(path.join(folder, 'minutes'));
};

/** 12:00 UTC. */
const noon = 20_000 * 86_400 + 43_200;

const filled = ({ bars }: Period) => bars.filter(({ requests }) => requests > 0);

it('adds up the minutes of all nodes, and keeps the slowest time', () => {
  const one = nodeWith(`${noon - 7200} 5 0 0 0 0 900\n${noon} 100 1 2 3 4 80\n${noon + 60} 7 0 0 0 0 0\n`);
  const two = nodeWith(`${noon} 50 4 3 2 1 30\n`);
  const { hour, day } = visitorsOf(new Map(Object.entries({ one, two })), noon + 130);
  const failed = { errors: 5, refused: 5, abandoned: 5, late: 5 };
  expect(filled(hour)).toMatchObject([
    { atS: noon, requests: 150, ...failed, p90Ms: 80 },
    { atS: noon + 60, requests: 7, p90Ms: 0 },
  ]);
  expect(filled(day)).toMatchObject([
    { atS: noon - 7200, requests: 5, p90Ms: 900 },
    { atS: noon, requests: 157, ...failed, p90Ms: 80 },
  ]);
  expect([hour.bars.length, hour.bars.at(-1)?.atS, day.bars.length]).toEqual([60, noon + 60, 96]);
});

it('leaves out minutes that are older than a day, or not over yet', () => {
  const one = nodeWith([noon - 86_460, noon - 86_400, noon, noon + 600].map((at) => `${at} 1 0 0 0 0 0\n`).join(''));
  expect(filled(visitorsOf(new Map([['one', one]]), noon + 30).day)).toMatchObject([{ atS: noon - 86_400 }]);
});

it('skips damaged lines, and a last line that is cut in its last number', () => {
  const text = `60 1 0 0 0 0 10\n\0\0\0\n120 2 0\n180 -3 0 0 0 0 1\n240 4 0 0 0 0 40\n300 5 0 0 0 0 12`;
  expect(nodeWith(text)).toMatchObject({ minutes: [{ atS: 60 }, { atS: 240 }] });
});

it('does not take a node without numbers for one without visitors', () => {
  const answers = { quiet: nodeWith(''), old: askAbout(path.join(folder, 'none')), broken: askAbout(folder) };
  expect(visitorsOf(new Map(Object.entries({ ...answers, off: undefined })), Date.now() / 1000 - 600).nodes).toEqual([
    { node: 'quiet', kind: 'counts', clockAheadS: expect.closeTo(600, -2) },
    { node: 'old', kind: 'no-counter' },
    { node: 'broken', kind: 'unreadable' },
    { node: 'off', kind: 'no-answer' },
  ]);
});

it('does not say of a spare that has never had a visitor that it does not count', () => {
  expect(askAbout(path.join(folder, 'none'), folder)).toMatchObject({ kind: 'counts', minutes: [] });
});

it('finds the seconds in which no node served and counted, and none in a move or in the lines of an earlier version', () => {
  const text = (...served: readonly (readonly [number, string])[]) =>
    nodeWith(served.map(([minute, seconds]) => `${noon + 60 * minute} 1 0 0 0 0 0${seconds}\n`).join(''));
  const one = text([-9, ''], [-5, ''], [0, ' 20'], [1, ' 60'], [2, ' 25'], [5, ' 59']);
  const two = text([2, ' 34'], [3, ' 60'], [7, ' 40']);
  const { hour, day } = visitorsOf(new Map(Object.entries({ one, two })), noon + 480);
  expect(
    hour.bars.flatMap(({ atS, uncountedS }) => (uncountedS === 0 ? [] : [[(atS - noon) / 60, uncountedS]])),
  ).toEqual([
    [4, 60],
    [6, 60],
    [7, 20],
  ]);
  expect(day.bars.at(-1)).toMatchObject({ uncountedS: 140, worstS: noon + 420 });
});

it.each([
  [{}, 'no requests.'],
  [
    { requests: 1, uncountedS: 40 },
    '40 s not counted: the site may have been down. In the other time: 1 request, none failed.',
  ],
  [{ requests: 1 }, '1 request, none failed.'],
  [{ requests: 20_000, errors: 1 }, '20,000 requests, 1 failed (under 0.1 %): 1 with an error.'],
  [
    { requests: 1000, refused: 990, late: 9 },
    '1,000 requests, 999 failed (99 %): 990 refused, 9 answered after 10 s or more.',
  ],
])('describes %o', (counts, text) => {
  expect(countsText({ ...addUp(0, []), ...counts })).toBe(text);
});

const journalKey = commandKey(journalQuery(30, ['apache2.service']));

/** lan-master is down. */
const survivorWith = (recording: Recording): ActionEnvironment => {
  const error = { reason: 'unreachable', detail: '' } as const;
  const down = ['visitors-by-minute', 'history', journalKey].map((asked) => ({ asked, error }));
  return {
    ...{ cwd: folder, env: {}, signal: new AbortController().signal },
    startHost: (name) => ({
      host: recordedHost(name, name === 'lan-slave' ? recording : down),
      ready: Promise.resolve(),
    }),
  };
};

it('shows the visitors of one node while the other one is down', async () => {
  const now = Math.floor(Date.now() / 60_000) * 60;
  const context = survivorWith([{ asked: 'visitors-by-minute', stdout: `${now}\n${now - 120} 9 0 0 0 0 5\n` }]);
  const { hour, nodes } = await readVisitors(recordedConfig(), context);
  expect(filled(hour)).toMatchObject([{ requests: 9 }]);
  expect(nodes.map(({ kind }) => kind)).toEqual(['no-answer', 'counts']);
});

it('marks the applies and all moves within a week', async () => {
  const hoursAgo = (hours: number): number => Math.round(Date.now() / 1000) - hours * 3600;
  const start = (hours: number, index: number): string =>
    `${hoursAgo(hours)}.000000 lan-slave pacemaker-controld[9]:  notice: Result of start operation for web-ip on ${index % 2 === 0 ? 'lan-master' : 'lan-slave'}: OK\n`;
  const apply = (hours: number, outcome: string): string => {
    const began = new Date(hoursAgo(hours) * 1000).toISOString();
    const id = `${began.slice(0, 19).replaceAll(/[-:]/g, '').replace('T', '-')}-abcd`;
    return `${JSON.stringify({ about: { format: 'relais.history/1', id, began, who: 'ada' }, outcome: { outcome } })}\n`;
  };
  const context = survivorWith([
    { asked: journalKey, stdout: [300, 200, 30, 20, 7, 5].map(start).join('') },
    { asked: 'history', stdout: apply(170, 'done') + apply(8, 'done') + apply(2, 'rolled back') },
  ]);
  const [there, back] = ['web moved from lan-master to lan-slave', 'web moved from lan-slave to lan-master'];
  expect((await readPast(recordedConfig(), context)).marks.map(({ title }) => title)).toEqual([
    ...[back, there, 'apply by ada', back, there, 'apply by ada: rolled back'],
  ]);
});
