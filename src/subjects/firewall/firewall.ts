/** The admin's own firewall, which has to let in what the `openings` of all subjects name. src/plan/desired.ts collects these. */
import type { Subject } from '../subject.ts';
import { firewallKind } from './firewall-kind.ts';

export const firewall: Subject = {
  name: 'firewall',
  title: 'the firewall',
  kinds: [firewallKind],
  inventory: 'nothing',
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: { summary: 'the ports for visitors stay open, and those of the cluster are closed', parts: () => [] },
  status: 'nothing',
};
