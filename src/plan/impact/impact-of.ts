/** Determines the impact of a plan from the prediction of Pacemaker and from its steps. */

import type { ClusterConfig } from '../../config/cluster-config.ts';
import { hasOpenTie } from '../../config/corosync-conf.ts';
import type { Configuration } from '../../formats/cib/model/cib.ts';
import type { Transition, TransitionAction } from '../../formats/transition/transition.ts';
import { ownedIn } from '../ownership-tag.ts';
import type { ServiceImpact, Step } from '../step.ts';
import type { DrilledGaps } from './expected-gap.ts';
import { fenceableNodes, fenceDevicesOf, fencingGrade, resetsItself } from './fence-devices.ts';
import { type Effect, type Impact, joinNames, type Need, type PredictionKind } from './impact.ts';
import { primitivesOf, promotableIn, type ServiceParts, serviceParts } from './parts.ts';
import type { PlannedState } from './planned-state.ts';
import { type MembershipChange, membershipEffect, type QuorumLoss } from './quorum-loss.ts';
import { otherEffects, serviceEffect } from './service-effect.ts';

export interface Predicted {
  readonly kind: PredictionKind;
  readonly transition?: Transition;
  /** Waiting processes per core of the queried node. */
  readonly waiting?: number;
}

export const impactOf = (
  { config, steps, live, next, quorumLoss, membership, tieBefore }: PlannedState,
  { kind, transition, waiting = 0 }: Predicted,
  drilled: DrilledGaps,
): Impact => {
  const before = live?.cib.configuration;
  const names = nodeNames(config);
  const after = fencingGrade(next, names, hasOpenTie(config) ? 'open' : 'broken');
  const impact = judgeImpact({
    ...{ config, prediction: kind, next, steps, drilled, waiting, transition, quorumLoss, membership },
    live: before,
    owned: before === undefined ? new Set() : ownedIn(before),
  });
  const was = before && tieBefore && fencingGrade(before, names, tieBefore);
  return after === undefined ? impact : { ...impact, fencing: { before: was, after } };
};

export interface Circumstances {
  readonly config: ClusterConfig;
  readonly prediction: PredictionKind;
  /** Present when Pacemaker was asked. */
  readonly transition?: Transition;
  /** The active configuration, if there is one. */
  readonly live?: Configuration;
  /** The configuration after the apply. */
  readonly next: Configuration;
  /** IDs of objects that relais made. */
  readonly owned: ReadonlySet<string>;
  readonly steps: readonly Step[];
  /** Present if the cluster loses quorum. */
  readonly quorumLoss?: QuorumLoss;
  /** Present if nodes join or leave. */
  readonly membership?: MembershipChange;
  readonly drilled: DrilledGaps;
  /** Waiting processes per core of a node. */
  readonly waiting: number;
}

/** Combines the actions of Pacemaker with the effects of other steps, and returns the impact on services. */
export const judgeImpact = (seen: Circumstances): Impact => {
  const parts = serviceParts(seen.config, seen.live, seen.next, seen.owned);
  const actions = seen.transition?.actions ?? [];
  const devices = deviceIds(seen);
  const effects = [
    ...parts.flatMap((part) => one(serviceEffect(part, seen))),
    ...otherEffects(
      actions.filter(
        ({ resource }) =>
          !devices.has(resource) && !parts.some(({ address, serving }) => [address, ...serving].includes(resource)),
      ),
      promotableIn(seen.next),
    ),
    ...(seen.prediction === 'failed' ? unpredictedEffects(parts, seen.live, seen.next) : []),
    ...membershipEffect(seen.membership),
    ...stepEffects(seen.steps, seen.config),
    ...quorumEffect(seen),
  ];
  const merged = merge(effects);
  return {
    prediction: seen.prediction,
    effects: merged,
    needs: [
      ...merged.flatMap(needOf),
      ...fencingLoss(seen.live, seen.next, nodeNames(seen.config)),
      ...quorumNeed(seen),
    ],
    actions: actions.toSorted((a, b) => order(a, b)),
  };
};

/** Fence devices have no visitors. Their removal is reported as a loss of fencing. */
const deviceIds = ({ live, next }: Pick<Circumstances, 'live' | 'next'>): ReadonlySet<string> =>
  new Set([live, next].flatMap((each) => (each === undefined ? [] : fenceDevicesOf(each).map(({ id }) => id))));

const one = <T>(value: T | undefined): readonly T[] => (value === undefined ? [] : [value]);

/** Sorts the instances of a clone, because the scheduler's order has no meaning. */
const order = (a: TransitionAction, b: TransitionAction): number =>
  a.resource === b.resource ? (a.from ?? a.to ?? '').localeCompare(b.from ?? b.to ?? '') : 0;

const severity: readonly Effect['effect'][] = ['stops', 'interrupted', 'starts', 'unnoticed'];

/** If both the CIB and a step affect a service, only the worse effect is reported. */
const merge = (effects: readonly Effect[]): readonly Effect[] =>
  [...Map.groupBy(effects, ({ of, name }) => `${of} ${name}`).values()].flatMap((same) => {
    const worst = same.toSorted((a, b) => severity.indexOf(a.effect) - severity.indexOf(b.effect))[0];
    return worst === undefined ? [] : [{ ...worst, says: same.flatMap(({ says }) => says) }];
  });

const needOf = ({ of, name, effect }: Effect): readonly Need[] => {
  if (effect !== 'stops') return [];
  return of === 'cluster'
    ? [{ allow: 'stop:cluster', why: 'the cluster stops for good, with all its services' }]
    : [{ allow: `stop:${name}`, why: `${of === 'service' ? '' : `the ${of} `}${name} stops for good` }];
};

const nodeNames = ({ nodes }: ClusterConfig): readonly string[] => nodes.map(({ name }) => name);

const quorumNeed = ({ quorumLoss }: Circumstances): readonly Need[] =>
  quorumLoss === undefined ? [] : [{ allow: 'lose:quorum', why: quorumLoss.why }];

/** For a permanent loss, Pacemaker itself predicts the effects, so only a temporary loss is reported here. */
const quorumEffect = ({ quorumLoss }: Circumstances): readonly Effect[] =>
  quorumLoss === undefined
    ? []
    : [{ of: 'cluster', name: 'the cluster', effect: 'interrupted', says: [`has no quorum ${quorumLoss.lasts}`] }];

/** Finds permanent stops only from the configuration, if Pacemaker cannot make a prediction. */
const unpredictedEffects = (
  parts: readonly ServiceParts[],
  live: Configuration | undefined,
  next: Configuration,
): readonly Effect[] => {
  const goes = (id: string): boolean => !primitivesOf(next.resources).has(id);
  const known = new Set(parts.flatMap(({ address, serving }) => [address, ...serving]));
  const devices = deviceIds({ live, next });
  return [
    ...parts.flatMap(({ name, address, ipsBefore }): readonly Effect[] =>
      ipsBefore.length > 0 && goes(address)
        ? [{ of: 'service', name, effect: 'stops', says: [`visitors get no answer at ${ipsBefore.join(' or ')}`] }]
        : [],
    ),
    ...[...primitivesOf(live?.resources ?? []).keys()]
      .filter((id) => !known.has(id) && !devices.has(id) && goes(id))
      .map((name): Effect => ({ of: 'resource', name, effect: 'stops', says: ['is removed from the configuration'] })),
  ];
};

/** Returns the effects of steps outside the CIB on services. */
const stepEffects = (steps: readonly Step[], config: ClusterConfig): readonly Effect[] => {
  const told = [
    ...Map.groupBy(steps.flatMap(serviceImpactOf), ({ serviceImpact }) =>
      JSON.stringify([serviceImpact.of, serviceImpact.says]),
    ).values(),
  ].flatMap((same) =>
    same[0] === undefined
      ? []
      : [{ serviceImpact: same[0].serviceImpact, nodes: [...new Set(same.map(({ node }) => node))].toSorted() }],
  );
  return told.flatMap(({ serviceImpact, nodes }): readonly Effect[] => {
    const { effect, where } = serviceImpact;
    const says = [`${serviceImpact.says} on ${where === 'everywhere' ? 'all nodes' : joinNames(nodes)}`];
    const { of } = serviceImpact;
    if (of === 'cluster') return [{ of, name: 'the cluster', effect, says }];
    if (!('server' in of)) return [{ ...aboutOf(of), effect, says: [serviceImpact.says] }];
    return config.services
      .filter(({ server }) => server?.kind === of.server)
      .map(({ name }) => ({ of: 'service', name, effect, says }));
  });
};

const serviceImpactOf = (step: Step): readonly { readonly node: string; readonly serviceImpact: ServiceImpact }[] =>
  step.serviceImpact === undefined ? [] : [{ node: step.node, serviceImpact: step.serviceImpact }];

const aboutOf = (of: Exclude<ServiceImpact['of'], string | { server: string }>): Pick<Effect, 'of' | 'name'> => {
  if ('site' in of) return { of: 'site', name: of.site };
  if ('service' in of) return { of: 'service', name: of.service };
  return 'node' in of ? { of: 'node', name: of.node } : { of: 'resource', name: of.resource };
};

/** Returns the nodes that a device or their own watchdog can switch off. */
const fencedNodes = (configuration: Configuration, nodes: readonly string[]): readonly string[] =>
  resetsItself(configuration) ? nodes : fenceableNodes(configuration, nodes);

/** @param nodes the nodes of the file, because a node that leaves needs no fencing. */
export const fencingLoss = (
  live: Configuration | undefined,
  next: Configuration,
  nodes: readonly string[],
): readonly Need[] => {
  if (live === undefined) return [];
  const before = fencedNodes(live, nodes);
  const after = fencedNodes(next, nodes);
  const lost = before.filter((node) => !after.includes(node));
  if (lost.length === 0) return [];
  const whom = after.length === 0 ? 'no node' : lost.join(', ');
  return [
    {
      allow: 'lose:fencing',
      why: `${whom} can ${after.length === 0 ? '' : 'not '}be fenced any more, so a node that hangs can damage data`,
    },
  ];
};
