/** Runs `relais rotate-key`: shows the plan for new keys, and applies it. */

import { alwaysOutdated, applyPlan } from '../actions/apply.ts';
import { planKeyRotation } from '../actions/rotate-key.ts';
import { nameFile } from '../command/name-file.ts';
import { plainPlan } from '../plan/saved-plan.ts';
import type { CliContext } from './cli-context.ts';
import { elapsed } from './phrases.ts';
import { actionContext, preparePlan } from './prepare-plan.ts';
import { printDiagnostics } from './print-diagnostics.ts';
import type { ProgressMode } from './progress/render-progress.ts';
import { sayLocked } from './say-locked.ts';
import { shownPlan, shownToApply } from './shown-plan.ts';

type Output = 'text' | 'plain' | 'ndjson' | 'json';

/** Only shows the plan, for `--plan`. */
export const planRotateKey = async (file: string, output: Output, cliContext: CliContext): Promise<void> => {
  await using prepared = await preparePlan(file, modeOf(output), cliContext, { action: planKeyRotation });
  const { plan, snapshot } = prepared;
  if (plan === undefined || snapshot === undefined) return;
  if (output === 'ndjson') cliContext.out(`${JSON.stringify(plainPlan(plan))}\n`);
  else if (output === 'json') cliContext.out(asJson(plainPlan(plan)));
  else cliContext.out(shownPlan(plan, snapshot.config, { verbose: true }, cliContext));
};

export const runRotateKey = async (file: string, output: Output, cliContext: CliContext): Promise<void> => {
  const mode = modeOf(output);
  await using prepared = await preparePlan(file, mode, cliContext, { action: planKeyRotation });
  const { plan, snapshot } = prepared;
  if (plan === undefined || snapshot === undefined) return;
  if (output === 'text') cliContext.err(shownToApply(plan, {}, cliContext));
  const applied = await applyPlan({ ...snapshot, plan, doing: 'apply' }, actionContext(cliContext, mode));
  if (applied.kind === 'locked') return sayLocked(applied.by, cliContext);
  if (applied.kind === 'outdated') {
    printDiagnostics([alwaysOutdated(file, 1)], cliContext);
    cliContext.exit(1);
    return;
  }
  const { result } = applied;
  if (output === 'json') cliContext.out(asJson({ format: 'relais.apply/1', ...result, plan: plainPlan(plan) }));
  printDiagnostics(result.diagnostics, cliContext);
  const told =
    result.outcome === 'done'
      ? `all nodes have the new keys, in ${elapsed(result.elapsedMs)}.`
      : 'old keys may still be valid. Run relais apply, then relais rotate-key again.';
  cliContext.err(`${plan.cluster}: ${nameFile(told, file)}\n`);
  cliContext.exit(result.outcome === 'interrupted' ? 130 : result.outcome === 'done' ? 0 : 1);
};

const asJson = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`;

const modeOf = (output: Output): ProgressMode =>
  output === 'ndjson' ? 'ndjson' : output === 'text' ? 'auto' : 'plain';
