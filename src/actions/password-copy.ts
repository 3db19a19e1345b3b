/** Compares the admin's copy of the password of the backups with the nodes' own, and notes on this machine that there is one. */
import { createHash } from 'node:crypto';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { command } from '../command/command.ts';
import { fileWord } from '../command/quote.ts';
import type { Secret } from '../command/secret.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import type { Host } from '../hosts/host.ts';
import type { Plan } from '../plan/plan.ts';
import { passwordOnNode, passwordText } from '../subjects/offsite/node-files.ts';
import type { ActionEnvironment } from './action-context.ts';
import { folderOf, nameOf } from './drill-records.ts';

type Env = ActionEnvironment['env'];

/** It has only the name of the store, whose password never changes. */
const noteOf = ({ cluster }: ClusterConfig, env: Env): string =>
  join(folderOf(env), '../password-copies', nameOf(cluster));

export const hasPasswordCopy = async (config: ClusterConfig, env: Env): Promise<boolean> =>
  (await readFile(noteOf(config, env), 'utf8').catch(() => '')) === `${config.backups?.store.name}\n`;

/** For the end of an apply that copies the password to a node. The warning about a new one is hundreds of steps earlier. */
export const passwordReminder = ({ file, steps }: Pick<Plan, 'file' | 'steps'>): string =>
  steps.some(({ action }) => action.kind === 'write' && action.path === passwordOnNode)
    ? `Nobody can restore the backups without their password. Keep it in another place, and try that copy: relais backup check-password${fileWord(file)}\n`
    : '';

/** The copy does not leave this machine. @returns `unknown` if no node has a password. @throws HostError */
export const checkPasswordCopy = async (
  copy: Secret,
  config: ClusterConfig,
  hosts: ReadonlyMap<string, Host>,
  env: Env,
): Promise<'same' | 'differs' | 'unknown'> => {
  const answers = await Promise.all([...hosts.values()].map((host) => host.run(command('sha256sum', passwordOnNode))));
  const digests = answers.filter(({ exitCode }) => exitCode === 0).map(({ stdout }) => stdout.split(' ')[0]);
  if (digests.length === 0) return 'unknown';
  const digest = createHash('sha256').update(passwordText(copy).reveal()).digest('hex');
  if (digests.some((each) => each !== digest)) return 'differs';
  await mkdir(dirname(noteOf(config, env)), { recursive: true });
  await writeFile(noteOf(config, env), `${config.backups?.store.name}\n`);
  return 'same';
};
