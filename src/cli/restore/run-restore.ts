/** Runs `relais restore --from STORE MACHINE MACHINE`: one question, then the data, then the ordinary apply. */

import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { openHost } from '../../actions/open-hosts.ts';
import { secret } from '../../command/secret.ts';
import { type Diagnostic, fault, isFault } from '../../diagnostic/diagnostic.ts';
import { variablesFor } from '../../extras/restore/admin-folder.ts';
import { bringBack, finishRestore } from '../../extras/restore/bring-back.ts';
import { logIn } from '../../extras/restore/new-machines.ts';
import type { LogIn } from '../../extras/restore/old-setup.ts';
import { type Prepared, prepareRestore, type RestoreOptions } from '../../extras/restore/prepare-restore.ts';
import { type Access, removeProgram } from '../../extras/restore/restore-program.ts';
import { bringServerBack, type PreparedServer } from '../../extras/restore/single-server.ts';
import type { Watched } from '../../extras/restore/steps.ts';
import { stream } from '../../progress/progress.ts';
import { untilFailure } from '../../progress/run-step.ts';
import { passwordName } from '../../subjects/offsite/make-offsite.ts';
import { readStore } from '../../subjects/offsite/store-address.ts';
import { askSecret, askYes } from '../ask-yes.ts';
import type { CliContext } from '../cli-context.ts';
import { actionContext } from '../prepare-plan.ts';
import { printDiagnostics } from '../print-diagnostics.ts';
import { runApply } from '../run-apply.ts';
import { whatComesBack, whatComesBackOnServer, whatIsLeft, whatIsLeftOnServer } from './restore-text.ts';

export interface RestoreFlags extends Pick<RestoreOptions, 'to' | 'arbiter' | 'folder' | 'rehearse'> {
  readonly from: string;
  readonly passwordFile?: string;
  readonly address?: RestoreOptions['addresses'];
  readonly gone?: RestoreOptions['gone'];
  readonly yes?: true;
}

export const runRestore = async (
  destinations: readonly string[],
  flags: RestoreFlags,
  cliContext: CliContext,
): Promise<void> => {
  const access = await readAccess(flags, cliContext);
  if ('code' in access) return stop([access], cliContext, 2);
  await using connections = new AsyncDisposableStack();
  const opened = connections.use(await logIn(destinations, cliContext));
  if (opened.faults.length > 0) return stop(opened.faults, cliContext);
  // The password does not stay on a machine that is no node.
  connections.defer(
    async () => void (await Promise.allSettled(opened.logins.map(({ host }) => host.run(removeProgram)))),
  );
  const options = { ...flags, access, addresses: flags.address ?? new Map(), gone: flags.gone ?? [] };
  const prepared = await follow(
    (watched) => prepareRestore(opened, options, { ...cliContext, ...watched, connections }),
    cliContext,
  );
  if (!('found' in prepared)) return stop(prepared, cliContext);
  if ('machine' in prepared) return await restoreServer(prepared, flags, cliContext);
  cliContext.err(whatComesBack(prepared));
  if (!(await mayRestore(prepared.machines, flags, cliContext))) return;
  const began = performance.now();
  const logInAgain: LogIn = ({ host, ssh }) => openHost(host.name, ssh, cliContext, { connectTimeoutMs: 15_000 });
  const left = await follow((watched) => bringBack(prepared, watched, logInAgain), cliContext);
  if (left.some(isFault)) return stop(left, cliContext);
  printDiagnostics(left, cliContext);
  if (!(await apply(prepared, cliContext))) return;
  const unfinished = await follow((watched) => finishRestore(prepared, watched), cliContext);
  if (unfinished !== undefined) return stop(unfinished, cliContext);
  cliContext.err(whatIsLeft(prepared, performance.now() - began));
};

const restoreServer = async (prepared: PreparedServer, flags: RestoreFlags, cliContext: CliContext): Promise<void> => {
  cliContext.err(whatComesBackOnServer(prepared));
  if (!(await mayRestore([prepared.machine], flags, cliContext))) return;
  const found = await follow((watched) => bringServerBack(prepared, watched), cliContext);
  if (found.some(isFault)) return stop(found, cliContext);
  printDiagnostics(found, cliContext);
  cliContext.err(whatIsLeftOnServer(prepared));
};

const follow = <T>(work: (watched: Watched) => Promise<T>, cliContext: CliContext) =>
  actionContext(cliContext, 'auto').follow(
    stream((report) => untilFailure(() => work({ report, signal: cliContext.signal }))),
  );

const stop = (diagnostics: readonly Diagnostic[], cliContext: CliContext, code = 1): void => {
  if (cliContext.signal.aborted) cliContext.err('Interrupted. The same command continues.\n');
  else printDiagnostics(diagnostics, cliContext);
  cliContext.exit(cliContext.signal.aborted ? 130 : code);
};

const readAccess = async (
  { from, passwordFile }: RestoreFlags,
  cliContext: CliContext,
): Promise<Access | Diagnostic> => {
  const store = readStore(from);
  if (typeof store === 'string')
    return fault('restore/bad-store', {
      message: `The value of --from ${store}.`,
      remedy: 'Write it as under backups: in relais.yaml. For backups: arbiter, write arbiter://ADDRESS/CLUSTER.',
    });
  const { AWS_ACCESS_KEY_ID: id, AWS_SECRET_ACCESS_KEY: key, AWS_DEFAULT_REGION, AWS_REGION } = cliContext.env;
  const s3 = id && key ? { id: secret(id), key: secret(key), region: AWS_REGION ?? AWS_DEFAULT_REGION } : undefined;
  if (store.kind === 's3' && s3 === undefined)
    return fault('restore/no-key', {
      message: 'The keys for S3 are unknown.',
      remedy: 'Type: export AWS_ACCESS_KEY_ID=… AWS_SECRET_ACCESS_KEY=…',
    });
  const file = path.resolve(cliContext.cwd, passwordFile ?? passwordName);
  const written = (await readFile(file, 'utf8').catch(() => '')).trim();
  const asks = written === '' && passwordFile === undefined && cliContext.interactive;
  const password = (asks ? await askSecret('Password of the backups', cliContext) : written)?.trim();
  if (!password)
    return fault('restore/no-password', {
      message: `The password of the backups is unknown: ${file} can’t be read, or is empty.`,
      remedy: 'Write it into a file, and name that: --password-file FILE',
    });
  return { store, password: secret(password), ...(store.kind === 's3' && s3 && { s3 }) };
};

const mayRestore = async (
  machines: Prepared['machines'],
  { yes, rehearse }: RestoreFlags,
  cliContext: CliContext,
): Promise<boolean> => {
  const question = `${rehearse ? 'Rehearse' : 'Bring it back'} on ${machines.map(({ name }) => name).join(' and ')}?`;
  if (yes === true || (cliContext.interactive && (await askYes(question, cliContext)))) return true;
  cliContext.err(
    `Nothing was restored.${cliContext.interactive ? '' : ' To restore without a question, add --yes.'}\n`,
  );
  cliContext.exit(cliContext.signal.aborted ? 130 : 1);
  return false;
};

/** The question has covered the restart of the database, which has no visitors yet. */
const apply = async ({ file, config, access }: Prepared, cliContext: CliContext): Promise<boolean> => {
  let code = 0;
  const exit = (given: number): void => {
    code = given;
  };
  const env = { ...cliContext.env, ...variablesFor(config, access) };
  await runApply(file, 'plain', 'auto', { ...cliContext, env, exit }, { yes: true });
  if (code === 0) return true;
  cliContext.err(
    `The data are back, but the machines are not a cluster yet. Correct the cause, in ${file} if it is there, then run the same relais restore again, in place of relais apply: it continues.\n`,
  );
  cliContext.exit(code);
  return false;
};
