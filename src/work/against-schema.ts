/** Checks the CIB that the file asks for against one of Pacemaker's schemas. Each error gets its line of the file. */

import type { ClusterConfig } from '../config/cluster-config.ts';
import { type Diagnostic, fault, isFault, type Place } from '../diagnostic/diagnostic.ts';
import { parseCib } from '../formats/cib/cib-xml.ts';
import { topObjects } from '../formats/cib/edit/edit-cib.ts';
import type { Configuration } from '../formats/cib/model/cib.ts';
import type { Resource } from '../formats/cib/model/resources.ts';
import type { SchemaFiles } from '../formats/cib/schema/cib-schema.ts';
import { validateCib } from '../formats/cib/schema/validate-cib.ts';
import { configurationToSend } from '../plan/desired.ts';
import { seedCib } from '../plan/seed-cib.ts';
import { expand } from '../subjects/expand.ts';
import { placesOfCibLines } from './complaints.ts';

/**
 * Returns only a note if there is no usable schema.
 * @param told known faults of the file. Errors of the schema about the same objects are left out.
 */
export const againstSchema = async (
  config: ClusterConfig,
  files: SchemaFiles,
  told: readonly Diagnostic[] = [],
): Promise<readonly Diagnostic[]> => {
  // With duplicate ids, no part of the CIB can be checked.
  if (told.some(({ code }) => code === 'services/id-twice')) return [];
  const expansion = expand(config);
  const text = seedCib(configurationToSend(config, expansion));
  const { cib } = parseCib(text);
  if (cib === undefined) throw new Error('The CIB that was printed can’t be read.');
  const found = await validateCib(cib, files);
  const notes = found.filter(({ severity }) => severity !== 'error');
  // Their line numbers refer to a CIB that exists only in memory.
  if (notes.length > 0) return notes.map(({ place: _place, ...rest }) => rest);
  const placeOf = placesOfCibLines(text, config);
  const entryOf = entriesOf(config);
  const faults = told.filter(isFault);
  const known = new Set(faults.map(({ place }) => place && entryOf(place)).filter((entry) => entry !== undefined));
  const all = found
    // Faulty objects are missing in the CIB, so references to them are no errors.
    .filter(({ code }) => faults.length === 0 || code !== 'cib/dangling-reference')
    .map((each) => ({ each, place: placeOf(each.place?.line ?? 1) }))
    .filter(({ place }) => {
      const entry = place && entryOf(place);
      return entry === undefined || !known.has(entry);
    });
  // libxml2 repeats the error of an object for each element around it.
  const placed = all.filter(({ place }) => place !== undefined);
  const worth = placed.length === 0 ? all : placed;
  return [...Map.groupBy(worth, ({ place }) => `${place?.line}:${place?.column}`).values()].flatMap((same) => {
    const [first, ...rest] = same;
    if (first === undefined) return [];
    return [
      fault(first.each.code, {
        message: first.each.message,
        remedy:
          'Remove what the message names, or write it as in docs/reference.md. To see the XML that Pacemaker gets: relais render --as cib',
        place: first.place ?? config.place,
        ...(rest.length === 0 ? {} : { detail: rest.map(({ each }) => each.message).join('\n') }),
      }),
    ];
  });
};

/** Returns where the object at a place begins, or undefined before the first object and in another file. */
const entriesOf = ({ file, pacemaker }: ClusterConfig): ((place: Place) => Place | undefined) => {
  if (pacemaker === undefined) return () => undefined;
  const starts = objectsIn(pacemaker.configuration).flatMap((object) => pacemaker.placeOf(object) ?? []);
  return (place) => {
    let found: Place | undefined;
    for (const start of place.file === file ? starts : [])
      if (!isBefore(place, start) && (found === undefined || isBefore(found, start))) found = start;
    return found;
  };
};

const objectsIn = (configuration: Configuration): readonly object[] => [
  ...topObjects(configuration),
  ...configuration.resources.flatMap(inner),
  ...configuration.crmConfig,
  ...configuration.rscDefaults,
  ...configuration.opDefaults,
  ...configuration.nodes,
];

const inner = (resource: Resource): readonly Resource[] => {
  if (resource.kind === 'group' || resource.kind === 'clone')
    return resource.members.flatMap((member) => [member, ...inner(member)]);
  return resource.kind === 'bundle' && resource.member !== undefined ? [resource.member] : [];
};

const isBefore = (one: Place, other: Place): boolean =>
  one.line < other.line || (one.line === other.line && one.column < other.column);
