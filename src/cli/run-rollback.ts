/** Runs `relais rollback`: shows the changes, asks, executes them, and checks that the earlier state is restored. */

import { hostFault } from '../actions/open-hosts.ts';
import { carryOutRollback, planRollback, type Rollback, rollbackCommand } from '../actions/rollback.ts';
import { fileWord, quote } from '../command/quote.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { type Diagnostic, fault, isFault } from '../diagnostic/diagnostic.ts';
import { HostError } from '../hosts/host.ts';
import { missingConsent, type Need } from '../plan/impact/impact.ts';
import { isEmpty, type Plan } from '../plan/plan.ts';
import { plainPlan } from '../plan/saved-plan.ts';
import type { ApplyResult } from '../work/apply.ts';
import { latest } from '../work/history/list-history.ts';
import { askYes } from './ask-yes.ts';
import type { CliContext } from './cli-context.ts';
import { loadConfig } from './load-config.ts';
import { confirming, type Verbosity } from './options.ts';
import { elapsed, sayInterrupted, tellUndone } from './phrases.ts';
import { actionContext } from './prepare-plan.ts';
import { printDiagnostics } from './print-diagnostics.ts';
import type { ProgressMode } from './progress/render-progress.ts';
import { sayLocked } from './say-locked.ts';
import { shownPlan } from './shown-plan.ts';
import { whichApply } from './which-apply.ts';

/** @param words the apply and the file, as typed. */
export const runRollback = async (
  words: readonly string[],
  { output, yes, dryRun, allow = [], wait = 0, confirmTimeout, verbose }: RollbackOptions,
  cliContext: CliContext,
): Promise<void> => {
  const asked = whichApply(words, { verb: 'rollback', cwd: cliContext.cwd, fallback: latest });
  if ('code' in asked) {
    printDiagnostics([asked], cliContext);
    cliContext.exit(2);
    return;
  }
  const config = await loadConfig(asked.file, cliContext);
  if (config === undefined) return;
  await using planned = await planRollback(asked.which, config, cliContext);
  if (cliContext.signal.aborted) return sayInterrupted(cliContext);
  const { rollback, diagnostics } = planned;
  if (rollback === undefined || diagnostics.some(isFault)) return stop(diagnostics, cliContext);
  const { plan } = rollback;
  printDiagnostics(diagnostics, cliContext);
  if (isEmpty(plan)) return nothingToDo(rollback, output, cliContext);
  if (dryRun) return showOnly(plan, config, { output, verbose }, cliContext);
  const shownAtMs = performance.now();
  if (output === 'text') cliContext.err(shownPlan(plan, config, { verbose }, cliContext));
  const { needs } = missingConsent(plan.impact, { interruptions: 'yes', allowed: allow });
  if (needs.length > 0) return stop([notAllowed(rollback, needs, { yes, allow })], cliContext);
  if (!(await mayRollBack(rollback, yes, cliContext))) return;
  const mode: ProgressMode = output === 'text' ? 'auto' : output === 'ndjson' ? 'ndjson' : 'plain';
  const work = { shownAtMs, waitMs: wait * 1000, ...confirming(confirmTimeout) };
  try {
    const done = await carryOutRollback(rollback, config, work, actionContext(cliContext, mode));
    if (done.kind === 'locked') return sayLocked(done.by, cliContext);
    if (done.kind === 'outdated') return stop([outdated(config, done.edited)], cliContext);
    const { result, remaining } = done;
    if (output === 'json') {
      cliContext.out(
        `${JSON.stringify({ format: 'relais.rollback/1', ...result, remaining, plan: plainPlan(plan) }, null, 2)}\n`,
      );
    }
    report(result, rollback, remaining, cliContext);
  } catch (error) {
    if (!(error instanceof HostError) || cliContext.signal.aborted) throw error;
    stop([hostFault(error, config.nodes)], cliContext);
  }
};

const stop = (diagnostics: readonly Diagnostic[], cliContext: CliContext): void => {
  printDiagnostics(diagnostics, cliContext);
  cliContext.exit(1);
};

const showOnly = (plan: Plan, config: ClusterConfig, options: RollbackOptions, cliContext: CliContext): void =>
  cliContext.out(
    options.output.endsWith('json')
      ? `${JSON.stringify({ format: 'relais.rollback/1', outcome: 'planned', plan: plainPlan(plan) })}\n`
      : shownPlan(plan, config, options, cliContext),
  );

const nothingToDo = (
  { plan, target, older }: Rollback,
  output: RollbackOptions['output'],
  cliContext: CliContext,
): void => {
  if (output === 'json')
    cliContext.out(`${JSON.stringify({ format: 'relais.rollback/1', outcome: 'unchanged', plan: plainPlan(plan) })}\n`);
  else
    cliContext.err(
      `${plan.cluster}: nothing to undo. Everything is as it was before ${target.about.id}${keyAside(target)}.${older === undefined ? '' : ` To undo the entry before it in relais history, too: relais rollback ${older}${fileWord(plan.file)}`}\n`,
    );
};

const keyAside = ({ about }: Rollback['target']): string =>
  about.steps.some(({ wave }) => wave === 'key') ? ', except the key: relais never restores an old key' : '';

const mayRollBack = async (
  { plan, target }: Rollback,
  yes: true | undefined,
  cliContext: CliContext,
): Promise<boolean> => {
  if (yes === true || missingConsent(plan.impact, { interruptions: 'ask', allowed: [] }).interruptions.length === 0)
    return true;
  if (!cliContext.interactive) {
    stop([notConfirmed(plan)], cliContext);
    return false;
  }
  if (await askYes(`Restore the state before ${target.about.id}?`, cliContext)) return true;
  cliContext.err('Nothing was changed.\n');
  cliContext.exit(cliContext.signal.aborted ? 130 : 1);
  return false;
};

const report = (result: ApplyResult, rollback: Rollback, left: readonly string[], cliContext: CliContext): void => {
  const { plan, target } = rollback;
  printDiagnostics(result.diagnostics, cliContext);
  const done = result.steps.filter(({ outcome }) => outcome === 'done').length;
  if (result.outcome !== 'done') {
    cliContext.err(`${plan.cluster}: ${tellUndone(result, `${rollbackCommand(rollback)} continues from here.`)}\n`);
    cliContext.exit(result.outcome === 'interrupted' ? 130 : 1);
    return;
  }
  cliContext.err(
    `${plan.cluster}: restored to the state before ${target.about.id}, ${done} steps in ${elapsed(result.elapsedMs)}.\n`,
  );
  if (left.length > 0) {
    cliContext.err(
      `Every step succeeded, but these differences remain:\n${left.map((line) => `  ${line}\n`).join('')}`,
    );
  }
  cliContext.err(
    `${plan.file} itself is unchanged: relais plan${fileWord(plan.file)} shows how it differs from the nodes now.\n`,
  );
  cliContext.exit(left.length === 0 ? 0 : 1);
};

const notConfirmed = ({ cluster }: Plan): Diagnostic =>
  fault('rollback/not-confirmed', {
    message: `Nothing was changed on ${cluster}: there is no terminal to ask for confirmation.`,
    remedy: 'To confirm, add --yes.',
  });

const notAllowed = (
  rollback: Rollback,
  needs: readonly Need[],
  { yes, allow: named = [] }: Pick<RollbackOptions, 'allow'> & { readonly yes: true | undefined },
): Diagnostic => {
  const words = [...new Set([...named, ...needs.map(({ allow }) => allow)])];
  return fault('rollback/not-allowed', {
    message: `Nothing was changed: ${needs.map(({ why }) => why).join('; ')}. This needs your explicit consent.`,
    remedy: `To continue anyway, type: ${rollbackCommand(rollback)} ${words.map((word) => `--allow ${quote(word)}`).join(' ')}${yes === true ? ' --yes' : ''}`,
  });
};

const outdated = ({ file }: ClusterConfig, edited: readonly string[]): Diagnostic =>
  fault(
    'rollback/outdated',
    edited.length === 0
      ? {
          message: 'Nothing was changed: another apply has changed the nodes in the meantime.',
          remedy: `To see it: relais history${fileWord(file)}. Then run the same command again.`,
        }
      : {
          message: `Nothing was changed: these files were edited in the meantime: ${edited.join(', ')}.`,
          remedy: 'Run the same command again. It shows what would be lost.',
        },
  );

export interface RollbackOptions extends Verbosity {
  readonly output: 'text' | 'plain' | 'ndjson' | 'json';
  readonly yes?: true;
  readonly dryRun?: true;
  /** Consent to permanent losses: `stop:web`, `lose:quorum`, `lose:fencing`. */
  readonly allow?: readonly string[];
  readonly wait?: number;
  readonly confirmTimeout?: number;
}
