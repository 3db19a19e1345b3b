/** Drills: the cluster stops on the node while the machine runs: cleanly, killed, or with an address that can't be released. */

import { command, script } from '../../command/command.ts';
import { runPaths } from '../../command/run-paths.ts';
import { qdeviceUnit } from '../../facts/cluster-units.ts';
import { faultBudgets } from '../../plan/impact/fault-budget.ts';
import { agentsFolder } from '../../subjects/agent-files.ts';
import type { Drill } from './drill.ts';
import { inItsOwnUnit, onNode, undoneWithin } from './run-on-node.ts';

const stopUnit = 'relais-drill-stop';

/** Marks that corosync-qdevice was running: it stops with Corosync, but does not start with it. */
const deviceMark = runPaths.drillDevice;

const stop = `if systemctl is-active --quiet "$1"; then : >"$2"; fi
exec systemctl stop pacemaker.service corosync.service`;

const start = `[ -e "$1" ] || set -- "$1"
shift
exec systemctl start corosync.service pacemaker.service "$@"`;

const cleanupHint = `The cluster may be stopped on the node that had the address. It starts ${undoneWithin}.`;

/** A clean stop, as before maintenance. */
export const stopCluster: Drill = {
  name: 'stop-cluster',
  title: 'Maintenance',
  summary: 'stop the cluster on the node that has the address, as before maintenance',
  action: (node) => `stop the cluster on ${node}`,
  budget: faultBudgets['stop-cluster'],
  loss: 'shutdown',
  successor: 'another node',
  cleanupHint,
  ...onNode(() => ({
    inject: [inItsOwnUnit(stopUnit, script(stop, qdeviceUnit, deviceMark))],
    // Ends the stop first, in case it has not started yet. systemd finishes a running stop before the start.
    undo: [command('systemctl', 'stop', `${stopUnit}.service`), script(start, deviceMark, qdeviceUnit)],
    cleanup: command('rm', '-f', deviceMark),
  })),
};

const kill = `if systemctl is-active --quiet "$1"; then : >"$2"; fi
exec systemctl kill --kill-whom=all --signal=KILL corosync.service`;

/** Pacemaker loses contact with the other nodes, but its resources keep running. */
export const killCorosync: Drill = {
  name: 'kill-corosync',
  title: 'The cluster software crashes',
  summary: 'kill Corosync (SIGKILL) on the node that has the address',
  action: (node) => `kill Corosync on ${node}`,
  budget: faultBudgets['kill-corosync'],
  // systemd may restart it before the other nodes detect the loss.
  loss: 'failure',
  successor: 'any node',
  cleanupHint,
  ...onNode(() => ({
    inject: [script(kill, qdeviceUnit, deviceMark)],
    undo: [script(start, deviceMark, qdeviceUnit)],
    cleanup: command('rm', '-f', deviceMark),
  })),
};

const agent = `${agentsFolder}/address`;

/** A reboot also removes the mount. */
const showAgent = 'umount "$1" 2>/dev/null; ! mountpoint --quiet "$1"';

/** Pacemaker then can't know whether the address was released, so only fencing helps. */
export const stuckAddress: Drill = {
  name: 'stuck-address',
  title: 'The address cannot be released',
  summary: 'make the address fail on the node that holds it, and its stop, too',
  action: (node) => `make the address fail on ${node}, and its stop, too`,
  budget: faultBudgets['stuck-address'],
  loss: 'failure',
  successor: 'any node',
  cleanupHint: `The address may be blocked on the node that held it. Its agent works again ${undoneWithin}.`,
  ...onNode(() => ({
    inject: [command('mount', '--bind', '/usr/bin/false', agent)],
    undo: [script(showAgent, agent)],
  })),
};
