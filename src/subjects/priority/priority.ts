/**
 * On a busy node, the cluster gets the processor first: visitors wait while Pacemaker's agents hand an address over.
 *
 * As soon as one service has a `CPUWeight=`, the kernel shares the processor between services by weight, and `Nice=` counts only within a
 * service: sched(7), "The nice value and group scheduling". So background work, such as a backup, has a low weight in its own unit.
 *
 * When memory runs out, the kernel kills the largest process, which on a small node is Corosync or the database. Debian protects neither, nor a
 * PostgreSQL that Patroni starts. `OOMScoreAdjust=` counts from the next start of a unit, and systemd ignores it where it is not allowed.
 */
import type { FileElement } from '../../plan/element.ts';
import { enginesOf } from '../database-engines.ts';
import type { Subject } from '../subject.ts';
import { status } from './status.ts';

/**
 * `OOMScoreAdjust=` would pass from pacemakerd through pacemaker-execd to each server that an agent starts. So only the other daemons get it, once
 * they run; the controller is the last. The first command ends this where it is not allowed. systemd.service(5): `$$` is one `$`.
 */
const protectDaemons = [
  'choom -n -900 -p $$$$ || exit 0',
  'until pidof -q pacemaker-controld; do sleep 0.2; done',
  'for name in attrd based controld fenced schedulerd',
  'do choom -n -900 -p $$(pidof -s pacemaker-$$name)',
  'done',
].join('; \\\n  ');

/** By default, systemd stops a whole service when the kernel has killed one of its processes, such as an agent or one connection's. */
const staysUp = 'OOMPolicy=continue';

/** Other services have a weight of 100. Corosync needs its weight where it may not use real-time scheduling, as in a container. */
const ofCluster = {
  corosync: ['CPUWeight=10000', 'OOMScoreAdjust=-1000'],
  pacemaker: [
    'CPUWeight=1000',
    staysUp,
    `ExecStartPost=-/usr/bin/timeout 10 /bin/sh -c 'exec >/dev/null; ${protectDaemons}'`,
  ],
};

const ofEngines = {
  // One that has taken more than half of the memory can still be killed.
  mariadb: { mariadb: ['OOMScoreAdjust=-500'] },
  // As pg_ctlcluster does: with this variable, the processes of connections give up the protection.
  postgresql: { patroni: ['OOMScoreAdjust=-900', 'Environment=PG_OOM_ADJUST_FILE=/proc/self/oom_score_adj', staysUp] },
};

export const priority: Subject = {
  name: 'priority',
  title: 'CPU priority of the cluster',
  elements: (config, node): readonly FileElement[] =>
    [ofCluster, ...enginesOf(config).map(({ name }) => ofEngines[name])]
      .flatMap((units) => Object.entries<readonly string[]>(units))
      .map(([unit, lines]) => ({
        kind: 'file',
        node: node.name,
        path: `/etc/systemd/system/${unit}.service.d/relais-priority.conf`,
        content: `# Made by relais: other work gives way when processor or memory are scarce.\n[Service]\n${lines.join('\n')}\n`,
        owner: 'root:root',
        mode: 0o644,
        of: 'systemd',
        origin: config.place,
      })),
  inventory: 'nothing',
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: 'ends',
  status,
};
