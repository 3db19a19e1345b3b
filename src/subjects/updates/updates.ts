/**
 * An upgrade of the cluster's packages restarts the cluster, so `relais upgrade` upgrades one node after the other. By default,
 * unattended-upgrades(8) and needrestart(1) would do it on all nodes, perhaps in the same minute.
 */

import { programText } from '../../command/program-text.ts';
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import { serversOf } from '../../config/servers.ts';
import { daemonUnits } from '../../facts/cluster-units.ts';
import type { Element } from '../../plan/element.ts';
import { enginesOf } from '../database-engines.ts';
import { assistants, emptyInventory } from '../lifecycle.ts';
import type { Subject } from '../subject.ts';
import { noReleaseUnderWay } from './findings.ts';
import { status } from './status.ts';

/** Patterns for the start of a name (Python's re.match). The libraries come from the sources corosync, kronosnet, libqb and pacemaker. */
const heldPackages = [
  '(corosync|pacemaker|sbd|booth)',
  'lib(cfg|cmap|corosync-common|cpg|quorum|sam|votequorum|knet|nozzle|qb)[0-9]',
  'lib(cib|crmcluster|crmcommon|crmservice|lrmd|pacemaker|pe-rules|pe-status|stonithd)[0-9]',
];

export const heldOf = (config: ClusterConfig): readonly string[] => [
  ...heldPackages,
  ...enginesOf(config).flatMap((engine) => engine.heldPackages ?? []),
];

/** Whether its upgrade restarts the cluster or its database. */
export const isHeld = (config: ClusterConfig, name: string): boolean =>
  heldOf(config).some((pattern) => new RegExp(`^${pattern}`).test(name));

const remindProgram = '/usr/local/lib/relais/held-updates';

/** apt.conf(5). Debian's own file is 50unattended-upgrades. A later file adds to its lists, and overrides its single values. */
const aptText = (
  held: readonly string[],
): string => `// Made by relais: to upgrade these packages is to restart the cluster, so relais upgrade does it, one node after the other.
// To leave them to Debian, write into relais.yaml: updates: unattended
Unattended-Upgrade::Package-Blacklist {
${held.map((pattern) => `    "${pattern}";\n`).join('')}};
// It would reboot all nodes in the same minute.
Unattended-Upgrade::Automatic-Reboot "false";
// relais status reminds people of updates that wait.
APT::Periodic::Update-Package-Lists "1";
DPkg::Post-Invoke { "[ ! -x ${remindProgram} ] || ${remindProgram} || true"; };
`;

const remindService = `[Unit]
Description=Looks whether the cluster's packages are up to date

[Service]
Type=oneshot
ExecStart=${remindProgram}
TimeoutStartSec=300
Nice=10
CPUWeight=30
LogLevelMax=notice
`;

const remindTimer = `[Unit]
Description=Looks every day whether the cluster's packages are up to date

[Timer]
OnActiveSec=60
OnCalendar=daily
Persistent=true

[Install]
WantedBy=timers.target
`;

/** Returns the cluster's units, and the servers that Pacemaker starts and stops. */
export const unitsInCluster = (config: ClusterConfig): readonly string[] => [
  ...new Set([...daemonUnits, ...serversOf(config).map(({ unit }) => unit)]),
];

/** In Perl. 0 means: restart only if somebody selects it. */
const needrestartText = (
  units: readonly string[],
): string => `# Made by relais: the cluster starts and stops these, and relais upgrade has them run what is new.
${units.map((unit) => `$nrconf{override_rc}{qr(^${unit.replaceAll(/[^\w-]/g, '\\$&')}$)} = 0;\n`).join('')}`;

export const updatesElements = (config: ClusterConfig, { name: node }: NodeConfig): readonly Element[] => {
  if (config.updates === 'unattended') return [];
  const about = { kind: 'file', node, mode: 0o644, owner: 'root:root', of: 'systemd', origin: config.place } as const;
  const held = heldOf(config);
  return [
    {
      ...{ ...about, path: remindProgram, mode: 0o755 },
      content: `#!/bin/sh\n# Made by relais.\nheld='${held.map((pattern) => `${pattern}.*`).join('|')}'\n${programText(import.meta.url, './held-updates.sh')}`,
    },
    { ...about, path: '/etc/systemd/system/relais-updates.service', content: remindService },
    { ...about, path: '/etc/systemd/system/relais-updates.timer', content: remindTimer },
    { kind: 'unit', node, unit: 'relais-updates.timer', enabled: true, active: true, origin: config.place },
    { ...about, path: '/etc/apt/apt.conf.d/52relais', content: aptText(held) },
    {
      ...about,
      path: '/etc/needrestart/conf.d/relais.conf',
      content: needrestartText([...unitsInCluster(config), ...enginesOf(config).flatMap(({ units }) => units)]),
    },
  ];
};

export const updates: Subject = {
  name: 'updates',
  title: 'updates of Debian',
  elements: updatesElements,
  checks: [noReleaseUnderWay],
  inventory: (config) => ({
    ...emptyInventory,
    units: config.updates === 'unattended' ? [] : assistants('relais-updates.*'),
  }),
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: 'ends',
  status,
};
