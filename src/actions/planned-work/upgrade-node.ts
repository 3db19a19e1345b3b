/** Upgrades Debian's packages on one node, which is in standby during that time. */

import { type Command, script, withTimeout } from '../../command/command.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import { daemonUnits } from '../../facts/cluster-units.ts';
import { installMarker, upgradeMarker } from '../../facts/packages.ts';
import type { Host } from '../../hosts/host.ts';
import { aptScript, awaitApt } from '../../plan/elements/packages.ts';
import { runStep, StepFailed } from '../../progress/run-step.ts';
import type { WorkContext } from './work-step.ts';

export interface Upgradable {
  readonly node: string;
  /** Names of packages that have a newer version, sorted. */
  readonly packages: readonly string[];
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

const options = '-q -y -o DPkg::Lock::Timeout=300 -o Dpkg::Use-Pty=0';

const lookScript = `${needsReboot}
${findOutdated}
(${awaitApt}) >&2 || exit
apt-get ${options} update >/dev/null || exit
found=$(apt-get ${options} --simulate --with-new-pkgs upgrade) || exit
echo "$found" | sed -n 's/^Inst \\([^ ]*\\).*/package \\1/p'
[ -z "$(dpkg --audit)" ] && [ ! -e "$2" ] || echo unfinished
[ ! -e "$1" ] || echo begun
! needs_reboot || echo reboot
shift 2
find_outdated "$@" | sed 's/^/outdated /'`;

/**
 * Updates apt's package lists first.
 * @param units that the cluster starts and stops
 * @throws StepFailed when apt fails, HostError when the host is lost
 */
export const lookForUpgrades = async (
  host: Host,
  units: readonly string[],
  signal?: AbortSignal,
): Promise<Upgradable> => {
  const asked = withTimeout(script(lookScript, upgradeMarker, installMarker, ...units), 10 * 60_000);
  const { exitCode, stdout, stderr } = await host.run(asked, { signal });
  if (exitCode !== 0)
    throw new StepFailed(
      fault('upgrade/apt-refuses', {
        host: host.name,
        message: `apt on ${host.name} can't list the available upgrades.`,
        remedy: 'Fix its errors on that node: apt-get update; apt-get check. Then: relais upgrade',
        detail: lastOf(stderr),
      }),
    );
  const lines = stdout.split('\n');
  const named = (word: string): readonly string[] =>
    lines.flatMap((line) => (line.startsWith(`${word} `) ? [line.slice(word.length + 1)] : []));
  const packages = named('package');
  return {
    node: host.name,
    packages: (packages.length === 0 && lines.includes('unfinished') ? ['dpkg --configure -a'] : packages).toSorted(),
    upgrade: lines.includes('begun') ? 'begun' : 'not begun',
    reboot: lines.includes('reboot') ? 'needed' : 'not needed',
    outdated: named('outdated'),
  };
};

const lastOf = (text: string): string => text.trim().split('\n').slice(-5).join('\n');

/** Keeps configuration files that an admin has changed. needrestart(1) restarts services that use old libraries. */
const inside = `export DEBIAN_FRONTEND=noninteractive NEEDRESTART_MODE=a LC_ALL=C.UTF-8
dpkg --configure -a || exit
: > ${installMarker}
apt-get ${options} -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold --with-new-pkgs upgrade || {
  code=$?
  dpkg --audit | grep -q . || rm -f ${installMarker}
  exit $code
}
rm -f ${installMarker}`;

export const countOf = ({ length }: Upgradable['packages']): string => `${length} package${length === 1 ? '' : 's'}`;

export const upgradePackages = (host: Host, { packages }: Upgradable, { report }: WorkContext): Promise<void> =>
  runStep(report, { id: `${host.name}/packages`, title: `upgrade ${countOf(packages)} on ${host.name}` }, async () => {
    const { exitCode, stderr } = await host.run(withTimeout(script(aptScript(inside)), 60 * 60_000), {
      onLine: (text) => report({ kind: 'line', id: `${host.name}/packages`, text }),
    });
    if (exitCode === 0) return;
    throw new StepFailed(
      fault('upgrade/packages-failed', {
        host: host.name,
        message: `apt could not upgrade all packages on ${host.name}. This node stays in standby. The other nodes serve, and were not changed after it.`,
        remedy: `Fix it on that node: dpkg --configure -a; apt-get -f install. To continue: relais upgrade`,
        detail: lastOf(stderr),
      }),
    );
  });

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
