/** Steps of a restore, with their progress. The first one that fails ends the command. */

import type { Command } from '../../command/command.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import type { Host } from '../../hosts/host.ts';
import { printableLine } from '../../hosts/printable.ts';
import { runCommands, runStepOn } from '../../hosts/run-commands.ts';
import type { Report } from '../../progress/progress.ts';

export interface Watched {
  readonly report: Report;
  readonly signal: AbortSignal;
}

interface StepOptions {
  /** `hidden`: it prints secrets. */
  readonly lines?: 'shown' | 'hidden';
  /** Makes a better fault from what the command printed. */
  readonly explain?: (output: string) => Diagnostic | undefined;
}

/** @returns what the last command printed. @throws StepFailed */
export const runStep = (
  host: Host,
  title: string,
  commands: readonly Command[],
  { report, signal, lines = 'shown', explain }: Watched & StepOptions,
): Promise<string> =>
  runStepOn(host, report, title, (line) => {
    const onLine = (text: string): void => void (lines === 'shown' && !/^[{[]/.test(text) && line(text));
    return runCommands(host, commands, { signal, onLine }, ({ stderr }) => {
      const detail = stderr
        .trim()
        .split('\n')
        .slice(-6)
        .map((text) => printableLine(text, 600))
        .join('\n');
      return explain?.(detail) ?? stepFailed(host.name, title, detail);
    });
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
