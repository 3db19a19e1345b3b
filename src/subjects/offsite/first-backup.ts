/** The first apply with a store ends with a backup that was restored once. */

import { setTimeout as pause } from 'node:timers/promises';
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
  const { config, hosts } = applied;
  if (config.backups === undefined || hosts.length < config.nodes.length) return undefined;
  const states = await askStates(applied);
  if (states.some((state) => state === undefined || state.test !== undefined)) return undefined;
  return { title: 'make the first backup, and restore it as a test', run: () => test(applied) };
};

const askStates = ({ hosts, signal }: AppliedCluster) =>
  Promise.all(hosts.map(async (host) => offsiteSeen.read(await host.run(offsiteSeen.ask, { signal }))));

/** The nodes decide every 8 seconds who sends, and none does before the address runs. */
const awaitSender = async (applied: AppliedCluster): Promise<Host | undefined> => {
  for (let turn = 0; turn < 60; turn += 1) {
    const sender = applied.hosts[(await askStates(applied)).findIndex((state) => state?.role === 'sends')];
    if (sender !== undefined) return sender;
    await pause(1000, undefined, { signal: applied.signal });
  }
  return undefined;
};

const test = async (applied: AppliedCluster): Promise<string | Diagnostic> => {
  const { config, signal } = applied;
  const { backups } = config;
  const host = await awaitSender(applied);
  if (host === undefined) return notTested(applied, undefined, 'No node has begun to send. See why: relais status');
  const { exitCode, stdout, stderr } = await host.run(testNow, { signal });
  const result = exitCode === 0 ? restoreTestSchema.parse(JSON.parse(stdout)) : undefined;
  if (result !== undefined && result.why === undefined && !result.missing)
    return `The first backup is in ${backups?.store.name}, and was restored as a test: ${resultText(result)}.`;
  const why =
    result === undefined
      ? stderr.trim().slice(-500)
      : (result.why ?? `Rows are missing in ${result.tables?.join(', ')}.`);
  return notTested(applied, host.name, why);
};

const notTested = ({ config }: AppliedCluster, host: string | undefined, why: string): Diagnostic =>
  fault('apply/no-backup-yet', {
    ...{ host, place: config.backups?.place },
    message: `The apply is done, but there is no tested backup yet: ${visible(why)}`,
    remedy: 'Correct that, then run: relais backup test',
  });
