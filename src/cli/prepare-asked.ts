/** Prepares the plan for `apply`, from a relais.yaml or from a saved plan. A saved plan is executed unchanged or not at all. */
import path from 'node:path';
import type { ActionContext } from '../actions/action-context.ts';
import { type Planned, planChanges } from '../actions/plan.ts';
import { readSource } from '../actions/read-source.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { newNodes } from '../plan/new-nodes.ts';
import { parseSavedPlan } from '../plan/saved-plan.ts';
import { adoptionOf } from '../plan/unmanaged-objects.ts';
import type { CliContext } from './cli-context.ts';
import { missingOf } from './options.ts';
import { type Prepared, preparePlan } from './prepare-plan.ts';
import { printDiagnostics } from './print-diagnostics.ts';
import type { ProgressMode } from './progress/render-progress.ts';

interface Options {
  readonly adopt?: readonly string[];
  readonly allowMissing?: true;
}

export const prepareAsked = async (
  file: string,
  { adopt, allowMissing }: Options,
  mode: ProgressMode,
  cliContext: CliContext,
): Promise<Prepared> => {
  const text = file === '-' ? '' : await readSource(file, cliContext);
  const saved = typeof text === 'string' ? parseSavedPlan(text) : undefined;
  if (saved === undefined) {
    // An apply with nothing to change reports the state of the services.
    const wishes = {
      adoption: adoptionOf(adopt),
      missing: missingOf({ allowMissing }),
      look: 'plan and status',
    } as const;
    return await preparePlan(file, mode, cliContext, {
      action: (config, context) => withNewNodesLevelled(() => planChanges(config, wishes, context), context),
    });
  }
  if (saved === 'unusable') return refuse(unusable(file), cliContext);
  if (adopt !== undefined) return refuse(alreadyDecided(file, 'which objects to adopt', '--adopt'), cliContext);
  if (allowMissing) return refuse(alreadyDecided(file, 'whether nodes may be missing', '--allow-missing'), cliContext);
  const { planAsSaved } = await import('../actions/save-plan.ts');
  const from = path.relative(cliContext.cwd, saved.basis.file);
  return await preparePlan(from.startsWith('..') ? saved.basis.file : from, mode, cliContext, {
    action: (config, context) => planAsSaved({ file, saved }, config, context),
  });
};

const withNewNodesLevelled = async (plan: () => Promise<Planned>, context: ActionContext): Promise<Planned> => {
  const planned = await plan();
  const { snapshot } = planned;
  if (snapshot === undefined || newNodes(snapshot.config, snapshot.observed).added.length === 0) return planned;
  const { withNewNodes } = await import('../extras/level/new-nodes.ts');
  return await withNewNodes(planned, plan, context);
};

const refuse = (diagnostic: Diagnostic, cliContext: CliContext): Prepared => {
  printDiagnostics([diagnostic], cliContext);
  cliContext.exit(1);
  return { [Symbol.asyncDispose]: async () => {} };
};

const unusable = (file: string): Diagnostic =>
  fault('apply/unusable-plan', {
    message: `The plan ${file} can't be applied: it is damaged, was made by another version of relais, or is text output.`,
    remedy: `Create a new plan: relais plan --out ${file}`,
  });

const alreadyDecided = (file: string, what: string, option: '--adopt' | '--allow-missing'): Diagnostic =>
  fault(`apply/${option.slice(2)}-and-plan`, {
    message: `The plan ${file} already says ${what}.`,
    remedy: `Omit ${option}, or create a new plan with it: relais plan ${option}${option === '--adopt' ? ' ID' : ''} --out FILE.`,
  });
