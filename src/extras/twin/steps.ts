/** Steps of `relais twin` on one machine, with their progress. The first one that fails ends the command. */

import type { Command } from '../../command/command.ts';
import { causeIn, causeOf } from '../../diagnostic/cause.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import type { Host, RunOptions } from '../../hosts/host.ts';
import { printableLine } from '../../hosts/printable.ts';
import { runCommands, runStepOn } from '../../hosts/run-commands.ts';
import type { Report } from '../../progress/progress.ts';

export interface Steps {
  readonly step: <T>(title: string, work: (line: (text: string) => void) => Promise<T>) => Promise<T>;
  readonly run: (title: string, command: Command, options?: Pick<RunOptions, 'whenLost'>) => Promise<string>;
}

export const stepsOn = (host: Host, report: Report, signal: AbortSignal): Steps => ({
  step: (title, work) => runStepOn(host, report, title, work),
  run: (title, command, options) =>
    runStepOn(host, report, title, (onLine) =>
      runCommands(host, [command], { signal, onLine, ...options }, (result) =>
        stepFailed(host.name, title, causeOf(result)),
      ),
    ),
});

export const stepFailed = (host: string, title: string, output: string): Diagnostic =>
  fault('twin/step-failed', {
    host,
    message: `“${title}” failed on ${host}.`,
    detail: causeIn(output)
      .split('\n')
      .map((line) => printableLine(line))
      .join('\n'),
    remedy: 'Correct the cause, and run the same command again: it continues. The running server continues as before.',
  });
