/** The admin's own firewall, which has to let in what the `openings` of all subjects name. src/plan/desired.ts collects these. */

import { assistants, emptyInventory } from '../lifecycle.ts';
import type { Subject } from '../subject.ts';
import { portsUnit } from './cluster-ports.ts';
import { conntrackElements, conntrackUnit, tracksConnections } from './conntrack.ts';
import { firewallKind } from './firewall-kind.ts';
import { status } from './status.ts';

export const firewall: Subject = {
  name: 'firewall',
  title: 'the firewall',
  kinds: [firewallKind],
  elements: conntrackElements,
  inventory: (config) => ({
    ...emptyInventory,
    units: assistants(portsUnit, ...(tracksConnections(config) ? [conntrackUnit] : [])),
  }),
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: { summary: 'the ports for visitors stay open, and those of the cluster are closed', parts: () => [] },
  status,
};
