import { beforeEach, expect, test } from 'vitest';
import { skipWaits } from '../../../test/support/skip-waits.ts';
import { type Diagnostic, warning } from '../../diagnostic/diagnostic.ts';
import { untilCaughtUp } from './catch-up.ts';
import type { WorkContext } from './work-step.ts';

beforeEach(skipWaits);

const finding = (code: string, host = 'web2'): Diagnostic => warning(code, { host, message: code, remedy: 'Wait.' });
const [rows, files] = [finding('status/database-copying'), finding('status/copy-incomplete')];

/** The last answer is repeated. */
const countLooks = async (answers: readonly Diagnostic[][], before: readonly Diagnostic[] = []): Promise<number> => {
  let looks = 0;
  const on = { before: { findings: before }, report: (_) => {} } as WorkContext;
  await untilCaughtUp('web2', on, new AbortController(), async () => ({
    findings: answers[Math.min(looks++, answers.length - 1)] ?? [],
  }));
  return looks;
};

test('waits until the node has its rows and its files', async () => {
  expect(await countLooks([[rows, files], [files], [rows], []])).toBe(4);
});

test('does not wait for another node, another warning, or what was missing before', async () => {
  expect(await countLooks([[finding(rows.code, 'web1'), finding('status/clock'), files]], [files])).toBe(1);
});

test('stops waiting for a copy that takes hours', async () => {
  expect(await countLooks([[rows]])).toBeLessThan(210);
});
