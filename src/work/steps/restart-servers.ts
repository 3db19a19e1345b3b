/**
 * Starts a new version of a program on one node after the other. Visitors use the other nodes until it answers. If it does not answer,
 * the node gets the old version back.
 */

import { type Command, type CommandResult, script, withTimeout } from '../../command/command.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { Host } from '../../hosts/host.ts';
import { restartProgram } from '../../plan/servers/restart-program.ts';
import type { RestartAction, Step } from '../../plan/step.ts';
import type { Report } from '../../progress/progress.ts';
import { type OnLine, runStep } from '../../progress/run-step.ts';
import { restoreUnread } from '../rollback-timer/timer-commands.ts';
import { hostOf, type StepContext } from './step-context.ts';

/** Exit code of restart-servers.sh if it changed nothing. */
const leftAsItIs = 3;

const restart = ({ servers, meanwhile }: RestartAction, way: 'forth' | 'back'): Command =>
  withTimeout(
    script(
      restartProgram,
      ...[meanwhile, way],
      ...servers.flatMap(({ how, unit, ready, resource, expects }) => [how, unit, ready, resource, expects]),
    ),
    // The other node and its standby get ready, the address moves, and the program starts.
    (90 + 110 + 280) * 1000,
  );

export const restartServers = async (
  step: Step,
  action: RestartAction,
  context: StepContext,
): Promise<Diagnostic | undefined> => {
  const { signal, onLine } = context;
  const answer = await hostOf(step, context).run(restart(action, 'forth'), { signal, onLine });
  if (answer.exitCode === 0) return undefined;
  return fault('apply/program-not-started', {
    message: `On ${step.node} ${lastLine(answer) || 'the program could not be started'}. The apply stopped there.`,
    remedy: 'Correct the cause, then run relais apply again.',
    host: step.node,
    place: step.origin,
    ...(answer.stdout.trim() === '' ? {} : { detail: answer.stdout.trimEnd() }),
  });
};

const lastLine = ({ stderr }: CommandResult): string => visible(stderr.trim().split('\n').at(-1) ?? '');

/**
 * Undoes all of this wave's changes on a node after one of its steps failed, and restarts its programs.
 * @param begun the node's steps in this wave, in order. @returns what could not be undone. @throws HostError if the connection is lost
 */
export const restoreVersion = async (
  host: Host,
  history: string,
  begun: readonly Step[],
  report: Report,
): Promise<Diagnostic | undefined> => {
  const about = { id: `${host.name}/version before`, host: host.name, title: 'restore the old version' };
  const commands = [
    restoreUnread(history, ['restart']),
    ...begun.flatMap(({ action }) => (action.kind === 'restart' ? [restart(action, 'back')] : [])),
  ];
  const runAll = async (onLine: OnLine): Promise<Diagnostic | undefined> => {
    let diagnostic: Diagnostic | undefined;
    for (const command of commands) {
      const answer = await host.run(command, { onLine });
      if (answer.exitCode !== 0 && answer.exitCode !== leftAsItIs) diagnostic ??= notAsBefore(host.name, answer);
    }
    return diagnostic;
  };
  return await runStep(report, about, runAll, (failure) => failure);
};

const notAsBefore = (node: string, answer: CommandResult): Diagnostic =>
  fault('apply/version-not-back', {
    message: `${node} has the old version again, but that does not start either: ${lastLine(answer)}.`,
    remedy: `Until this is repaired, ${node} serves no visitors. To check the other nodes: relais status`,
    host: node,
    ...(answer.stdout.trim() === '' ? {} : { detail: answer.stdout.trimEnd() }),
  });
