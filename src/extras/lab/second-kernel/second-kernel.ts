/**
 * Gives lab hosts the real DRBD, which this machine's kernel may not have and could not keep apart by host. Each container runs Debian's
 * User-Mode Linux for it. The programs are in src/node/relais/lab_kernel/.
 */
import { createHash } from 'node:crypto';
import { modulesFor } from '../../../command/node-package.ts';
import { programText } from '../../../command/program-text.ts';
import { packTar, type SmallFile } from '../../../hosts/tar.ts';
import type { LabEngine } from '../engine.ts';
import { isVm, type Lab, LabError, type LabHost } from '../lab.ts';

/** Hosts whose image lacks them get them by apt. DRBD's own programs are left to the apply. */
export const secondKernelPackages: readonly string[] = ['user-mode-linux', 'python3', 'kmod'];

export const needsSecondKernel = (lab: Lab, host: LabHost): boolean =>
  lab.volumes === true && !isVm(host) && host.name !== lab.client.name;

/**
 * Installs it on a host that has booted. A kernel that runs is not replaced before the host's next boot.
 * @throws LabError lab/no-second-kernel
 */
export const giveSecondKernel = async (
  engine: LabEngine,
  host: LabHost,
  signal?: AbortSignal,
): Promise<'done' | 'unchanged'> => {
  const files = listFiles();
  const digest = createHash('sha256').update(JSON.stringify(files)).digest('hex');
  const install = ['sh', '-c', programText(import.meta.url, './install.sh'), 'relais', folder, digest];
  const answer = await engine.exec(host.container, [...install, ...secondKernelPackages], {
    stdin: packTar(files),
    timeoutMs: 900_000,
    signal,
  });
  signal?.throwIfAborted();
  if (answer.exitCode === 0) return answer.stdout === 'unchanged\n' ? 'unchanged' : 'done';
  throw new LabError('lab/no-second-kernel', {
    message: `${host.name} did not get the second kernel that runs DRBD in a lab.`,
    remedy: 'It needs amd64, FUSE and loop devices on this machine. Fix the error below, then type: relais lab up',
    host: host.name,
    detail: answer.stderr.trim().slice(-2_000),
  });
};

/** No name begins with `relais`: an apply and `relais leave` take those for their own. */
const folder = '/usr/local/lib/lab-kernel';

const forwarded = ['dmsetup', 'drbdadm', 'drbdmeta', 'drbdsetup', 'losetup', 'modprobe'];

const listFiles = (): readonly SmallFile[] => {
  const modules = modulesFor(...['daemon', 'device_files', 'forward', 'guest'].map((name) => `lab_kernel.${name}`));
  const file = (path: string, content: string, mode = 0o755): SmallFile => ({ path: path.slice(1), mode, content });
  return [
    ...Object.entries(modules).map(([path, text]) => file(`${folder}/${path}`, text, 0o644)),
    file(`${folder}/daemon`, starterOf('daemon')),
    file(`${folder}/device-files`, starterOf('device_files')),
    file(`${folder}/guest`, starterOf('guest')),
    file(`${folder}/prepare`, programText(import.meta.url, './prepare.sh')),
    file(`${folder}/boot`, programText(import.meta.url, './boot.sh')),
    file(`${folder}/handler`, handler),
    ...forwarded.map((name) => file(`/usr/local/sbin/${name}`, starterOf('forward'))),
    file('/usr/local/lib/systemd/system/lab-kernel.service', unit, 0o644),
  ];
};

const starterOf = (module: string): string => `#!/usr/bin/python3 -BIS
# Made by relais lab: DRBD, loop devices and the device mapper of this host are in a second kernel.
import sys
sys.path.append("${folder}")
from relais.lab_kernel.${module} import main
main()
`;

/** The address is HOST_IP and HOST_PORT of wire.py. Python would need seconds to start there. */
const handler = `#!/bin/bash
# Made by relais lab: the second kernel calls this in place of drbdadm, and the host runs the handler.
exec 3<>/dev/tcp/192.0.0.1/2 || exit
for name in "\${!DRBD_@}"; do variables+=" $name=\${!name}"; done
printf '%s\\n%s\\n' "$*" "$variables" >&3
read -r code <&3
exit "\${code:-1}"
`;

/** Like a kernel, it starts before all services, gets the processor before visitors do, and no shutdown stops it before the last process. */
const unit = `# Made by relais lab
[Unit]
Description=Second kernel of this lab host, for DRBD
DefaultDependencies=no
Before=sysinit.target
IgnoreOnIsolate=yes

[Service]
Type=notify
ExecStartPre=${folder}/prepare
ExecStart=${folder}/daemon
SyslogIdentifier=lab-kernel
Nice=-15
CPUWeight=1000
LimitCORE=0
TimeoutStopSec=5

[Install]
WantedBy=sysinit.target
`;
