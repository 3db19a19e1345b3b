/** The story that .ci/run has at every commit. Its hosts come with their packages: the journey and the other stories install them. */

import { powerCutWithLag } from './events/faults.ts';
import { firstApplyOfCi } from './events/first-apply.ts';
import { withEarlyStart } from './events/hand-over.ts';
import { fire } from './events/losses.ts';
import { withSameRows } from './events/ordinary-day.ts';
import { badDeploy, deploy, leave, move, rebootAlone } from './events/planned.ts';
import { siteCi } from './sites/site-ci.ts';
import { tell } from './story.ts';

tell(siteCi, [
  firstApplyOfCi,
  withEarlyStart(move),
  powerCutWithLag,
  badDeploy,
  deploy,
  withSameRows(fire),
  withSameRows(leave),
  rebootAlone,
]);
