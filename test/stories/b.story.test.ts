/** Site B, from bare machines to a plain server. */

import { expect } from 'vitest';
import { blockedQueue, lock, rush } from './events/busy.ts';
import { allOff, cutLink, powerCut } from './events/faults.ts';
import { firstApplyOfB } from './events/first-apply.ts';
import { droppedTable, fire, machineReplaced } from './events/losses.ts';
import { newKeys } from './events/new-keys.ts';
import { badDeploy, deploy, leave, move, reboot, rebootAlone, rollback, undoneDeploy } from './events/planned.ts';
import { lastTask, siteB } from './sites/site-b.ts';
import { type StoryEvent, tell } from './story.ts';

const moveWithWorker: StoryEvent = {
  name: move.name,
  happen: async (scene) => {
    const since = `--since=@${Math.floor(Date.now() / 1000)}`;
    await move.happen(scene);
    const logs = ['web1', 'web2'].map((node) => scene.admin.on(node, `journalctl ${since} CONTAINER_NAME=app-mailer`));
    expect((await Promise.all(logs)).join('\n')).toContain(lastTask);
  },
};

tell(siteB, [
  firstApplyOfB,
  rush,
  blockedQueue,
  lock,
  moveWithWorker,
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
