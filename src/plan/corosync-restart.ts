/**
 * Restarts Corosync on all nodes at once while the services continue to run. Settings that all nodes need for their connection cannot be
 * changed on one node after the other.
 */

import { command, script, withTimeout } from '../command/command.ts';
import { runPaths } from '../command/run-paths.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { qdeviceUnit, sbdUnit } from '../facts/cluster-units.ts';
import type { CorosyncChange } from '../formats/corosync/diff-corosync-conf.ts';
import { namesDevice } from './corosync-device.ts';
import type { Change } from './element-kind.ts';
import { unitKind } from './elements/unit.ts';
import { maintenanceModeIn, maintenanceOffStep, maintenanceOnStep } from './maintenance-mode.ts';
import { namesThere, type Observed } from './observed.ts';
import type { Step } from './step.ts';

/** Without running services, the stop needs no preparation. */
const quietDownStep = (config: ClusterConfig, node: string): Step => ({
  id: `${node}/cluster down`,
  node,
  wave: 'down',
  title: 'stop Pacemaker and Corosync, which run no services there',
  action: {
    kind: 'run',
    commands: [
      withTimeout(command('systemctl', 'stop', 'pacemaker.service'), 180_000),
      withTimeout(command('systemctl', 'stop', 'corosync.service'), 60_000),
    ],
  },
  // corosync-qdevice and sbd stop together with Corosync.
  backupTargets: ['corosync.service', qdeviceUnit, sbdUnit, 'pacemaker.service'].map((unit) => ({
    kind: 'unit' as const,
    unit,
  })),
  risk: 'cluster',
  origin: config.failover.place,
});

const downStep = (config: ClusterConfig, node: string): Step => ({
  ...quietDownStep(config, node),
  title: 'stop Pacemaker and Corosync while the services keep running',
  serviceImpact: {
    of: 'cluster',
    effect: 'interrupted',
    says: 'services keep running, but no failover is possible while Corosync and Pacemaker restart',
    where: 'everywhere',
  },
});

const upStep = (config: ClusterConfig, node: string, device: ReadonlySet<string>): Step => ({
  id: `${node}/cluster up`,
  node,
  wave: 'start',
  title: `start Corosync${device.has(node) ? ', its quorum device' : ''} and Pacemaker again`,
  action: {
    kind: 'run',
    commands: ['corosync.service', ...(device.has(node) ? [qdeviceUnit] : []), 'pacemaker.service'].map((unit) =>
      withTimeout(command('systemctl', 'start', unit), 120_000),
    ),
  },
  risk: 'cluster',
  origin: config.failover.place,
});

/**
 * @param nodes nodes without services. The others continue without them.
 * @param device nodes on which a quorum device must vote afterwards.
 */
export const quietRestartSteps = (
  config: ClusterConfig,
  nodes: readonly string[],
  device: ReadonlySet<string>,
): readonly Step[] => nodes.flatMap((node) => [quietDownStep(config, node), upStep(config, node, device)]);

/** @param running nodes whose Corosync runs, @param device nodes on which a quorum device must vote afterwards. */
export const restartSteps = (
  config: ClusterConfig,
  observed: Observed,
  running: ReadonlySet<string>,
  device: ReadonlySet<string>,
): readonly Step[] => {
  const order = config.nodes.map(({ name }) => name).filter((name) => running.has(name));
  const first = order.find((name) => observed.get(name)?.units.pacemaker);
  const seen = first === undefined ? undefined : observed.get(first);
  const keep = seen !== undefined && maintenanceModeIn(seen.cib) === 'true';
  return [
    ...(first === undefined || keep || seen?.held ? [] : [maintenanceOnStep(config, first)]),
    ...order.flatMap((node) => [downStep(config, node), upStep(config, node, device)]),
    maintenanceOffStep(config, namesThere(config, observed), keep ? 'keep' : 'take-away'),
  ];
};

/** A property of the admin, also with the value "false", overrides the one of relais. */
export const maintenanceModeSet = (config: ClusterConfig, observed: Observed): readonly Diagnostic[] => {
  const value = [...observed.values()].map(({ cib }) => maintenanceModeIn(cib)).find((each) => each !== undefined);
  return value === undefined || value === 'true'
    ? []
    : [
        fault('plan/maintenance-mode-set', {
          message: `Corosync must restart. relais needs maintenance mode for this, but the cluster already has maintenance-mode=${value}.`,
          remedy:
            'Delete the property, which has the same effect for Pacemaker. On a node: crm_attribute --type crm_config --name maintenance-mode --delete. Also remove its line from the file, if there is one.',
          place: config.place,
        }),
      ];
};

/**
 * corosync-qnetd rejects a node if these settings differ from those of the connected nodes: "Configured algorithm differs in cluster".
 * corosync-qdevice then tries again every few seconds, and does not vote during that time (seen with 3.0.3).
 */
const agreed = /^quorum\.device\.net\.(algorithm|tie_breaker|keep_active_partition_tie_breaker)$/;

// votequorum(8) and corosync-quorumtool(8): A means that the device is alive, V that it votes for this node. The flag Qdevice shows neither.
const votes = `votes() { corosync-quorumtool -s 2>/dev/null | grep -q ' A,V,.*(local)$'; }
voted=${runPaths.deviceVoted}`;

const stop = `${votes}
rm -f "$voted"
! votes || : >"$voted"
systemctl stop "$1"`;

/** If the device voted before, it must vote again: its server is reachable, and knows the node. */
const restart = `${votes}
! votes || : >"$voted"
systemctl restart "$1" || exit 1
[ -e "$voted" ] || exit 0
rm -f "$voted"
seconds() { cut -d . -f 1 /proc/uptime; }
end=$(($(seconds) + 30))
until votes; do
  if [ "$(seconds)" -gt "$end" ]; then
    echo 'The quorum device has no vote 30 s after the restart of corosync-qdevice. Its server does not answer, or does not accept this node.' >&2
    exit 1
  fi
  sleep 0.1
done`;

const deviceStep = (config: ClusterConfig, node: string, runStep: 'stop' | 'restart'): Step => ({
  id: `${node}/device ${runStep}`,
  node,
  wave: 'device',
  title:
    runStep === 'stop'
      ? 'stop corosync-qdevice, because all nodes must get its new settings together'
      : 'restart corosync-qdevice, and wait until the quorum device has its vote again',
  action: { kind: 'run', commands: [withTimeout(script(runStep === 'stop' ? stop : restart, qdeviceUnit), 60_000)] },
  backupTargets: [{ kind: 'unit', unit: qdeviceUnit }],
  risk: 'cluster',
  origin: config.failover.place,
});

/** @param nodes nodes on which it runs. It is restarted on one after the other, while Corosync and the services continue. */
export const restartDevice = (
  config: ClusterConfig,
  nodes: readonly string[],
  changes: readonly CorosyncChange[],
): readonly Step[] => {
  const isTogether = changes.some(({ name }) => agreed.test(name));
  const how = isTogether ? 'on all nodes at once' : 'on one node after the other';
  return [
    ...(isTogether ? nodes.map((node) => deviceStep(config, node, 'stop')) : []),
    ...nodes.map(
      (node): Step => ({
        ...deviceStep(config, node, 'restart'),
        serviceImpact: {
          of: 'cluster',
          effect: 'unnoticed',
          says: `for a moment, quorum depends only on the nodes, because corosync-qdevice restarts ${how}`,
        },
      }),
    ),
  ];
};

/** Starts a device that starts at boot but does not run now. Somebody has stopped it, or an interrupted apply has stopped Corosync. */
export const startDevice = (config: ClusterConfig, observed: Observed, nodes: ReadonlySet<string>): readonly Change[] =>
  config.nodes.flatMap(({ name: node, place: origin }) => {
    if (!nodes.has(node) || observed.get(node)?.units.qdevice !== 'at-boot') return [];
    const unit = { kind: 'unit', node, origin, unit: qdeviceUnit, enabled: true } as const;
    return unitKind.change({ ...unit, active: true }, { ...unit, active: false }) ?? [];
  });

/** Returns the nodes on which a device votes, or would vote after a boot. @param text the corosync.conf after the apply. */
export const deviceNodes = (observed: Observed, text: string): ReadonlySet<string> =>
  new Set(
    namesDevice(text) ? [...observed].flatMap(([node, { units }]) => (units.qdevice === undefined ? [] : [node])) : [],
  );
