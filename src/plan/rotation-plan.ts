/** The plan of `relais rotate-key`: new keys for Corosync and for each subject that has some. */
import type { ClusterConfig } from '../config/cluster-config.ts';
import { subjects } from '../subjects/subject-list.ts';
import type { Change } from './element-kind.ts';
import { rotationChanges } from './elements/authkey.ts';
import type { Observed } from './observed.ts';
import type { Plan } from './plan.ts';
import { settleStep } from './settle-step.ts';
import type { State } from './state.ts';
import { waves } from './step.ts';

/** @param observed nodes without differences from the file. */
export const rotationPlan = (config: ClusterConfig, desired: State, observed: Observed): Plan => {
  const actual = new Map([...observed].map(([node, { elements }]) => [node, elements]));
  const changes = [
    ...corosyncChanges(desired, observed),
    ...subjects.flatMap(({ newKeys }) =>
      newKeys === 'nothing' ? [] : newKeys.changes({ config, desired: desired.nodes, actual }),
    ),
  ];
  const steps = [...changes.flatMap((change) => change.steps), settleStep(config)];
  const says = [...new Set(steps.flatMap(({ serviceImpact }) => serviceImpact?.says ?? []))];
  return {
    format: 'relais.plan/1',
    cluster: config.cluster,
    file: config.file,
    differences: changes.map(({ difference }) => difference),
    unmanaged: [],
    steps: waves.flatMap((wave) => steps.filter((step) => step.wave === wave)),
    impact: {
      prediction: 'needless',
      effects: [{ of: 'cluster', name: 'the cluster', effect: 'unnoticed', says }],
      needs: [],
      actions: [],
    },
  };
};

const corosyncChanges = (desired: State, observed: Observed): readonly Change[] => {
  const wanted = [...desired.nodes.values()].flatMap((elements) => {
    const key = elements.get('authkey');
    return key?.kind === 'authkey' ? [key] : [];
  });
  const running = new Set([...observed].flatMap(([node, { units }]) => (units.corosync ? [node] : [])));
  return rotationChanges(wanted, new Map(), running, 'begin');
};
