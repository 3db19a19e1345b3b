/** The folders of a service go from Syncthing onto a mirrored volume, and through its whole life. */

import { allOff, cutLink } from './events/faults.ts';
import * as folders from './events/folders.ts';
import { fire } from './events/losses.ts';
import { deploy, move, rebootAlone, rebootByHand, rollback } from './events/planned.ts';
import { powerCutsOnVolume } from './events/volume.ts';
import { siteWithFolders } from './sites/site-with-folders.ts';
import { tell } from './story.ts';

tell(siteWithFolders, [
  folders.fromSyncthing,
  move,
  powerCutsOnVolume,
  folders.filesOfTheSpare,
  deploy,
  rollback,
  cutLink,
  folders.olderFoldersAlone,
  allOff,
  rebootByHand,
  folders.offTheVolume,
  fire,
  folders.leftAsFolders,
  rebootAlone,
]);
