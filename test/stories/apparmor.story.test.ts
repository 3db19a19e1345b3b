/** A stack under AppArmor, with one node from a cloud image. Run no other lab next to it. */

import { powerCut } from './events/faults.ts';
import { applyWithStack, confinedStack, onVirtualNode } from './events/own-kernel.ts';
import { stackOnCloud } from './sites/sites-on-vm.ts';
import { tell } from './story.ts';

tell(stackOnCloud, [applyWithStack, confinedStack, onVirtualNode(powerCut)]);
