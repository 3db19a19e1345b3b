/** Steps that create a secret on one node, and copy it to the others. */

import { posix } from 'node:path';
import { type CommandResult, script } from '../../command/command.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { authkeyPath, nextKeyPath } from '../../facts/corosync.ts';
import type { AuthkeyAction, ShareAction, Step } from '../../plan/step.ts';
import { remedyFor } from './run-commands.ts';
import { hostOf, type StepContext, stepFailed } from './step-context.ts';

/** Creates the key under another name first, so that an incomplete key is never used. corosync-keygen(8): 2048 bits. */
const make = `set -e
umask 077
new="$1.relais-new"
rm -f "$new"
corosync-keygen -l -s 2048 -k "$new" >/dev/null
chmod 0400 "$new"
chown root:root "$new"
sync "$new"
mv -f "$new" "$1"
sync "\${1%/*}"`;

/** Creates the cluster's key on one node and copies it to the others. It is never written to the controller's disk. */
export const handAuthkey = async (
  step: Step,
  action: AuthkeyAction,
  context: StepContext,
): Promise<Diagnostic | undefined> => {
  const host = hostOf(step, context);
  const place = action.to === 'next' ? nextKeyPath : authkeyPath;
  if (action.from === 'new') {
    const answer = await host.run(script(make, place), { signal: context.signal });
    return answer.exitCode === 0
      ? undefined
      : stepFailed(step, answer, 'Correct the error of corosync-keygen, then run relais apply again.');
  }
  const source = context.hosts.get(action.from.node);
  const key = await source?.read(place);
  if (key === undefined) {
    return fault('apply/no-authkey', {
      message: `${step.node} did not get the cluster's key, because ${action.from.node} has no ${place}.`,
      remedy: 'Run relais apply again. It checks again which node has the key.',
      host: step.node,
    });
  }
  await host.write(place, key, { mode: 0o400, owner: 'root:root' });
  return undefined;
};

/** Only root may open the folder $1. But programs of other users have their settings in /etc/relais, too. */
const secretFolder = `case $1 in /etc/relais/*) install -d -m 755 /etc/relais ;; esac
umask 077; mkdir -p -- "$1"`;

export const share = async (step: Step, action: ShareAction, context: StepContext): Promise<Diagnostic | undefined> => {
  const host = hostOf(step, context);
  if (action.make !== undefined) {
    await host.run(script(secretFolder, action.folder), { signal: context.signal });
    const answer = await host.run(action.make, { signal: context.signal });
    if (answer.exitCode !== 0) return stepFailed(step, answer, remedyFor(step, answer));
  }
  for (const name of action.files) {
    const path = `${action.folder}/${name}`;
    const content = await host.read(path);
    if (content === undefined || content.length === 0)
      return stepFailed(step, noFile(path), 'Run relais apply again. It checks again which node has the file.');
    for (const node of action.to) {
      const other = context.hosts.get(node);
      await other?.run(script(secretFolder, posix.dirname(path)));
      await other?.write(path, content, { mode: 0o400, owner: 'root:root' });
    }
  }
  return undefined;
};

const noFile = (path: string): CommandResult => ({
  exitCode: 1,
  stdout: '',
  stderr: `${path} is missing or empty`,
  elapsedMs: 0,
});
