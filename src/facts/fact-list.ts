/** All facts that are read from a machine before it is changed. A new one is a file here or in its subject, and a line here. */
import { firewall } from '../subjects/firewall/firewall-fact.ts';
import { configurationFaults } from '../subjects/websites/configurations-fact.ts';
import { bootAddresses } from './boot-addresses.ts';
import { madePrimitives } from './cib.ts';
import { clusterFiles } from './corosync.ts';
import type { FactValues } from './fact.ts';
import { brokenMarks } from './files.ts';
import { clock, container, diskRoom, memory, nodeName, osRelease } from './machine.ts';
import { claimedAddresses, links, sockets } from './network.ts';
import { brokenPackages, dpkgLock, packages } from './packages.ts';
import { releaseState } from './releases.ts';
import { units } from './units.ts';

export const hostFacts = {
  // First, so that little time passes between the query and the answer.
  clock,
  osRelease,
  release: releaseState,
  nodeName,
  container,
  packages,
  brokenPackages,
  brokenMarks,
  dpkgLock,
  diskRoom,
  memory,
  units,
  links,
  sockets,
  madePrimitives,
  firewall,
  configurationFaults,
  claimedAddresses,
  bootAddresses,
  files: clusterFiles,
} as const;

export type HostFacts = FactValues<typeof hostFacts>;
