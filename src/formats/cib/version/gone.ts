/** Reports features that Pacemaker 3.0 no longer has and that cannot be converted. */

import { type Diagnostic, fault, warning } from '../../../diagnostic/diagnostic.ts';
import type { Item } from '../codec/codec.ts';
import type { AttributeSet, DateFields, NvPair, Rule } from '../model/attributes.ts';
import type { Configuration, FencingLevel, Node } from '../model/cib.ts';
import type { Colocation, Location, Order } from '../model/constraints.ts';
import type { Bundle, Primitive } from '../model/resources.ts';
import { type PlaceOf, rewrite } from './rewrite.ts';

interface Complaint {
  readonly message: string;
  readonly remedy: string;
  readonly severity: 'fault' | 'warning';
}

export const gone = (configuration: Configuration, placeOf: PlaceOf): readonly Diagnostic[] => {
  const diagnostics: Diagnostic[] = [];
  rewrite(configuration, (item, within, owner) => {
    const complaint = complainOf(item, within, owner);
    if (complaint !== undefined) {
      const { severity, ...rest } = complaint;
      const say = severity === 'fault' ? fault : warning;
      diagnostics.push(say('cib/gone-in-3.0', { ...rest, place: placeOf(item) ?? placeOf(owner) }));
    }
    return item;
  });
  return diagnostics;
};

const complainOf = (item: Item, within: string, owner: Item): Complaint | undefined => {
  switch (item.kind) {
    case 'primitive':
    case 'template':
      return agentClass(item as Primitive);
    case 'bundle':
      return bundle(item as Bundle);
    case 'node':
      return pingNode(item as Node);
    case 'fencing-level':
      return level(item as FencingLevel);
    case 'lifetime':
      return lifetime(owner);
    case 'location':
      return manyRules(item as Location);
    case 'colocation':
    case 'order':
      return instance(item as Colocation | Order);
    case 'date-fields':
      return moon(item as DateFields, within, owner);
    case 'nvpair':
      return renamedReference(item as NvPair);
    case 'attribute-set':
      return metaSet(item as AttributeSet, within, owner);
    default:
      return undefined;
  }
};

const agentClass = ({ id = '', class: kind }: Primitive): Complaint | undefined =>
  kind === 'upstart' || kind === 'nagios'
    ? {
        severity: 'fault',
        message: `${id} has the class ${kind}, which Pacemaker 3.0 does not support.`,
        remedy: 'Use a systemd unit or an OCF agent.',
      }
    : undefined;

const bundle = ({ id = '', container }: Bundle): Complaint | undefined =>
  container?.element === 'rkt'
    ? {
        severity: 'fault',
        message: `The bundle ${id} uses rkt, which Pacemaker 3.0 does not support.`,
        remedy: 'Use podman or docker.',
      }
    : undefined;

const pingNode = ({ uname = '', type }: Node): Complaint | undefined =>
  type === 'ping'
    ? {
        severity: 'fault',
        message: `${uname} is a ping node, which Pacemaker 3.0 does not support.`,
        remedy: 'Use a clone of ocf:pacemaker:ping.',
      }
    : undefined;

const level = ({ id = '', index = '' }: FencingLevel): Complaint | undefined =>
  Number(index) > 9
    ? {
        severity: 'fault',
        message: `The fencing level ${id} has the index ${index}. Pacemaker 3.0 only accepts 1 to 9.`,
        remedy: 'Number the levels from 1.',
      }
    : undefined;

const lifetime = (owner: Item): Complaint =>
  owner.kind === 'location'
    ? {
        severity: 'fault',
        message: `The constraint ${idOf(owner)} has a lifetime, which Pacemaker 3.0 does not support.`,
        remedy: 'Add its conditions to the rule of the constraint with "and".',
      }
    : {
        severity: 'fault',
        message: `The constraint ${idOf(owner)} has a lifetime, which Pacemaker 3.0 ignores.`,
        remedy: 'Remove it. The constraint is then always used.',
      };

const manyRules = ({ id = '', rules }: Location): Complaint | undefined =>
  rules.length > 1
    ? {
        severity: 'fault',
        message: `The constraint ${id} has ${rules.length} rules. Pacemaker 3.0 only accepts one.`,
        remedy: 'Make a separate constraint for each rule.',
      }
    : undefined;

/** Attributes for one instance of a clone. Pacemaker 3.0 does not support them. */
const INSTANCES = {
  rscInstance: 'rsc-instance',
  withRscInstance: 'with-rsc-instance',
  firstInstance: 'first-instance',
  thenInstance: 'then-instance',
} as const;

const instance = (constraint: Colocation | Order): Complaint | undefined => {
  const given = Object.entries(INSTANCES).flatMap(([field, name]) => (field in constraint ? [name] : []));
  return given.length === 0
    ? undefined
    : {
        severity: 'warning',
        message: `The constraint ${constraint.id ?? ''} has ${given.join(' and ')}, which Pacemaker 3.0 does not support. The constraint applies to all instances.`,
        remedy: 'Remove it.',
      };
};

/** In a duration, it never had a meaning. */
const moon = (fields: DateFields, within: string, owner: Item): Complaint | undefined =>
  fields.moon === undefined || within !== 'dateSpec'
    ? undefined
    : {
        severity: 'warning',
        message: `The expression ${idOf(owner)} contains a phase of the moon, which Pacemaker 3.0 ignores.`,
        remedy: 'Remove moon, or use fixed days: monthdays.',
      };

const renamedReference = ({ idRef, name }: NvPair): Complaint | undefined =>
  idRef !== undefined && name !== undefined
    ? {
        severity: 'fault',
        message: `The pair ${name} uses ${idRef} with another name, which Pacemaker 3.0 does not support.`,
        remedy: 'Write the value instead.',
      }
    : undefined;

/** Rules of operations still support node attributes. */
const metaSet = ({ id = '', rules }: AttributeSet, within: string, owner: Item): Complaint | undefined =>
  within === 'metaAttributes' && owner.kind !== 'op' && rules.some(asksNode)
    ? {
        severity: 'warning',
        message: `A rule of ${id} uses a node attribute, which Pacemaker 3.0 ignores in meta-attributes.`,
        remedy: 'Use a location rule, or instance attributes.',
      }
    : undefined;

const asksNode = (rule: Rule): boolean =>
  rule.conditions.some(
    (condition) => condition.kind === 'expression' || (condition.kind === 'rule' && asksNode(condition)),
  );

const idOf = (item: Item): string => (item as { readonly id?: string }).id ?? '';
