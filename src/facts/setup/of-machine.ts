/** Names of what each machine has for itself, at any age. origin.pl finds the rest. Python and Perl read these expressions, too. */
import { ownNamePattern } from '../../subjects/own-names.ts';

const inEtc = (names: readonly string[]): RegExp => new RegExp(`^/etc/(${names.join('|')})$`);

/** The places in which relais writes. Elsewhere, "relais" is an ordinary French word. */
const relaisFiles = [
  `systemd/system/([^/]+/)?${ownNamePattern}.*`,
  '([^/]+/)?relais(/.*)?|(apache2|nginx)/(\\w+-(enabled|available)/)?(000-0-)?relais[.-].*',
  '.*\\.d/((\\d+|zz)-relais([.-].*)?|relais(-(sizes|visitors|drill|release))?\\.(conf|cnf|php))',
  // Podman writes the network of a stack when that first runs on a node.
  'containers/networks/relais-.*',
  '.*\\.before-relais|.*/\\.relais.*|.*\\.relais(-(new|next|back|gone)|\\.tmp|\\.\\w{6})',
];

export const ofRelaisInEtc = inEtc(relaisFiles);

const ownFiles = [
  'drbd\\.d/relais-.*',
  ...relaisFiles,
  'dhcpcd\\..*|resolvconf(\\.conf|/.*)|iproute2/.*|\\.resolv\\.conf.*',
  '\\.pwd\\.lock|\\.updated|(passwd|group|shadow|gshadow|subuid|subgid)-?|machine-id|hostname|hosts(\\.allow|\\.deny)?|fstab|mtab|adjtime|mailname',
  'resolv\\.conf|networks?|network/.*|netplan/.*|NetworkManager/.*|systemd/(network|resolved|user)\\b.*|dhcp/.*|iscsi/.*|nvme/.*',
  'environment|profile|shells|inputrc|motd|issue(\\.net)?|nsswitch\\.conf|timezone|locale\\.conf|vconsole\\.conf',
  'ca-certificates\\.conf|ld\\.so\\.cache|(xml|sgml)/.*|emacs/.*|fonts/.*|pam\\.d/common-.*|security/opasswd|apparmor\\.d/.*|polkit-1/.*|cni/.*',
  'default/(locale|keyboard|console-setup|grub.*|useradd|amd64-microcode|intel-microcode)|console-setup/.*|kernel/.*|kernel-img\\.conf|modules.*',
  'initramfs-tools/.*|grub\\.d/.*|lvm/.*|mdadm/.*|cloud/.*|udev/.*|modprobe\\.d/.*|dpkg/.*|python3/debian_config|debian_version|os-release',
  'ssh/.*|apt/(trusted\\.gpg.*|apt\\.conf\\.d/.*|listchanges.*|sources\\.list.*|preferences.*)|sudoers\\.dist|dictionaries-common/.*|ispell/.*',
  'mysql/debian\\.cnf|postgresql/.*|postgresql-common/.*|patroni/.*|default/etcd|.*\\.(lock|dpkg-\\w+|ucf-\\w+)',
  'ufw/.*|firewalld/.*|nftables\\.conf|iptables/.*|corosync/.*|pacemaker/.*|letsencrypt/.*|logrotate\\.d/.*\\.dpkg.*|unbound/.*\\.key|nsd/nsd_.*',
];

/** Files that come with the installation of a machine or of a package, or are different on each machine. */
export const ofMachine = inEtc([...ownFiles, 'localtime|locale\\.gen']);

/** Files that two nodes are not compared by: those of `ofMachine`, and those with a name, a key or a disk of one machine. */
export const ofNode = inEtc([
  ...ownFiles,
  'alternatives|rc\\w\\.d|systemd/system/[^/]+\\.(wants|requires)|systemd/system/(dbus-.*|sshd|syslog|chronyd|redis|valkey|mysqld?)\\.service',
  '\\.etckeeper|\\.gitignore|hostid|machine-info|crypttab|zfs|multipath.*|smartd\\.conf|sudoers|sudoers\\.d/.*cloud.*|apt|credstore.*',
  'wireguard|openvpn|tailscale|ipsec.*|krb5\\.keytab|chrony/chrony\\.keys|exim4/update-exim4\\.conf\\.conf',
  'ssl/(certs|private)/ssl-cert-snakeoil.*|ssl/certs/(ca-certificates\\.crt|java)|default/(ufw|sbd|pacemaker|corosync.*)|.*(~|\\.swp|\\.bak|\\.orig)',
]);

/** Each machine has its own kernel, firmware and agents of its provider. Only one that began with an old Debian needs usrmerge. */
export const ofHardware =
  /^(linux-(image|headers|modules|kbuild|compiler|base).*|grub.*|shim.*|efibootmgr|firmware-.*|.*-microcode|initramfs-tools.*|dracut.*|cloud-.*|qemu-guest-agent|open-vm-tools|waagent|google-(guest|compute|osconfig)-.*|hc-utils|usrmerge|corosync.*|pacemaker.*)$/;

/** Packages that would take a running machine off its network. */
export const ofNetwork =
  /^(network-manager|netplan\.io|ifupdown.*|systemd-resolved|resolvconf|openresolv|dhcpcd|isc-dhcp-client)$/;

/** Debian's installer and images of providers bring these, too. */
export const usualPackages = new RegExp(
  `^(${[
    'linux-(image|headers|base).*|grub.*|shim.*|efibootmgr|os-prober|firmware-.*|(intel|amd64)-microcode|initramfs-tools|zstd',
    'task-.*|tasksel.*|installation-report|discover|laptop-detect|popularity-contest|apt-listchanges|debian-faq|doc-debian',
    'console-setup|keyboard-configuration|locales|openssh-server|ssh|sudo|cloud-.*|qemu-guest-agent|open-vm-tools|systemd-.*',
    'lib(?!apache2-mod|nginx-mod|reoffice).*|gcc-.*-base|openssl-provider.*',
    'usrmerge|perl-modules-.*|dbus|ifupdown|isc-dhcp-client|dhcpcd.*|netplan.io|resolvconf|lvm2|cryptsetup.*|mdadm|util-linux-extra|ca-certificates|perl',
  ].join('|')})$`,
);

/** Packages without which sites do not run. */
export const ofSites =
  /^(php\d*(\.\d+)?(-.+)?|libapache2-mod-.+|libnginx-mod-.+|nodejs|npm|python3(-(?!certbot).+)?|gunicorn|uwsgi.*|ruby.*|imagemagick|ffmpeg|wordpress.*|nextcloud.*|drupal.*|mediawiki|phpmyadmin|dokuwiki|roundcube.*)$/;

/** Such a link is all that enables a site or a module. */
export const isSwitch = (path: string): boolean =>
  /^\/etc\/((apache2|nginx)\/\w+-enabled|php\/[\d.]+\/\w+\/conf\.d)\//.test(path);
