/**
 * The server programs of a file, of any kind, and their names in the cluster. They run on every node, so that only the address moves. One program
 * serves all services of its kind.
 */

import type { ServiceKind } from '../subjects/service-kind.ts';
import { serviceKinds } from '../subjects/service-kinds.ts';
import type { ClusterConfig } from './cluster-config.ts';
import type { Served } from './served.ts';
import { isOnOneNode, type SiteConfig } from './site-config.ts';

/** One program that runs on every node, or only on the node with the address, and the services that use it. */
export interface Server {
  readonly kind: ServiceKind;
  /** systemd.unit(5), with its suffix. */
  readonly unit: string;
  readonly services: readonly Served[];
}

/** Returns the servers of a file, in the order of their kinds. */
export const serversOf = ({ services, backends }: Pick<ClusterConfig, 'services' | 'backends'>): readonly Server[] =>
  serviceKinds.flatMap((kind) => {
    const served = [...services, ...backends].filter(({ server }) => server?.kind === kind.name);
    return [...Map.groupBy(served, ({ server }) => server?.unit ?? kind.unit)].map(([unit, of]) => ({
      kind,
      unit,
      services: of,
    }));
  });

/** Returns the server of one service; undefined if the service is only an address. */
export const serverOf = (service: Served): Server | undefined => {
  const kind = service.server === undefined ? undefined : kindNamed(service.server.kind);
  return kind && { kind, unit: service.server?.unit ?? kind.unit, services: [service] };
};

/** Undefined for an unknown name. A record on a node may contain any name. */
export const kindNamed = (name: string): ServiceKind | undefined => serviceKinds.find((kind) => kind.name === name);

/** The ID of its primitive is the name of its unit: `nginx`. */
export const serverId = ({ unit }: Pick<Server, 'unit'>): string =>
  unit.replace(/\.service$/, '').replaceAll(/[^\w.-]/g, '-');

export const serverClone = (server: Pick<Server, 'unit'>): string => `${serverId(server)}-clone`;

/** The node attribute that is 1 if the server answers on the node. */
export const readyAttribute = (server: Pick<Server, 'unit'>): string => `${serverId(server)}-ready`;

/** It runs only on the node with the address, because it must not run twice. */
export const runsOnce = ({ services }: Server): boolean => services.some(({ server }) => server?.once === true);

/** Its unit runs on every node, but its containers only on the node with the address of their site. */
export const followsSite = ({ services }: Server): boolean =>
  services.some(({ server }) => server?.compose?.front !== undefined);

/** A unit with `once: yes` and without an address. */
export const isOnceBehindSite = ({ services }: Server): boolean =>
  services.some(({ address, server }) => address === undefined && server?.once === true);

/** The sites that every node can answer, also without the address. */
export const sitesOnEveryNode = ({ server }: Pick<Served, 'server'>): readonly SiteConfig[] =>
  (server?.sites ?? []).filter((site) => !isOnOneNode(site));

export const hasSitesOnOneNode = ({ server }: Pick<Served, 'server'>): boolean =>
  server?.sites.some(isOnOneNode) === true;

/** Ports that visitors use: `80`, or `53/udp`. With sites, `ports:` adds to the usual ones; otherwise it replaces them. */
export const portsOf = ({ kind, services }: Server): readonly string[] => [
  ...new Set([
    ...(services.some(({ server }) => server === undefined || server.ports.length === 0 || server.sites.length > 0)
      ? kind.ports.map(String)
      : []),
    ...services.flatMap(({ server }) => server?.ports ?? []),
    ...(services.some(({ tls }) => tls !== undefined) ? ['443'] : []),
  ]),
];

/** https if the service has it, because http may only redirect there. For the admin's own configuration this is unknown. */
export const schemeOf = ({ tls }: Pick<Served, 'tls'>, { conf }: SiteConfig): 'http' | 'https' =>
  tls === undefined || conf !== undefined ? 'http' : 'https';

/** The URL by which the health of a site is checked. */
export const pageOf = (service: Served, site: SiteConfig): string =>
  `${schemeOf(service, site)}://${site.serverName}${site.expect?.path ?? '/'}`;
