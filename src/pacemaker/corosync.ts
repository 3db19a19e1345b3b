/** `corosync`: additions and changes to the corosync.conf that relais writes. null removes a key or a section. */
import * as z from 'zod';
import type { CorosyncConf, CorosyncItem, CorosyncSection } from '../formats/corosync/conf.ts';
import { parseLine } from '../formats/corosync/parse-corosync-conf.ts';
import { described, type Path, word } from './word.ts';

/** A value or a section, a list of them if the key is repeated, or null to remove it. */
export type CorosyncValue = string | null | CorosyncMap | readonly (string | CorosyncMap)[];

export interface CorosyncMap {
  readonly [name: string]: CorosyncValue;
}

/** The `corosync` parts of the file. */
export interface CorosyncPart {
  /** Changes of the whole corosync.conf. */
  readonly whole: CorosyncMap;
  /** Changes of each node's `node` section, by the node's name. */
  readonly nodes: ReadonlyMap<string, CorosyncMap>;
  /** Returns the line of the last key of the path, counted from 1. */
  readonly lineOf: (path: Path) => number;
}

const name = z.string().check((context) => {
  if (/^[A-Za-z0-9._/-]+$/.test(context.value)) return;
  context.issues.push({
    code: 'custom',
    input: context.value,
    message: 'this is not a valid name for corosync.conf.',
    params: {
      code: 'pacemaker/bad-corosync-name',
      remedy: 'Use letters, digits, “_”, “-” and “.”.',
    },
  });
});

const line = word.check((context) => {
  if (isWritable(context.value)) return;
  context.issues.push({
    code: 'custom',
    input: context.value,
    message: 'this value is not possible in corosync.conf.',
    params: {
      code: 'pacemaker/bad-corosync-value',
      remedy: 'Write it on one line, without “{” and without spaces at the beginning or end.',
    },
  });
});

/** Tells whether Corosync would read the same value from the line. */
const isWritable = (text: string): boolean => {
  if (/[\n\r\0]/.test(text)) return false;
  const line = parseLine(`x: ${text}`);
  return line.kind === 'setting' && line.value === text;
};

const map: z.ZodType<CorosyncMap> = z
  .record(name, z.union([line, z.null(), z.lazy(() => map), z.array(z.union([line, z.lazy(() => map)]))]))
  .meta({ id: 'corosync' });

const about =
  'Additions and changes to corosync.conf, with the names of corosync.conf(5): section → key → value. null removes a key or a section. A list repeats it.';

export const corosyncSchema: z.ZodType<CorosyncMap> = described(map, about, {
  totem: { token_retransmits_before_loss_const: 10 },
});

export const corosyncOfNodeSchema: z.ZodType<CorosyncMap> = described(
  map,
  'Additions and changes to this node’s section in corosync.conf.',
  { quorum_votes: 2 },
);

/** Changes relais's own corosync.conf as the file says. */
export const withOwnWords = (conf: CorosyncConf, part: CorosyncPart): CorosyncConf => {
  const items = overlay(conf.items, part.whole, ['corosync'], part.lineOf);
  return {
    ...conf,
    items: items.map((item) =>
      item.kind === 'section' && item.name === 'nodelist'
        ? { ...item, items: item.items.map((node) => ofNode(node, part)) }
        : item,
    ),
  };
};

const ofNode = (item: CorosyncItem, part: CorosyncPart): CorosyncItem => {
  if (item.kind !== 'section') return item;
  const given = item.items.find((each) => each.kind === 'setting' && each.key === 'name');
  const named = given?.kind === 'setting' ? given.value : '';
  const own = part.nodes.get(named);
  if (own === undefined) return item;
  return { ...item, items: overlay(item.items, own, ['nodes', named, 'corosync'], part.lineOf) };
};

const overlay = (
  items: readonly CorosyncItem[],
  given: CorosyncMap,
  path: Path,
  lineOf: CorosyncPart['lineOf'],
): readonly CorosyncItem[] => {
  const isGiven = (item: CorosyncItem): boolean => item.kind !== 'remark' && Object.hasOwn(given, nameOf(item));
  const done = new Set<string>();
  const inPlace = items.flatMap((item): readonly CorosyncItem[] => {
    if (!isGiven(item)) return [item];
    const key = nameOf(item);
    if (done.has(key)) return [];
    done.add(key);
    const same = items.filter((other) => other.kind === 'section' && other.name === key) as readonly CorosyncSection[];
    return itemsOf(key, given[key] ?? null, same, [...path, key], lineOf);
  });
  const rest = Object.entries(given).filter(([key]) => !done.has(key));
  return [...inPlace, ...rest.flatMap(([key, each]) => itemsOf(key, each, [], [...path, key], lineOf))];
};

const nameOf = (item: CorosyncItem): string =>
  item.kind === 'setting' ? item.key : item.kind === 'section' ? item.name : '';

const itemsOf = (
  key: string,
  given: CorosyncValue,
  before: readonly CorosyncSection[],
  path: Path,
  lineOf: CorosyncPart['lineOf'],
): readonly CorosyncItem[] => {
  if (given === null) return [];
  const line = lineOf(path);
  if (typeof given === 'string') return [{ kind: 'setting', key, value: given, line }];
  if (isList(given)) return given.flatMap((each, index) => itemsOf(key, each, [], [...path, index], lineOf));
  const [only, ...more] = before;
  const base = only !== undefined && more.length === 0 ? only.items : [];
  return [{ kind: 'section', name: key, items: overlay(base, given, path, lineOf), line }];
};

const isList = (given: CorosyncValue): given is readonly (string | CorosyncMap)[] => Array.isArray(given);

/** Returns the changes that turn `base`, relais's own items, into `actual`. */
export const corosyncWords = (base: readonly CorosyncItem[], actual: readonly CorosyncItem[]): CorosyncMap => {
  const names = new Set([...base, ...actual].flatMap((item) => labelOf(item) ?? []));
  const words = [...names].flatMap((name) => {
    const given = wordsOf(named(base, name), named(actual, name));
    return given === undefined ? [] : [[name, given] as const];
  });
  return Object.fromEntries(words.toSorted(([, one], [, other]) => Number(one === null) - Number(other === null)));
};

const labelOf = (item: CorosyncItem): string | undefined =>
  item.kind === 'setting' ? item.key : item.kind === 'section' ? item.name : undefined;

const named = (items: readonly CorosyncItem[], name: string): readonly CorosyncItem[] =>
  items.filter((item) => labelOf(item) === name);

/** Returns undefined if there is no difference. */
const wordsOf = (base: readonly CorosyncItem[], actual: readonly CorosyncItem[]): CorosyncValue | undefined => {
  if (actual.length === 0) return null;
  const before = base.map(plain);
  const now = actual.map(plain);
  if (JSON.stringify(before) === JSON.stringify(now)) return undefined;
  const [one, ...more] = actual;
  const [was, ...others] = base;
  const single = more.length === 0 && one?.kind === 'section' && others.length === 0;
  if (single && (was === undefined || was.kind === 'section')) {
    const words = corosyncWords(was?.items ?? [], one.items);
    return Object.keys(words).length === 0 && was !== undefined ? undefined : words;
  }
  return now.length === 1 ? now[0] : now;
};

/** Returns a setting's value, or a section as a map. It is sorted, because the order of keys does not matter. */
const plain = (item: CorosyncItem): string | CorosyncMap => {
  if (item.kind === 'setting') return item.value;
  if (item.kind === 'remark') return '';
  const names = [...new Set(item.items.flatMap((each) => labelOf(each) ?? []))].toSorted();
  return Object.fromEntries(
    names.map((name) => {
      const all = named(item.items, name).map(plain);
      return [name, all.length === 1 ? (all[0] ?? '') : all] as const;
    }),
  );
};
