/** Tells the configuration that people made from files that each machine has for itself. */
import type { RunningServer } from './server.ts';

/** Made at the installation of a machine or of a package, or different on each machine. */
export const ofMachine = new RegExp(
  `^/etc/(${[
    '\\.pwd\\.lock|\\.updated|(passwd|group|shadow|gshadow|subuid|subgid)-?|machine-id|hostname|hosts(\\.allow|\\.deny)?|fstab|mtab|adjtime|mailname',
    'resolv\\.conf|networks?|network/.*|netplan/.*|NetworkManager/.*|systemd/(network|resolved|user)\\b.*|dhcp/.*|iscsi/.*|nvme/.*',
    'environment|profile|shells|inputrc|motd|issue(\\.net)?|nsswitch\\.conf|localtime|timezone|locale\\.(gen|conf)|vconsole\\.conf',
    'ca-certificates\\.conf|ld\\.so\\.cache|(xml|sgml)/.*|emacs/.*|fonts/.*|pam\\.d/common-.*|security/opasswd|apparmor\\.d/.*|polkit-1/.*|cni/.*',
    'default/(locale|keyboard|console-setup|grub.*|useradd|amd64-microcode|intel-microcode)|console-setup/.*|kernel/.*|kernel-img\\.conf|modules.*',
    'initramfs-tools/.*|grub\\.d/.*|lvm/.*|mdadm/.*|cloud/.*|udev/.*|modprobe\\.d/.*|dpkg/.*|python3/debian_config|debian_version|os-release',
    'ssh/.*|apt/(trusted\\.gpg.*|apt\\.conf\\.d/.*|listchanges.*|sources\\.list.*|preferences.*)|sudoers\\.dist|dictionaries-common/.*|ispell/.*',
    'mysql/debian\\.cnf|postgresql/.*|postgresql-common/.*|patroni/.*|default/etcd|.*relais.*|.*\\.(lock|dpkg-\\w+|ucf-\\w+|db)',
    'ufw/.*|firewalld/.*|nftables\\.conf|iptables/.*|corosync/.*|pacemaker/.*|letsencrypt/.*|logrotate\\.d/.*\\.dpkg.*|unbound/.*\\.key',
  ].join('|')})$`,
);

/** Returns the files in /etc that people changed or added, and that a second machine needs, too. */
export const ownFiles = ({ configuration: { changed, added } }: RunningServer): readonly string[] =>
  [...changed, ...added.map(({ file }) => file)].filter((file) => !ofMachine.test(file)).toSorted();
