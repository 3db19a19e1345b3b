/** The operations of a resource: a map by name, or a list. */
import * as z from 'zod';
import type { Operations } from '../formats/cib/model/resources.ts';
import { sets } from './attribute-sets.ts';
import { type Form, type Given, key, keysOf, object, shapeOf } from './file-object.ts';
import { readUnknown, type UnknownValue, unknownShape, writeUnknown } from './unknown.ts';
import { asYaml, holdTextKeys, idToWrite, innerId, nth, type Path, word } from './word.ts';

/** All keys other than `id`, `id-ref`, `op` and `xml` are names of operations. */
export interface OperationsValue extends UnknownValue {
  readonly id?: string | undefined;
  readonly 'id-ref'?: string | undefined;
  readonly op?: readonly Given[] | undefined;
  readonly [name: string]: unknown;
}

/** The default is 0s. null is an `op` without the attribute, which no schema allows. */
const interval: Form<string | undefined> = {
  schema: z.union([word, z.null()]),
  read: (given: string | null | undefined) => (given === null ? undefined : (given ?? '0s')),
  write: (value) => (value === undefined ? null : value === '0s' ? undefined : asYaml(value)),
};

const own = keysOf('op');

const namedOp = object({
  kind: 'op',
  fields: { params: 'instanceAttributes', meta: 'metaAttributes' },
  keys: {
    ...own,
    interval: key(interval, own.interval.about, ...own.interval.examples),
    params: sets('instance_attributes', 'Parameters for this operation, for example OCF_CHECK_LEVEL.', {
      OCF_CHECK_LEVEL: 10,
    }),
    meta: sets('meta_attributes', 'Meta-attributes of this operation.', { timeout: '30s' }),
  },
});

/** An operation under its name. */
const { name: _name, ...opShape } = namedOp.shape;
const opSchema = z.strictObject(opShape).meta({ id: 'operation' });

const operationsSchema: z.ZodType<OperationsValue> = z
  .object({
    ...shapeOf({
      ...keysOf('operations'),
      op: key({ ...namedOp, schema: z.array(namedOp.schema) }, 'The operations as a list, if their order matters.', [
        { name: 'monitor', interval: '10s' },
      ]),
    }),
    ...unknownShape,
  })
  .catchall(z.union([opSchema, z.array(opSchema)]))
  .check(holdTextKeys)
  .meta({ id: 'operations' }) as never;

const ownKeys = new Set(['id', 'id-ref', 'op', 'xml']);

/** Default ids as in the crm shell: operation and interval. */
const usualIds = (owner: string): ((name: unknown, interval: unknown) => string) => {
  const turns = new Map<string, number>();
  return (name, every) => {
    const base = innerId(owner, String(name ?? ''), String(every ?? '0s'));
    const turn = turns.get(base) ?? 0;
    turns.set(base, turn + 1);
    return nth(base, turn);
  };
};

/** null: no operations, not even the recommended ones. */
export const operations: Form<Operations | undefined> = {
  schema: operationsSchema,
  read: (value: OperationsValue | null | undefined, owner, path, reading) => {
    if (value === undefined || value === null) return undefined;
    const listed = (value.op ?? []).map((each, index) => [each, [...path, 'op', index]] as const);
    const named = Object.entries(value).flatMap(([name, each]): (readonly [Given, Path])[] => {
      if (ownKeys.has(name)) return [];
      return Array.isArray(each)
        ? each.map((one: Given, index) => [{ name, ...one }, [...path, name, index]])
        : [[{ name, ...(each as Given) }, [...path, name]]];
    });
    const usual = usualIds(value.id ?? owner);
    return {
      kind: 'operations',
      ...(value.id !== undefined && { id: value.id }),
      ...(value['id-ref'] !== undefined && { idRef: value['id-ref'] }),
      ops: [...listed, ...named].map(([each, at]) =>
        namedOp.read(each as never, usual(each.name, each.interval), at, reading),
      ),
      ...readUnknown(value),
    };
  },
  write: (value, owner, writing) => {
    if (value === undefined) return undefined;
    const given = idToWrite(value.id, undefined, writing);
    const usual = usualIds(given.id ?? owner);
    const ops = value.ops.map((each) => namedOp.write(each, usual(each.name, each.interval), writing) as Given);
    const names = value.ops.map(({ name }) => name);
    const inOneRun = names.every(
      (name, index) =>
        name !== undefined &&
        !ownKeys.has(name) &&
        name !== '__proto__' &&
        (names[index - 1] === name || !names.slice(0, index).includes(name)),
    );
    const byName = Map.groupBy(ops, (_, index) => names[index] ?? '');
    const short = [...byName].map(([name, all]) => {
      const plain = all.map(({ name: _, ...rest }) => rest);
      return [name, plain.length === 1 ? plain[0] : plain] as const;
    });
    return {
      ...given,
      ...(value.idRef !== undefined && { 'id-ref': value.idRef }),
      ...(inOneRun ? Object.fromEntries(short) : { op: ops }),
      ...writeUnknown(value),
    };
  },
};
