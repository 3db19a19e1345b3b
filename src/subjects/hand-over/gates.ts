/** Decides which sites wait at a gate in a move, and for which parts. src/node/relais/hand_over/pauses.py pauses them. */

import { runPaths } from '../../command/run-paths.ts';
import type { ServiceConfig } from '../../config/cluster-config.ts';
import { writtenFoldersOf } from '../../config/mirrored-folders.ts';
import type { Served } from '../../config/served.ts';
import { hasParts } from '../../config/served.ts';
import type { SiteConfig } from '../../config/site-config.ts';
import { gateName, siteFolder } from '../../config/site-names.ts';
import type { PausePlan } from '../../contracts/move.ts';
import type { Part } from './parts.ts';

export const gatesFolder = runPaths.pausedSites;

/** A provider needs seconds to move an address, and two places must never write at once. The admin's own locations would get around a gate. */
const hasGates = (service: Served): boolean => {
  const { address, server } = service;
  const isByArp = address !== undefined && (address.provider ?? address.door) === undefined;
  const sites = server?.sites ?? [];
  return isByArp && hasParts(service) && sites.length > 0 && sites.every(({ conf }) => conf === undefined);
};

export const servesUploads = (service: Served, { serverName }: SiteConfig): boolean =>
  writtenFoldersOf(service).some((folder) => `${folder}/`.startsWith(`${siteFolder(serverName)}/`));

/** Returns the requests of a site that wait. Apache runs PHP in any site, such as that of phpMyAdmin's package. */
export const gatedIn = (service: Served, site: SiteConfig): 'all' | 'php' | 'none' => {
  if (!hasGates(service) || (site.redirect ?? site.maintenance) !== undefined) return 'none';
  if ((site.php ?? site.program ?? site.proxy) !== undefined || servesUploads(service, site)) return 'all';
  return service.server?.kind === 'apache' ? 'php' : 'none';
};

/** @param all the parts of all services */
export const planGates = (service: ServiceConfig, all: readonly Part[]): PausePlan | undefined => {
  if (service.server === undefined || !hasGates(service)) return undefined;
  const [parts, sites] = [all.filter((part) => part.service === service.name), service.server.sites];
  const scheme = service.tls === undefined ? 'http' : 'https';
  return {
    server: service.server.kind,
    hasOpenSite: sites.some((site) => site.redirect === undefined && gatedIn(service, site) !== 'all'),
    mayRefuse: sites.every(({ waitsWhenBusy }) => waitsWhenBusy !== true),
    sites: sites
      .filter((site) => gatedIn(service, site) !== 'none')
      .map((site) => ({
        name: site.serverName,
        path: `${gatesFolder}/${gateName(site)}`,
        url: `${scheme}://${site.serverName}/relais-gate.php`,
        ...needsOf(service, site, parts),
      })),
  };
};

/** A program is taken after its data. relais can't see which data PHP or a `unit:` use, so they wait for all that belong to no stack. */
const needsOf = (
  { databases = [] }: ServiceConfig,
  { stack, once, proxy }: SiteConfig,
  parts: readonly Part[],
): Pick<PausePlan['sites'][number], 'needs' | 'needsWith'> => {
  const isOwn = (part: Part): boolean =>
    part.stack === stack && (part.role === 'data' ? stack === undefined : (stack ?? once) !== undefined);
  const needs = parts.filter(isOwn).map(({ name }) => name);
  const mayBeOfStacks = databases.some(({ engine, names = [] }) => engine === 'postgresql' && names.length === 0);
  if (proxy !== undefined || !mayBeOfStacks) return { needs, needsWith: {} };
  return {
    needs: needs.filter((name) => name !== 'PostgreSQL'),
    needsWith: { PostgreSQL: '/etc/php/*/*/conf.d/*pgsql.ini' },
  };
};
