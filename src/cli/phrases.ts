/** Sentences that several verbs print. */
import type { ApplyResult } from '../work/apply.ts';
import type { CliContext } from './cli-context.ts';

/**
 * "3 of 9 steps were done, and all of them were undone.", for an apply or a rollback that did not finish.
 * @param goesOn how to continue, printed when some changes stay.
 */
export const tellUndone = (result: ApplyResult, goesOn: string): string => {
  const told = tellSteps(result, goesOn);
  if (!result.diagnostics.some(({ code }) => /^migrate\/(done|failed|unknown-end|still-runs)$/.test(code))) return told;
  return `${told === unchanged ? 'nothing was deployed.' : told} What a migration has changed stays: see above.`;
};

const unchanged = 'nothing was changed.';

const tellSteps = ({ outcome, steps, diagnostics }: ApplyResult, goesOn: string): string => {
  const done = steps.filter((step) => step.outcome === 'done');
  const isTold = (...codes: readonly string[]): boolean => diagnostics.some(({ code }) => codes.includes(code));
  const counted = `${done.length} of ${steps.length} steps were done`;
  if (outcome === 'rolled back') {
    return isTold('apply/not-all-back', 'apply/not-heard-of', 'apply/not-as-before')
      ? `${counted}, and not all of them could be undone: see above.`
      : `${counted}, and all of them were undone.`;
  }
  if (done.every(({ wave }) => wave === 'stage')) return unchanged;
  if (isTold('apply/files-back')) return `${counted}, and the files that they changed were restored.`;
  const left = `${counted}, ${steps.filter((step) => step.outcome === 'not reached').length} not started.`;
  const restored = diagnostics.find(({ code }) => code === 'apply/version-back')?.host;
  return restored === undefined
    ? `${left} ${goesOn}`
    : `${left} ${restored} has the old version again; the other changes stay.`;
};

/** "40 ms", "1.2 s", "34 s", "2 min 5 s". */
export const elapsed = (elapsedMs: number): string => {
  if (elapsedMs < 100) return `${Math.round(elapsedMs)} ms`;
  if (elapsedMs < 9950) return `${(elapsedMs / 1000).toFixed(1)} s`;
  const seconds = Math.round(elapsedMs / 1000);
  return seconds < 60 ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
};

/** For a Ctrl-C while relais was only reading. */
export const sayInterrupted = (cliContext: CliContext): void => {
  cliContext.err('Interrupted. Nothing was changed.\n');
  cliContext.exit(130);
};
