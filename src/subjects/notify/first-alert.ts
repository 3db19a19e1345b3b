/** An apply with new recipients ends with a test alert from each node. */
import { command, withTimeout } from '../../command/command.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { AppliedCluster, Trial } from '../subject.ts';
import { notifyProgramFile, notifyTargets } from './program.ts';

export const firstAlert = async (applied: AppliedCluster): Promise<Trial | undefined> =>
  applied.steps.some(({ action }) => action.kind === 'write' && action.path === notifyTargets)
    ? { title: 'send a test alert', run: () => send(applied) }
    : undefined;

const send = async ({ config: { notify }, hosts, signal }: AppliedCluster): Promise<string | Diagnostic> => {
  for (const host of hosts) {
    const say = command(
      'runuser',
      '-u',
      'hacluster',
      '--',
      notifyProgramFile,
      'say',
      `A test from ${host.name}: its alerts arrive here.`,
    );
    const { exitCode, stderr } = await host.run(withTimeout(say, 30_000 * notify.length), { signal });
    if (exitCode !== 0)
      return fault('apply/alerts-fail', {
        ...{ host: host.name, place: notify[0]?.place },
        message: `The apply is done, but its test alert failed: ${visible(stderr.trim().split('\n').at(-1) ?? '')}.`,
        remedy: 'Correct that. To see each error: relais notify --test',
      });
  }
  return 'Each node has sent a test alert. Make sure that they have arrived.';
};
