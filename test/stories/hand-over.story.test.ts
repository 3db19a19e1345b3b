/** The site of CI's story gets this version of relais, moves for each kind of reason, and loses a process halfway. */

import { killedHalfway, mariadbRestart, moveWithTimes, standbyByHand } from './events/hand-over.ts';
import { rebootByHand } from './events/planned.ts';
import { fromReleased } from './events/released.ts';
import { shopWithStack } from './sites/site-ci.ts';
import { tell } from './story.ts';

tell(shopWithStack('story-hand-over', ', user: www-data, default: yes'), [
  fromReleased,
  moveWithTimes,
  standbyByHand,
  mariadbRestart,
  rebootByHand,
  killedHalfway,
]);
