import { expect, it } from 'vitest';
import { note } from '../diagnostic/diagnostic.ts';
import type { ApplyResult, StepRecord } from '../work/apply.ts';
import { tellUndone } from './phrases.ts';

const step = (wave: string, outcome: StepRecord['outcome']): StepRecord => ({
  ...{ id: wave, node: 'one', wave, title: '', outcome },
  elapsedMs: 1,
});
const told = (outcome: ApplyResult['outcome'], done: string, ...codes: readonly string[]): string => {
  const steps = [step('stage', 'done'), step(done, 'done'), step('files', 'failed'), step('settle', 'not reached')];
  const diagnostics = codes.map((code) => note(code, { message: '', remedy: '', host: 'one' }));
  return tellUndone({ outcome, steps, diagnostics, elapsedMs: 1 }, 'It goes on.');
};

it('the last line of an apply that failed does not contradict what was said above it', () => {
  expect(told('failed', 'stage')).toBe('nothing was changed.');
  expect(told('failed', 'packages')).toBe('2 of 4 steps were done, 1 not started. It goes on.');
  expect(told('failed', 'packages', 'apply/files-back')).toBe(
    '2 of 4 steps were done, and the files that they changed were restored.',
  );
  expect(told('failed', 'packages', 'apply/version-back')).toBe(
    '2 of 4 steps were done, 1 not started. one has the old version again; the other changes stay.',
  );
  expect(told('rolled back', 'packages')).toBe('2 of 4 steps were done, and all of them were undone.');
  expect(told('rolled back', 'packages', 'apply/not-all-back')).toContain('not all of them could be undone');
});

it('does not say that a failed migration has changed nothing', () => {
  const result = { outcome: 'failed', steps: [], diagnostics: [{ code: 'migrate/failed' }] };
  expect(tellUndone(result as never, '')).toBe('nothing was deployed. What a migration has changed stays: see above.');
});
