/** The parts of `compose:` that concern all nodes together: the images, and the trial of a new version. */
import type { Step } from '../../plan/step.ts';
import type { Planned } from '../compared.ts';
import type { Subject } from '../subject.ts';
import { definitionFile, tryStack } from './compose.ts';
import { stackUnit } from './compose-schema.ts';
import { stackChanges } from './stack-kind.ts';

/** The new version starts on the node that runs the old one, since the database accepts writes there. */
const trials = ({ config, steps, actual }: Planned): readonly Step[] =>
  config.services.flatMap(({ name, server }): readonly Step[] => {
    const changed = steps.filter(({ action }) => action.kind === 'write' && action.path === definitionFile(name));
    const runs = ({ node }: Step): boolean => {
      const unit = actual.get(node)?.get(`unit ${stackUnit(name)}`);
      return unit?.kind === 'unit' && unit.runs === true;
    };
    return changed.map((step) => ({
      ...{ id: `${step.node}/trial of ${name}`, node: step.node, wave: 'proof', origin: server?.place },
      title: runs(step)
        ? `make a backup, and try the new containers of ${name} without visitors`
        : `check the images of ${name}`,
      action: { kind: 'run', commands: [tryStack(name)] },
    }));
  });

export const stacks: Subject = { name: 'stacks', changes: stackChanges, proofs: trials };
