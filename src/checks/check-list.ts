/**
 * All checks, in the order of their reports. A new one is a `Check` (check.ts):
 * - It stands in the `checks` of its subject. Only one about the machines themselves is in this folder, with a line here.
 * - It runs before the apply, and a `fault` stops that. So it must not demand what the apply brings, such as the accounts
 *   and folders of packages. Where it can't tell, it returns a `warning`.
 * - `isFor` hides it for files that it is not about. Its command has a `name`, so that older recordings still answer.
 * - Its test is next to it, and gets nodes from test/support/check-input.ts. checks.test.ts is for those of this folder.
 */

import type { ClusterConfig } from '../config/cluster-config.ts';
import { hostDiagnostic } from '../hosts/host-diagnostic.ts';
import { nodeAddresses, nodeNames } from '../subjects/address/checks.ts';
import { subjects } from '../subjects/subject-list.ts';
import { clonedMachines, largePackets, sameArchitecture } from './between-machines.ts';
import type { Check } from './check.ts';
import { agents, alertScripts, markedLines, otherCluster } from './cluster.ts';
import { clusterPorts } from './cluster-ports.ts';
import { leases } from './leases.ts';
import { clocks, disk, memoryRoom, packageState, release } from './machine.ts';

/** ssh and sudo work on every node. */
export const logins: Check = {
  id: 'logins',
  title: 'ssh and sudo work',
  run: ({ config, unreachable }) =>
    unreachable.map((error) => {
      const node = config.nodes.find(({ name }) => name === error.host);
      return hostDiagnostic(error, { place: node?.place, target: node?.ssh });
    }),
};

const checks: readonly Check[] = [
  logins,
  release,
  nodeNames,
  nodeAddresses,
  leases,
  clonedMachines,
  sameArchitecture,
  largePackets,
  clocks,
  disk,
  memoryRoom,
  packageState,
  markedLines,
  otherCluster,
  clusterPorts,
  agents,
  alertScripts,
  ...subjects.flatMap((subject) => subject.checks ?? []),
];

export const checksFor = (config: ClusterConfig): readonly Check[] =>
  checks.filter(({ isFor }) => isFor?.(config) ?? true);
