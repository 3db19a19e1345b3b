/** The files with which a virtual machine sets up its own network, and lets the lab in without it. */
import type { SmallFile } from '../../../hosts/tar.ts';
import { labUser } from '../image-recipe.ts';
import type { VmHost } from '../lab.ts';
import { ipv6GatewayOf } from '../sites/routes.ts';

export const guestFiles = (host: VmHost): readonly SmallFile[] => [
  file('usr/lib/systemd/system/lab-run.service', labRunUnit),
  link('usr/lib/systemd/system/multi-user.target.wants/lab-run.service', '../lab-run.service'),
  // A lab asks no public server for the time. QEMU sets the clock at each boot.
  file('usr/lib/systemd/timesyncd.conf.d/lab.conf', '[Time]\nFallbackNTP=\n'),
  ...idleGenerators.map((name) => link(`usr/lib/systemd/system-generators/systemd-${name}-generator`, '/dev/null')),
  ...(host.vm.kind === 'installer' ? [file('etc/network/interfaces', interfaces(host))] : cloudFiles(host)),
];

/** They find nothing to do on this machine, but each reload of systemd would start them all. */
const idleGenerators = [
  'debug',
  'gpt-auto',
  'hibernate-resume',
  'rc-local',
  'run',
  'ssh',
  'system-update',
  'sysv',
  'tpm2',
];

const file = (path: string, content: string): SmallFile => ({ path, mode: 0o644, content });

const link = (path: string, linkTo: string): SmallFile => ({ path, mode: 0o777, linkTo });

/** It is outside of the slices that `lab freeze` stops. Without PAM, commands get no locale, as in a container. */
const labRunUnit = `[Unit]
Description=Commands of relais lab run, by ssh over a serial port
StartLimitIntervalSec=0

[Service]
ExecStart=/bin/sh -c 'mkdir -p /run/sshd; exec /usr/sbin/sshd -i -f /dev/null -o MaxSessions=200 -o LoginGraceTime=0 \\
  -o StrictModes=no -o AuthorizedKeysFile=/home/${labUser}/.ssh/authorized_keys <>/dev/virtio-ports/lab-run >&0'
Restart=always
RestartSec=2
KillMode=process
Slice=-.slice
`;

/** The first address comes by DHCP. Cards are named after their PCI slots, which run-vm.sh chooses. */
const cardsOf = ({ links }: VmHost): readonly { readonly name: string; readonly addresses: readonly string[] }[] =>
  links.map(({ addresses }, at) => ({ name: `ens${at + 3}`, addresses: at === 0 ? addresses.slice(1) : addresses }));

const interfaces = (host: VmHost): string =>
  [
    'source /etc/network/interfaces.d/*\n\nauto lo\niface lo inet loopback',
    ...cardsOf(host).flatMap(({ name, addresses }, at) => [
      `\nallow-hotplug ${name}`,
      ...(at === 0 ? [`iface ${name} inet dhcp`] : []),
      ...addresses.map((address) => `iface ${name} inet static\n\taddress ${address}`),
      ...(at === 0 && host.ipv6 !== undefined
        ? [`iface ${name} inet6 static\n\taddress ${host.ipv6}/64\n\tgateway ${ipv6GatewayOf(host.ipv6)}`]
        : []),
    ]),
    '',
  ].join('\n');

const seed = 'var/lib/cloud/seed/nocloud';

/** The image has its user, keys and sources already. */
const userData = `#cloud-config
manage_etc_hosts: true
ssh_deletekeys: false
ssh_genkeytypes: [ed25519]
users: []
locale: false
apt: { preserve_sources_list: true }
`;

const cloudFiles = (host: VmHost): readonly SmallFile[] => [
  // Only the seed on the disk: the machine of a lab may itself be in a cloud, whose metadata service is not for its hosts.
  file('etc/cloud/cloud.cfg.d/99-lab.cfg', 'datasource_list: [ NoCloud ]\n'),
  file(`${seed}/meta-data`, JSON.stringify({ 'instance-id': host.name, 'local-hostname': host.name })),
  file(`${seed}/user-data`, userData),
  file(`${seed}/network-config`, JSON.stringify({ version: 2, ethernets: ethernets(host) })),
  file('usr/lib/systemd/resolved.conf.d/lab.conf', '[Resolve]\nFallbackDNS=\n'),
  link('etc/resolv.conf', '../run/systemd/resolve/stub-resolv.conf'),
];

const ethernets = (host: VmHost): object =>
  Object.fromEntries(
    cardsOf(host).map(({ name, addresses }, at) => {
      if (at > 0 || host.ipv6 === undefined) return [name, { dhcp4: at === 0, addresses }];
      const routes = [{ to: '::/0', via: ipv6GatewayOf(host.ipv6) }];
      return [name, { dhcp4: true, addresses: [...addresses, `${host.ipv6}/64`], routes }];
    }),
  );
