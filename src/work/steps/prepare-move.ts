/** A step that sends the visitors to another node gets the preparations of `relais move`. */
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import type { Step } from '../../plan/step.ts';
import type { Move } from '../../subjects/lifecycle.ts';
import { subjects } from '../../subjects/subject-list.ts';
import { hostOf, type StepContext } from './step-context.ts';

/** Nothing happens for services that are on another node. */
export const prepareMove = async (step: Step, context: StepContext): Promise<Diagnostic | undefined> => {
  const { config, hosts, signal, onLine } = context;
  const others = config.nodes.map(({ name }) => name).filter((name) => name !== step.node && hosts.has(name));
  const move: Move = {
    config,
    from: step.node,
    services: config.services.filter(({ databases = [] }) => databases.length > 0).map(({ name }) => name),
    members: others,
    targets: others,
    hostOf: (node) => hostOf({ ...step, node }, context),
    signal,
  };
  for (const { beforeMove } of subjects) {
    if (beforeMove === 'nothing' || beforeMove.stage !== 'prepares') continue;
    const refusal = await beforeMove.waitOf(move)?.run(onLine);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
};
