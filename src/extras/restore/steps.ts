/** Steps of a restore, with their progress. The first one that fails ends the command. */
import type { Command } from '../../command/command.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import type { Host } from '../../hosts/host.ts';
import { printableLine } from '../../hosts/printable.ts';
import type { Report } from '../../progress/progress.ts';
import { StepFailed, stepsOn } from '../twin/steps.ts';

export interface Watched {
  readonly report: Report;
  readonly signal: AbortSignal;
}

interface StepOptions {
  /** `hidden`: it prints secrets. */
  readonly lines?: 'shown' | 'hidden';
  /** Makes a better fault from what the command printed. */
  readonly explain?: (said: string) => Diagnostic | undefined;
}

/** @returns what the last command printed. @throws StepFailed */
export const runStep = (
  host: Host,
  title: string,
  commands: readonly Command[],
  { report, signal, lines = 'shown', explain }: Watched & StepOptions,
): Promise<string> =>
  stepsOn(host, report, signal).step(title, async (line) => {
    const onLine = (text: string): void => void (lines === 'shown' && !/^[{[]/.test(text) && line(text));
    let printed = '';
    for (const each of commands) {
      const { exitCode, stdout, stderr } = await host.run(each, { signal, onLine });
      const said = stderr.trim().split('\n').slice(-6);
      const detail = said.map((text) => printableLine(text, 600)).join('\n');
      if (exitCode !== 0) throw new StepFailed(explain?.(detail) ?? stepFailed(host.name, title, detail));
      printed = stdout;
    }
    return printed;
  });

const stepFailed = (host: string, title: string, detail: string): Diagnostic =>
  fault('restore/step-failed', {
    ...{ host, detail },
    message: `“${title}” failed on ${host}.`,
    remedy: 'Correct the cause, and run the same command again: it continues. The store keeps all backups.',
  });

/** Waits for all, so that nothing runs on after a failure. */
export const together = async <T>(works: readonly Promise<T>[]): Promise<readonly T[]> => {
  await Promise.allSettled(works);
  return await Promise.all(works);
};

/** @returns the result of the work, or the fault that ended it */
export const orFaults = async <T>(work: () => Promise<T>): Promise<T | readonly Diagnostic[]> => {
  try {
    return await work();
  } catch (error) {
    if (error instanceof StepFailed) return [error.diagnostic];
    throw error;
  }
};
