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

/** In each move of the event, the worker finishes its task before the database leaves. */
const withWorker = (event: StoryEvent): StoryEvent => ({
  ...event,
  happen: async (scene) => {
    const since = `--since=@${Math.floor(Date.now() / 1000)}`;
    await event.happen(scene);
    const logs = ['web1', 'web2'].map((node) => scene.admin.on(node, `journalctl ${since} CONTAINER_NAME=app-mailer`));
    const said = (await Promise.all(logs)).join('\n');
    expect(said).toContain(lastTask);
    expect(said).not.toContain('PDOException');
  },
});

tell(siteB, [
  firstApplyOfB,
  rush,
  blockedQueue,
  lock,
  withWorker(move),
  reboot,
  powerCut,
  cutLink,
  allOff,
  badDeploy,
  undoneDeploy,
  deploy,
  rollback,
  withWorker(newKeys),
  droppedTable,
  machineReplaced,
  fire,
  leave,
  rebootAlone,
]);
