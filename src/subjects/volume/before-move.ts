/** Waits until the next node has a complete copy of each volume. Otherwise its programs could not start. */
import { setTimeout as pause } from 'node:timers/promises';
import { mirroredFoldersOf } from '../../config/mirrored-folders.ts';
import type { MirroredFolder } from '../../config/volume-config.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import type { BeforeMove, Move } from '../lifecycle.ts';
import { isMirroring, volumeStates } from './volume-fact.ts';

export const beforeMove: BeforeMove = {
  until: 'the other copy is complete',
  stage: 'last',
  waitOf: (move) => {
    const moving = mirroredFoldersOf(move.config).filter(({ service }) => move.services.includes(service.name));
    const target = move.targets[0];
    if (moving.length === 0 || target === undefined) return undefined;
    const title = `wait until ${target} has a complete copy of each volume`;
    return { id: 'volumes', title, run: () => untilComplete(moving, target, move) };
  },
};

const patienceMs = 60_000;

const untilComplete = async (
  folders: readonly MirroredFolder[],
  target: string,
  { hostOf, signal }: Move,
): Promise<Diagnostic | undefined> => {
  for (const untilMs = performance.now() + patienceMs; ; await pause(500, undefined, { signal })) {
    const states = volumeStates.read(await hostOf(target).run(volumeStates.ask, { signal }));
    const lacking = folders.find(({ name }) => !isMirroring(states?.get(name)));
    if (lacking === undefined) return undefined;
    if (performance.now() > untilMs)
      return fault('work/volume-incomplete', {
        ...{ host: target, place: lacking.place },
        message: `${target} has no complete copy of ${lacking.folder}, so ${lacking.name} could not start there.`,
        remedy: 'The services stay where they are. To see the reason: relais status',
      });
  }
};
