/** Site A, from bare machines to a plain server. */

import { blockedQueue, lock, rush } from './events/busy.ts';
import { allOff, cutLink, powerCut } from './events/faults.ts';
import { firstApplyOfA } from './events/first-apply.ts';
import { droppedTable, fire, machineReplaced } from './events/losses.ts';
import { badDeploy, deploy, leave, minuteAlone, move, reboot, rebootAlone, rollback } from './events/planned.ts';
import { placesCutApart, rulesDeleted, visitorsCutOff } from './events/two-places.ts';
import { siteA } from './sites/site-a.ts';
import { tell } from './story.ts';

tell(siteA, [
  firstApplyOfA,
  rush,
  blockedQueue,
  lock,
  move,
  reboot,
  powerCut,
  cutLink,
  placesCutApart,
  visitorsCutOff,
  rulesDeleted,
  allOff,
  badDeploy,
  deploy,
  rollback,
  droppedTable,
  machineReplaced,
  fire,
  leave,
  rebootAlone,
  minuteAlone,
]);
