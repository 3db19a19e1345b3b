/** All rules about several fields. A new rule needs a line here. */

import { serviceKinds } from '../../subjects/service-kinds.ts';
import { subjects } from '../../subjects/subject-list.ts';
import type { Rule } from '../draft.ts';
import { failoverFigures } from './failover.ts';
import { knownNodes, nodeCount, nodeLinks, numberedNodes } from './nodes.ts';
import {
  addressesOnce,
  addressNeeded,
  onceAccepted,
  oneServer,
  portsOnce,
  serverNamesOnce,
  somethingToServe,
} from './services.ts';

export const rules: readonly Rule[] = [
  nodeCount,
  numberedNodes,
  nodeLinks,
  addressesOnce,
  knownNodes,
  serverNamesOnce,
  addressNeeded,
  oneServer,
  onceAccepted,
  portsOnce,
  ...serviceKinds.flatMap((kind) => kind.rules ?? []),
  ...subjects.flatMap((subject) => subject.rules ?? []),
  failoverFigures,
  somethingToServe,
];
