/** The site of CI's story moves for each kind of reason, and loses a process halfway. With RELAIS_EARLIER, it begins with an upgrade of relais. */

import { killedHalfway, mariadbRestart, moveWithTimes, standbyByHand } from './events/hand-over.ts';
import { rebootByHand } from './events/planned.ts';
import { upgradeOrApply } from './events/released.ts';
import { shopWithStack } from './sites/site-ci.ts';
import { tell } from './story.ts';

tell(shopWithStack('story-hand-over', 'copied', ', user: www-data, default: yes'), [
  upgradeOrApply,
  moveWithTimes,
  standbyByHand,
  mariadbRestart,
  rebootByHand,
  killedHalfway,
]);
