/**
 * On a busy node, the cluster gets the processor first: visitors wait while Pacemaker's agents hand an address over.
 *
 * As soon as one service has a `CPUWeight=`, the kernel shares the processor between services by weight, and `Nice=` counts only within a
 * service: sched(7), "The nice value and group scheduling". So background work, such as a backup, has a low weight in its own unit.
 */
import type { FileElement } from '../../plan/element.ts';
import type { Subject } from '../subject.ts';

/** Other services have 100. Corosync needs its weight where it may not use real-time scheduling, as in a container. */
const weights = { corosync: 10_000, pacemaker: 1000 };

export const priority: Subject = {
  name: 'priority',
  title: 'CPU priority of the cluster',
  elements: ({ place }, node): readonly FileElement[] =>
    Object.entries(weights).map(([unit, weight]) => ({
      kind: 'file',
      node: node.name,
      path: `/etc/systemd/system/${unit}.service.d/relais-priority.conf`,
      content: `# Made by relais: a failover must not wait for other work.\n[Service]\nCPUWeight=${weight}\n`,
      owner: 'root:root',
      mode: 0o644,
      of: 'systemd',
      origin: place,
    })),
  inventory: 'nothing',
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: 'ends',
  status: 'nothing',
};
