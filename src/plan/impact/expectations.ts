/** Finds what the last step of an apply must expect: resources that are stopped on purpose, a planned loss of quorum, and further addresses whose pages it checks. */

import { isAddressAgent } from '../../config/address-id.ts';
import { addressesOf as servedAt } from '../../config/cluster-config.ts';
import { isInTunnel } from '../../config/door.ts';
import type { Configuration } from '../../formats/cib/model/cib.ts';
import type { Transition } from '../../formats/transition/transition.ts';
import { ownedIn } from '../ownership-tag.ts';
import type { SettleAction, Step } from '../step.ts';
import type { Impact } from './impact.ts';
import { primitivesOf, serviceParts } from './parts.ts';
import type { PlannedState } from './planned-state.ts';

export const withExpectations = (
  planned: PlannedState,
  transition: Transition | undefined,
  { needs }: Pick<Impact, 'needs'>,
): readonly Step[] => {
  const resting = restingIn(planned, transition);
  // The admin has allowed that this stops permanently. It may also have served pages at other addresses.
  const isAnyToStop = needs.some(({ allow }) => allow.startsWith('stop:'));
  const known = { ...resting, ...(isAnyToStop ? {} : addressesIn(planned, resting.resting ?? [])) };
  return planned.steps.map((step) =>
    step.action.kind === 'settle' ? { ...step, action: { ...step.action, ...known } } : step,
  );
};

/**
 * A service that Pacemaker would start on no node is still an error, also if it is new or already down. Only services that this plan stops may be
 * stopped at the end, because the admin has allowed it.
 */
const restingIn = (
  { config, live, next, quorumLoss }: PlannedState,
  transition: Transition | undefined,
): Pick<SettleAction, 'resting' | 'quorum'> => {
  const before = live?.cib.configuration;
  if (transition === undefined || before === undefined) return {};
  const active = new Set(transition.after.flatMap(({ resource, nodes }) => (nodes.length > 0 ? [resource] : [])));
  const ran = new Set(transition.before.flatMap(({ resource, nodes }) => (nodes.length > 0 ? [resource] : [])));
  const needed = new Set(
    serviceParts(config, before, next, ownedIn(before)).flatMap(({ address, serving }) =>
      [address, ...serving].filter((id) => !ran.has(id)),
    ),
  );
  const resting = [...primitivesOf(next.resources).keys()].filter((id) => !active.has(id) && !needed.has(id));
  return {
    ...(resting.length === 0 ? {} : { resting }),
    ...(quorumLoss?.lasts === 'for good' ? { quorum: 'lost' as const } : {}),
  };
};

const addressesIn = (
  { config, live, next }: PlannedState,
  resting: readonly string[],
): Pick<SettleAction, 'addresses'> => {
  const own = config.services.flatMap(servedAt).map(({ ip }) => ip);
  const after = addressesOf(next, resting);
  const addresses = addressesOf(live?.cib.configuration).filter(
    (ip) => after.includes(ip) && !own.includes(ip) && !isInTunnel(ip),
  );
  return addresses.length === 0 ? {} : { addresses };
};

/** Returns the addresses of primitives. */
export const addressesOf = (
  configuration: Configuration | undefined,
  without: readonly string[] = [],
): readonly string[] =>
  [...primitivesOf(configuration?.resources ?? []).values()].flatMap(({ id = '', type, instanceAttributes }) =>
    isAddressAgent(type) && !without.includes(id)
      ? instanceAttributes.flatMap(({ pairs }) =>
          pairs.flatMap(({ name, value }) => (name === 'ip' && value !== undefined ? [value] : [])),
        )
      : [],
  );
