/** The two images of a virtual machine: the content of its disk, and the container in which its QEMU runs. */
import { createHash } from 'node:crypto';
import type { Report } from '../../../progress/progress.ts';
import type { LabEngine } from '../engine.ts';
import { ensureImage, ensureTag, reported } from '../image.ts';
import type { DebianRelease, Lab, VmKind } from '../lab.ts';

export interface VmImages {
  readonly guest: string;
  readonly qemu: string;
}

/** Builds those that are missing. The guest has all that the lab's other hosts have. @throws LabError */
export const ensureVmImages = async (
  engine: LabEngine,
  { image, debian }: Pick<Lab, 'image' | 'debian'>,
  kind: VmKind,
  report: Report,
  signal?: AbortSignal,
): Promise<VmImages> => {
  const qemu = await ensureImage(engine, '13', qemuPackages, report, signal);
  const script = guestScript(kind, debian);
  const guest = `${image}-${kind}-${createHash('sha256').update(script).digest('hex').slice(0, 8)}`;
  await ensureTag(engine, guest, () =>
    reported(report, `Build the ${kind} image, with Debian's kernel`, () =>
      engine.commitImage(image, script, guest, { signal, timeoutMs: 1_800_000 }),
    ),
  );
  return { guest, qemu };
};

const qemuPackages = ['qemu-system-x86', 'dnsmasq-base', 'e2fsprogs', 'socat'];

const guestPackages = (kind: VmKind, debian: DebianRelease): readonly string[] => [
  ...['udev', 'kmod', 'initramfs-tools', 'zstd', 'e2fsprogs', 'apparmor', 'libpam-systemd', 'locales'],
  ...(debian === '12' ? [] : ['linux-sysctl-defaults']),
  ...(kind === 'installer'
    ? ['linux-image-amd64', 'ifupdown', debian === '12' ? 'isc-dhcp-client' : 'dhcpcd-base', 'cron', 'logrotate']
    : ['linux-image-cloud-amd64', 'cloud-init', 'netplan.io', 'systemd-resolved', 'unattended-upgrades']),
];

const settings: Readonly<Record<VmKind, string>> = {
  // Not English and not UTC, so that a program that reads messages or local times shows it.
  installer: `echo 'fr_FR.UTF-8 UTF-8' >/etc/locale.gen
locale-gen
update-locale LANG=fr_FR.UTF-8
ln -sf /usr/share/zoneinfo/Europe/Paris /etc/localtime`,
  cloud: `update-locale LANG=C.UTF-8
systemctl --root=/ enable systemd-networkd`,
};

/** The initramfs has only the drivers of this machine, and is made once. Its usual size would add a minute to an emulated boot. */
const guestScript = (kind: VmKind, debian: DebianRelease): string => `export DEBIAN_FRONTEND=noninteractive
printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d
chmod 0755 /usr/sbin/policy-rc.d
mkdir -p /etc/initramfs-tools/conf.d /usr/share/initramfs-tools/modules.d
printf '%s\\n' RESUME=none MODULES=list COMPRESSLEVEL=1 FSTYPE=ext4 >/etc/initramfs-tools/conf.d/virtio
printf '%s\\n' virtio_pci virtio_blk ext4 crc32c_generic >/usr/share/initramfs-tools/modules.d/virtio
echo '/dev/vda / ext4 errors=remount-ro 0 1' >/etc/fstab
apt-get -q update
INITRD=No apt-get -q -y -o Dpkg::Options::=--force-unsafe-io install --no-install-recommends \\
  ${guestPackages(kind, debian).join(' ')} </dev/null
update-initramfs -c -k "$(ls /lib/modules)"
${settings[kind]}
rm -f /usr/sbin/policy-rc.d /var/lib/dbus/machine-id /var/cache/apt/archives/*.deb
: >/etc/machine-id
`;
