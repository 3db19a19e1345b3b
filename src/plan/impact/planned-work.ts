/** Predicts the impact of planned work on a running cluster: the CIB after the work, and Pacemaker's actions for it. */

import { addressId } from '../../config/address-id.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { attributeSet, location } from '../../formats/cib/build.ts';
import { parseCib } from '../../formats/cib/cib-xml.ts';
import { type CibEdit, editCib } from '../../formats/cib/edit/edit-cib.ts';
import type { Cib } from '../../formats/cib/model/cib.ts';
import { ownedIn } from '../ownership-tag.ts';
import { isPendingStandby } from '../unreachable/pending-standby.ts';
import type { DrilledGaps } from './expected-gap.ts';
import type { Impact } from './impact.ts';
import { judgeImpact, type Predicted } from './impact-of.ts';
import { primitivesOf } from './parts.ts';

export type PlannedWork =
  | { readonly kind: 'move'; readonly service: string; readonly node: string }
  /** `resume` also ends the maintenance of a node. */
  | { readonly kind: 'standby' | 'resume' | 'reboot'; readonly node: string }
  | { readonly kind: 'maintenance'; readonly mode: 'on' | 'off' };

/** @param text the active CIB. @returns undefined if it cannot be read */
export const cibAfterWork = (text: string, work: PlannedWork): Cib | undefined => {
  const { cib } = parseCib(text);
  if (cib === undefined) return undefined;
  switch (work.kind) {
    case 'move': {
      const rsc = addressId({ name: work.service });
      const moved = location({ id: `cli-prefer-${rsc}`, rsc, node: work.node, score: 'INFINITY' });
      const earlier = movesOf(cib, rsc).map((id): CibEdit => ({ kind: 'remove', section: 'constraints', id }));
      return editCib(cib, [...earlier, { kind: 'put', object: moved }]);
    }
    case 'standby':
    case 'reboot': {
      const set = attributeSet('relais-planned-standby', { standby: 'on' }, { score: 'INFINITY' });
      return editCib(cib, [{ kind: 'put-in-node', node: work.node, set }]);
    }
    case 'resume':
      return resumed(text, cib, work.node);
    case 'maintenance':
      return editCib(
        cib,
        work.mode === 'on'
          ? [{ kind: 'set', section: 'crmConfig', name: 'maintenance-mode', value: 'true' }]
          : [{ kind: 'unset', section: 'crmConfig', name: 'maintenance-mode' }],
      );
  }
};

/** Returns constraints from earlier `crm_resource --move` and `--ban`, which the next move removes: crm_resource(8). */
const movesOf = ({ configuration }: Cib, resource: string): readonly string[] =>
  configuration.constraints.flatMap((each) =>
    each.kind === 'location' && each.rsc === resource && each.id?.startsWith('cli-') ? [each.id] : [],
  );

/** Standby is a permanent attribute of a node, or one in its status until the next boot. */
const resumed = (text: string, cib: Cib, node: string): Cib | undefined => {
  const id = cib.configuration.nodes.find(({ uname }) => uname === node)?.id ?? '';
  const transient = new RegExp(`<nvpair (?=[^>]*\\bid="status-${id}-standby")[^>]*/>`, 'g');
  const awake = parseCib(text.replace(transient, '')).cib;
  if (awake === undefined) return undefined;
  const nodes = awake.configuration.nodes.map((each) => {
    if (each.uname !== node) return each;
    const sets = each.instanceAttributes.map((set) =>
      isPendingStandby(set)
        ? set
        : { ...set, pairs: set.pairs.filter(({ name }) => name !== 'standby' && name !== 'maintenance') },
    );
    return { ...each, instanceAttributes: sets };
  });
  return { ...awake, configuration: { ...awake.configuration, nodes } };
};

interface WorkSeen {
  readonly config: ClusterConfig;
  /** The active CIB, and the CIB after the work. */
  readonly before: Cib;
  readonly after: Cib;
  readonly predicted: Predicted;
  readonly drilled: DrilledGaps;
}

export const impactOfWork = ({ config, before, after, predicted, drilled }: WorkSeen): Impact => {
  const { transition, waiting = 0 } = predicted;
  const impact = judgeImpact({
    ...{ config, transition, waiting, drilled, steps: [] },
    prediction: predicted.kind,
    live: before.configuration,
    next: after.configuration,
    owned: ownedIn(before.configuration),
  });
  // One instance of a clone stops, the others continue.
  const goesOn = new Set(
    impact.effects.flatMap(({ of, name, effect }) =>
      of === 'resource' &&
      effect === 'stops' &&
      transition?.after.some(({ resource, nodes }) => resource === name && nodes.length > 0)
        ? [name]
        : [],
    ),
  );
  // An apply during maintenance mode has stopped or removed it in the CIB, but Pacemaker left it running. The admin has already confirmed that apply.
  const known = primitivesOf(before.configuration.resources);
  const isToldToStop = (id: string): boolean =>
    known
      .get(id)
      ?.metaAttributes.some(({ pairs }) =>
        pairs.some((pair) => pair.name === 'target-role' && pair.value === 'Stopped'),
      ) ?? true;
  const gone = new Set(
    impact.effects.flatMap(({ of, name, effect }) =>
      effect === 'stops' &&
      ((of === 'resource' && isToldToStop(name)) || (of === 'service' && isToldToStop(addressId({ name }))))
        ? [name]
        : [],
    ),
  );
  return {
    ...impact,
    effects: impact.effects.map((each) =>
      each.of === 'resource' && goesOn.has(each.name) ? { ...each, effect: 'unnoticed' } : each,
    ),
    needs: impact.needs.filter(({ allow }) => {
      const name = allow.slice('stop:'.length);
      return !goesOn.has(name) && !gone.has(name);
    }),
  };
};
