import { type Found, foundSchema } from '../../contracts/restore.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { StepFailed } from '../../progress/run-step.ts';
import { inputsFolder } from '../../subjects/inputs.ts';
import { offsitePackages } from '../../subjects/offsite/node-files.ts';
import { ownFilesOnNode } from '../../subjects/offsite/own-files.ts';
import type { NewMachine } from './new-machines.ts';
import { answersHere, stillWorks } from './old-machines.ts';
import { type Access, installPackages, lastLineOf, order, sendProgram } from './restore-program.ts';
import { runStep, type Watched } from './steps.ts';

export const giveTools = ({ host, hasTools }: NewMachine, access: Access, watched: Watched): Promise<string> => {
  const install = hasTools && access.s3 === undefined ? [] : [installPackages(offsitePackages(access))];
  const title = install.length === 0 ? 'prepare restic' : 'install restic';
  return runStep(host, `${title}, which reads the store`, [...install, ...sendProgram(access)], watched);
};

export const findBackup = async (
  machines: readonly [NewMachine, ...NewMachine[]],
  { access, to }: { readonly access: Access; readonly to?: string | undefined },
  watched: Watched,
): Promise<Found> => {
  const [{ host }] = machines;
  const hasDatabase = machines.some(({ begun }) => begun?.done.includes('database'));
  const { store } = access;
  const isOpenHere = answersHere([store.host, store.port]);
  const answer = runStep(
    host,
    `read ${store.name}`,
    [order('find', { to, hasDatabase, ownFiles: [ownFilesOnNode, `${inputsFolder}/*.json`] })],
    {
      ...watched,
      lines: 'hidden',
      explain: (output) => unreadable(host.name, access, output),
    },
  );
  try {
    return foundSchema.parse(lastLineOf(await answer));
  } catch (error) {
    const isSilent = error instanceof StepFailed && error.message.includes('does not answer');
    if (!isSilent || !(await isOpenHere)) throw error;
    const remedy = `The store answers this machine, so its firewall may admit only the old nodes. Open TCP ${store.port} there for the new ones.`;
    throw new StepFailed({ ...error.diagnostic, remedy });
  }
};

const unreadable = (host: string, { store }: Access, output: string): Diagnostic => {
  const told = (message: string, remedy: string): Diagnostic => fault('restore/store', { host, message, remedy });
  const password = 'Name the file with the password of these backups: --password-file FILE';
  if (output.includes('another password')) return told(`The backups in ${store.name} have another password.`, password);
  if (output.includes('does not accept the key'))
    return told(
      `${store.host} does not accept the ssh key that follows from this password.`,
      `${password}. Check the ${store.kind === 'arbiter' ? 'name of the cluster' : 'user'} in ${store.name}, too.`,
    );
  if (output.includes('has no backups')) return told(`${store.name} has no backups.`, 'Check the name of its folder.');
  return told(`${host} can’t restore from ${store.name}: ${output}`, 'Correct that, and run the same command again.');
};

/** An old machine may be out of everybody's reach, and still serve and send. The new ones send once the apply has begun. */
export const refuseNewSnapshots = async (first: NewMachine, { newest }: Found, watched: Watched): Promise<void> => {
  if (first.isNode) return;
  const now = lastLineOf(await runStep(first.host, 'look for newer backups', [order('newest')], watched));
  if (JSON.stringify(now) !== JSON.stringify(newest)) throw new StepFailed(stillWorks('it has just sent a backup'));
};
