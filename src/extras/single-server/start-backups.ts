/** Lets a server that is in no cluster send backups to a store. */

import { script, withTimeout } from '../../command/command.ts';
import { installPackage } from '../../command/node-package.ts';
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import type { Host } from '../../hosts/host.ts';
import { installScript, installTimeoutMs } from '../../plan/elements/packages.ts';
import { type Progress, type Report, stream } from '../../progress/progress.ts';
import { untilFailure } from '../../progress/run-step.ts';
import { startCommands } from '../../subjects/offsite/single-server/sender.ts';
import { stepsOn } from '../twin/steps.ts';
import type { BackupsPlan } from './plan-backups.ts';

export const startBackups = (
  host: Host,
  plan: BackupsPlan,
  signal: AbortSignal,
): AsyncGenerator<Progress, readonly Diagnostic[], void> =>
  stream((report) => runStart(host, plan, { report, signal }));

/** Each step can be repeated. */
export const runStart = (
  host: Host,
  { engines, packages, files }: BackupsPlan,
  { report, signal }: { readonly report: Report; readonly signal: AbortSignal },
): Promise<readonly Diagnostic[]> =>
  untilFailure(async () => {
    const { step, run } = stepsOn(host, report, signal);
    if (packages.length > 0)
      await run(`install ${packages.join(', ')}`, withTimeout(script(installScript, ...packages), installTimeoutMs));
    await run('install the modules of relais', installPackage());
    await step('write the programs that make and send backups', async () => {
      for (const { path, content, mode } of files)
        if (typeof content === 'string' || content.kind === 'secret')
          await host.write(path, content, { mode, owner: 'root:root' });
    });
    for (const { title, command, ...options } of await startCommands(host, engines)) await run(title, command, options);
    return [];
  }).then((faults) => faults.map((each) => (each.code === 'twin/step-failed' ? { ...each, ...ofBackups } : each)));

const ofBackups = {
  code: 'backup/step-failed',
  remedy: 'Correct the cause, and run the same command again: it continues.',
};
