/** Site B, from bare machines to a plain server. */
import { allOff, cutLink, powerCut } from './events/faults.ts';
import { droppedTable, fire, machineReplaced } from './events/losses.ts';
import { newKeys } from './events/new-keys.ts';
import {
  apply,
  badDeploy,
  deploy,
  leave,
  move,
  reboot,
  rebootAlone,
  rollback,
  writeVersion,
} from './events/planned.ts';
import { makeImage, siteB } from './sites/site-b.ts';
import { type StoryEvent, tell } from './story.ts';

const firstApply: StoryEvent = {
  name: 'apply',
  happen: async (scene) => {
    writeVersion(scene, '1');
    await scene.admin.on('web1', makeImage);
    await scene.admin.relais(...apply);
  },
};

tell(siteB, [
  firstApply,
  newKeys,
  move,
  reboot,
  powerCut,
  cutLink,
  allOff,
  badDeploy,
  deploy,
  rollback,
  droppedTable,
  machineReplaced,
  fire,
  leave,
  rebootAlone,
]);
