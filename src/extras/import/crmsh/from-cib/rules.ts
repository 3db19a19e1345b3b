/** Converts rules and attribute sets to the crm language. */
import type {
  AttributeSet,
  DateExpression as CibDate,
  Rule as CibRule,
  Condition,
  DateFields,
  NvPair,
} from '../../../../formats/cib/model/attributes.ts';
import type {
  AttributeList,
  AttributeListName,
  DateExpression,
  DateField,
  Expression,
  Pair,
  Rule,
} from '../syntax/words.ts';
import { plainId, suffixOf } from '../to-cib/build.ts';
import { fieldsInOrder, isGiven, type Telling } from './telling.ts';

/** Leaves out parts that the language does not have. The comparison in compare.ts finds them. */
export const tellRule = (telling: Telling, rule: CibRule, owner: string): Rule => {
  const role = rule.role === undefined ? {} : { role: { text: rule.role } };
  if (rule.idRef !== undefined)
    return { kind: 'rule', idRef: { text: rule.idRef }, ...role, operator: 'and', expressions: [] };
  const score = rule.scoreAttribute ?? (rule.score === 'INFINITY' ? undefined : tellScore(rule.score));
  return {
    kind: 'rule',
    ...(isGiven(telling, rule.id, plainId(`${owner}-rule`)) ? { id: { text: rule.id } } : {}),
    ...role,
    ...(score === undefined ? {} : { score: { text: score } }),
    operator: rule.booleanOp === 'or' && rule.conditions.length > 1 ? 'or' : 'and',
    expressions: rule.conditions.flatMap((condition) => tellCondition(telling, condition)),
  };
};

/** `-INFINITY` is `-inf`. */
export const tellScore = (score: string | undefined): string | undefined => score?.replace('INFINITY', 'inf');

const tellCondition = (telling: Telling, condition: Condition): readonly (Expression | DateExpression)[] => {
  if (condition.kind === 'date-expression') return [tellDate(condition)];
  if (condition.kind !== 'expression') return [];
  return [
    {
      kind: 'expression',
      attribute: { text: condition.attribute ?? '' },
      operation: condition.operation ?? '',
      ...(condition.type === undefined || (condition.type === 'string' && telling.purpose === 'show')
        ? {}
        : { type: condition.type }),
      ...(condition.value === undefined ? {} : { value: { text: condition.value } }),
      ...(condition.valueSource === undefined || condition.valueSource === 'literal'
        ? {}
        : { valueSource: condition.valueSource }),
    },
  ];
};

const tellDate = (date: CibDate): DateExpression => {
  const operation =
    date.operation === 'lt' || date.operation === 'gt' || date.operation === 'date_spec' ? date.operation : 'in_range';
  if (operation === 'lt' || operation === 'gt') {
    return { kind: 'date', operation, date: { text: (operation === 'lt' ? date.end : date.start) ?? '' }, fields: [] };
  }
  const limits: DateField[] = [];
  if (operation === 'in_range' && date.start !== undefined) limits.push({ name: 'start', value: date.start });
  if (operation === 'in_range' && date.end !== undefined) limits.push({ name: 'end', value: date.end });
  return {
    kind: 'date',
    operation,
    fields: [...limits, ...tellDateFields(date.duration), ...tellDateFields(date.dateSpec)],
  };
};

/** Field names of crmsh. It has another spelling of `yeardays`, and no minutes or seconds. */
export const dateFieldNames = {
  years: 'years',
  months: 'months',
  monthdays: 'monthdays',
  weeks: 'weeks',
  weekdays: 'weekdays',
  weekyears: 'weekyears',
  hours: 'hours',
} as const;

const tellDateFields = (fields: DateFields | undefined): DateField[] =>
  fields === undefined ? [] : fieldsInOrder(fields, dateFieldNames).map(([name, value]) => ({ name, value }));

/** `owner` is the id from which the ids of sets are made. */
export const tellSet = (telling: Telling, set: AttributeSet, name: AttributeListName, owner: string): AttributeList => {
  if (set.idRef !== undefined) return { kind: 'attributes', name, idRef: { text: set.idRef }, rules: [], pairs: [] };
  const id = set.id ?? '';
  return {
    kind: 'attributes',
    name,
    ...(isGiven(telling, set.id, plainId(`${owner}-${suffixOf[name].suffix}`)) ? { id: { text: set.id } } : {}),
    ...(set.score === undefined ? {} : { score: { text: set.score } }),
    rules: set.rules.map((rule) => tellRule(telling, rule, id)),
    pairs: set.pairs.map((pair) => tellPair(telling, pair, id)),
  };
};

/** Converts a pair of an attribute set. */
export const tellPair = (telling: Telling, pair: NvPair, owner: string): Pair => {
  const name = pair.name === undefined ? {} : { name: pair.name };
  if (pair.idRef !== undefined) return { kind: 'pair', idRef: pair.idRef, ...name };
  const value = pair.value === undefined ? {} : { value: pair.value };
  const isNamed = isGiven(telling, pair.id, plainId(`${owner}-${pair.name ?? ''}`)) && canBeNamed(pair);
  return { kind: 'pair', ...(isNamed && pair.id !== undefined ? { id: pair.id } : {}), ...name, ...value };
};

/** The crm shell would read `$id:name=a=b` as the name `name=a`. */
const canBeNamed = (pair: NvPair): boolean => pair.value !== undefined && !pair.value.includes('=');
