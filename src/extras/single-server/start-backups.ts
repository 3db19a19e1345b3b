/** Lets a server that is in no cluster send backups to a store, and ends that. */

import { command, script, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import type { Host } from '../../hosts/host.ts';
import { type Progress, type Report, stream } from '../../progress/progress.ts';
import { untilFailure } from '../../progress/run-step.ts';
import { logSettings } from '../../subjects/database/mariadb/configuration.ts';
import { offsiteFolder, offsiteProgram, offsiteUnit, siteFolder, walUnit } from '../../subjects/offsite/node-files.ts';
import { makeSiteId } from '../../subjects/offsite/offsite.ts';
import { sendNow } from '../../subjects/offsite/offsite-commands.ts';
import { installPackages } from '../twin/copy/copy-commands.ts';
import { stepsOn } from '../twin/steps.ts';
import type { BackupsPlan } from './plan-backups.ts';

const minutesMs = 60_000;

/** Triggers and functions have to work as they did without a log. */
const mariadbSettings = `# Made by relais backup start.
[mariadbd]
binlog_format=ROW
log_bin_trust_function_creators=1
${logSettings}`;

const prepareDatabase = programText(import.meta.url, './prepare-database.sh');

export const startBackups = (
  host: Host,
  plan: BackupsPlan,
  signal: AbortSignal,
): AsyncGenerator<Progress, readonly Diagnostic[], void> =>
  stream((report) => runStart(host, plan, { report, signal }));

/** Each step can be repeated. The database is touched only after the store has accepted the server. */
export const runStart = (
  host: Host,
  { engine, packages, files }: BackupsPlan,
  { report, signal }: { readonly report: Report; readonly signal: AbortSignal },
): Promise<readonly Diagnostic[]> =>
  untilFailure(async () => {
    const { step, run } = stepsOn(host, report, signal);
    const origin = { file: '', line: 1, column: 1 };
    for (const install of installPackages(host.name, packages, origin))
      await run(`install ${packages.join(', ')}`, install);
    await step('write the programs that make and send backups', async () => {
      for (const { path, content, mode } of files)
        if (typeof content === 'string' || content.kind === 'secret')
          await host.write(path, content, { mode, owner: 'root:root' });
    });
    if ((await host.read(`${siteFolder}/id`)) === undefined) await run('name this server for the store', makeSiteId);
    await run(
      'check that the store accepts backups',
      withTimeout(command(offsiteProgram, 'connect', 'first'), 20 * minutesMs),
    );
    if (engine !== undefined) {
      const prepare = withTimeout(script(prepareDatabase, engine.name, mariadbSettings), 30 * minutesMs);
      await run(`let ${engine.title} keep its log`, prepare, { whenLost: 'finish' });
    }
    const first = [...(engine ? ['relais-backup.timer'] : []), ...(engine?.name === 'postgresql' ? [walUnit] : [])];
    await run('start the timer', script(enable, ...first));
    await run('send the first backup', sendNow);
    await run('send changes from now on', script(enable, offsiteUnit));
    return [];
  }).then((faults) => faults.map((each) => (each.code === 'twin/step-failed' ? { ...each, ...ofBackups } : each)));

const ofBackups = {
  code: 'backup/step-failed',
  remedy: 'Correct the cause, and run the same command again: it continues.',
};

const enable =
  'systemctl daemon-reload && for unit; do systemctl --quiet enable --now "$unit" || exit; done && sync -f /etc';

export const stopBackups = withTimeout(
  script(programText(import.meta.url, './stop-backups.sh'), offsiteFolder),
  10 * minutesMs,
);
