/** The README's site, with one node on Debian's own kernel, as the installer leaves it. Run no other lab next to it. */

import { powerCut } from './events/faults.ts';
import {
  applyWithCertificate,
  frozen,
  machineFindings,
  onVirtualNode,
  rebootOfKernel,
  watchdogAdded,
} from './events/own-kernel.ts';
import { move } from './events/planned.ts';
import { siteOnInstaller } from './sites/sites-on-vm.ts';
import { tell } from './story.ts';

tell(siteOnInstaller, [
  applyWithCertificate,
  move,
  rebootOfKernel,
  onVirtualNode(powerCut),
  watchdogAdded,
  frozen,
  machineFindings,
]);
