/**
 * The packages that hosts of a test come with. The image of each kind is built once on a machine, and saves each test its installations. That relais installs
 * all that it needs is proven by the tests that begin with less: `journey`, the stories A to C, `leave`, `twin`, `fencing`, and every test with RELAIS_TESTS=all.
 */
import { clusterPackages } from '../../src/extras/lab/lab.ts';
import { secondKernelPackages } from '../../src/extras/lab/second-kernel/second-kernel.ts';
import { qdevicePackage, qnetdPackage } from '../../src/subjects/arbiter/arbiter-names.ts';
import * as mariadb from '../../src/subjects/database/mariadb/elements.ts';
import * as postgresql from '../../src/subjects/database/postgresql/elements.ts';
import { volumePackages } from '../../src/subjects/volume/names.ts';
import { isAll } from '../real/extent.ts';

const withPhpAndFiles = [...clusterPackages, 'php-fpm', 'syncthing', 'sqlite3', 'python3', 'perl', 'iptables'];
const withDatabase = [...withPhpAndFiles, qdevicePackage, qnetdPackage, 'zstd'];
const withMariadb = [...withDatabase, ...mariadb.packages, ...mariadb.votePackages, 'php-mysql'];
const withPostgresql = [...withDatabase, ...postgresql.packages, ...postgresql.storePackages, 'php-pgsql'];
const forBackups = ['restic', 'rclone', 'openssh-client'];
/** Debian 12 has no Valkey. */
const allOtherData = ['php-sqlite3', 'valkey-server', 'stunnel4', ...forBackups];
const forStacks = ['podman', 'runc', 'netavark', 'iptables', 'catatonit', 'dnsmasq-base', 'ca-certificates'];
const forTwoPlaces = ['conntrack', 'wireguard-go', 'wireguard-tools', 'nsd'];

const withNginx = (names: readonly string[]): readonly string[] =>
  [...new Set(names)].map((name) => (name === 'apache2' ? 'nginx' : name));

const kinds = {
  /** As Debian's installer leaves them. */
  bare: [],
  /** For a cluster with Apache. */
  furnished: clusterPackages,
  uploads: [...withPhpAndFiles, 'php-sqlite3'],
  mariadb: [...withMariadb, ...postgresql.storePackages, ...forBackups],
  postgresql: [...withPostgresql, ...forBackups],
  /** With SQLite, Valkey and a store for backups, on Debian 13. */
  'mariadb-and-all': [...withMariadb, ...postgresql.storePackages, ...allOtherData],
  'postgresql-and-all': [...withPostgresql, ...allOtherData],
  'both-databases-and-stacks': withNginx([...withMariadb, ...withPostgresql, ...allOtherData, ...forStacks]),
  'both-databases-and-volumes': withNginx([
    ...[...withMariadb, ...withPostgresql, ...allOtherData, ...forStacks],
    ...[...volumePackages, ...secondKernelPackages],
  ]),
  'mirrored-volume': withNginx([
    ...[...clusterPackages, qdevicePackage, qnetdPackage, ...postgresql.storePackages, ...forBackups, ...forStacks],
    ...[...volumePackages, ...secondKernelPackages, 'sqlite3', 'etcd-client'],
  ]),
  /** All that the stories with a virtual node need: apt takes many minutes on an emulated processor. */
  'mariadb-and-watchdog': [
    ...withMariadb,
    ...postgresql.storePackages,
    ...forBackups,
    'sbd',
    'uacme',
    'ca-certificates',
  ],
  'stacks-in-two-places': withNginx([...withMariadb, ...forStacks, ...forTwoPlaces]),
} as const;

export type HostKind = keyof typeof kinds;

export const packagesOf = (kind: HostKind): readonly string[] => kinds[isAll && kind !== 'bare' ? 'furnished' : kind];

/** sh: a MariaDB that runs, as an admin has installed it, on a host of any kind. */
export const startMariadb = `export DEBIAN_FRONTEND=noninteractive
[ -e /usr/sbin/mariadbd ] || { apt-get -qq update && apt-get -qq install --no-install-recommends mariadb-server >/dev/null; }
systemctl --quiet enable --now mariadb`;
