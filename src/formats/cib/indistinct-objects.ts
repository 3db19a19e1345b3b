/** Finds objects of a CIB without an id, or with the same id as another object. */
import { type Diagnostic, fault, type Place } from '../../diagnostic/diagnostic.ts';
import { placeOfAttribute } from '../xml/element.ts';
import type { Configuration } from './model/cib.ts';
import type { Resource } from './model/resources.ts';
import type { FromXml } from './objects/tables.ts';

/** Reports them as errors, because one of two objects with the same id would be lost. `file` is the name for diagnostics. */
export const indistinctObjects = (configuration: Configuration, file: string): readonly Diagnostic[] => {
  const { resources, constraints, tags, nodes, alerts, acls } = configuration;
  const acl = (kind: string): readonly Identified[] => acls.filter((each) => each.kind === kind);
  // Objects of the same list must have different ids. A user and a role can have the same id.
  const kinds: readonly (readonly Identified[])[] = [
    [...resources.flatMap(within), ...constraints, ...tags],
    alerts,
    acl('acl-role'),
    acl('acl-target'),
    acl('acl-group'),
  ];
  return [
    ...kinds.flatMap((objects) => [...lacking(objects, 'id', file), ...twice(objects, 'id', file)]),
    ...lacking(nodes, 'id', file),
    ...lacking(nodes, 'uname', file),
    ...twice(nodes, 'uname', file),
  ];
};

type Naming = 'id' | 'uname';
type Identified = FromXml & { readonly kind: string } & { readonly [Name in Naming]?: string };

const lacking = (objects: readonly Identified[], by: Naming, file: string): readonly Diagnostic[] =>
  objects
    .filter((object) => nameOf(object, by) === '')
    .map((object) =>
      fault('cib/no-id', {
        message: `This <${object.source?.name ?? object.kind}> has no ${by}.`,
        remedy: by === 'id' ? 'Add an id that no other object has.' : 'Add the output of “uname -n” on that machine.',
        place: placeOfAttribute(object.source, by, file),
      }),
    );

/** Returns all repeated objects, with the lines of the earlier ones. */
const twice = (objects: readonly Identified[], by: Naming, file: string): readonly Diagnostic[] => {
  const before = new Map<string, Place[]>();
  return objects.flatMap((object) => {
    const name = nameOf(object, by);
    const places = before.get(name);
    const place = placeOfAttribute(object.source, by, file);
    if (places === undefined) before.set(name, place === undefined ? [] : [place]);
    else if (place !== undefined) before.set(name, [...places, place]);
    if (places === undefined || name === '') return [];
    return [
      fault('cib/duplicate-id', {
        message: `The ${by} ${name} is already used${linesOf(places)}.`,
        remedy: `Change the ${by} of one of them, or remove one.`,
        place,
      }),
    ];
  });
};

const linesOf = (places: readonly Place[]): string => {
  const lines = [...new Set(places.map(({ line }) => line))];
  if (lines.length === 0) return '';
  return lines.length === 1 ? ` on line ${lines[0]}` : ` on lines ${lines.slice(0, -1).join(', ')} and ${lines.at(-1)}`;
};

const nameOf = (object: Identified, by: Naming): string => object[by] ?? '';

const within = (resource: Resource): readonly Resource[] => {
  if (resource.kind === 'group' || resource.kind === 'clone') return [resource, ...resource.members.flatMap(within)];
  return resource.kind === 'bundle' && resource.member !== undefined ? [resource, resource.member] : [resource];
};
