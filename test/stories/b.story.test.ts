/** Site B, from bare machines to a plain server. */

import { blockedQueue, lock, rush } from './events/busy.ts';
import { allOff, cutLink, powerCut } from './events/faults.ts';
import { firstApplyOfB } from './events/first-apply.ts';
import { droppedTable, fire, machineReplaced } from './events/losses.ts';
import { newKeys } from './events/new-keys.ts';
import { badDeploy, deploy, leave, move, reboot, rebootAlone, rollback, undoneDeploy } from './events/planned.ts';
import { siteB } from './sites/site-b.ts';
import { tell } from './story.ts';

tell(siteB, [
  firstApplyOfB,
  rush,
  blockedQueue,
  lock,
  move,
  reboot,
  powerCut,
  cutLink,
  allOff,
  badDeploy,
  undoneDeploy,
  deploy,
  rollback,
  newKeys,
  droppedTable,
  machineReplaced,
  fire,
  leave,
  rebootAlone,
]);
