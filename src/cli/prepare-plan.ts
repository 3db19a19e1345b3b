/** Makes the plan for a file on the command line, prints its diagnostics, and sets the exit code when it can't be applied. */
import type { ActionContext } from '../actions/action-context.ts';
import type { PlanOptions } from '../actions/check-missing-nodes.ts';
import { type ClusterSnapshot, type Planned, planChanges } from '../actions/plan.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { isFault } from '../diagnostic/diagnostic.ts';
import type { Plan } from '../plan/plan.ts';
import { askSecret } from './ask-yes.ts';
import type { CliContext } from './cli-context.ts';
import { loadConfig, type RisksTold } from './load-config.ts';
import { sayInterrupted } from './phrases.ts';
import { printBriefly, printDiagnostics } from './print-diagnostics.ts';
import { type ProgressMode, renderProgress } from './progress/render-progress.ts';

export interface Prepared extends AsyncDisposable {
  /** Absent after a fault: it is printed, and the exit code is set. */
  readonly plan?: Plan;
  readonly snapshot?: ClusterSnapshot;
  /** Faults prevent the apply, but the caller wants to show the plan. The faults are printed, and the exit code is set. */
  readonly isBlocked?: true;
  readonly isFirstRound?: true;
}

interface Options extends PlanOptions {
  /** `show`: return the plan even when faults prevent its apply. */
  readonly blocked?: 'refuse' | 'show';
  readonly risks?: RisksTold;
  /** The action that makes the plan; default: planChanges with these wishes. */
  readonly action?: (config: ClusterConfig, context: ActionContext) => Promise<Planned>;
}

/** Connects an action to the terminal: its progress, notes and questions. */
export const actionContext = (cliContext: CliContext, mode: ProgressMode): ActionContext => ({
  cwd: cliContext.cwd,
  env: cliContext.env,
  labs: cliContext.labs,
  signal: cliContext.signal,
  follow: (events) => renderProgress(events, cliContext, mode),
  notice: (diagnostics) => printBriefly(diagnostics, cliContext),
  leaves: cliContext.lastWords,
  askSecret: cliContext.interactive ? (what) => askSecret(what, cliContext) : undefined,
});

export const preparePlan = async (
  file: string,
  mode: ProgressMode,
  cliContext: CliContext,
  { blocked = 'refuse', risks = 'new', action, ...wishes }: Options = {},
): Promise<Prepared> => {
  const nothing: Prepared = { [Symbol.asyncDispose]: async () => {} };
  const config = await loadConfig(file, cliContext, risks);
  if (config === undefined) return nothing;
  const context = actionContext(cliContext, mode);
  const planned = await (action?.(config, context) ?? planChanges(config, wishes, context));
  if (cliContext.signal.aborted) {
    await planned[Symbol.asyncDispose]();
    sayInterrupted(cliContext);
    return nothing;
  }
  const { plan, snapshot, diagnostics, isFirstRound } = planned;
  printDiagnostics(diagnostics, cliContext);
  const isBlocked = diagnostics.some(isFault);
  if (isBlocked || plan === undefined) cliContext.exit(1);
  if (plan === undefined || (isBlocked && blocked === 'refuse')) {
    await planned[Symbol.asyncDispose]();
    return nothing;
  }
  const close = (): PromiseLike<void> => planned[Symbol.asyncDispose]();
  return { plan, snapshot, isFirstRound, isBlocked: isBlocked ? true : undefined, [Symbol.asyncDispose]: close };
};
