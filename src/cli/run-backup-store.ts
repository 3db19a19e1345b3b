/** Runs `relais backup test`, `key` and `check-password`. */
import { text } from 'node:stream/consumers';
import { backedUpIn } from '../actions/backed-up.ts';
import { withPasswords } from '../actions/fencing-passwords.ts';
import { noStore, testRestore } from '../actions/offsite.ts';
import { keepPassword, makePasswordFile } from '../actions/offsite-password.ts';
import { hostFault, openHosts } from '../actions/open-hosts.ts';
import { checkPasswordCopy } from '../actions/password-copy.ts';
import { secret } from '../command/secret.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { visible } from '../diagnostic/text-width.ts';
import { resultText } from '../subjects/offsite/offsite-status.ts';
import { storeKey } from '../subjects/offsite/store-key.ts';
import { askSecret } from './ask-yes.ts';
import type { CliContext } from './cli-context.ts';
import { loadConfig } from './load-config.ts';
import { sayInterrupted } from './phrases.ts';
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

export const runCheckPassword = async (file: string, cliContext: CliContext): Promise<void> => {
  const config = await loadConfig(file, cliContext);
  if (config === undefined) return;
  if (config.backups === undefined) return stop([noStore(backedUpIn(config), 'A password')], cliContext);
  const copy = await (cliContext.interactive
    ? askSecret('The password, from your copy', cliContext)
    : text(process.stdin));
  if (copy === undefined) return sayInterrupted(cliContext);
  await using open = await openHosts(config, cliContext);
  const result = await checkPasswordCopy(secret(copy), config, open.hosts, cliContext.env);
  const { store, place } = config.backups;
  if (result === 'same') return cliContext.out(`Your copy opens ${store.name}. Keep the name of the store with it.\n`);
  const words = {
    differs: {
      message: 'Your copy is not the password of the backups, so it could not restore them.',
      remedy: 'Copy it again from the file backup-password, or on a node: cat /etc/relais/offsite/password',
    },
    unknown: { message: 'No node that answers has a password for backups.', remedy: 'Set them up first: relais apply' },
  }[result];
  const unreached = result === 'unknown' ? open.failures.map((error) => hostFault(error, config.nodes)) : [];
  stop([...unreached, fault('backups/copy-not-confirmed', { place, ...words })], cliContext);
};
