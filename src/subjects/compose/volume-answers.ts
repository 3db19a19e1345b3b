/** Finds lines under `volumes:` of relais.yaml that do not do what they seem to. */

import { folderOf, volumesFolder } from '../../config/stack-names.ts';
import { fault, note, warning } from '../../diagnostic/diagnostic.ts';
import { nearest } from '../../diagnostic/nearest.ts';
import { freeFolder } from './compose-schema.ts';
import { volumesOf } from './mounts.ts';
import { type Find, type ServiceRead, within } from './reading.ts';

export const volumeAnswers: Find = (sorted, reading) =>
  [withoutVolume, sameFolder, inHome].flatMap((find) => find(sorted, reading));

const keysOf = (programs: readonly ServiceRead[]): readonly string[] => [
  ...new Set(programs.flatMap(({ volumes }) => volumes.map(({ key }) => key))),
];

const withoutVolume: Find = ({ place }, reading) => {
  const { compose, wishes } = reading;
  const read = [...compose.services.keys()].flatMap((name) =>
    within({ ...reading, refuse: () => {} }, name, () => volumesOf(name, compose, wishes)),
  );
  // A service with a fault may have it.
  if (read.length < compose.services.size) return [];
  const known = read.flat().map(({ key }) => key);
  return Object.entries(wishes.volumes)
    .filter(([key]) => !known.includes(key))
    .map(([key, answer]) => {
      const outer = known.toSorted().findLast((each) => key.startsWith(`${each}/`) && wishes.volumes[each] === 'sync');
      if (outer !== undefined && answer === 'no')
        return fault('compose/no-such-volume', {
          place,
          message: `${key} is not a volume of compose.yaml, so it would be replicated with ${outer}.`,
          remedy: `Remove its line, and write under volumes: ${outer}: { except: [${key.slice(outer.length)}] }`,
        });
      const meant = nearest(
        key,
        known.filter((each) => !Object.hasOwn(wishes.volumes, each)),
      );
      return warning('compose/no-such-volume', {
        place,
        message: `${key} is not a volume of compose.yaml, so its line under volumes does nothing.`,
        remedy: meant === undefined ? 'Remove that line.' : `Did you mean ${meant}?`,
      });
    });
};

/** relais does not choose a name here: only the admin knows which of them has the data in that folder. */
const sameFolder: Find = ({ programs, place }, { wishes }) => {
  const folders = Map.groupBy(keysOf(programs), (key) => folderOf(key, wishes));
  return [...folders.values()].flatMap(([first, second]) =>
    second === undefined
      ? []
      : fault('compose/volumes-alike', {
          place,
          message: `${first} and ${second} would be the same folder on the nodes.`,
          remedy: `Give the one that is new another name, under volumes: ${second}: { as: ${wishes.volumes[second] ?? 'sync'}, name: ${freeFolder(second, [...folders.keys()])} }`,
        }),
  );
};

const inHome: Find = ({ programs, place }, { name, wishes }) =>
  keysOf(programs)
    .filter((key) => key.startsWith('~') && wishes.volumes[key] === 'sync')
    .map((key) =>
      note('compose/home-volume', {
        place,
        message: `${key} is the folder ${volumesFolder(name)}/${folderOf(key, wishes)} on the nodes, which begins empty.`,
        remedy: 'If your home folder has data for it, copy them there, on the node with the address.',
      }),
    );
