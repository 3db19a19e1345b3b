/** Finds sites that visitors lose, because their names are no longer in the file. Other changes of a site do not matter. */
import type { ClusterConfig } from '../config/cluster-config.ts';
import { documentRoot } from '../config/site-names.ts';
import type { Applied } from './record/applied.ts';
import type { ServiceImpact } from './step.ts';

/** Services and sites that continue after a plan. */
export interface Staying {
  /** Names of services whose address stays. */
  readonly services: ReadonlySet<string>;
  /** Names that visitors type, in lower case. */
  readonly sites: ReadonlySet<string>;
}

export const nothingStays: Staying = { services: new Set(), sites: new Set() };

export const siteNames = ({ services }: Pick<ClusterConfig, 'services'>): ReadonlySet<string> =>
  new Set(
    services.flatMap(({ server }) =>
      (server?.sites ?? []).flatMap(({ serverName, aliases }) =>
        [serverName, ...aliases].map((name) => name.toLowerCase()),
      ),
    ),
  );

/** Returns the site of a file. Every kind of site has such a file. Those with ~ are for wildcard aliases. */
const siteOf = (path: string): string | undefined => /\/sites-available\/relais-([^~]+)\.conf$/.exec(path)?.[1];

/**
 * Returns what visitors lose when a file is removed. They lose nothing if the site continues with another kind, service or server. If the whole
 * service is removed, the stop of its address is already reported.
 */
export const siteStops = (path: string, applied: Applied | undefined, staying: Staying): ServiceImpact | undefined => {
  const site = siteOf(path);
  if (site === undefined || staying.sites.has(site.toLowerCase())) return undefined;
  const made = applied?.made[`tree ${documentRoot(site)}`];
  // For a site without a folder, its service is not recorded.
  const service = made?.kind === 'tree' ? made.service : undefined;
  if (service === undefined ? staying.services.size === 0 : !staying.services.has(service)) return undefined;
  return { of: { site }, effect: 'stops', says: `${service ?? 'the cluster'} no longer serves it` };
};
