/** Sends a test notice from every node to all recipients. */
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { command } from '../command/command.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { printableLine } from '../hosts/printable.ts';
import { notifyProgramFile, notifyProgramFor, notifyTargetsText } from '../subjects/notify/program.ts';
import type { ActionEnvironment } from './action-context.ts';
import { hostFault, openHosts } from './open-hosts.ts';

/** @returns lines such as `lan-master: ntfy: sent`. Every node sends, because each may be the last one that works. */
export const sendTestNotice = async (
  config: ClusterConfig,
  context: ActionEnvironment,
): Promise<{ readonly told: readonly string[]; readonly diagnostics: readonly Diagnostic[] }> => {
  if (config.notify.length === 0) {
    const remedy = 'Add a recipient, such as notify: [{ mail: admin@example.org }], then relais apply.';
    return {
      told: [],
      diagnostics: [
        fault('notify/nobody', { place: config.place, message: 'The file has no recipient under notify:.', remedy }),
      ],
    };
  }
  await using open = await openHosts(config, context);
  const answers = await Promise.all(
    [...open.hosts].map(async ([node, host]) => {
      const words = `This is a test from ${node}: relais notify --test`;
      const { exitCode, stdout, stderr } = await host.run(
        command('runuser', '-u', 'hacluster', '--', notifyProgramFile, 'say', words),
      );
      const told = stdout.split('\n').filter((line) => line !== '');
      const place = config.notify[0]?.place;
      const failed =
        exitCode === 0 && stderr.trim() === ''
          ? []
          : [
              fault('notify/not-told', {
                ...{ host: node, place, detail: stderr.trim().slice(0, 500) },
                message: `${node} could not reach every recipient.`,
                remedy:
                  told.length === 0 && exitCode === 127
                    ? 'Apply the file first: relais apply.'
                    : 'Fix the problem shown here, then try again.',
              }),
            ];
      return { told: told.map((line) => `${node}: ${line}`), failed };
    }),
  );
  return {
    told: answers.flatMap(({ told }) => told),
    diagnostics: [
      ...open.failures.map((error) => hostFault(error, config.nodes)),
      ...answers.flatMap(({ failed }) => failed),
    ],
  };
};

/** From this machine, by the program of the nodes. @returns why it failed */
export const sendTest = async (kind: string, target: string): Promise<string | undefined> => {
  const folder = await mkdtemp(path.join(tmpdir(), 'relais-alert-'));
  try {
    const targets = path.join(folder, 'targets');
    await writeFile(targets, notifyTargetsText('relais', [{ kind, target }]));
    await promisify(execFile)('sh', [
      '-c',
      notifyProgramFor(targets),
      'notify',
      'say',
      'A test: alerts of the cluster will arrive here.',
    ]);
    return undefined;
  } catch (error) {
    return printableLine((error as { stderr?: string }).stderr?.split('\n')[0] ?? 'it could not be started.', 200);
  } finally {
    await rm(folder, { recursive: true });
  }
};
