/** Runs `relais backup start` and `relais backup stop`, for a server that is in no cluster. */
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { keepPassword, makePasswordFile } from '../actions/offsite-password.ts';
import { hostFault, openHosts } from '../actions/open-hosts.ts';
import { type Secret, secret } from '../command/secret.ts';
import { type Diagnostic, fault, isFault } from '../diagnostic/diagnostic.ts';
import { isNode, nodeAt, readSettings } from '../extras/single-server/open-server.ts';
import { type BackupsPlan, planBackups, type Wishes } from '../extras/single-server/plan-backups.ts';
import { startBackups, stopBackups } from '../extras/single-server/start-backups.ts';
import { sizeText } from '../extras/twin/describe-server.ts';
import { askServer } from '../extras/twin/look-at-server.ts';
import type { Host } from '../hosts/host.ts';
import { printableLine } from '../hosts/printable.ts';
import { passwordName, usualKeepDays } from '../subjects/offsite/make-offsite.ts';
import { passwordOnNode } from '../subjects/offsite/node-files.ts';
import { whyNotBackedUp } from '../subjects/offsite/offsite-schema.ts';
import { readStore, type Store } from '../subjects/offsite/store-address.ts';
import { storeKey } from '../subjects/offsite/store-key.ts';
import { askYes } from './ask-yes.ts';
import type { CliContext } from './cli-context.ts';
import { actionContext } from './prepare-plan.ts';
import { printDiagnostics } from './print-diagnostics.ts';

export interface StartFlags {
  readonly to: string;
  readonly passwordFile?: string;
  readonly keep?: number;
  readonly also?: readonly string[];
  readonly yes?: true;
}

export const runBackupStart = async (destination: string, flags: StartFlags, cliContext: CliContext): Promise<void> => {
  const store = readFlags(flags);
  if ('code' in store) return stop([store], cliContext, 2);
  await onServer(destination, cliContext, async (host) => {
    const wishes = await readWishes(store, flags, host, cliContext);
    if ('code' in wishes) return stop([wishes], cliContext);
    const plan = planBackups(await askServer(host, cliContext.signal), wishes);
    const before = (await readSettings(host))?.engine;
    if (before !== undefined && plan.engine === undefined) return stop([losesDatabase(destination)], cliContext);
    printDiagnostics(plan.warnings, cliContext);
    cliContext.err(planText(host.name, plan, wishes));
    if (!(await isWanted('Begin?', flags, cliContext))) return;
    const faults = await actionContext(cliContext, 'auto').follow(startBackups(host, plan, cliContext.signal));
    if (faults.some(isFault))
      return stop(
        faults.map((each) => withKey(each, wishes)),
        cliContext,
      );
    cliContext.err(`${store.name} has everything, and gets each change within 20 seconds.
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

const readFlags = ({ to, also = [] }: StartFlags): Store | Diagnostic => {
  const store = readStore(to);
  const odd = also.find((each) => whyNotBackedUp(each) !== undefined);
  if (odd !== undefined) {
    const message = `${printableLine(odd)} ${whyNotBackedUp(odd)}.`;
    return fault('config/bad-backup-also', { message, remedy: 'Name a folder on the server: --also /home/shop' });
  }
  if (typeof store !== 'string' && store.kind !== 'arbiter') return store;
  return fault('config/bad-store', {
    message: `The store ${typeof store === 'string' ? store : 'is an arbiter, which only a cluster has'}.`,
    remedy: 'Write --to sftp://USER@HOST/FOLDER, or --to s3://HOST/BUCKET/FOLDER.',
  });
};

/** Options that are not given again stay as the server has them. */
const readWishes = async (
  store: Store,
  flags: StartFlags,
  host: Host,
  cliContext: CliContext,
): Promise<Wishes | Diagnostic> => {
  const { AWS_ACCESS_KEY_ID: id, AWS_SECRET_ACCESS_KEY: key, AWS_DEFAULT_REGION: region } = cliContext.env;
  const s3 = store.kind === 's3' && id && key ? { id: secret(id), key: secret(key), region } : undefined;
  if (store.kind === 's3' && s3 === undefined) {
    const remedy = 'Type: export AWS_ACCESS_KEY_ID=… AWS_SECRET_ACCESS_KEY=…';
    return fault('backups/no-key', { message: 'The key for S3 is unknown.', remedy });
  }
  const before = await readSettings(host);
  const held = before?.store === store.name ? new TextDecoder().decode(await host.read(passwordOnNode)).trim() : '';
  const file = path.resolve(cliContext.cwd, flags.passwordFile ?? passwordName);
  const password = await readPassword(file, held, store, cliContext);
  if ('code' in password) return password;
  return {
    ...{ store, password, ...(s3 && { s3 }) },
    keepDays: flags.keep ?? before?.keepDays ?? usualKeepDays,
    also: flags.also ?? before?.folders.flatMap((each) => (each.kind === 'also' ? [each.path] : [])) ?? [],
  };
};

/** @param held the one that the server has for this store, or '' */
const readPassword = async (
  file: string,
  held: string,
  store: Store,
  cliContext: CliContext,
): Promise<Secret | Diagnostic> => {
  const text = (await readFile(file, 'utf8').catch(() => '')).trim();
  if (text !== '' && (held === '' || held === text)) return secret(text);
  const made = held === '' ? await makePasswordFile(file) : undefined;
  if (made !== undefined) printDiagnostics([keepPassword(file, store.name)], cliContext);
  return (
    made ??
    fault('backups/no-password', {
      message: `${file} does not have the password of these backups.`,
      remedy: held === '' ? 'Write one into it, or name another file.' : `The server has it in ${passwordOnNode}.`,
    })
  );
};

const losesDatabase = (destination: string): Diagnostic =>
  fault('backup/database-gone', {
    message: 'The backups have a database, which does not answer now, or is empty. Nothing was changed.',
    remedy: `Start it, and run the same command again. If it is gone for good, first type: relais backup stop ${destination}`,
  });

const planText = (name: string, { engine, folders, bytes }: BackupsPlan, { store, keepDays }: Wishes): string =>
  `${name} sends to ${store.name}, which keeps every moment of ${keepDays} days:
  ${printableLine([...folders.map((each) => each.path), '/etc'].join(', '), 2000)} (${sizeText(bytes)})
${engine === undefined ? '' : `  ${engine.title} with its log${engine.name === 'mariadb' ? '. It restarts once for that, and its writes get slower: docs/backups.md' : ''}\n`}`;

/** `relais backup key` needs a relais.yaml. */
const withKey = (found: Diagnostic, { store, password }: Wishes): Diagnostic =>
  found.detail?.includes('relais backup key') && password.kind === 'secret' && store.kind === 'sftp'
    ? fault('backups/key-refused', {
        message: `${store.host} does not accept the key of this server for the user ${store.user}.`,
        remedy: `Add it there, and run the same command again: echo 'restrict ${storeKey(password, store).publicKey}' | ssh -p ${store.port} ${store.user}@${store.host} 'umask 077; mkdir -p .ssh && cat >>.ssh/authorized_keys'`,
      })
    : found;
