/** The part of `relais status` about fence devices and lost nodes. */

import type { StatusPart } from '../status-part.ts';
import { deviceFailed, failedTrials, fenceDevicesFailing, trialFailed, uncleanNodes } from './findings.ts';

export const status: StatusPart = {
  findings: { membership: [uncleanNodes], takeover: [fenceDevicesFailing, failedTrials] },
  afterApply: { harmless: [deviceFailed], lasts: [trialFailed] },
  meanings: {
    Nodes: [['status/node-unclean', 'a lost node may still run', 'unplug its power, then `relais recover`']],
    Fencing: [
      ['status/fence-device-failed', 'a device does not answer, so its node can’t be switched off', '`relais check`'],
      ['status/never-fenced', 'a node has no device', 'add it under `fencing:`, then `relais apply`'],
      ['status/fence-device-asked', 'a device is being tested', 'wait half a minute'],
      [
        'status/fencing-trial-failed',
        'the last test did not switch the node off',
        '`relais drill fence NODE` after the repair',
      ],
    ],
  },
};
