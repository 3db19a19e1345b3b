/** An apply moves a running stack from Syncthing onto a mirrored volume: without a failed request, and with power cuts on the way. */

import { cutsOnTheWay, firstApplyWithSyncthing, offTheVolume, rollbacks } from './events/onto-volume.ts';
import { move } from './events/planned.ts';
import { siteOntoVolume } from './sites/site-onto-volume.ts';
import { tell } from './story.ts';

tell(siteOntoVolume, [firstApplyWithSyncthing, rollbacks, move, offTheVolume, cutsOnTheWay]);
