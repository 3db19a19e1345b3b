/** The names that a mirrored volume has on the nodes. */

export const volumeUnit = (name: string): string => `relais-volume-${name}.service`;

/** Has a folder for each volume, with its image. */
export const volumesHome = '/var/lib/relais-volumes';

export const volumePackages = [
  ...['dmsetup', 'drbd-utils', 'e2fsprogs', 'iptables', 'kmod', 'psmisc', 'python3', 'rsync'],
  ...['wireguard-go', 'wireguard-tools'],
];

export const settingsFile = (name: string): string => `/etc/relais/volumes/${name}.json`;
