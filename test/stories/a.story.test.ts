/** Site A, from bare machines to a plain server. */
import { raisePebble } from '../real/pebble.ts';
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
import { writeFiles } from './scene.ts';
import { siteA } from './sites/site-a.ts';
import { type StoryEvent, tell } from './story.ts';

const firstApply: StoryEvent = {
  name: 'apply',
  happen: async (scene) => {
    writeVersion(scene, '1');
    writeFiles(scene.folder, { 'ca.pem': (await raisePebble(scene.lab, scene.network.addresses[0])).ca });
    await scene.admin.relais(...apply);
  },
};

tell(siteA, [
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
