/** Rules: the names of the CIB, or a short text for a comparison. */
import * as z from 'zod';
import type { Condition, Expression, Rule } from '../formats/cib/model/attributes.ts';
import { type Form, type Given, inside, key, keysOf, object, one, shapeOf } from './file-object.ts';
import { unknownShape } from './unknown.ts';
import { described, nth, xmlText } from './word.ts';

const dateParts = object({ kind: 'date-fields' });

const datePart = (suffix: string, about: string) => key(one(inside(dateParts, suffix)), about, { hours: '9-16' });

const expression = object({ kind: 'expression' });

/** All other conditions, each under its key. */
const others = {
  date_expression: key(
    object({
      kind: 'date-expression',
      keys: {
        ...keysOf('date-expression'),
        duration: datePart('duration', 'The duration from the start: hours, days, ….'),
        date_spec: datePart('date_spec', 'The times and dates at which it is true.'),
      },
    }),
    'A condition about the time.',
    { operation: 'date_spec', date_spec: { hours: '9-16' } },
  ),
  rsc_expression: key(
    object({ kind: 'rsc-expression' }),
    'A condition about the agent of a resource, for rsc_defaults and op_defaults.',
    { class: 'ocf' },
  ),
  op_expression: key(object({ kind: 'op-expression' }), 'A condition about an operation, for op_defaults.', {
    name: 'monitor',
  }),
};

/** `ATTRIBUTE OPERATION VALUE`, or `defined ATTRIBUTE` and `not_defined ATTRIBUTE`. */
const comparison = /^(?:(defined|not_defined) (\S+)|(\S+) (lt|gt|lte|gte|eq|ne) (\S(?:.*\S)?))$/;

const comparisonText = xmlText.check((context) => {
  if (comparison.test(context.value)) return;
  context.issues.push({
    code: 'custom',
    input: context.value,
    message: 'this is not a valid comparison.',
    params: {
      code: 'pacemaker/bad-expression',
      remedy:
        'Write ATTRIBUTE OPERATION VALUE, for example "#uname eq web1" (with quotes, because of #), or "defined ATTRIBUTE".',
    },
  });
});

const fieldsOf = (comparisonOf: string): Pick<Expression, 'attribute' | 'operation' | 'value'> => {
  const [, unary, alone, attribute, operation, value] = comparison.exec(comparisonOf) ?? [];
  return unary === undefined ? { attribute, operation, value } : { attribute: alone, operation: unary };
};

/** Returns the short text, if it says all of the expression. */
const asComparison = (long: unknown, { attribute, operation, value }: Expression): unknown => {
  const isUnary = operation === 'defined' || operation === 'not_defined';
  if (Object.keys(long as object).join() !== (isUnary ? 'attribute,operation' : 'attribute,operation,value'))
    return long;
  const short = isUnary ? `${operation} ${attribute}` : `${attribute} ${operation} ${value}`;
  const back = fieldsOf(short);
  return back.attribute === attribute && back.operation === operation && back.value === value ? short : long;
};

const condition: Form<Condition> = {
  schema: z.union([
    comparisonText,
    z.strictObject({
      ...shapeOf({ ...keysOf('expression'), ...others }),
      get rule() {
        return described(
          z.lazy(() => rule.schema),
          'A rule within the rule.',
        ).optional();
      },
      ...unknownShape,
    }),
  ]),
  read: (given: Given | string, usual, path, reading) => {
    if (typeof given === 'string')
      return reading.note<Expression>({ kind: 'expression', id: usual, ...fieldsOf(given) }, path);
    if (given.rule !== undefined) return rule.read(given.rule as never, usual, [...path, 'rule'], reading);
    const name = Object.keys(others).find((each) => given[each] !== undefined) as keyof typeof others | undefined;
    return (name === undefined ? expression : others[name]).read(
      (name ? given[name] : given) as never,
      usual,
      path,
      reading,
    );
  },
  write: (value, usual, writing) => {
    if (value.kind === 'expression') return asComparison(expression.write(value, usual, writing), value);
    if (value.kind === 'rule') return { rule: rule.write(value, usual, writing) };
    const name = value.kind.replace('-', '_') as keyof typeof others;
    return { [name]: others[name].write(value as never, usual, writing) };
  },
};

/** Rules and other conditions are counted separately for their ids. */
const conditionIds = (owner: string): ((isRule: boolean) => string) => {
  const turns = { rule: 0, expression: 0 };
  return (isRule) => {
    const base = isRule ? 'rule' : 'expression';
    return nth(`${owner}-${base}`, turns[base]++);
  };
};

const conditions: Form<readonly Condition[]> = {
  schema: z.array(condition.schema),
  read: (given: readonly (Given | string)[] | undefined, owner, path, reading) => {
    const next = conditionIds(owner);
    return (given ?? []).map((each, index) =>
      condition.read(
        each as never,
        next(typeof each === 'object' && each.rule !== undefined),
        [...path, index],
        reading,
      ),
    );
  },
  write: (values, owner, writing) => {
    const next = conditionIds(owner);
    return values.length === 0
      ? undefined
      : values.map((each) => condition.write(each, next(each.kind === 'rule'), writing));
  },
};

const ruleForm = object({
  kind: 'rule',
  fields: { expressions: 'conditions' },
  keys: { ...keysOf('rule'), expressions: key(conditions, 'The conditions.', ['#uname eq web1']) },
});
const rule: Form<Rule> = { ...ruleForm, schema: ruleForm.schema.meta({ id: 'rule' }) };

const rulesSchema = z.union([rule.schema, z.array(rule.schema)]);

/** One rule. Old CIBs can have several. */
export const rules = (about: string, example: unknown, suffix = 'rule') =>
  key<readonly Rule[]>(
    {
      schema: rulesSchema,
      read: (given: Given | readonly Given[] | undefined, owner, path, reading) =>
        given === undefined
          ? []
          : Array.isArray(given)
            ? given.map((each, index) =>
                rule.read(each as never, nth(`${owner}-${suffix}`, index), [...path, index], reading),
              )
            : [rule.read(given as never, `${owner}-${suffix}`, path, reading)],
      write: (values, owner, writing) => {
        const all = values.map((each, index) => rule.write(each, nth(`${owner}-${suffix}`, index), writing));
        return all.length > 1 ? all : all[0];
      },
    },
    about,
    example,
  );
