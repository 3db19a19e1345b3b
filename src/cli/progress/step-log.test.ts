import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { fault } from '../../diagnostic/diagnostic.ts';
import { type Progress, stream } from '../../progress/progress.ts';
import { renderProgress } from './render-progress.ts';
import { withStepLog } from './step-log.ts';

const step = (title: string, elapsedMs: number, id = title): readonly Progress[] => [
  { kind: 'started', id, title },
  { kind: 'line', id, text: `output of ${title}` },
  { kind: 'finished', id, title, outcome: 'done', elapsedMs },
];

const aFolder = (): { state: string; logs: string } => {
  const state = mkdtempSync(path.join(tmpdir(), 'relais-state-'));
  onTestFinished(() => rmSync(state, { recursive: true }));
  return { state, logs: path.join(state, 'relais/logs') };
};

/** @returns the lines of standard error */
const run = async (state: string, events: readonly Progress[]): Promise<readonly string[]> => {
  const printed: string[] = [];
  const [out, err, exit] = [() => {}, (text: string) => void printed.push(text), () => {}];
  const about = { colour: false, interactive: false, cwd: '/', env: { XDG_STATE_HOME: state } };
  await withStepLog('apply', { ...about, out, err, exit, signal: new AbortController().signal }, async (cliContext) => {
    cliContext.err('the plan\n');
    const progress = stream(async (report) => events.forEach(report));
    await renderProgress(progress, cliContext, 'auto');
    cliContext.err('the result\n');
  });
  return printed.join('').trimEnd().split('\n');
};

test('only steps that are slow or fail are shown, and the log that is named has all', async () => {
  const { state, logs } = aFolder();
  const diagnostic = fault('work/apt', { message: 'No room.', remedy: 'Make some.' });
  const quick = Array.from({ length: 400 }, (_, index) => step(`write ${index}`, 900)).flat();
  const failed = { kind: 'failed', id: 'start', title: 'start', elapsedMs: 5, diagnostic } as const;
  const shown = await run(state, [...quick, ...step('install', 70_000), failed]);
  const file = path.join(logs, readdirSync(logs)[0] ?? '');
  expect(shown).toEqual([
    ...['the plan', `Only slow steps are shown. All are in ${file}`],
    ...['install … done (1 min 10 s)', 'start … failed (5 ms): No room.', 'the result'],
  ]);
  expect(readFileSync(file, 'utf8')).toMatch(/^the plan\n.*output of write 399\n.* write 399 … done.*the result\n$/s);
  expect(statSync(file).mode & 0o777).toBe(0o600);
});

test('a run that only looks leaves no log', async () => {
  const { state } = aFolder();
  expect(await run(state, step('ask', 2000, 'look/ask'))).toEqual(['the plan', 'the result']);
  expect(readdirSync(state)).toEqual([]);
});

test('the newest logs stay, and other files', async () => {
  const { state, logs } = aFolder();
  mkdirSync(logs, { recursive: true });
  const older = Array.from({ length: 60 }, (_, index) => `${1910 + index}-01-01T000000Z-1-apply.log`);
  for (const name of ['0-notes.log', ...older]) writeFileSync(path.join(logs, name), '');
  await run(state, step('write', 1));
  expect(readdirSync(logs).toSorted().slice(0, -1)).toEqual(['0-notes.log', ...older.slice(-49)]);
});

test('without a log, every step is shown', async () => {
  const { state } = aFolder();
  writeFileSync(path.join(state, 'relais'), '');
  expect(await run(state, step('write', 1))).toEqual([
    ...['the plan', expect.stringContaining("the log can't be written: ENOTDIR"), 'write … done (1 ms)', 'the result'],
  ]);
});
