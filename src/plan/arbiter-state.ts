/** The desired state of the arbiter, if relais logs in there. It combines the parts of all subjects. */
import type { ClusterConfig } from '../config/cluster-config.ts';
import { arbiterHost } from '../config/cluster-config.ts';
import { closedOnArbiter, subjects } from '../subjects/subject-list.ts';
import type { Element } from './element.ts';
import type { Change } from './element-kind.ts';
import { kindOf } from './elements/element-kind-list.ts';
import type { ObservedNode } from './observed.ts';
import type { State } from './state.ts';
import type { Step } from './step.ts';

/** Returns no node if the file has no arbiter, or if somebody else manages it. */
export const arbiterState = (config: ClusterConfig): State => {
  const { arbiter } = config;
  if (arbiter?.ssh === undefined) return { nodes: new Map() };
  const about = { node: arbiterHost, origin: arbiter.place };
  const parts = subjects.flatMap(({ arbiter: part }) => part ?? []);
  const openings = parts.flatMap((part) => part.openings(config));
  const elements: readonly Element[] = [
    { ...about, kind: 'packages', names: ['nftables', ...parts.flatMap(({ packages }) => packages(config))] },
    {
      ...about,
      kind: 'firewall',
      openings,
      beside: 'other clusters',
    },
    ...closedOnArbiter(config, openings, about),
    ...parts.flatMap((part) => part.elements(config)),
  ];
  return { nodes: new Map([[arbiterHost, new Map(elements.map((each) => [kindOf(each).id(each), each]))]]) };
};

/** Returns the changes on the arbiter. No node waits for them, and they are not rolled back, because other clusters may already use them. */
export const arbiterChanges = (config: ClusterConfig, seen: ObservedNode): readonly Change[] =>
  [...(arbiterState(config).nodes.get(arbiterHost) ?? [])].flatMap(([id, element]) => {
    const change = kindOf(element).change(element, seen.elements.get(id));
    return change === undefined ? [] : [{ ...change, steps: change.steps.map(onArbiter) }];
  });

/** corosync-qnetd must run before the nodes connect to it. */
const onArbiter = ({ id, node, wave, title, action, origin }: Step): Step => ({
  ...{ id, node, title, action },
  wave: wave === 'start' ? 'prepare' : wave,
  origin,
});
