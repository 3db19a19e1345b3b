/** The paths and packages by which the nodes are not compared. */

import path from 'node:path';
import { addressesOf, type ClusterConfig } from './cluster-config.ts';
import { pairIn, primitivesIn, templatesIn } from './configuration-rules/configuration-rule.ts';
import { writtenFoldersOf } from './mirrored-folders.ts';
import { allHomes } from './volume-config.ts';

export interface Exempt {
  /** As in relais.yaml: paths and names of packages, both with `*`, and the word `firewall`. */
  readonly mayDiffer: readonly string[];
  /** Paths that relais copies or fills in another way. */
  readonly skipped: readonly string[];
  /** Addresses that belong to no single node. */
  readonly shared: readonly string[];
}

/** Folders that Pacemaker mounts. They are empty on the spare, and `relais level` must not fill them. */
const mountPointsOf = (pacemaker: ClusterConfig['pacemaker']): readonly string[] => {
  if (pacemaker === undefined) return [];
  const templates = templatesIn(pacemaker.configuration);
  return primitivesIn(pacemaker.configuration).flatMap(({ primitive }) => {
    const agent = templates.get(primitive.template ?? '') ?? primitive;
    const folder = pairIn([...primitive.instanceAttributes, ...agent.instanceAttributes], 'directory')?.value;
    return agent.type === 'Filesystem' && folder ? [path.posix.resolve('/', folder)] : [];
  });
};

export const exemptOf = ({ mayDiffer = [], services, pacemaker }: ClusterConfig): Exempt => ({
  mayDiffer,
  shared: services.flatMap(addressesOf).map(({ ip }) => ip),
  skipped: [
    ...['/srv/programs', '/srv/volumes'],
    ...mountPointsOf(pacemaker),
    ...services.flatMap((service) => [
      ...writtenFoldersOf(service).filter((folder) => !folder.startsWith('/srv/volumes/')),
      ...(service.homes ? [allHomes] : []),
      ...(service.databases ?? []).flatMap(({ backups }) => backups?.folder ?? []),
    ]),
  ],
});

/** Whether the spares take changes by themselves. Static pages and stacks use nothing else of a node. */
export const isLevelledAutomatically = ({ level, nodes, services, backends }: ClusterConfig): boolean =>
  level !== 'manual' &&
  nodes.length > 1 &&
  services.length > 0 &&
  (services.some(({ ssh }) => ssh !== undefined) ||
    [...services, ...backends].some(
      ({ server }) =>
        (server?.unit !== undefined && !server.compose) ||
        server?.sites.some(({ conf, php, program, proxy, stack }) => !stack && (conf ?? php ?? program ?? proxy)),
    ));
