/** Runs `relais backup test` and `relais backup key`. */
import { backedUpIn } from '../actions/backed-up.ts';
import { withPasswords } from '../actions/fencing-passwords.ts';
import { noStore, testRestore } from '../actions/offsite.ts';
import { keepPassword, makePasswordFile } from '../actions/offsite-password.ts';
import { hostFault, openHosts } from '../actions/open-hosts.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { visible } from '../diagnostic/text-width.ts';
import { resultText } from '../subjects/offsite/offsite-status.ts';
import { storeKey } from '../subjects/offsite/store-key.ts';
import type { CliContext } from './cli-context.ts';
import { loadConfig } from './load-config.ts';
import { printDiagnostics } from './print-diagnostics.ts';
import { type BackupFlags, loadBackedUp, printJson } from './run-backup.ts';

const stop = (diagnostics: readonly Diagnostic[], cliContext: CliContext): void => {
  printDiagnostics(diagnostics, cliContext);
  cliContext.exit(1);
};

export const runBackupTest = async (file: string, flags: BackupFlags, cliContext: CliContext): Promise<void> => {
  const config = await loadBackedUp(file, flags, cliContext);
  if (config === undefined) return;
  if (config.store === undefined) return stop([noStore(config, 'The test')], cliContext);
  await using open = await openHosts(config, cliContext);
  cliContext.err(`Restoring from ${config.store}, next to what is in use …\n`);
  const { found, diagnostics } = await testRestore(open.hosts, cliContext);
  if (found === undefined)
    return stop([...open.failures.map((error) => hostFault(error, config.nodes)), ...diagnostics], cliContext);
  if (flags.output === 'json')
    cliContext.out(printJson({ test: { ...found, at: new Date(found.at * 1000).toISOString() } }));
  else if (found.why === undefined) cliContext.out(`Restored on ${found.node}: ${resultText(found)}.\n`);
  const why = found.why ?? ((found.missing ?? 0) > 0 ? `Rows are missing in ${found.tables?.join(', ')}.` : undefined);
  if (why === undefined) return;
  const remedy = 'Correct that, or make a new backup: relais backup now. Then run the test again.';
  stop(
    [fault('backup/test-failed', { host: found.node, message: `The test failed: ${visible(why)}`, remedy })],
    cliContext,
  );
};

export const runBackupKey = async (file: string, cliContext: CliContext): Promise<void> => {
  const config = await loadConfig(file, cliContext);
  if (config === undefined) return;
  const { backups } = await withPasswords(config, cliContext);
  if (backups === undefined) return stop([noStore(backedUpIn(config), 'A key')], cliContext);
  const { password: wanted, store, place } = backups;
  const password = wanted.kind === 'file' ? await makePasswordFile(wanted.path) : wanted;
  if (password?.kind !== 'secret') {
    const message = 'The key follows from the password of the backups, which is unknown here.';
    const remedy = wanted.kind === 'env' ? `Type: export ${wanted.name}=…` : 'Write it into its file.';
    return stop([fault('backups/no-password', { place, message, remedy })], cliContext);
  }
  if (wanted.kind === 'file') printDiagnostics([keepPassword(wanted.path, store.name)], cliContext);
  cliContext.out(`restrict ${storeKey(password, store).publicKey}\n`);
};
