/** The paths and packages by which the nodes are not compared. */
import { addressesOf, type ClusterConfig } from './cluster-config.ts';

export interface Exempt {
  /** As in relais.yaml: paths and names of packages, both with `*`, and the word `firewall`. */
  readonly mayDiffer: readonly string[];
  /** Paths that relais copies or fills in another way. */
  readonly skipped: readonly string[];
  /** Addresses that belong to no single node. */
  readonly shared: readonly string[];
}

export const exemptOf = ({ mayDiffer = [], services }: ClusterConfig): Exempt => ({
  mayDiffer,
  shared: services.flatMap(addressesOf).map(({ ip }) => ip),
  skipped: [
    ...['/srv/programs', '/srv/volumes'],
    ...services.flatMap(({ sync = [], databases = [] }) => [
      ...sync,
      ...databases.flatMap(({ backups }) => backups?.folder ?? []),
    ]),
  ],
});
