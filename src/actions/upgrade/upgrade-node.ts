/** Upgrades Debian's packages on one node, which is in standby during that time. */

import { type Command, script, withTimeout } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { causeIn } from '../../diagnostic/cause.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import { daemonUnits } from '../../facts/cluster-units.ts';
import { installMarker, upgradeMark, upgradeMarker } from '../../facts/packages.ts';
import { ofHardware } from '../../facts/setup/of-machine.ts';
import type { Host } from '../../hosts/host.ts';
import { aptOptions } from '../../plan/elements/apart.ts';
import { awaitApt } from '../../plan/elements/packages.ts';
import { StepFailed } from '../../progress/run-step.ts';
import { enginesOf } from '../../subjects/database-engines.ts';
import { isHeld, unitsInCluster } from '../../subjects/updates/updates.ts';
import type { WorkContext } from '../planned-work/work-step.ts';
import { runApt, upgradeAll } from './packages.ts';
import { changesFile } from './restore-point.ts';

export interface DataChange {
  /** An engine for one of its databases. `new`: a database. `accounts`: of an engine. `unknown`: apt was cut off, or a copy could not be read. */
  readonly kind: 'mariadb' | 'postgresql' | 'new' | 'accounts' | 'file' | 'unknown';
  readonly name: string;
}

export const readChanges = async (host: Host): Promise<readonly DataChange[]> => {
  const text = Buffer.from((await host.read(changesFile)) ?? []).toString();
  const lines = text.matchAll(/^(mariadb|postgresql|new|accounts|file|unknown)\t(.*)$/gm);
  return [...lines].map(([, kind, name = '']) => ({ kind: kind as DataChange['kind'], name }));
};

export interface Upgradable {
  readonly node: string;
  /** Names of packages that have a newer version, sorted. */
  readonly packages: readonly string[];
  /** The installed ones among them, but for the sources of the kernel, the cluster and its database. */
  readonly applications: readonly string[];
  /** What the scripts of packages have changed in this node's copies, and not yet in the real data. */
  readonly changes: readonly DataChange[];
  /** Its visitors get the maintenance page of an earlier upgrade. */
  readonly isClosed: boolean;
  /** `begun`: relais was interrupted during an upgrade of this node, and has set its standby. */
  readonly upgrade: 'begun' | 'not begun';
  /** Because of earlier upgrades. This one may need a reboot, too. */
  readonly reboot: 'needed' | 'not needed';
  /** Units of the cluster that still use replaced libraries, sorted: needrestart(1) leaves them to relais. */
  readonly outdated: readonly string[];
}

/**
 * needrestart(1) restarts services itself; KSTA 2 and 3 mean that a newer kernel is installed but not running. Without needrestart, a
 * reboot is the only sure way to update services that use replaced libraries, such as sshd and systemd. linux-version(1) comes with
 * every kernel.
 */
const needsReboot = `needs_reboot() {
  [ ! -e /run/reboot-required ] || return 0
  if command -v needrestart >/dev/null; then needrestart -b -k 2>/dev/null | grep -q '^NEEDRESTART-KSTA: [23]'; return; fi
  newest=$(linux-version list 2>/dev/null | linux-version sort 2>/dev/null | tail -n 1)
  [ -z "$newest" ] || [ "$newest" = "$(uname -r)" ] || return 0
  for maps in $(grep -lE ' /(usr/)?lib/.*[.]so[^ ]* [(]deleted[)]$' /proc/[0-9]*/maps 2>/dev/null); do
    ! grep -qE '/((system|replication)[.]slice|init[.]scope)' "$(dirname "$maps")/cgroup" 2>/dev/null || return 0
  done
  return 1
}`;

/** Prints the given units that use replaced libraries or run a replaced PostgreSQL, which Patroni starts; fails when there are none. */
export const findOutdated = `find_outdated() {
  for maps in $(grep -lE '([.]so[^ ]*|/bin/postgres) [(]deleted[)]$' /proc/[0-9]*/maps 2>/dev/null); do
    tr / '\\n' 2>/dev/null <"\${maps%/maps}/cgroup"
  done | grep -Fx "$(printf '%s\\n' "$@")" | sort -u | grep .
}`;

const lookScript = `${needsReboot}
${findOutdated}
(${awaitApt}) >&2 || exit
[ "$3" = known ] || apt-get ${aptOptions} update >/dev/null || exit
found=$(apt-get ${aptOptions} --simulate --with-new-pkgs upgrade) || exit
echo "$found" | sed -n 's/^Inst \\([^ ]*\\).*/package \\1/p'
echo "$found" | sed -n 's/^Inst \\([^ ]*\\) \\[.*/\\1/p' | while read -r name; do
  echo "source $name $(dpkg-query --show --showformat '\${source:Package}\\n' "$name" | head -n 1)"
done
[ -z "$(dpkg --audit)" ] && [ ! -e "$2" ] || echo unfinished
[ ! -e "$1" ] || echo begun
[ ! -e ${upgradeMark} ] || echo closed
! needs_reboot || echo reboot
shift 3
find_outdated "$@" | sed 's/^/outdated /'`;

/**
 * @param lists `known`: as at the last look, so that nothing comes that the admin has not seen
 * @throws StepFailed when apt fails, HostError when the host is lost
 */
export const lookForUpgrades = async (
  host: Host,
  config: ClusterConfig,
  lists: 'new' | 'known',
  signal?: AbortSignal,
): Promise<Upgradable> => {
  const units = [...unitsInCluster(config), ...databaseUnits(config)];
  const asked = withTimeout(script(lookScript, upgradeMarker, installMarker, lists, ...units), 10 * 60_000);
  const { exitCode, stdout, stderr } = await host.run(asked, { signal });
  if (exitCode !== 0)
    throw new StepFailed(
      fault('upgrade/apt-refuses', {
        host: host.name,
        message: `apt on ${host.name} can't list the available upgrades.`,
        remedy: 'Fix its errors on that node: apt-get update; apt-get check. Then: relais upgrade',
        detail: causeIn(stderr),
      }),
    );
  const lines = stdout.split('\n');
  const named = (word: string): readonly string[] =>
    lines.flatMap((line) => (line.startsWith(`${word} `) ? [line.slice(word.length + 1)] : []));
  const packages = named('package');
  const sources = Map.groupBy(named('source'), (line) => line.split(' ')[1]);
  const applications = [...sources.values()]
    .map((same) => same.map((line) => line.split(' ')[0] ?? ''))
    .filter((names) => !names.some((name) => isHeld(config, name) || ofHardware.test(name)));
  return {
    node: host.name,
    applications: applications.flat().toSorted(),
    changes: await readChanges(host),
    isClosed: lines.includes('closed'),
    packages: (packages.length === 0 && lines.includes('unfinished') ? ['dpkg --configure -a'] : packages).toSorted(),
    upgrade: lines.includes('begun') ? 'begun' : 'not begun',
    reboot: lines.includes('reboot') ? 'needed' : 'not needed',
    outdated: named('outdated'),
  };
};

export const countOf = ({ length }: Upgradable['packages']): string => `${length} package${length === 1 ? '' : 's'}`;

/** @param apart the packages whose scripts get copies of the data */
export const upgradePackages = (
  host: Host,
  { packages }: Upgradable,
  apart: readonly string[],
  on: WorkContext,
): Promise<void> => {
  const failure = fault('upgrade/packages-failed', {
    host: host.name,
    message: `apt could not upgrade all packages on ${host.name}. This node stays in standby. The other nodes serve, and were not changed after it.`,
    remedy: [
      'Fix the error below on that node. To continue: relais upgrade',
      ...(apart.length > 0 && enginesOf(on.config).length > 0
        ? [
            'The scripts had a copy of the database, and no network. If a package needs the network, and has no database, type there: dpkg --configure PACKAGE',
          ]
        : ['If packages are incomplete, type there: dpkg --configure -a; apt-get -f install']),
    ].join('\n'),
  });
  return runApt(host, `upgrade ${countOf(packages)} on ${host.name}`, upgradeAll(on.config, apart), failure, on);
};

/** The units that run the database servers. */
export const databaseUnits = (config: ClusterConfig): readonly string[] =>
  enginesOf(config).flatMap(({ units }) => units.slice(0, 1));

/** Also starts daemons that their package has stopped. The servers are stopped in standby, and need no restart. */
const restartScript = `${findOutdated}
! find_outdated ${daemonUnits.join(' ')} >/dev/null || systemctl restart corosync.service pacemaker.service
systemctl start corosync.service pacemaker.service
# It stops with Corosync, and nothing but a boot starts it again.
! systemctl --quiet is-enabled corosync-qdevice.service 2>/dev/null || systemctl start corosync-qdevice.service`;

export const restartCluster: Command = withTimeout(script(restartScript), 600_000);

/** The database runs on in standby. */
export const restartOutdated = (unit: string): Command =>
  withTimeout(script(`${findOutdated}\n! find_outdated "$1" >/dev/null || systemctl restart "$1"`, unit), 600_000);

export const askReboot = async (host: Host): Promise<boolean> =>
  (await host.run(withTimeout(script(`${needsReboot}\nneeds_reboot`), 60_000))).exitCode === 0;

export const setMark = script('mkdir -p "$(dirname "$1")" && : >"$1"', upgradeMarker);

export const clearMark = script('rm -f "$1"', upgradeMarker);
