/** Runs `relais backup start` and `relais backup stop`, for a server that is in no cluster. */

import { readFile } from 'node:fs/promises';
import { keepPassword, makePasswordFile } from '../actions/offsite-password.ts';
import { hostFault, openHosts } from '../actions/open-hosts.ts';
import { type Secret, secret } from '../command/secret.ts';
import { type Diagnostic, fault, isFault } from '../diagnostic/diagnostic.ts';
import { isNode, nodeAt } from '../extras/single-server/open-server.ts';
import { type BackupsPlan, planBackups } from '../extras/single-server/plan-backups.ts';
import { startBackups } from '../extras/single-server/start-backups.ts';
import { sizeText } from '../extras/twin/describe-server.ts';
import { askServer } from '../extras/twin/look-at-server.ts';
import { findOrigin } from '../extras/twin/own-files.ts';
import { originRecord } from '../facts/setup/origin.ts';
import type { Host } from '../hosts/host.ts';
import { printableLine } from '../hosts/printable.ts';
import { untilFailure } from '../progress/run-step.ts';
import { readFlags, readOptions, type StartFlags, withKey } from '../subjects/offsite/single-server/options.ts';
import { type BackupOptions, stopBackups } from '../subjects/offsite/single-server/sender.ts';
import { readSettings } from '../subjects/offsite/single-server/settings.ts';
import type { Store } from '../subjects/offsite/store-address.ts';
import { askYes } from './ask-yes.ts';
import type { CliContext } from './cli-context.ts';
import { actionContext } from './prepare-plan.ts';
import { printDiagnostics } from './print-diagnostics.ts';

export const runBackupStart = async (destination: string, flags: StartFlags, cliContext: CliContext): Promise<void> => {
  const store = readFlags(flags);
  if ('code' in store) return stop([store], cliContext, 2);
  await onServer(destination, cliContext, async (host) => {
    const options = await readOptions(store, flags, host, {
      ...cliContext,
      readPassword: (file, held) => readPassword(file, held, store, cliContext),
    });
    if ('code' in options) return stop([options], cliContext);
    const server = await askServer(host, cliContext.signal);
    const plan = planBackups(server, options);
    const before = await readSettings(host);
    const isLost = (engine: string | undefined): boolean =>
      engine !== undefined && !plan.engines.some(({ name }) => name === engine);
    if (isLost(before?.engine) || isLost(before?.secondEngine)) return stop([losesDatabase(destination)], cliContext);
    printDiagnostics(plan.warnings, cliContext);
    cliContext.err(planText(host.name, plan, options));
    if (!(await isWanted('Begin?', flags, cliContext))) return;
    const origin = await untilFailure(() => findOrigin({ host, server }, [], cliContext.signal));
    if (typeof origin !== 'string') return stop(origin, cliContext);
    await host.write(originRecord, origin, { mode: 0o600, owner: 'root:root' });
    const faults = await actionContext(cliContext, 'auto').follow(startBackups(host, plan, cliContext.signal));
    if (faults.some(isFault))
      return stop(
        faults.map((each) => withKey(each, options)),
        cliContext,
      );
    cliContext.err(`${store.name} has everything, and gets each change within 20 seconds${plan.hasDocker ? ', or some minutes for a database in Docker' : ''}.
  relais backup list --server ${destination}       the moments that can be restored
  relais restore --from ${store.name} root@NEW     after the loss of the server
  relais twin ${destination} root@SECOND           a second machine that takes over
`);
  });
};

export const runBackupStop = (destination: string, flags: Pick<StartFlags, 'yes'>, cliContext: CliContext) =>
  onServer(destination, cliContext, async (host) => {
    if (!(await isWanted(`End the backups of ${host.name}? The store keeps what it has.`, flags, cliContext))) return;
    const { exitCode, stderr } = await host.run(stopBackups, { whenLost: 'finish' });
    const failure = { message: `The backups were not ended: ${printableLine(stderr)}`, remedy: 'Run it again.' };
    if (exitCode !== 0) return stop([fault('backup/not-ended', failure)], cliContext);
    cliContext.err(`${host.name} makes no backups any more. A MariaDB there writes its log until its next restart.\n`);
  });

const stop = (diagnostics: readonly Diagnostic[], cliContext: CliContext, code = 1): void => {
  printDiagnostics(diagnostics, cliContext);
  cliContext.exit(code);
};

const onServer = async (
  destination: string,
  cliContext: CliContext,
  work: (host: Host) => Promise<void>,
): Promise<void> => {
  const nodes = [await nodeAt(destination, cliContext)];
  await using open = await openHosts({ nodes }, cliContext);
  const [host] = open.hosts.values();
  if (host === undefined)
    return stop(
      open.failures.map((error) => hostFault(error, nodes)),
      cliContext,
    );
  if ((await host.read('/var/lib/relais/applied.json')) !== undefined) return stop([isNode(destination)], cliContext);
  await work(host);
};

const isWanted = async (
  question: string,
  { yes }: Pick<StartFlags, 'yes'>,
  cliContext: CliContext,
): Promise<boolean> => {
  if (yes === true || (cliContext.interactive && (await askYes(question, cliContext)))) return true;
  cliContext.err(
    `The server was not changed.${cliContext.interactive ? '' : ' To do it without a question, add --yes.'}\n`,
  );
  cliContext.exit(cliContext.signal.aborted ? 130 : cliContext.interactive ? 1 : 2);
  return false;
};

/** @param held the one that the server has for this store, or '' */
const readPassword = async (
  file: string,
  held: string,
  store: Store,
  cliContext: CliContext,
): Promise<Secret | undefined> => {
  const text = (await readFile(file, 'utf8').catch(() => '')).trim();
  if (text !== '' && (held === '' || held === text)) return secret(text);
  const made = held === '' ? await makePasswordFile(file) : undefined;
  if (made !== undefined) printDiagnostics([keepPassword(file, store.name)], cliContext);
  return made;
};

const losesDatabase = (destination: string): Diagnostic =>
  fault('backup/database-gone', {
    message: 'The backups have a database, which does not answer now, or is empty. Nothing was changed.',
    remedy: `Start it, and run the same command again. If it is gone for good, first type: relais backup stop ${destination}`,
  });

const planText = (
  name: string,
  { engines, folders, bytes, hasDocker }: BackupsPlan,
  { store, keepDays }: BackupOptions,
): string =>
  `${name} sends to ${store.name}, which keeps its backups for ${keepDays} days:
  ${printableLine([...folders.map((each) => each.path), '/etc'].join(', '), 2000)} (${sizeText(bytes)})
${engines.map((engine) => `  ${engine.title} with its log${engine.name === 'mariadb' ? '. It restarts once for that, and its writes get slower: docs/backups.md' : ''}\n`).join('')}${hasDocker ? ofDocker : ''}`;

const ofDocker =
  "  Docker's images, volumes and databases. A database is paused for a moment, at most once a minute: docs/backups.md\n";
