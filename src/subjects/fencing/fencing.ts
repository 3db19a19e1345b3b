/** `fencing:` switches off a node that no longer answers before another one takes over: with a device, or with the node's own watchdog. */

import { sbdUnit } from '../../facts/cluster-units.ts';
import { assistants, emptyInventory } from '../lifecycle.ts';
import type { Subject } from '../subject.ts';
import { fencedNodes, fencingOff, fencingWithoutDevice, needsFencing, quorumIgnored } from './configuration-rules.ts';
import { fenceDevicesAnswer } from './device-checks.ts';
import { deviceProofs } from './device-steps.ts';
import {
  fencingPackages,
  passwordElements,
  powerOnAlerts,
  returnElements,
  watchdogElements,
} from './fencing-elements.ts';
import { passwordRisks } from './password-risks.ts';
import { fenceDevices, givenFencing, watchdogHasArbiter, withoutFencing } from './rules.ts';
import { splitBrain } from './split-brain.ts';
import { status } from './status.ts';
import { fencedByItself, fenceRace, fencesAnother, oneBoardForTwo, pretendedFencing } from './useless-devices.ts';
import { watchdogs } from './watchdog-checks.ts';
import { watchdogProofs } from './watchdog-steps.ts';

export const fencing: Subject = {
  name: 'fencing',
  title: '[`fencing:`](safety.md)',
  rules: [givenFencing, withoutFencing, watchdogHasArbiter, fenceDevices],
  risks: (config, wanted) => [...splitBrain(config, wanted), ...passwordRisks(config, wanted)],
  configurationRules: [
    ...[fencingOff, fencingWithoutDevice, fencedNodes, needsFencing, quorumIgnored],
    ...[fencesAnother, oneBoardForTwo, pretendedFencing, fencedByItself, fenceRace],
  ],
  packages: fencingPackages,
  elements: (config, node) => [
    ...passwordElements(config, node),
    ...returnElements(config, node),
    ...watchdogElements(config, node),
  ],
  alerts: powerOnAlerts,
  checks: [fenceDevicesAnswer, watchdogs],
  proofs: (planned) => [...watchdogProofs(planned), ...deviceProofs(planned)],
  inventory: ({ fencing: { kind } }) => ({ ...emptyInventory, units: kind === 'watchdog' ? assistants(sbdUnit) : [] }),
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: 'ends',
  status,
};
