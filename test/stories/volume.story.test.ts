/** A stack on a mirrored volume, with the real DRBD, from its first apply to a plain server. */

import { allOff, cutLink } from './events/faults.ts';
import { fire, machineReplaced } from './events/losses.ts';
import { badDeploy, deploy, move, rebootAlone, rebootByHand } from './events/planned.ts';
import * as volume from './events/volume.ts';
import { siteOnVolume } from './sites/site-on-volume.ts';
import { tell } from './story.ts';

tell(siteOnVolume, [
  volume.firstApplyOnVolume,
  move,
  volume.powerCutsOnVolume,
  cutLink,
  volume.olderCopyAlone,
  allOff,
  rebootByHand,
  badDeploy,
  deploy,
  volume.spareFromSnapshot,
  volume.diskErrors,
  volume.newTunnelKey,
  volume.recovered,
  machineReplaced,
  volume.growth,
  fire,
  volume.leftAsFolder,
  rebootAlone,
]);
