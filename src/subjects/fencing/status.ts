/** The part of `relais status` about fence devices and lost nodes. */

import type { StatusPart } from '../status-part.ts';
import { deviceFailed, failedTrials, fenceDevicesFailing, trialFailed, uncleanNodes } from './findings.ts';

export const status: StatusPart = {
  findings: { membership: [uncleanNodes], takeover: [fenceDevicesFailing, failedTrials] },
  afterApply: { harmless: [deviceFailed], lasts: [trialFailed] },
  meanings: {
    Nodes: [['status/node-unclean', 'a lost node may still run']],
    Fencing: [
      ['status/fence-device-failed', 'a device does not answer, so its node can’t be switched off'],
      ['status/never-fenced', 'a node has no device'],
      ['status/fence-device-asked', 'a device is being tested'],
      ['status/fencing-trial-failed', 'the last test did not switch the node off'],
    ],
  },
};
