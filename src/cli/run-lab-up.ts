/** Runs `relais lab up`: creates the lab, and prints its hosts and the next command. */

import { type Diagnostic, note } from '../diagnostic/diagnostic.ts';
import { isNamed } from '../extras/lab/grow-lab.ts';
import { labStatus } from '../extras/lab/lab-status.ts';
import { type LabOptions, planLab } from '../extras/lab/plan-lab.ts';
import { raiseLab } from '../extras/lab/raise-lab.ts';
import { stream } from '../progress/progress.ts';
import type { CliContext } from './cli-context.ts';
import { labStatusJson, labStatusText } from './lab-status-text.ts';
import { elapsed } from './phrases.ts';
import { printBriefly, printDiagnostics } from './print-diagnostics.ts';
import { renderProgress } from './progress/render-progress.ts';

export interface LabUpOptions extends LabOptions {
  readonly output: 'text' | 'json';
}

/** @throws LabError */
export const runLabUp = async (
  file: string | undefined,
  options: LabUpOptions,
  cliContext: CliContext,
): Promise<void> => {
  const { plan, diagnostics } = await planLab(file, options, cliContext);
  if (plan === undefined) printDiagnostics(diagnostics, cliContext);
  else printBriefly(diagnostics, cliContext);
  if (plan === undefined) return cliContext.exit(1);
  const beganAt = performance.now();
  const lab = await renderProgress(
    stream((report) => raiseLab(plan, report, cliContext.signal)),
    cliContext,
    'auto',
  ).catch((error: unknown) => {
    if (cliContext.signal.aborted) {
      cliContext.err(
        `Interrupted: the lab ${plan.name} is incomplete. Complete it: relais lab up. Remove it: relais lab down.\n`,
      );
    }
    throw error;
  });
  const stays = lab.hosts.filter((host) => !isNamed(plan, host)).map((host) => host.name);
  if (stays.length > 0) printBriefly([hostsStay(stays, lab.name)], cliContext);
  const status = await labStatus(lab);
  if (options.output === 'json') return cliContext.out(labStatusJson([status]));
  cliContext.out(labStatusText(status));
  const first = lab.hosts[0]?.name ?? lab.client.name;
  const next =
    file === undefined && plan.file === undefined ? '' : `, relais apply${file === undefined ? '' : ` ${file}`}`;
  cliContext.err(
    `\nUp in ${elapsed(performance.now() - beganAt)}. Next: relais lab ssh ${first}${next}. Remove it: relais lab down.\n`,
  );
};

const hostsStay = (names: readonly string[], lab: string): Diagnostic => {
  const [stay, it] = names.length === 1 ? ['stays', 'it'] : ['stay', 'them'];
  return note('lab/host-stays', {
    message: `${names.join(', ')} ${stay} in the lab, although you no longer ask for ${it}; relais lab down --name ${lab} removes the whole lab.`,
    remedy: `To remove ${it}, create the lab again: relais lab down --name ${lab}; relais lab up.`,
  });
};
