/** Boots a host again after `systemctl reboot`. Its container only exits, and needs its disk and cables from outside. */
import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { quote } from '../../command/quote.ts';
import { type BackgroundProgram, endProgram, isRunning, startProgram } from './background-program.ts';
import type { Lab, LabHost } from './lab.ts';
import { labFolder } from './lab-folder.ts';
import { checkedHostName } from './lab-names.ts';
import { relaisCommand } from './relais-command.ts';
import { runTool } from './tool.ts';

/** No effect if it runs for this boot. @param pid the host's first process */
export const startRebootWatcher = async (lab: Lab, host: LabHost, pid: number): Promise<void> => {
  const watcher = watcherOf(lab.name, host.name, `${pid}\0`);
  if (await isRunning(watcher)) return;
  const dropIns = `/proc/${pid}/root/run/systemd/system/systemd-reboot.service.d`;
  await runTool(['sh', '-c', 'umask 022; mkdir -p "$1" && cat >"$1/relais-lab.conf"', 'relais', dropIns], {
    stdin: exitAtReboot,
  });
  await mkdir(watcher.folder, { recursive: true, mode: 0o700 });
  // The watcher of the last boot may be the caller, so it is left to end on its own.
  await startProgram(watcher, ['sh', '-c', watchProgram(lab, host), watcher.folder, String(pid)], 'reboot.log');
};

/** For a power cut: a host that is between its shutdown and its boot stays off, too. */
export const endRebootWatcher = (lab: string, host: string): Promise<void> => endProgram(watcherOf(lab, host));

/** Like `endRebootWatcher`, as a shell command. */
export const cancelReboot = (lab: string, host: string): string =>
  `rm -f ${quote(path.join(watcherOf(lab, host).folder, 'pid'))}`;

const watcherOf = (lab: string, host: string, argument = ''): BackgroundProgram => {
  const folder = path.join(labFolder(lab), 'reboot', checkedHostName(host));
  return { folder, isIt: (words) => words.includes(`\0${folder}\0${argument}`) };
};

/** The same as that of systemd-nspawn. */
const rebootExitCode = 133;

/** Without CAP_SYS_BOOT, systemd exits with 0 at a reboot and at a poweroff alike. See SuccessAction= in systemd.unit(5). */
const exitAtReboot = `[Unit]\nSuccessAction=exit-force\nSuccessActionExitStatus=${rebootExitCode}\n`;

/** `podman wait` alone would query its database four times a second, as long as the host runs. */
const watchProgram = ({ name, engine }: Lab, host: LabHost): string => `tail --pid="$1" -f /dev/null
is_current() { [ "$(cat pid)" = $$ ]; }
is_current && [ "$(timeout 60 ${engine} wait ${quote(host.container)})" = ${rebootExitCode} ] && is_current || exit 0
${[...relaisCommand, 'lab', 'power', 'on', '--no-wait', host.name, '--name', name].map(quote).join(' ')}
exit`;
