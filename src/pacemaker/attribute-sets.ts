/** params, meta, utilization, attributes: a map of names and values, or a list of sets with scores and rules. */
import * as z from 'zod';
import type { AttributeSet, NvPair } from '../formats/cib/model/attributes.ts';
import { type Form, type Given, key, keysOf, object } from './file-object.ts';
import { rules } from './rule.ts';
import { innerId, nth, word, xmlText } from './word.ts';

/** Values by name. In settings, null removes a value. */
type PairMap = Readonly<Record<string, string | Given | null>>;

export type SetsValue = PairMap | readonly Given[];

const namedPair = object({ kind: 'nvpair' });
const { name: _name, ...pairShape } = namedPair.shape;
/** A pair under its name. */
const pair = z.strictObject(pairShape);

/** Names and values of one set: a map, or a list if a name is repeated. */
const pairs = (map: z.ZodType): Form<readonly NvPair[]> => ({
  schema: z.union([map, z.array(namedPair.schema)]),
  read: (given: PairMap | readonly Given[] = {}, owner, path, reading) => {
    const listed = Array.isArray(given)
      ? given.map((each: Given, index) => [each, index] as const)
      : Object.entries(given as PairMap).flatMap(([name, each]) =>
          each === null ? [] : [[{ name, ...(typeof each === 'string' ? { value: each } : each) }, name] as const],
        );
    return listed.map(([each, at]) =>
      namedPair.read(each as never, innerId(owner, String(each.name ?? '')), [...path, at], reading),
    );
  },
  write: (all, owner, writing) => {
    if (all.length === 0) return undefined;
    const long = all.map((each) => namedPair.write(each, innerId(owner, each.name ?? ''), writing) as Given);
    const names = all.map(({ name }) => name);
    const isMap =
      names.every((name) => name !== undefined && name !== '__proto__') && new Set(names).size === names.length;
    if (!isMap) return long;
    return Object.fromEntries(
      long.map(({ name: _, ...rest }, at) => [names[at], Object.keys(rest).join() === 'value' ? rest.value : rest]),
    );
  },
});

const setOf = (map: z.ZodType) =>
  object({
    kind: 'attribute-set',
    fields: { rule: 'rules', nvpairs: 'pairs' },
    keys: {
      ...keysOf('attribute-set'),
      rule: rules('When the set is used. The default is always.', { expressions: ['#uname eq web1'] }),
      nvpairs: key(pairs(map), 'Names and values.', { ip: '192.0.2.10' }),
    },
  });

const valueMap = z.record(xmlText, z.union([word, pair]));
/** null removes a value, also one that relais would set. */
const settingMap = z.record(xmlText, z.union([word, z.null(), pair]));
const set = setOf(valueMap);

const setsSchema = z.union([valueMap, z.array(set.schema)]).meta({ id: 'sets' });
export const settingsSchema = z
  .union([settingMap, z.array(setOf(settingMap).schema)])
  .meta({ id: 'settings' }) as unknown as z.ZodType<SetsValue>;

/** `usual` is the default id of the first set. */
export const attributeSets = (
  usualId: (owner: string) => string,
  schema: z.ZodType = setsSchema,
): Form<readonly AttributeSet[]> => ({
  schema,
  read: (given: SetsValue | undefined, owner, path, reading) => {
    const usual = usualId(owner);
    if (given === undefined) return [];
    if (isList(given))
      return given
        .filter((each) => !saysNothing(each))
        .map((each, index) => set.read(each as never, nth(usual, index), [...path, index], reading));
    if (saysNothing({ nvpairs: given })) return [];
    const all = pairs(valueMap).read(given as never, usual, path, reading);
    return [reading.note<AttributeSet>({ kind: 'attribute-set', id: usual, rules: [], pairs: all }, path)];
  },
  write: (all, owner, writing) => {
    if (all.length === 0) return undefined;
    const usual = usualId(owner);
    const long = all.map((each, index) => {
      const given = set.write(each, nth(usual, index), writing) as Given;
      // An empty set is written with its id, or it would be lost.
      return Object.keys(given).every((name) => name === 'id') ? { id: given.id ?? nth(usual, index) } : given;
    });
    const [only] = long as readonly Given[];
    const isShort = long.length === 1 && only !== undefined && Object.keys(only).join() === 'nvpairs';
    return isShort && !Array.isArray(only.nvpairs) ? only.nvpairs : long;
  },
});

/** Sets of one kind, with ids like `web-instance_attributes`. */
export const sets = (suffix: string, about: string, ...examples: unknown[]) =>
  key(
    attributeSets((owner) => innerId(owner, suffix)),
    about,
    ...examples,
  );

const isList = (value: SetsValue): value is readonly Given[] => Array.isArray(value);

/** Tells whether a set contains nothing but names with null. */
const saysNothing = ({ nvpairs, ...rest }: Given): boolean =>
  Object.keys(rest).length === 0 && Object.values(nvpairs ?? {}).every((each) => each === null);

/** Returns the names whose value is null. */
export const unsetNames = (value: SetsValue | undefined): readonly string[] => {
  if (value === undefined) return [];
  const maps = isList(value) ? value.map((each) => (each.nvpairs ?? {}) as PairMap) : [value];
  return maps.flatMap((map) =>
    Array.isArray(map) ? [] : Object.entries(map).flatMap(([name, each]) => (each === null ? [name] : [])),
  );
};

/** Removes names from the sets, and sets that are then empty, unless they have a rule or an id-ref. */
export const withoutNames = (all: readonly AttributeSet[], names: ReadonlySet<string>): readonly AttributeSet[] =>
  all.flatMap((each) => {
    const left = each.pairs.filter(({ name = '' }) => !names.has(name));
    return left.length === 0 && each.rules.length === 0 && each.idRef === undefined ? [] : [{ ...each, pairs: left }];
  });
