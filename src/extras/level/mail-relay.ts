/** Gives a member the mail relay of another node. The rest of its main.cf is its own: name, interfaces and domains. */
import { command, script, withStdin } from '../../command/command.ts';
import type { Host } from '../../hosts/host.ts';
import { StepFailed } from '../../progress/run-step.ts';
import { type Steps, stepFailed } from '../twin/steps.ts';

/** src/node/relais/setup/marks.py compares these. */
const compared = ['relayhost', 'smtp_sasl_auth_enable', 'smtp_sasl_password_maps'];

const ofRelay =
  /^(relayhost|smtp_(sasl_\w+|use_tls|tls_(security_level|wrappermode|policy_maps|CAfile)|generic_maps|sender_dependent_authentication)|sender_(canonical|dependent_relayhost)_maps) =/;

const setAll = `command -v postconf >/dev/null || exit 0
postconf -X ${compared.join(' ')} && xargs -r -d '\\n' postconf -e || exit
! postfix status 2>/dev/null || postfix reload`;

/** @throws StepFailed */
export const bringRelay = async (source: Host, target: Steps, signal: AbortSignal): Promise<void> => {
  // A line may have a password, so none is shown as progress.
  const { exitCode, stdout, stderr } = await source.run(command('postconf', '-n'), { signal });
  if (exitCode !== 0) throw new StepFailed(stepFailed(source.name, 'read the settings of Postfix', stderr));
  const lines = stdout.split('\n').filter((line) => ofRelay.test(line));
  await target.run('set the mail relay', withStdin(script(setAll), lines.join('\n')));
};
