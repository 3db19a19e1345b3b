/** The parts of fencing on the nodes: agents, and passwords in files that only root can read; or sbd for the watchdog. */
import { runPaths } from '../../command/run-paths.ts';
import type { ClusterConfig, FenceDeviceConfig, NodeConfig } from '../../config/cluster-config.ts';
import { watchdogTimings } from '../../config/lost-node-timings.ts';
import { sbdSettings, sbdUnit } from '../../facts/cluster-units.ts';
import { oneSet } from '../../formats/cib/build.ts';
import type { Alert } from '../../formats/cib/model/cib.ts';
import type { Element, FileElement } from '../../plan/element.ts';
import { passwordFile } from './devices-in-file.ts';

const sbdPackage = 'sbd';

/** Debian packages of agents with another name, and the packages that relais's own agents need. */
const packagedWith: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    ['fence_idrac', 'fence_ilo3', 'fence_ilo4', 'fence_ilo5', 'fence_imm', 'fence_ipmilanplus'].map(
      (agent) => [agent, 'fence-agents-ipmilan'] as const,
    ),
  ),
  fence_ipmi: 'ipmitool',
  fence_provider: 'curl',
  fence_shelly: 'curl',
  fence_tripplite_snmp: 'fence-agents-apc-snmp',
  fence_virt: 'fence-virt',
  fence_xvm: 'fence-virt',
};

/**
 * Debian 13 has a package for each agent. Debian 12 has one for all of them, but without ipmitool. Then the device would not start, and no node could
 * take over from a dead one.
 */
export const fencingPackages = ({ fencing }: ClusterConfig): readonly string[] => [
  ...(fencing.kind === 'watchdog' ? [sbdPackage] : []),
  ...new Set(
    fencing.devices.map(({ agent }) => {
      const name = packagedWith[agent] ?? agent.replace('fence_', 'fence-agents-').replaceAll('_', '-');
      if (!name.startsWith('fence-agents-')) return name;
      return `${name}|fence-agents${name === 'fence-agents-ipmilan' ? ' ipmitool' : ''}`;
    }),
  ),
];

/** If the password is unknown here, the file on the node stays as it is. */
export const passwordElements = ({ fencing }: ClusterConfig, node: NodeConfig): readonly FileElement[] =>
  fencing.devices.flatMap((device) =>
    device.password === undefined || !isAskedOn(device, node.name)
      ? []
      : [
          {
            kind: 'file' as const,
            node: node.name,
            path: passwordFile(device),
            content: device.password.kind === 'secret' ? device.password : ({ kind: 'digest', sha256: '' } as const),
            mode: 0o600,
            owner: 'root:root',
            of: 'fencing' as const,
            origin: device.place,
          },
        ],
  );

const powerOnFile = '/usr/local/lib/relais/power-on';
const powerOnId = 'relais-power-on';

/** Switches a fenced node on again after the others have taken over. Pacemaker runs alerts on each remaining node. */
export const powerOnAlerts = ({ fencing }: ClusterConfig): readonly Alert[] =>
  fencing.kind !== 'devices'
    ? []
    : [
        {
          kind: 'alert',
          id: powerOnId,
          path: powerOnFile,
          instanceAttributes: [],
          metaAttributes: oneSet(powerOnId, 'meta_attributes', { timeout: '180s' }),
          recipients: [],
          select: { kind: 'alert-select', selected: [{ kind: 'selected', element: 'select_fencing', attributes: [] }] },
        },
      ];

/** Pacemaker Explained, "Alerts"; stonith_admin(8). */
const powerOn = `#!/bin/sh
# Made by relais: gives a machine its power back after the cluster has rebooted it by switching it off.
case "$CRM_alert_kind:$CRM_alert_rc:$CRM_alert_desc" in 'fencing:0:Operation reboot of '*) ;; *) exit 0 ;; esac
for turn in 1 2 3 4 5; do
  stonith_admin --unfence "$CRM_alert_node" --timeout 30 && exit 0
  sleep 5
done
echo "$CRM_alert_node could not be switched on again." >&2
exit 1
`;

/**
 * If a node boots before its device has reported the reboot, Pacemaker stops there with exit code 100 ("allegedly just fenced"), and Corosync with it.
 * systemd does not restart them. So relais starts them again, but only once per boot, to prevent a loop.
 */
export const returnElements = ({ fencing, arbiter }: ClusterConfig, node: NodeConfig): readonly FileElement[] => {
  if (fencing.kind !== 'devices') return [];
  const units = [
    'corosync.service',
    ...(arbiter === undefined ? [] : ['corosync-qdevice.service']),
    'pacemaker.service',
  ].join(' ');
  const again = `mkdir ${runPaths.fenced} && systemd-run --quiet --on-active=5 systemctl start ${units}`;
  const about = { kind: 'file', node: node.name, owner: 'root:root', origin: fencing.place } as const;
  return [
    { ...about, path: powerOnFile, content: powerOn, mode: 0o755, of: 'fencing' },
    {
      ...about,
      path: '/etc/systemd/system/pacemaker.service.d/relais.conf',
      content: `# Made by relais: a node that heard of its own fencing after it had booted starts again.
[Service]
ExecStopPost=-/bin/sh -c '[ "$$EXIT_STATUS" != 100 ] || { ${again}; }'
`,
      mode: 0o644,
      of: 'systemd',
    },
  ];
};

/** sbd(8) without a disk: it checks Corosync's quorum and Pacemaker's health. */
export const watchdogElements = (config: ClusterConfig, node: NodeConfig): readonly Element[] => {
  if (config.fencing.kind !== 'watchdog') return [];
  const { watchdogS, startDelayS } = watchdogTimings(config);
  const about = { node: node.name, origin: config.fencing.place };
  return [
    {
      ...about,
      kind: 'block',
      path: sbdSettings,
      label: config.cluster,
      lines: [
        'SBD_DEVICE=',
        'SBD_PACEMAKER=yes',
        'SBD_STARTMODE=always',
        `SBD_DELAY_START=${startDelayS}`,
        'SBD_WATCHDOG_DEV=/dev/watchdog',
        `SBD_WATCHDOG_TIMEOUT=${watchdogS}`,
      ],
    },
    { ...about, kind: 'unit', unit: sbdUnit, enabled: true, active: 'by-cluster' },
  ];
};

/** Whether that node may have to use this device to switch another node off. */
export const isAskedOn = ({ nodes }: Pick<FenceDeviceConfig, 'nodes'>, node: string): boolean =>
  nodes.some((target) => target !== node);
