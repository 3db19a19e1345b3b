/** Finds missing Debian packages, and installs them without starting their daemons. */
import { type Command, look, script } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { quote, shellLine } from '../../command/quote.ts';
import { sbdUnit } from '../../facts/cluster-units.ts';
import { dpkgLock, installLog, installMarker, installUnit, packageSub } from '../../facts/packages.ts';
import { databaseUnits } from '../../subjects/database-engines.ts';
import { serviceKinds } from '../../subjects/service-kinds.ts';
import type { PackagesElement } from '../element.ts';
import type { ElementKind } from '../element-kind.ts';
import type { Step } from '../step.ts';

const body = `${packageSub}
my $installed = sub { my (undef, $status) = $package->($_[0]); $status =~ /^(install|hold) ok installed$/ };
my @missing;
for my $name (@ARGV) {
  if (grep { !grep { !$installed->($_) } split / /, $_ } split /\\|/, $name) { print "$name\\n" }
  elsif ($name !~ /\\|/) { push @missing, $name }
}
if (@missing) {
  open my $apt, "-|", "sh", "-c", 'LC_ALL=C apt-get --simulate --no-install-recommends install "$@" 2>/dev/null', "sh", @missing;
  /^Inst (\\S+) \\[/ and print "upgrades $1\\n" while <$apt>;
  print "old lists\\n" if !(() = glob "/var/lib/apt/lists/*_Packages*") || -M "/var/lib/apt/lists" > 0.5;
}
print "unfinished\\n" if -e "${installMarker}";`;

export const packagesKind: ElementKind<PackagesElement> = {
  kind: 'packages',
  question: () => 'which packages are installed',
  id: () => 'packages',
  query: (desired) => look(body, ...desired.names),
  read: (answer, desired) => {
    const lines = new Set(answer.stdout.split('\n'));
    const upgrades = [...answer.stdout.matchAll(/^upgrades (\S+)$/gm)].map(([, name = '']) => name).toSorted();
    return {
      ...desired,
      ...(upgrades.length > 0 && { upgrades }),
      ...(lines.has('old lists') && { hasOldLists: true as const }),
      names: desired.names.filter((name) => lines.has(name)),
      ...(lines.has('unfinished') ? { unfinished: true as const } : {}),
    };
  },
  change: (desired, actual) => {
    const missing = [...new Set(desired.names)].filter((name) => actual?.names.includes(name) !== true);
    if (missing.length === 0 && actual?.unfinished === undefined) {
      return undefined;
    }
    const cutOff = missing.length === 0;
    return {
      difference: {
        node: desired.node,
        change: 'add',
        title: `packages: ${cutOff ? 'an installation that was cut off' : shown(missing)}`,
        origin: desired.origin,
      },
      steps: [
        {
          id: `${desired.node}/packages`,
          node: desired.node,
          wave: 'packages',
          title: cutOff ? 'finish the installation of packages' : `install ${shown(missing)}`,
          action: {
            kind: 'run',
            commands: [{ ...script(installScript, ...missing), timeoutMs: installTimeoutMs }],
          },
          origin: desired.origin,
          ...(actual !== undefined && impactOf(missing, actual)),
        },
      ],
    };
  },
};

const impactOf = (missing: readonly string[], actual: PackagesElement): Pick<Step, 'serviceImpact'> => {
  const isRestarted = restartsPhp(missing, actual.names);
  const says = [
    ...(isRestarted ? ['PHP starts again with its new package, which takes some seconds'] : []),
    ...(actual.upgrades ? [`for the new packages, apt upgrades ${actual.upgrades.join(', ')}`] : []),
    // On a bare machine, nobody would notice.
    ...(actual.hasOldLists && actual.names.some(isServer)
      ? ['apt may upgrade what the new packages need. To see what, type there: apt-get update']
      : []),
  ].join('; ');
  const effect = isRestarted ? 'interrupted' : 'unnoticed';
  return says === '' ? {} : { serviceImpact: { of: { node: actual.node }, effect, says } };
};

const isServer = (name: string): boolean => /^(apache2|nginx|mariadb-server|postgresql)$/.test(name);

/** Debian's php-fpm restarts itself after the installation of an extension (dpkg trigger). */
const restartsPhp = (missing: readonly string[], installed: readonly string[]): boolean =>
  installed.includes('php-fpm') && missing.some((name) => /^php[\d.]*-/.test(name));

/** Prints the newest name of packages whose names differ between releases. */
const shown = (names: readonly string[]): string => names.map((name) => name.replace(/\|.*/, '')).join(', ');

/**
 * Units that must not start before they are configured. Debian starts them as soon as they are unpacked, and its corosync.conf would form a cluster of one
 * node. A mask in /run prevents this: deb-systemd-invoke(1p) ignores masked units, and a reboot removes the mask. They do not start at boot either, until
 * the apply enables them. An enabled sbd would keep Pacemaker from starting without a watchdog.
 */
const quiet = [
  'corosync.service',
  'pacemaker.service',
  sbdUnit,
  'nsd.service',
  ...databaseUnits,
  ...serviceKinds.map(({ unit }) => unit),
].join(' ');

export const emptyDatabasesText = programText(import.meta.url, './empty-databases.sh');

/** $@ are the packages. The marker tells the next apply that an installation was cut off, so that only then it repairs dpkg. */
const inside = (
  apart: 'yes' | '',
): string => `marker=${installMarker} quiet="${quiet}" databases="${databaseUnits.join(' ')}" apart=${apart}
empty_databases=${quote(emptyDatabasesText)}
${programText(import.meta.url, './install-packages.sh')}`;

/** unattended-upgrades takes minutes at the first boot of an image. */
export const lockWaitMinutes = 10;

/**
 * Shell lines that wait for another apt. DPkg::Lock::Timeout covers only dpkg's own locks, so `apt-get update` would fail at once.
 * @param findHolders prints them as `dpkgLock` does
 */
export const awaitLocks = (findHolders: Command, limitS: number): string => `find_holder() {
  ${shellLine(findHolders)} | awk -F '\\t' 'NR == 1 { print $1 ", held by " $3 "(process " $2 ")" }'
}
read_uptime() { cut -d . -f 1 /proc/uptime; }
until=$(($(read_uptime) + ${limitS})) named=
# The locks are free for a moment between the update and the upgrade, so the first look without a holder does not count.
while holder=$(find_holder); [ -n "$holder$named" ]; do
  if [ -n "$holder" ]; then
    [ "$(read_uptime)" -lt "$until" ] || { printf 'Could not get lock %s\\n' "$holder" >&2; exit 100; }
    [ "$holder" = "$named" ] || printf 'waiting for %s\\n' "$holder"
  fi
  named=$holder
  sleep 1
done`;

export const awaitApt = awaitLocks(dpkgLock.ask, lockWaitMinutes * 60);

/**
 * Runs a script with apt in its own systemd unit, so that it continues if the connection is lost. Waits for one that already runs. Prints its output, and the
 * end of it again if it fails.
 * @param inside gets the parameters of the script. Names of variables must not be in braces, because systemd-run(1) would insert its own variables there.
 * @param weight its share of processor and disk, where other units have 100
 */
export const aptScript = (inside: string, weight = 20): string => `unit=${installUnit}
log=${installLog}
while systemctl is-active --quiet "$unit"; do
  [ -n "$told" ] || { echo "waiting for the installation that is under way ($unit)"; told=yes; }
  sleep 0.3
done
${awaitApt}
systemctl reset-failed "$unit" 2>/dev/null
: > "$log"
# Without a description, systemd would take the whole script for it, and complain about its lines. Visitors of a busy machine come first.
systemd-run --quiet --wait --collect --unit="$unit" --description="Packages for relais" -p StandardOutput="append:$log" -p StandardError="append:$log" \\
  -p CPUWeight=${weight} -p IOWeight=${weight} \\
  -- /bin/sh -c '${inside.replaceAll("'", "'\\''")}' relais "$@" &
waiting=$!
tail -n +1 -q -f --pid="$waiting" "$log" 2>/dev/null
wait "$waiting" || {
  code=$?
  holder=$(awk '/could not get lock|Could not get lock/ {line=$0} END {print line}' "$log")
  { tail -n 15 "$log"; [ -z "$holder" ] || echo "$holder"; } >&2
  exit "$code"
}`;

export const installTimeoutMs = (lockWaitMinutes + 15) * 60_000;

/** $@ are the packages. */
export const installScript = aptScript(inside(''));

/** For the packages of another machine, whose data this one has, or will get. */
export const installApartScript = aptScript(inside('yes'));
