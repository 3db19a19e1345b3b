/** Installs the packages that somebody had chosen on the old machine, from the same sources. */

import { script, withTimeout } from '../../command/command.ts';
import { isForEachMachine } from '../../facts/setup/setup.ts';
import type { Host } from '../../hosts/host.ts';
import { StepFailed } from '../../progress/run-step.ts';
import { installPackages, knownPackages, order } from './restore-program.ts';
import { runStep, type Watched } from './steps.ts';

const updateLists = withTimeout(script('apt-get -qq update >&2 || :'), 600_000);

/** @returns those that the machine should have now. @throws StepFailed */
export const bringPackages = async (
  host: Host,
  names: readonly string[],
  watched: Watched,
): Promise<readonly string[]> => {
  const wanted = names.filter((each) => !isForEachMachine(each));
  await runStep(host, 'add the old sources of packages', [order('sources')], watched);
  const printed = await runStep(host, 'look for the old packages', [updateLists, knownPackages(wanted)], watched);
  const known = printed.split('\n').filter(Boolean);
  const isInstalled = (title: string, some: readonly string[]): Promise<boolean> =>
    runStep(host, title, [installPackages(some)], watched).then(
      () => true,
      (error: unknown) => {
        if (error instanceof StepFailed && error.diagnostic.code === 'restore/step-failed') return false;
        throw error;
      },
    );
  // One package that refuses must not keep the site from coming back. The caller names what is missing.
  if (known.length > 0 && !(await isInstalled(`install ${known.length} packages`, known)))
    for (const name of known) await isInstalled(`install ${name}`, [name]);
  return wanted;
};
