/** Shell functions with which a BMC or watchdog controls the power of a lab host. */
import { programText } from '../../command/program-text.ts';
import { quote } from '../../command/quote.ts';
import { fileOf } from './disks/own-disk.ts';
import type { Lab, LabHost } from './lab.ts';
import { cancelReboot } from './reboot-watcher.ts';
import { relaisCommand } from './relais-command.ts';

/**
 * The kind of a power cut. `unsynced`: all that is not on the disk at that moment, as a real one. A new file is missing, or empty if the journal
 * has committed since. `data`: the journal commits first, so every new file is there, but empty.
 */
export type Loss = 'unsynced' | 'data';

/** EXT4_GOING_FLAGS_NOLOGFLUSH and EXT4_GOING_FLAGS_LOGFLUSH. */
const shutdownFlags: Readonly<Record<Loss, number>> = { unsynced: 2, data: 1 };

/** Returns a shell command after which nothing more reaches the disk. @param root a word for the shell: a folder on that disk */
export const stopDisk = (root: string, disk: string, loss: Loss): string =>
  `perl -e ${quote(programText(import.meta.url, './disks/stop-disk.pl'))} ${root} ${quote(fileOf(disk))} ${shutdownFlags[loss]}`;

export interface RunningHost {
  readonly host: LabHost;
  /** Its first process, as a word for the shell. */
  readonly pid: string;
}

/** Begins the line of the error output that names a host whose disk could not be stopped. */
export const diskRunsOn = 'could not stop the disk of';

/**
 * Nothing of the hosts may be heard any more: not what their kernel says to visitors whose server dies, nor later answers to ARP. So the
 * switch no longer listens to them. The link stays up, because processes that take a moment to die would notice, and log, that it is missing.
 * ip(8) can't do this: after its change of the state, the kernel enables a port whose link is up again.
 * The disks stop after that, so that nobody hears of their errors, and before the kill, because ext4 writes some files when they are closed.
 */
export const losePower = (hosts: readonly RunningHost[], loss: Loss = 'unsynced'): string => {
  const ends = hosts.flatMap(({ host }) => host.links.map(({ outside }) => quote(outside)));
  const kills = hosts.map(({ host: { name, disk }, pid }) => {
    if (disk === undefined) return `kill -KILL ${pid}`;
    const failure = quote(`${diskRunsOn} ${name}`);
    return `{ ${stopDisk(`/proc/${pid}/root`, disk, loss)} || echo ${failure} >&2; kill -KILL ${pid}; } &`;
  });
  return [`printf 'link set dev %s state 0\\n' ${ends.join(' ')} | bridge -force -batch -`, ...kills, 'wait'].join(
    '\n  ',
  );
};

/**
 * `state`: state in the engine, and pid of the first process. `cut`: cuts cable and power at the same moment. `give`: powers on in the
 * background, without output, one at a time.
 */
export const powerFunctions = (
  lab: Lab,
  host: LabHost,
): string => `state() { ${lab.engine} container inspect -f '{{.State.Status}} {{.State.Pid}}' ${quote(host.container)}; }
cut() {
  ${cancelReboot(lab.name, host.name)}
  set -- $(state)
  [ "\${2:-0}" -gt 1 ] || return
  ${losePower([{ host, pid: '"$2"' }])}
  [ "$1" = paused ] && ${lab.engine} unpause ${quote(host.container)} >&2
}
give() {
  setsid flock give.lock ${relaisCommand.map(quote).join(' ')} \\
    lab power on --no-wait ${quote(host.name)} --name ${quote(lab.name)} >>power.log 2>&1 </dev/null &
}`;
