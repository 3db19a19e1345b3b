/**
 * Creates a virtual machine. Its QEMU is the only work of the host's container, so power, cables, BMCs and removal are those of any other host:
 * docs/decisions/lab.md
 */
import { existsSync } from 'node:fs';
import { copyFile, mkdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { programText } from '../../../command/program-text.ts';
import { packTar, type SmallFile } from '../../../hosts/tar.ts';
import { fileOf } from '../disks/own-disk.ts';
import type { HostCreation, LabEngine } from '../engine.ts';
import type { Lab, VmHost } from '../lab.ts';
import { clientKeyPath } from '../lab-folder.ts';
import { runTool } from '../tool.ts';
import { guestFiles } from './guest-files.ts';
import { hasKvm, kvmDevice } from './kvm.ts';
import { ensureVmImages } from './vm-images.ts';

/** What a container would get, too. */
interface HostIdentity {
  readonly files: readonly SmallFile[];
  readonly resolvers: readonly string[];
}

/** Its container must not exist. An earlier disk is replaced. @throws LabError */
export const makeVm = async (engine: LabEngine, lab: Lab, host: VmHost, identity: HostIdentity): Promise<void> => {
  const { container, links, vm } = host;
  const images = await ensureVmImages(engine, lab, vm.kind, () => {});
  const creation = { container, lab: lab.name, host: host.name, mounts: [] };
  await mkdir(vm.folder, { recursive: true, mode: 0o700 });
  await copyFile(clientKeyPath(lab.name), join(vm.folder, 'key'));
  await makeDisk(engine, { ...creation, image: images.guest }, [...identity.files, ...guestFiles(host)], vm.folder);
  const gateway = lab.networks.find(({ bridge }) => bridge === links[0]?.bridge)?.gateway ?? '';
  await engine.createHost({
    ...creation,
    image: images.qemu,
    mounts: [{ from: vm.folder, to: '/vm' }],
    devices: ['/dev/net/tun', ...(hasKvm() ? [kvmDevice] : [])].filter((device) => existsSync(device)),
    init: [
      ...['sh', '-c', programText(import.meta.url, './run-vm.sh'), 'run-vm', String(vm.memoryMb)],
      process.env.RELAIS_LAB_FLUSH === 'no' ? 'unsafe' : 'writeback',
      ...[links[0]?.addresses[0] ?? '', gateway, identity.resolvers.join(), ...links.map(({ mac }) => mac)],
    ],
  });
};

/**
 * - The last line of /etc/hosts keeps hosts away from real providers, so cloud-init has to write it, too.
 * - `.updated` saves the first boot the work that the packages have done already: systemd-update-done.service(8)
 */
const fillDisk = `root=$(podman mount "$1")
umask 022
tar --extract --numeric-owner --directory "$root"
template=$root/etc/cloud/templates/hosts.debian.tmpl
[ ! -e "$template" ] || tail -n 1 "$root/etc/hosts" >>"$template"
rm -f "$root/run/.containerenv"
touch "$root/etc/.updated" "$root/var/.updated"
mkfs.ext4 -q -E lazy_journal_init=1 -d "$root" "$2" 32G`;

/** The files pass through a container that never runs. After an interruption, it counts as a host that is still to be made. */
const makeDisk = async (
  engine: LabEngine,
  creation: HostCreation,
  files: readonly SmallFile[],
  folder: string,
): Promise<void> => {
  await engine.createHost(creation);
  try {
    await rm(fileOf(folder), { force: true });
    const words = ['sh', '-ec', fillDisk, 'relais', creation.container, fileOf(folder)];
    await runTool(words, { stdin: packTar(files), timeoutMs: 900_000 });
  } finally {
    await engine.removeHost(creation.container);
  }
};

/** QEMU must be paused or ended. @param from a folder with a disk, like `to` */
export const copyVmDisk = async (from: string, to: string): Promise<void> => {
  const unfinished = `${fileOf(to)}.new`;
  await mkdir(to, { recursive: true, mode: 0o700 });
  await runTool(['cp', '--reflink=auto', fileOf(from), unfinished], { timeoutMs: 1_800_000 });
  await rename(unfinished, fileOf(to));
};
