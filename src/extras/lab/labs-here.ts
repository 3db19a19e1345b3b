/** Answers what actions ask about the labs on this machine. Most machines have none: then nothing else of the lab is loaded. */
import type { Labs } from '../../actions/action-context.ts';
import type { Lab } from './lab.ts';

export const labsHere: Labs = {
  addressesFor: (file) =>
    amongLabs(undefined, async (labs) => {
      const { givenByLab } = await import('./find-lab.ts');
      const lab = labs.find((one) => one.file === file);
      return lab && givenByLab(lab);
    }),
  addLogins: (config) => amongLabs(config, async (labs) => (await import('./log-in.ts')).withLabLogin(config, labs)),
  noteHosts: (config) => amongLabs([], async (labs) => (await import('./log-in.ts')).noteLabHosts(config, labs)),
  loginTo: (host, file) =>
    amongLabs(undefined, async (labs) => {
      const { labWithHost } = await import('./find-lab.ts');
      const { sshOfLab } = await import('./log-in.ts');
      const lab = labWithHost(host, labs, file);
      return lab && sshOfLab(lab, host);
    }),
  prepareReboot: (nodes, address) =>
    amongLabs(undefined, async () => {
      const { findLabFor } = await import('./find-lab.ts');
      const { LabError } = await import('./lab.ts');
      const { powerOn } = await import('./power.ts');
      const lab = await findLabFor(nodes);
      // For a running host, this only starts the lab's programs that are missing. The arbiter may be outside the lab.
      await (lab && powerOn(lab, address))?.catch((error: unknown) => {
        if (!(error instanceof LabError)) throw error;
      });
    }),
};

const amongLabs = async <T>(otherwise: T, answer: (labs: readonly Lab[]) => Promise<T>): Promise<T> => {
  const { listLabs } = await import('./lab-folder.ts');
  const labs = await listLabs();
  return labs.length === 0 ? otherwise : await answer(labs);
};
