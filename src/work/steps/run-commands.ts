/** The step that runs commands, and the remedies for its failures. */

import type { CommandResult } from '../../command/command.ts';
import { type Diagnostic, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { installLog } from '../../facts/packages.ts';
import type { RunAction, Step } from '../../plan/step.ts';
import { hostOf, refusedBeforehand, type StepContext, stepFailed } from './step-context.ts';

export const remedyFor = (step: Step, { exitCode, stdout, stderr }: CommandResult): string => {
  const output = `${stdout}\n${stderr}`;
  if (step.wave === 'packages' && exitCode === 124) {
    return `The installation is slow, and continues on ${step.node}. Run relais apply again: it waits for the end. To watch it there: tail -f ${installLog}`;
  }
  if (/Could not get lock|lock-frontend/i.test(output)) {
    return 'Another program is installing packages there (see its name above). Wait until it has finished, then run relais apply again.';
  }
  if (/dpkg --configure -a/.test(output)) {
    return `Run "dpkg --configure -a" on ${step.node}, then relais apply again.`;
  }
  if (step.wave === 'packages') {
    return `Correct the error of apt above, then run relais apply again. More details, on ${step.node}: cat ${installLog}`;
  }
  return `Correct the error above, then run relais apply again. ${continuesFromHere}`;
};

/** Not true after a rollback: see transaction.ts. */
export const continuesFromHere = 'It continues from here.';

/** Runs commands in order. The first one that fails ends the step. */
export const runCommands = async (
  step: Step,
  action: RunAction,
  context: StepContext,
): Promise<Diagnostic | undefined> => {
  const host = hostOf(step, context);
  for (const command of action.commands) {
    const answer = await host.run(command, { signal: context.signal, onLine: context.onLine });
    if (answer.exitCode !== 0) {
      if (step.wave === 'stage') return refusedBeforehand(step, answer, context.config);
      if (step.wave === 'fetch') {
        context.onNotice(notFetched(step, answer));
        return undefined;
      }
      return stepFailed(step, answer, remedyFor(step, answer));
    }
  }
  return undefined;
};

/** Only a warning, because the sites work with their old certificate or a self-signed one. */
const notFetched = ({ node, origin }: Step, { stderr }: CommandResult): Diagnostic =>
  warning('apply/no-certificate-yet', {
    message: `${node} got no certificate: ${visible(stderr.trim().replace(/^relais: /, '')).slice(0, 500) || 'no reason was given'}.`,
    remedy: `This is normal until the sites' DNS records point to the cluster. If they do, check that TCP port 80 is open from the internet. ${node} tries again every hour. To try now, type on ${node}: systemctl start relais-certificates`,
    host: node,
    place: origin,
  });
