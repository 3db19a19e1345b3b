/**
 * Compares a node with the record of its last apply, as a plan does: firewall rules and units that the next failure or reboot needs. Services continue
 * without them, so nothing else shows that somebody has taken them away. Files are compared by another query, which reads only changed ones: see node.ts.
 */

import type { CommandResult } from '../../../command/command.ts';
import type { ClusterConfig } from '../../../config/cluster-config.ts';
import { answerIn } from '../../../facts/answer.ts';
import { desiredState } from '../../../plan/desired.ts';
import type { Element } from '../../../plan/element.ts';
import { kindOf } from '../../../plan/elements/element-kind-list.ts';
import type { Applied } from '../../../plan/record/applied.ts';
import { causeOf } from '../../../plan/record/cause.ts';
import type { State } from '../../../plan/state.ts';
import type { Query } from '../../observe.ts';
import type { ByHand } from '../observed.ts';

export const neededLater = (config: ClusterConfig, node: string): Query<ByHand> => {
  const elements = [...(stateOf(config).nodes.get(node) ?? [])].filter(([, element]) => isNeeded(element));
  return {
    queries: elements.map(([, element]) => kindOf(element).query(element)),
    read: (answers) => (applied) =>
      elements.flatMap(([id, desired], at) => describe(id, desired, answers[at], applied) ?? []),
  };
};

/** The state that the file wants is the same for every node and every look. */
const states = new WeakMap<ClusterConfig, State>();

const stateOf = (config: ClusterConfig): State => {
  const state = states.get(config) ?? desiredState(config);
  states.set(config, state);
  return state;
};

/** The cluster's daemons have their own findings. */
const isNeeded = (element: Element): boolean =>
  element.kind === 'firewall' ||
  (element.kind === 'unit' && !['corosync.service', 'pacemaker.service'].includes(element.unit));

/** @returns undefined where nothing differs, the node did not answer, or the difference is new in the file */
const describe = (
  id: string,
  desired: Element,
  answer: CommandResult | undefined,
  applied: Applied | undefined,
): string | undefined => {
  const seen = answer?.exitCode === 0 ? kindOf(desired).read(answerIn(answer), desired) : undefined;
  if (seen === undefined || causeOf(id, desired, seen, applied) !== 'changed-by-hand') return undefined;
  const difference = kindOf(desired).change(desired, seen)?.difference;
  if (difference === undefined) return undefined;
  if (desired.kind === 'unit' && seen.kind === 'unit') return unitWords(desired.unit, desired, seen);
  // Rules that are no longer needed do no harm.
  const missing = (difference.detail ?? []).filter((line) => line.startsWith('+')).map((line) => line.slice(1));
  return missing.length === 0 ? undefined : `the firewall no longer allows ${missing.join(', ')}`;
};

type UnitState = Pick<Extract<Element, { readonly kind: 'unit' }>, 'enabled' | 'active'>;

const unitWords = (unit: string, desired: UnitState, seen: UnitState): string | undefined => {
  if (desired.enabled && !seen.enabled) return `${unit} does not start at boot`;
  // Servers that do not run have their own findings.
  return desired.active === true && seen.active === false && unit.startsWith('relais-')
    ? `${unit} is stopped`
    : undefined;
};
