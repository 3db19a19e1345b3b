import { expect, it } from 'vitest';
import type { CliContext } from './cli-context.ts';
import { isConfirmed } from './confirm.ts';

it.each([
  ['--yes confirms', { yes: true }, true, []],
  ['--dry-run changes nothing, and succeeds', { dryRun: true }, false, []],
  ['--dry-run wins over --yes', { dryRun: true, yes: true }, false, []],
] as const)('%s', async (_, flags, expected, exitCodes) => {
  const codes: number[] = [];
  const context = { interactive: false, err: () => {}, exit: (code: number) => codes.push(code) };
  const answer = await isConfirmed('Restore?', 'files/not-confirmed', flags, context as unknown as CliContext);
  expect([answer, codes]).toEqual([expected, exitCodes]);
});
