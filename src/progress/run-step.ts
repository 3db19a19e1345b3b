/** Runs one step of any command, and reports its start, its lines and its end. */
import type { Diagnostic } from '../diagnostic/diagnostic.ts';
import type { Report } from './progress.ts';

/** An expected failure, with what to do. It ends the work; callers get its diagnostic. */
export class StepFailed extends Error {
  override readonly name: string = 'StepFailed';
  readonly diagnostic: Diagnostic;
  /** `put back`: the work was undone. */
  readonly outcome: 'put back' | 'failed';

  constructor(diagnostic: Diagnostic, outcome: 'put back' | 'failed' = 'failed') {
    super(diagnostic.message);
    this.diagnostic = diagnostic;
    this.outcome = outcome;
  }
}

export interface StepName {
  readonly id: string;
  readonly host?: string;
  readonly title: string;
}

export type OnLine = (text: string) => void;

/** A Diagnostic is a failure. */
type Ending = 'done' | 'unchanged' | 'cut short' | Diagnostic;

/**
 * @param endingOf for work that returns its failure, and does not throw it
 * @param endingOfError for errors other than StepFailed
 * @throws what the work throws
 */
export const runStep = async <T>(
  report: Report,
  name: StepName,
  work: (onLine: OnLine) => Promise<T>,
  endingOf: (result: T) => Ending | undefined = () => 'done',
  endingOfError: (error: unknown) => Ending = () => 'cut short',
): Promise<T> => {
  const { title: _, ...where } = name;
  const began = performance.now();
  const end = (ending: Ending): void => {
    const elapsedMs = performance.now() - began;
    if (typeof ending === 'string') report({ kind: 'finished', ...name, outcome: ending, elapsedMs });
    else report({ kind: 'failed', ...name, diagnostic: ending, elapsedMs });
  };
  report({ kind: 'started', ...name });
  try {
    const result = await work((text) => report({ kind: 'line', ...where, text }));
    end(endingOf(result) ?? 'done');
    return result;
  } catch (error) {
    end(error instanceof StepFailed ? error.diagnostic : endingOfError(error));
    throw error;
  }
};

/** @returns the result of the work, or the fault that ended it */
export const untilFailure = async <T>(work: () => Promise<T>): Promise<T | readonly Diagnostic[]> => {
  try {
    return await work();
  } catch (error) {
    if (error instanceof StepFailed) return [error.diagnostic];
    throw error;
  }
};
