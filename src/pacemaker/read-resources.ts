/** Converts `resources` and `templates` of the file to those of the CIB. Members move into their group, clone or bundle. */
import { fault, type Place } from '../diagnostic/diagnostic.ts';
import { nearest } from '../diagnostic/nearest.ts';
import type { Bundle, Clone, Group, Primitive, Resource, Template } from '../formats/cib/model/resources.ts';
import { containersOf, readBundleParts } from './bundles.ts';
import {
  forms,
  type ResourceKind,
  type ResourceValue,
  resourceKind,
  type TemplateValue,
  withAgentParts,
} from './resources.ts';
import type { Path, Reading } from './word.ts';

type Entries = Readonly<Record<string, ResourceValue>>;

interface Naming {
  readonly by: string;
  readonly path: Path;
}

export const readResources = (
  entries: Entries = {},
  reading: Reading,
  placeOf: (path: Path) => Place,
): readonly Resource[] => {
  const held = new Map<string, Naming>();
  const take = (id: string, by: string, kinds: readonly ResourceKind[], path: Path): readonly Resource[] => {
    const value = Object.hasOwn(entries, id) ? entries[id] : undefined;
    const before = held.get(id);
    const complaint = whyNot(id, by, value, kinds, before, Object.keys(entries));
    if (complaint !== undefined || value === undefined) {
      if (complaint !== undefined) reading.report(fault(complaint.code, { ...complaint, place: placeOf(path) }));
      return [];
    }
    held.set(id, { by, path });
    return [make(id, value)];
  };
  const make = (id: string, value: ResourceValue): Resource => {
    const path = ['resources', id];
    for (const { key, ...complaint } of secondContainers(id, value))
      reading.report(fault(complaint.code, { ...complaint, place: placeOf([...path, key]) }));
    const read = <T>(kind: keyof typeof forms): T => forms[kind].read(value as never, id, path, reading) as T;
    const many = <T extends Resource>(
      key: string,
      given: string | readonly string[],
      kinds: readonly ResourceKind[],
    ): T[] =>
      (typeof given === 'string'
        ? [[given, [...path, key]] as const]
        : given.map((one, at) => [one, [...path, key, at]] as const)
      ).flatMap(([one, at]) => take(one, id, kinds, at) as readonly T[]);
    switch (resourceKind(value)) {
      case 'group':
        return reading.note<Group>(
          { ...read('group'), members: many('group', value.group ?? [], ['primitive']) },
          path,
        );
      case 'clone':
      case 'master': {
        const element = value.master === undefined ? 'clone' : 'master';
        const members = many<Primitive | Group>(element, value[element] ?? [], ['primitive', 'group']);
        return reading.note<Clone>({ ...read('clone'), element, members }, path);
      }
      case 'bundle': {
        const [member] = many<Primitive>('primitive', value.primitive ?? [], ['primitive']);
        const parts = readBundleParts(value, id, path, reading);
        return reading.note<Bundle>({ ...read('bundle'), ...parts, ...(member && { member }) }, path);
      }
      default:
        return forms.primitive.read(withAgentParts(value) as never, id, path, reading);
    }
  };
  const made = Object.entries(entries).flatMap(([id, value]) =>
    isContained(id, entries) ? [] : [[id, make(id, value)] as const],
  );
  // Groups and clones that contain each other have no outermost object.
  for (const id of inCircles(entries, namesIn)) {
    if (held.has(id)) continue;
    reading.report(
      fault('pacemaker/endless', {
        message: `${id} contains itself.`,
        remedy: 'Remove one of the members, so that no resource contains itself.',
        place: placeOf(['resources', id]),
      }),
    );
  }
  return made.map(([, resource]) => resource);
};

const namesIn = (value: ResourceValue): readonly string[] =>
  [value.group, value.clone, value.master, value.primitive].flatMap((given) => given ?? []);

const containedBy = new WeakMap<Entries, ReadonlySet<string>>();

const isContained = (id: string, entries: Entries): boolean => {
  const known = containedBy.get(entries) ?? new Set(Object.values(entries).flatMap(namesIn));
  containedBy.set(entries, known);
  return known.has(id);
};

interface Complaint {
  readonly code: string;
  readonly message: string;
  readonly remedy: string;
}

const whyNot = (
  id: string,
  by: string,
  value: ResourceValue | undefined,
  kinds: readonly ResourceKind[],
  before: Naming | undefined,
  known: readonly string[],
): Complaint | undefined => {
  if (value === undefined) {
    const meant = nearest(id, known);
    return {
      code: 'pacemaker/unknown-member',
      message: `${by} contains ${id}, but there is no resource ${id}${meant === undefined ? '.' : `. Did you mean “${meant}”?`}`,
      remedy: meant === undefined ? `Define ${id} under resources.` : `Write ${meant}.`,
    };
  }
  if (before !== undefined) {
    return {
      code: 'pacemaker/member-twice',
      message: `${id} is already in ${before.by}${before.by === by ? '' : `, so it cannot be in ${by} too`}.`,
      remedy: 'Name it once.',
    };
  }
  const kind = resourceKind(value);
  if (kinds.includes(kind)) return undefined;
  return {
    code: 'pacemaker/wrong-member',
    message: `${by} cannot contain ${id}, because that is a ${kind}.`,
    remedy: `Use ${kinds.map((each) => `a ${each}`).join(' or ')}.`,
  };
};

export const readTemplates = (
  entries: Readonly<Record<string, TemplateValue>> = {},
  reading: Reading,
): readonly Template[] =>
  Object.entries(entries).map(([id, value]) =>
    forms.template.read(withAgentParts(value) as never, id, ['templates', id], reading),
  );

interface SecondContainer {
  readonly key: string;
  readonly code: string;
  readonly message: string;
  readonly remedy: string;
}

/** Reports a second container of a bundle, because Pacemaker accepts only one. */
const secondContainers = (id: string, value: ResourceValue): readonly SecondContainer[] => {
  const [first, ...others] = containersOf(value);
  return others.map((key) => ({
    key,
    code: 'pacemaker/two-containers',
    message: `${id} has ${first}: and ${key}:, but a bundle can only use one of them.`,
    remedy: `Remove ${first} or ${key}.`,
  }));
};

/** @param namesIn returns the members of an entry */
const inCircles = <T>(
  entries: Readonly<Record<string, T>>,
  namesIn: (entry: T) => readonly string[],
): ReadonlySet<string> => {
  // Only the first group, clone or bundle of each member counts. A second one is reported separately.
  const holders = new Map<string, string>();
  for (const [id, entry] of Object.entries(entries))
    for (const name of namesIn(entry)) if (!holders.has(name)) holders.set(name, id);
  const circles = new Set<string>();
  const seen = new Set<string>();
  for (const id of Object.keys(entries)) {
    const way = new Set<string>();
    let at: string | undefined = id;
    while (at !== undefined && !seen.has(at)) {
      seen.add(at);
      way.add(at);
      at = holders.get(at);
    }
    if (at === undefined || !way.has(at)) continue;
    const [...walked] = way;
    for (const one of walked.slice(walked.indexOf(at))) circles.add(one);
  }
  return circles;
};
