/** Installs the packages that somebody had chosen on the old machine, from the same sources. */

import { script, withTimeout } from '../../command/command.ts';
import { type Diagnostic, note } from '../../diagnostic/diagnostic.ts';
import { originRecord, readOrigin } from '../../facts/setup/origin.ts';
import { firstOf, isForEachMachine, saslPackage } from '../../facts/setup/setup.ts';
import type { Host } from '../../hosts/host.ts';
import { awaitApt } from '../../plan/elements/packages.ts';
import { StepFailed } from '../../progress/run-step.ts';
import { installPackages } from '../twin/copy/copy-commands.ts';
import { knownPackages, order, restoreHome } from './restore-program.ts';
import { runStep, type Watched } from './steps.ts';

const updateLists = withTimeout(script(`(${awaitApt}) >&2; apt-get -qq update >&2 || :`), 600_000);

/** Empty for a backup of an earlier version. */
const ofOldMachine = async (host: Host): Promise<readonly string[]> =>
  readOrigin(new TextDecoder().decode(await host.read(`${restoreHome}/old${originRecord}`))).machine;

/** Names what belonged to the old machine, and this one does not have. */
export const leftWithOldMachine = async (host: Host, installed: readonly string[]): Promise<readonly Diagnostic[]> => {
  const names = (await ofOldMachine(host)).filter((name) => !installed.includes(name) && !/^\/(opt|usr)\//.test(name));
  if (names.length === 0) return [];
  return [
    note('restore/of-machine', {
      host: host.name,
      message: `${host.name} does not get what belonged to the old machine, or came with its image: ${firstOf(names, 60)}.`,
      remedy: `If a site needs one of these, install it, or copy it from ${restoreHome}/old.`,
    }),
  ];
};

/** @returns those that the machine should have now. @throws StepFailed */
export const bringPackages = async (
  host: Host,
  names: readonly string[],
  watched: Watched,
): Promise<readonly string[]> => {
  const own = await ofOldMachine(host);
  const all = new Set([...names, ...(names.includes('postfix') ? [saslPackage] : [])]);
  const wanted = [...all].filter((each) => !isForEachMachine(each) && !own.includes(each));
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
