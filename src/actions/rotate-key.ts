/** Plans new keys for the machines; applyPlan executes the plan. */
import { fileWord } from '../command/quote.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { type Diagnostic, fault, isFault } from '../diagnostic/diagnostic.ts';
import { isEmpty } from '../plan/plan.ts';
import { rotationPlan } from '../plan/rotation-plan.ts';
import type { ActionContext } from './action-context.ts';
import { clusterNow, faultsOf } from './cluster-now.ts';
import { type ClusterSnapshot, type Planned, planChanges } from './plan.ts';

/** Needs a healthy cluster with all nodes that matches the file. */
export const planKeyRotation = async (config: ClusterConfig, context: ActionContext): Promise<Planned> => {
  const planned = await planChanges(config, { missing: 'needed', look: 'plan and status' }, context);
  const { snapshot, diagnostics } = planned;
  const close = (): PromiseLike<void> => planned[Symbol.asyncDispose]();
  if (planned.plan === undefined || snapshot === undefined || diagnostics.some(isFault)) {
    return { diagnostics, [Symbol.asyncDispose]: close };
  }
  const unfit = isEmpty(planned.plan) ? await faultsNow(snapshot, context) : [notAsWanted(config)];
  return {
    plan: unfit.length > 0 ? undefined : rotationPlan(config, snapshot.desired, snapshot.observed),
    snapshot,
    diagnostics: [...diagnostics, ...unfit],
    [Symbol.asyncDispose]: close,
  };
};

const faultsNow = async (snapshot: ClusterSnapshot, context: ActionContext): Promise<readonly Diagnostic[]> => {
  const faults = faultsOf(await clusterNow(snapshot, context));
  return faults.length === 0 ? [] : [...faults, notWell(snapshot.config)];
};

const notWell = ({ place }: ClusterConfig): Diagnostic =>
  fault('rotate-key/not-well', {
    message: 'Nothing was changed: a new key needs a healthy cluster.',
    remedy: 'Fix the problems above, then run the same command again.',
    place,
  });

const notAsWanted = ({ file, place }: ClusterConfig): Diagnostic =>
  fault('rotate-key/not-as-wanted', {
    message: 'Nothing was changed: the nodes do not match the file, and a new key needs a cluster without differences.',
    remedy: `First run relais apply${fileWord(file)} (relais plan shows the differences).`,
    place,
  });
