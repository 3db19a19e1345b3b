/** The step before resources are deleted. */

import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { followSlowness } from '../../hosts/slowness.ts';
import type { AwaitStoppedAction, Step } from '../../plan/step.ts';
import type { ResourceStatus } from '../status/cluster-status.ts';
import { clusterView } from '../status/queries/cluster-view.ts';
import { hostOf, type StepContext } from './step-context.ts';

const pauseMs = 150;

const pause = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, pauseMs));

/** Waits until resources have stopped on all nodes, so that they can be deleted. */
export const awaitStopped = async (
  step: Step,
  action: AwaitStoppedAction,
  context: StepContext,
): Promise<Diagnostic | undefined> => {
  const began = performance.now();
  const host = hostOf(step, context);
  const slowness = followSlowness(context.hosts.values());
  let reported = '';
  for (;;) {
    const view = clusterView.read(await host.run(clusterView.ask, { signal: context.signal }));
    const active = (view?.resources ?? []).filter(
      (resource) => action.resources.includes(resource.id) && resource.active.length > 0,
    );
    if (context.signal.aborted || (view !== undefined && active.length === 0)) return undefined;
    const stuck = active.filter(({ trouble }) => trouble === 'blocked');
    if (stuck.length > 0) return notStopped(step, stuck, 'could not be stopped');
    const left = active.filter(({ management }) => management === 'unmanaged');
    if (left.length > 0)
      return {
        ...notStopped(step, left, 'is not managed (maintenance mode?)'),
        remedy: 'End maintenance mode: relais maintenance off. Then run relais apply again.',
      };
    const limitMs = action.timeoutMs * slowness();
    if (performance.now() - began > limitMs) {
      const after = `after ${limitMs / 1000} s`;
      return view === undefined ? notTold(step, action, after) : notStopped(step, active, `is still active ${after}`);
    }
    const now = view === undefined ? 'Pacemaker does not answer' : `still active: ${active.map(placeOf).join(', ')}`;
    if (now !== reported) {
      reported = now;
      context.onLine(reported);
    }
    await pause();
  }
};

const placeOf = ({ id, active }: ResourceStatus): string => `${id} on ${active.map(({ node }) => node).join(', ')}`;

const notTold = (step: Step, { resources }: AwaitStoppedAction, after: string): Diagnostic =>
  fault('apply/not-stopped', {
    message: `${resources.join(', ')} was not deleted, because Pacemaker on ${step.node} did not confirm ${after} that it has stopped.`,
    remedy: 'To find the reason: relais status. Then run relais apply again.',
    host: step.node,
    place: step.origin,
  });

const notStopped = (step: Step, resources: readonly ResourceStatus[], what: string): Diagnostic =>
  fault('apply/not-stopped', {
    message: `${resources.map(placeOf).join('; ')} ${what}, so it was not deleted.`,
    remedy: `To find the reason, type on ${step.node}: crm_mon -1rf. Stop it by hand, then run relais recover and relais apply again.`,
    host: step.node,
    place: step.origin,
  });
