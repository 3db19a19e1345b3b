/** Before services leave a node, each subject waits until the other nodes have all that it needs. */
import { runStep, StepFailed } from '../../progress/run-step.ts';
import type { BeforeMove, Move } from '../../subjects/lifecycle.ts';
import { subjects } from '../../subjects/subject-list.ts';
import type { ActionContext } from '../action-context.ts';
import { hostOf, type WorkContext } from './work-step.ts';

type Leaving = Pick<Move, 'from' | 'to' | 'services'>;

/** @throws StepFailed when the services have to stay */
export const untilReadyToLeave = async (
  leaving: Leaving,
  on: WorkContext,
  { signal }: ActionContext,
  stages: readonly BeforeMove['stage'][] = ['asks', 'database', 'last'],
): Promise<void> => {
  // No node has the address, so nothing leaves.
  if (!on.hosts.has(leaving.from)) return;
  const move = moveOf(leaving, on, signal);
  for (const stage of stages)
    for (const { beforeMove } of subjects) {
      const wait = beforeMove !== 'nothing' && beforeMove.stage === stage ? beforeMove.waitOf(move) : undefined;
      if (wait === undefined) continue;
      const id = `${leaving.from}/${wait.id}`;
      await runStep(on.report, { id, title: wait.title }, async () => {
        const refusal = await wait.run((text) => on.report({ kind: 'line', id, text }));
        if (refusal !== undefined) throw new StepFailed(refusal);
      });
    }
};

const moveOf = (leaving: Leaving, on: WorkContext, signal: AbortSignal): Move => {
  const others = on.before.nodes.filter(({ name }) => name !== leaving.from && on.hosts.has(name));
  return {
    ...leaving,
    config: on.config,
    members: others.flatMap(({ name, state }) => (state === 'online' || state === 'standby' ? [name] : [])),
    targets: others.flatMap(({ name, state }) => (state === 'online' && name === (leaving.to ?? name) ? [name] : [])),
    hostOf: (node) => hostOf(on, node),
    signal,
    onDatabasePause: on.onDatabasePause,
  };
};

/** The services that run on the node now. */
export const servicesOn = (node: string, { before }: Pick<WorkContext, 'before'>): readonly string[] =>
  before.services.filter(({ carriers }) => carriers.includes(node)).map(({ name }) => name);
