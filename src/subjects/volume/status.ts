/** The part of `relais status` about mirrored volumes. */
import { mirroredFoldersOf, writtenFoldersOf } from '../../config/mirrored-folders.ts';
import type { FactValues } from '../../facts/fact.ts';
import type { StatusPart } from '../status-part.ts';
import { copiesOfVolumes, isExplained } from './findings.ts';
import { isMirroring, volumeStates } from './volume-fact.ts';

const facts = { volumeStates };

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts> {}
}

export const status: StatusPart = {
  facts,
  summary: ({ config, answers }) => {
    const mirroredFolders = mirroredFoldersOf(config).flatMap((volume) => {
      const nodes = [...answers].flatMap(([node, answer]) =>
        answer.kind === 'reached' && isMirroring(answer.volumeStates?.get(volume.name)) ? node : [],
      );
      return writtenFoldersOf({ mirrored: [volume] }).map((folder) => ({ folder, nodes }));
    });
    return mirroredFolders.length === 0 ? {} : { mirroredFolders };
  },
  findings: { writes: [copiesOfVolumes] },
  preventsTakeover: ['status/volume-incomplete', 'status/volume-broken'],
  catchesUp: ['status/volume-incomplete'],
  afterApply: { lasts: ['status/volume-full', 'status/volume-kept'] },
  explains: isExplained,
  meanings: {
    'Files that programs write': [
      ['status/volume-incomplete', 'a node can’t take over before its copy of a [volume](volumes.md) is complete'],
      ['status/volume-broken', 'the disk, the tunnel or the unit of a volume fails on a node'],
      ['status/volume-holds', 'the programs of a volume run, but their answers wait'],
      ['status/volume-full', 'a volume can’t grow, because a node has no room'],
      ['status/volume-kept', 'a node has its copy of a volume from before `relais recover`'],
    ],
  },
};
