/** Reaches into a virtual machine without its network, by the ssh connection that run-vm.sh keeps over a serial port. */
import { existsSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { shellLine } from '../../../command/quote.ts';
import type { LabEngine } from '../engine.ts';
import { LabError, type LabHost, type VmHost } from '../lab.ts';

const sendToGuest = `[ -S /run/guest ] || { echo "$0 is booting or shutting down. Try again in a moment." >&2; exit 255; }
exec ssh -q -F none -S /run/guest -o ProxyCommand=false -e none "$1" guest "cd / && exec $2"`;

/** Returns the command for the host's container that runs these words on the host, whether it is virtual or not. */
export const throughContainer = (
  { name, vm }: LabHost,
  argv: readonly string[],
  streams: 'terminal' | 'pipes' = 'pipes',
): readonly string[] =>
  vm === undefined ? argv : ['sh', '-c', sendToGuest, name, streams === 'terminal' ? '-t' : '-T', shellLine({ argv })];

/** Pausing QEMU would stop the watchdog and the kernel, too. */
const setFreezer = 'for slice in /sys/fs/cgroup/*.slice; do echo "$0" >"$slice/cgroup.freeze"; done';

/** run-vm.sh removes it at each boot. */
const markOf = ({ vm }: VmHost): string => join(vm.folder, 'frozen');

export const isGuestFrozen = (host: VmHost): boolean => existsSync(markOf(host));

/** Stops all services, logins and containers. @throws LabError lab/tool-failed */
export const freezeGuest = async (engine: LabEngine, host: VmHost): Promise<void> => {
  const { exitCode, stderr } = await engine.exec(
    host.container,
    throughContainer(host, ['sh', '-ec', setFreezer, '1']),
  );
  if (exitCode === 0) return await writeFile(markOf(host), '');
  throw new LabError('lab/tool-failed', {
    message: `${host.name} could not be frozen.`,
    remedy: `It has to be up: relais lab power on ${host.name}`,
    detail: stderr.trim(),
  });
};

/** No effect if it is off or boots, because it may have been fenced during that time. */
export const thawGuest = async (engine: LabEngine, host: VmHost): Promise<void> => {
  if (!isGuestFrozen(host)) return;
  const { exitCode } = await engine.exec(host.container, throughContainer(host, ['sh', '-ec', setFreezer, '0']));
  if (exitCode === 0) await rm(markOf(host), { force: true });
};
