/** The life of a server with three real programs. Story B has the same events with two of them. */
import { allOff, cutLink, powerCut } from '../../stories/events/faults.ts';
import { fire, machineReplaced } from '../../stories/events/losses.ts';
import {
  apply,
  deploy,
  leave,
  move,
  reboot,
  rebootAlone,
  rollback,
  writeVersion,
} from '../../stories/events/planned.ts';
import { quickenStore } from '../../stories/events/quick-store.ts';
import { type StoryEvent, tell } from '../../stories/story.ts';
import { makeOfficeImages, office } from './office.ts';

const firstApply: StoryEvent = {
  name: 'apply',
  happen: async (scene) => {
    writeVersion(scene, '1');
    await scene.admin.on('web1', makeOfficeImages);
    await scene.admin.relais(...apply);
    await quickenStore(scene, '/var/lib/relais-store/clusters/office');
  },
};

tell(office, [
  firstApply,
  move,
  reboot,
  powerCut,
  cutLink,
  allOff,
  deploy,
  rollback,
  machineReplaced,
  fire,
  leave,
  rebootAlone,
]);
