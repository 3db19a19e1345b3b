/** `relais rotate-key` on the sites of the stories. The reboot and the power cut show that programs find the new keys on the disk. */
import { powerCut } from '../stories/events/faults.ts';
import { firstApplyOfA, firstApplyOfB } from '../stories/events/first-apply.ts';
import { newKeys } from '../stories/events/new-keys.ts';
import { move, reboot } from '../stories/events/planned.ts';
import { siteA } from '../stories/sites/site-a.ts';
import { siteB } from '../stories/sites/site-b.ts';
import { tell } from '../stories/story.ts';

tell(siteA, [firstApplyOfA, newKeys, move, reboot, powerCut]);

tell(siteB, [firstApplyOfB, newKeys, move, reboot, powerCut]);
