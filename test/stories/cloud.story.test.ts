/** Two places, with one node from a cloud image with 1 GB. Run no other lab next to it. */

import { powerCut } from './events/faults.ts';
import { fullConntrackTable, kernelTunnel, onVirtualNode, plainApply } from './events/own-kernel.ts';
import { siteOnCloud } from './sites/sites-on-vm.ts';
import { tell } from './story.ts';

tell(siteOnCloud, [plainApply, kernelTunnel, fullConntrackTable, onVirtualNode(powerCut)]);
