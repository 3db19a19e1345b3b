/** All checks, in the order of their reports. A new one is a `Check` in its subject's `checks`, or in this folder with a line here, tested in checks.test.ts. */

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
