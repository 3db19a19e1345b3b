/** All machines lose their power, and one boots more slowly than another: that one is not to be switched off in the middle of it. */
import { programText } from '../../command/program-text.ts';
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import type { FileElement } from '../../plan/element.ts';
import { assistants, emptyInventory } from '../lifecycle.ts';
import type { Subject } from '../subject.ts';

const program = '/usr/local/lib/relais/await-nodes';

/**
 * `dc-deadtime` is the other way: it would have to be as long, and every start of a whole cluster takes it to its end, with all nodes there
 * (do_timer_control() in Pacemaker's controld_timers.c).
 */
const dropIn = `# Made by relais: after a power outage the others have two minutes to boot.
[Service]
ExecStartPre=-${program}
TimeoutStartSec=180s
`;

/** Nothing where no node is ever switched off. */
const outageElements = ({ fencing }: ClusterConfig, node: NodeConfig): readonly FileElement[] => {
  if (fencing.kind !== 'devices') return [];
  const about = { kind: 'file', node: node.name, owner: 'root:root', of: 'systemd', origin: fencing.place } as const;
  return [
    { ...about, path: program, content: programText(import.meta.url, './await-nodes.sh'), mode: 0o755 },
    { ...about, path: '/etc/systemd/system/pacemaker.service.d/relais-outage.conf', content: dropIn, mode: 0o644 },
  ];
};

/**
 * A Corosync that is killed comes back with Pacemaker, which systemd restarts. One that is killed while it starts would
 * stay down, because the start of Pacemaker has failed for good. systemd.exec(5), $MONITOR_SERVICE_RESULT.
 */
const restartDropIn = `# Made by relais: the cluster starts again on this node after Corosync was killed.
[Unit]
OnFailure=relais-rejoin.service
`;

const rejoinUnit = `# Made by relais: see corosync.service.d/relais-rejoin.conf
[Unit]
Description=Starts the cluster again after Corosync was killed

[Service]
Type=oneshot
ExecCondition=/bin/sh -c 'case "$$MONITOR_SERVICE_RESULT" in signal | core-dump | oom-kill) ;; *) exit 1 ;; esac'
ExecStart=/bin/sleep 5
ExecStart=/bin/sh -c 'for unit in corosync-qdevice pacemaker; do ! systemctl -q is-enabled $$unit || systemctl --no-block start $$unit; done'
`;

const rejoinElements = ({ place }: ClusterConfig, node: NodeConfig): readonly FileElement[] => {
  const about = {
    kind: 'file',
    node: node.name,
    owner: 'root:root',
    of: 'systemd',
    origin: place,
    mode: 0o644,
  } as const;
  return [
    { ...about, path: '/etc/systemd/system/relais-rejoin.service', content: rejoinUnit },
    { ...about, path: '/etc/systemd/system/corosync.service.d/relais-rejoin.conf', content: restartDropIn },
  ];
};

export const powerOutage: Subject = {
  name: 'power-outage',
  title: 'the start after a power outage',
  elements: (config, node) => [...outageElements(config, node), ...rejoinElements(config, node)],
  inventory: () => ({ ...emptyInventory, units: assistants('relais-rejoin.service') }),
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: 'ends',
  status: 'nothing',
};
