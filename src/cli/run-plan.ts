/** Runs `relais plan`: prepares a plan, shows it, and saves it with --out. */

import { clusterNow, faultsOf, withNow } from '../actions/cluster-now.ts';
import { fileWord } from '../command/quote.ts';
import { type Diagnostic, fault, note } from '../diagnostic/diagnostic.ts';
import { newNodes } from '../plan/new-nodes.ts';
import { isEmpty } from '../plan/plan.ts';
import { plainPlan } from '../plan/saved-plan.ts';
import { adoptionOf } from '../plan/unmanaged-objects.ts';
import type { CliContext } from './cli-context.ts';
import { missingOf, type Verbosity } from './options.ts';
import { preparePlan } from './prepare-plan.ts';
import { printDiagnostics } from './print-diagnostics.ts';
import { shownPlan } from './shown-plan.ts';

interface PlanOptions extends Verbosity {
  readonly output: 'text' | 'json';
  readonly detailedExitcode?: true;
  /** Ids of unmanaged objects that relais may take over; `all` for every one. */
  readonly adopt?: readonly string[];
  /** Change the other nodes although one is down. */
  readonly allowMissing?: true;
  /** The file to save the plan in. */
  readonly out?: string;
}

export const runPlan = async (file: string, options: PlanOptions, cliContext: CliContext): Promise<void> => {
  const { output, adopt = [], out } = options;
  if (out === '-') return refuse(noPlace(file), cliContext);
  if (out !== undefined && file === '-') return refuse(noFile(), cliContext);
  const told: Diagnostic[] = [];
  const hearing: CliContext = {
    ...cliContext,
    told: (more) => {
      told.push(...more);
      cliContext.told?.(more);
    },
  };
  await using prepared = await preparePlan(file, output === 'json' ? 'plain' : 'auto', hearing, {
    adoption: adoptionOf(adopt),
    missing: missingOf(options),
    look: 'plan and status',
    blocked: output === 'json' ? 'refuse' : 'show',
    risks: 'all',
  });
  const { snapshot, isBlocked } = prepared;
  if (prepared.plan === undefined || snapshot === undefined) return;
  const now = await clusterNow(snapshot, cliContext);
  const plan = withNow(prepared.plan, now);
  const isUnwell = isEmpty(plan) && plan.now !== undefined;
  if (isUnwell) printDiagnostics(faultsOf(now), hearing);
  const { added } = newNodes(snapshot.config, snapshot.observed);
  if (added.length > 0) printDiagnostics([getsMore(added, file)], hearing);
  if (isBlocked) {
    cliContext.out(shownPlan(plan, snapshot.config, options, cliContext));
    const which = added.length === 0 ? 'the problems above' : 'the other problems';
    cliContext.err(`Fix ${which} first: until then, relais apply${fileWord(file)} changes nothing.\n`);
    return;
  }
  cliContext.out(
    output === 'json'
      ? `${JSON.stringify({ ...plainPlan(plan), diagnostics: told }, null, 2)}\n`
      : shownPlan(plan, snapshot.config, options, cliContext),
  );
  if (out !== undefined) {
    const { savePlan } = await import('../actions/save-plan.ts');
    const wrong = await savePlan(plan, snapshot, out, { adopt, missing: missingOf(options) }, cliContext);
    if (wrong !== undefined) {
      printDiagnostics([wrong], cliContext);
      cliContext.exit(1);
      return;
    }
    cliContext.err(`Plan saved in ${out}. To execute exactly this plan: relais apply ${out}\n`);
  }
  cliContext.exit(isUnwell ? 1 : options.detailedExitcode && !isEmpty(plan) ? 2 : 0);
};

const refuse = (diagnostic: Diagnostic, cliContext: CliContext): void => {
  printDiagnostics([diagnostic], cliContext);
  cliContext.exit(2);
};

const getsMore = (added: readonly string[], file: string): Diagnostic =>
  note('plan/new-node', {
    message: `Before these steps, relais apply${fileWord(file)} gives ${added.join(', ')} the packages, accounts, settings and pages that the node that serves has beyond this file.`,
    remedy: `That also solves problems about missing ones. A saved plan leaves it out: run relais level${fileWord(file)} after it.`,
  });

const noFile = (): Diagnostic =>
  fault('plan/no-file', {
    message: 'A plan can be saved only for a relais.yaml on disk, not for standard input.',
    remedy: 'Name the file: relais plan relais.yaml --out FILE.',
  });

/** A saved plan must be readable only by its owner, and `relais apply -` expects a relais.yaml. */
const noPlace = (file: string): Diagnostic =>
  fault('plan/no-place', {
    message: 'A plan can be saved only in a file, not on standard output.',
    remedy: `Name a file: relais plan${fileWord(file)} --out web.plan. For programs: relais plan${fileWord(file)} --output json.`,
  });
