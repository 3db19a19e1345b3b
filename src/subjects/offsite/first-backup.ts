/** The first apply with a store ends with a backup that was restored once. */

import { restoreTestSchema } from '../../contracts/offsite.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { Host } from '../../hosts/host.ts';
import type { AppliedCluster, Trial } from '../subject.ts';
import { testNow } from './offsite-commands.ts';
import { offsiteSeen } from './offsite-fact.ts';
import { resultText } from './offsite-status.ts';

/** A new store begins with an empty state. An apply that was interrupted leaves the test to the next one. */
export const firstBackup = async (applied: AppliedCluster): Promise<Trial | undefined> => {
  const { config, hosts, signal } = applied;
  if (config.backups === undefined || hosts.length < config.nodes.length) return undefined;
  const states = await Promise.all(
    hosts.map(async (host) => offsiteSeen.read(await host.run(offsiteSeen.ask, { signal }))),
  );
  const sender =
    hosts[
      Math.max(
        0,
        states.findIndex((state) => state?.role === 'sends'),
      )
    ];
  if (sender === undefined || states.some((state) => state === undefined || state.test !== undefined)) return undefined;
  return { title: 'make the first backup, and restore it as a test', run: () => test(sender, applied) };
};

const test = async (host: Host, { config: { backups }, signal }: AppliedCluster): Promise<string | Diagnostic> => {
  const { exitCode, stdout, stderr } = await host.run(testNow, { signal });
  const result = exitCode === 0 ? restoreTestSchema.parse(JSON.parse(stdout)) : undefined;
  if (result !== undefined && result.why === undefined && !result.missing)
    return `The first backup is in ${backups?.store.name}, and was restored as a test: ${resultText(result)}.`;
  const why =
    result === undefined
      ? stderr.trim().slice(-500)
      : (result.why ?? `Rows are missing in ${result.tables?.join(', ')}.`);
  return fault('apply/no-backup-yet', {
    ...{ host: host.name, place: backups?.place },
    message: `The apply is done, but there is no tested backup yet: ${visible(why)}`,
    remedy: 'Correct that, then run: relais backup test',
  });
};
