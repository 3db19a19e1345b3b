/** Types of attribute sets and rules in the CIB. Their XML attributes are in ../objects/rules.ts. */
import type { CibObject } from '../objects/tables.ts';

/**
 * `instance_attributes`, `meta_attributes`, `utilization` or `cluster_property_set`, depending on the field that contains it.
 * If several sets have the same name, the set with the highest score wins.
 */
export interface AttributeSet extends CibObject<'attribute-set'> {
  /** Pacemaker accepts at most one. */
  readonly rules: readonly Rule[];
  readonly pairs: readonly NvPair[];
}

/** If it has an `idRef`, `name` can rename the other pair. */
export type NvPair = CibObject<'nvpair'>;

/** Decides when a set of attributes or a location constraint is used. */
export interface Rule extends CibObject<'rule'> {
  /** In the order of the text; rules may be nested. */
  readonly conditions: readonly Condition[];
}

export type Condition = Rule | Expression | DateExpression | RscExpression | OpExpression;

/** `expression`: about a node attribute. */
export type Expression = CibObject<'expression'>;

/** `date_expression`. */
export interface DateExpression extends CibObject<'date-expression'> {
  readonly duration?: DateFields;
  readonly dateSpec?: DateFields;
}

/** `duration` or `date_spec`: `hours="9-16"` and the like. */
export type DateFields = CibObject<'date-fields'>;

/** `rsc_expression`: about the agent of a resource; in rsc_defaults and op_defaults. */
type RscExpression = CibObject<'rsc-expression'>;

/** `op_expression`: about an operation; in op_defaults. */
type OpExpression = CibObject<'op-expression'>;
