/** Runs the commands of a step on a host, and turns their failures into StepFailed. */
import type { Command, CommandResult } from '../command/command.ts';
import type { Diagnostic } from '../diagnostic/diagnostic.ts';
import type { Report } from '../progress/progress.ts';
import { type OnLine, runStep, StepFailed } from '../progress/run-step.ts';
import { type Host, HostError, type RunOptions } from './host.ts';
import { hostDiagnostic } from './host-diagnostic.ts';

/** Stops at the first command that fails. @returns what the last one printed. @throws StepFailed, HostError */
export const runCommands = async (
  host: Host,
  commands: readonly Command[],
  options: RunOptions,
  explain: (failed: CommandResult) => Diagnostic,
): Promise<string> => {
  let printed = '';
  for (const each of commands) {
    const result = await host.run(each, options);
    if (result.exitCode !== 0) throw new StepFailed(explain(result));
    printed = result.stdout;
  }
  return printed;
};

/** A step that fails when its host is lost, too. @throws StepFailed */
export const runStepOn = <T>(
  host: Host,
  report: Report,
  title: string,
  work: (onLine: OnLine) => Promise<T>,
): Promise<T> =>
  runStep(report, { id: `${host.name}/${title}`, host: host.name, title }, (onLine) =>
    work(onLine).catch((error: unknown) => {
      if (!(error instanceof HostError)) throw error;
      throw new StepFailed(hostDiagnostic(error, { place: undefined, target: undefined }));
    }),
  );
