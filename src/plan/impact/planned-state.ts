/** The configuration and quorum after a plan, and the query to Pacemaker for its prediction. */

import type { ClusterConfig } from '../../config/cluster-config.ts';
import { parseCib, printCib } from '../../formats/cib/cib-xml.ts';
import { type CibEdit, editConfiguration } from '../../formats/cib/edit/edit-cib.ts';
import type { Cib, Configuration } from '../../formats/cib/model/cib.ts';
import { nextCib } from '../cib-steps.ts';
import { quorumRules, tieOf } from '../corosync-members.ts';
import { watchdogEdits } from '../fencing-order.ts';
import { inPlaceId } from '../in-place.ts';
import { type LiveCib, liveCib } from '../live-cib.ts';
import type { Observed } from '../observed.ts';
import type { State } from '../state.ts';
import type { Step } from '../step.ts';
import { type MembershipChange, membershipChange, type QuorumLoss, quorumLoss } from './quorum-loss.ts';
import { onlineNodes, withNodesMoving } from './with-nodes-moving.ts';

export interface PlannedState {
  readonly config: ClusterConfig;
  readonly observed: Observed;
  readonly steps: readonly Step[];
  /** Absent if there was never a cluster. */
  readonly live?: LiveCib;
  /** The configuration after the apply. */
  readonly next: Configuration;
  /** Present if the cluster loses quorum. */
  readonly quorumLoss?: QuorumLoss;
  /** Present if nodes join or leave. */
  readonly membership?: MembershipChange;
  /** Whether both of two nodes would have quorum after a split, with the corosync.conf before the apply. Absent if there was no cluster. */
  readonly tieBefore?: 'open' | 'broken';
}

export const plannedState = (
  config: ClusterConfig,
  desired: State,
  observed: Observed,
  steps: readonly Step[],
): PlannedState => {
  const live = liveCib(config, observed);
  const before = live?.cib.configuration;
  const edits = steps.flatMap(({ action }) => (action.kind === 'commit' ? [action.edits] : []));
  const next = before === undefined ? desired.configuration : edits.reduce<Configuration>(editConfiguration, before);
  if (next === undefined) throw new Error('A plan without a configuration has no impact.');
  const loss =
    before === undefined
      ? undefined
      : quorumLoss({ cluster: config.cluster, desired, observed, steps, live: before, next });
  const membership = membershipChange(config.cluster, desired, observed);
  const tieBefore = live && tieOf(quorumRules(observed.get(live.node)?.corosyncConf ?? ''));
  return { config, observed, steps, next, membership, live, quorumLoss: loss, tieBefore };
};

/**
 * ask: asks Pacemaker for its actions, and whether it accepts the CIB. If removed resources are stopped first, `first` is the CIB with only that change.
 * nothing-runs: no cluster runs, so there are no actions. Whether Pacemaker accepts the CIB can be tested only if a node has its tools.
 */
export type PredictionQuery =
  | { readonly kind: 'ask'; readonly node: string; readonly cib: string; readonly first?: string }
  | { readonly kind: 'needless' }
  | { readonly kind: 'nothing-runs'; readonly verify?: { readonly node: string; readonly cib: string } };

/** Returns the CIB and the node for the query to Pacemaker, or the reason why no query is needed. */
export const predictionQuery = ({ steps, observed, live, next, quorumLoss }: PlannedState): PredictionQuery => {
  // Resources that are changed in place continue to run. The scheduler would compare their old and new parameters, and predict a restart.
  const edits = steps.flatMap(({ id, action }) =>
    action.kind === 'commit' && id !== inPlaceId ? [[...action.edits, ...watchdogEdits(next)]] : [],
  );
  if (live?.state !== 'running') {
    const cib = live === undefined ? trialIn(steps) : edits.length === 0 ? undefined : cibAfter(live.cib, edits);
    const [node] = [...observed].find(([, { pacemaker }]) => pacemaker?.state === 'installed') ?? [];
    return { kind: 'nothing-runs', ...(cib !== undefined && node !== undefined && { verify: { node, cib } }) };
  }
  const online = onlineNodes(live.text);
  const rising = steps.flatMap(({ id, node, wave }) => {
    if (id === `${node}/unit pacemaker.service` && observed.get(node)?.units.pacemaker === false) return [node];
    const lifted = id.slice(0, -'/lift'.length);
    return wave === 'standby-off' && !online.includes(lifted) ? [lifted] : [];
  });
  const leaving = steps.flatMap(({ id, node }) => (id === `${node}/leave` ? [node] : []));
  const quorum = quorumLoss?.lasts === 'for good' ? 'lost' : 'kept';
  const moving = rising.length + leaving.length > 0 || quorum === 'lost';
  if (edits.length === 0 && !moving) return { kind: 'needless' };
  const services = [...observed.values()].some(({ held }) => held) ? { services: 'run on' as const } : {};
  const cib = moving ? parseCib(withNodesMoving(live.text, { rising, leaving, quorum, ...services })).cib : live.cib;
  if (cib === undefined) return { kind: 'needless' };
  const before = editsBefore(steps);
  return {
    kind: 'ask',
    node: live.node,
    cib: cibAfter(cib, edits),
    ...(before.length === 0 ? {} : { first: cibAfter(cib, before) }),
  };
};

/** Returns the edits of each commit that must finish before the next one. */
const editsBefore = (steps: readonly Step[]): readonly (readonly CibEdit[])[] =>
  steps
    .slice(
      0,
      Math.max(
        0,
        steps.findIndex(({ action }) => action.kind === 'await-stopped'),
      ),
    )
    .flatMap(({ action }) => (action.kind === 'commit' ? [action.edits] : []));

/** Returns the CIB after several commits, because each one waits for the one before. */
const cibAfter = (cib: Cib, edits: readonly (readonly CibEdit[])[]): string => {
  const last = edits.at(-1);
  const before = edits.slice(0, -1).reduce(editConfiguration, cib.configuration);
  return last === undefined ? printCib(cib) : nextCib({ ...cib, configuration: before }, last);
};

const trialIn = (steps: readonly Step[]): string | undefined =>
  steps.flatMap(({ action }) => (action.kind === 'verify' ? [action.cib] : []))[0];
