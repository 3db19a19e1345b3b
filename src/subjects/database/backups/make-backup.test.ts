import { expect, it, vi } from 'vitest';
import { skipWaits } from '../../../../test/support/skip-waits.ts';
import type { CommandResult } from '../../../command/command.ts';
import { makeBackup } from './make-backup.ts';

const answer = (exitCode: number, stderr: string): CommandResult => ({ exitCode, stdout: '', stderr, elapsedMs: 0 });
const running = answer(1, 'web2 is making a backup.\n');

/** The last answer repeats. */
const withAnswers = async (...answers: readonly CommandResult[]) => {
  skipWaits();
  const [onWait, beganMs, left] = [vi.fn<() => void>(), Date.now(), [...answers]];
  const run = (): Promise<CommandResult> => Promise.resolve((left.length > 1 ? left.shift() : left[0]) ?? running);
  const result = await makeBackup({}, { run }, {}, onWait);
  return { result, told: onWait.mock.calls.length, seconds: (Date.now() - beganMs) / 1000 };
};

it('makes its own backup after the one that runs, and says once that it waits', async () => {
  const made = answer(0, '');
  expect(await withAnswers(running, running, made)).toEqual({ result: made, told: 1, seconds: 6 });
});

it('gives up after ten minutes', async () => {
  expect(await withAnswers(running)).toEqual({ result: running, told: 1, seconds: 600 });
});

it('does not repeat a backup that has failed', async () => {
  const failed = answer(1, 'No space left on device\n');
  expect(await withAnswers(failed, answer(0, ''))).toEqual({ result: failed, told: 0, seconds: 0 });
});
