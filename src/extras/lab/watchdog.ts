/**
 * Simulates a watchdog for each node of a lab. Containers can't use this machine's own watchdog, so /dev/watchdog is a named pipe, and a
 * program outside reads it. When nothing is written any more, that program switches the host off and on, like a reset.
 */

import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { quote } from '../../command/quote.ts';
import { runPaths } from '../../command/run-paths.ts';
import { sbdSettings, sbdUnit } from '../../facts/cluster-units.ts';
import type { Lab, LabHost } from './lab.ts';
import { labFolder } from './lab-folder.ts';
import { checkedHostName } from './lab-names.ts';
import { powerFunctions } from './power-program.ts';
import { runTool } from './tool.ts';

/** Starts the watchdog, if the lab has watchdogs and this one does not run. @param pid the host's first process, which may still wait for its cable */
export const giveWatchdog = async (lab: Lab, host: LabHost, pid: number): Promise<void> => {
  if (lab.watchdogs !== true || !lab.hosts.some(({ name }) => name === host.name)) return;
  const folder = path.join(labFolder(lab.name), 'watchdog', checkedHostName(host.name));
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await writeFile(path.join(folder, 'watch'), watchProgram(lab, host), { mode: 0o700 });
  await runTool(['sh', '-c', plugIn, 'relais', `/proc/${pid}/root`, path.join(folder, 'watch'), String(pid)]);
};

/**
 * A pipe has no timeout that sbd could read or set, so sbd gets the option -T, after the host's own settings. The program runs in its own
 * session, and ends with its host.
 */
const plugIn = `set -e
[ -e "$1/dev/watchdog" ] || mkfifo -m 0600 "$1/dev/watchdog"
mkdir -p "$1/run/systemd/system/${sbdUnit}.d"
echo SBD_OPTS=-T >"$1${runPaths.labSbd}"
printf '[Service]\\nEnvironmentFile=${runPaths.labSbd}\\n' >"$1/run/systemd/system/${sbdUnit}.d/relais-lab.conf"
setsid "$2" "$3" >/dev/null 2>&1 </dev/null &`;

/** Like watchdog-api.rst: the first byte arms it, a V disarms it. Exits with 0 for a reset, and with 1 when the host is gone. */
const watch = `use Fcntl;
my ($host, $settings) = ("/proc/$ARGV[0]", "/proc/$ARGV[0]/root${sbdSettings}");
sysopen(my $device, "$host/root/dev/watchdog", O_RDWR | O_NONBLOCK) or exit 1;
my ($limit, $last);
while (-d $host) {
  my $ready = "";
  vec($ready, fileno $device, 1) = 1;
  if (select $ready, undef, undef, defined $last ? 0.1 : 1) {
    sysread $device, my $output, 4096;
    if (!defined $last) {
      $limit = 5;
      if (open my $file, "<", $settings) { while (<$file>) { $limit = $1 if /^SBD_WATCHDOG_TIMEOUT=(\\d+)/ } }
      print STDERR "armed, $limit s\\n";
    }
    $last = $output =~ /V$/ ? undef : time;
    print STDERR "disarmed\\n" unless defined $last;
  }
  exit 0 if defined $last && time - $last > $limit;
}
exit 1`;

const watchProgram = (lab: Lab, host: LabHost): string => `#!/bin/sh
# Made by relais: the watchdog of ${host.name}, a host of the lab ${lab.name}.
cd "$(dirname "$0")" || exit
# After a power cycle the one before is about to end; where it goes on, the host has its watchdog.
exec 9>lock
flock -w 5 9 || exit 0
exec 2>>watchdog.log
${powerFunctions(lab, host)}
perl -MTime::HiRes=time -e ${quote(watch)} "$1" || exit 0
echo "$(date +%T.%3N) nobody feeds it: reset" >&2
cut
exec 9>&-
give
`;
