/** Runs `relais move`, `standby`, `resume`, `reboot` and `maintenance`: shows the effect, asks for consent, and reports what visitors noticed. */

import type { AskedWork } from '../actions/planned-work/check-work.ts';
import { carryOutWork, predictWork, type WorkEnd, type WorkPrediction } from '../actions/planned-work/planned-work.ts';
import { namesOf, workLines, workQuestion, workResultText } from '../actions/planned-work/work-text.ts';
import { nameFile } from '../command/name-file.ts';
import { fault } from '../diagnostic/diagnostic.ts';
import { type Effect, missingConsent } from '../plan/impact/impact.ts';
import { partTimeLines } from '../work/hand-over-times.ts';
import { askYes } from './ask-yes.ts';
import type { CliContext } from './cli-context.ts';
import { loadConfig } from './load-config.ts';
import { paintFor } from './paint.ts';
import { elapsed, sayInterrupted } from './phrases.ts';
import { actionContext } from './prepare-plan.ts';
import { printDiagnostics } from './print-diagnostics.ts';
import { sayLocked } from './say-locked.ts';

export interface WorkOptions {
  readonly output: 'text' | 'json';
  /** Seconds. */
  readonly wait?: number;
  readonly yes?: true;
  readonly dryRun?: true;
}

export const runPlannedWork = async (
  asked: AskedWork,
  file: string,
  { output, wait = 0, yes, dryRun }: WorkOptions,
  cliContext: CliContext,
): Promise<void> => {
  const config = await loadConfig(file, cliContext);
  if (config === undefined) return;
  const context = actionContext(cliContext, 'auto');
  const predicted = await predictWork(asked, config, context);
  if (predicted.kind !== 'fit') return sayNotDone(predicted, config.cluster, output, cliContext);
  const { work, impact } = predicted;
  cliContext.err(`${nameFile(workLines(predicted, config, paintFor(cliContext)).join('\n'), file)}\n`);
  if (dryRun) {
    if (output === 'json')
      cliContext.out(`${JSON.stringify({ format: 'relais.work/1', outcome: 'planned', impact })}\n`);
    return cliContext.err('Nothing was changed.\n');
  }
  const { interruptions } = missingConsent(impact, { interruptions: yes === true ? 'yes' : 'ask', allowed: [] });
  if (!(await mayInterrupt(interruptions, cliContext))) return;
  const end = await carryOutWork(work, config, { waitMs: wait * 1000 }, context);
  if (end.kind === 'locked') return sayLocked(end.by, cliContext);
  if (end.kind !== 'carried out') return sayNotDone(end, config.cluster, output, cliContext);
  const { result } = end;
  if (output !== 'json') for (const line of partTimeLines(result.handOver ?? [])) cliContext.err(`  ${line}\n`);
  printDiagnostics(result.diagnostics, cliContext);
  if (output === 'json') cliContext.out(`${JSON.stringify({ format: 'relais.work/1', ...result }, undefined, 2)}\n`);
  else cliContext.err(`${config.cluster}: ${workResultText(result, elapsed(result.elapsedMs))}\n`);
  cliContext.exit(result.outcome === 'done' ? 0 : result.outcome === 'interrupted' ? 130 : 1);
};

const sayNotDone = (
  end:
    | Exclude<WorkPrediction, { readonly kind: 'fit' }>
    | Exclude<WorkEnd, { readonly kind: 'carried out' | 'locked' }>,
  cluster: string,
  output: WorkOptions['output'],
  cliContext: CliContext,
): void => {
  if (end.kind === 'interrupted') {
    sayInterrupted(cliContext);
    return;
  }
  if (end.kind === 'unchanged') {
    if (output === 'json')
      cliContext.out(`${JSON.stringify({ format: 'relais.work/1', outcome: 'unchanged', message: end.message })}\n`);
    else cliContext.err(`${cluster}: ${end.message}\n`);
    return;
  }
  printDiagnostics(end.diagnostics, cliContext);
  cliContext.exit(end.kind === 'invalid' ? 2 : 1);
};

/** Sets the exit code when the answer is no. */
export const mayInterrupt = async (interruptions: readonly Effect[], cliContext: CliContext): Promise<boolean> => {
  const question = workQuestion(interruptions);
  if (question === undefined) return true;
  if (!cliContext.interactive) {
    const message = `Nothing was changed: this interrupts ${namesOf(interruptions)}, and there is no terminal to ask for confirmation.`;
    printDiagnostics([fault('work/not-confirmed', { message, remedy: 'To confirm, add --yes.' })], cliContext);
    cliContext.exit(2);
    return false;
  }
  if (await askYes(question, cliContext)) return true;
  cliContext.err('Nothing was changed.\n');
  cliContext.exit(cliContext.signal.aborted ? 130 : 1);
  return false;
};
