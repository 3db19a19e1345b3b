/** Completes a service with the folders and databases that belong to its sites. */
import type { ServiceConfig } from '../../config/cluster-config.ts';
import type { SiteConfig } from '../../config/site-config.ts';
import { siteFolder } from '../../config/site-names.ts';
import type { DatabaseConfig } from '../database/database-config.ts';
import { programFolder } from '../packaged/packaged-program.ts';

/** The database of a site without a user is like one under `names:`. That of a site with a user is not made for www-data. */
export const withSiteData = (service: ServiceConfig): ServiceConfig => {
  const { server, databases } = service;
  if (server === undefined || server.sites.every(({ user, database }) => (user ?? database) === undefined))
    return service;
  const sites = server.sites.map((site) => ({
    ...site,
    ...(site.user !== undefined && { ownFolders: foldersOf(site, service) }),
    ...(site.database !== undefined && { databaseEngine: site.databaseEngine ?? databases?.[0]?.engine }),
  }));
  return { ...service, server: { ...server, sites }, databases: databases?.map((each) => withNames(each, sites)) };
};

const withNames = (server: DatabaseConfig, all: readonly SiteConfig[]): DatabaseConfig => {
  const sites = all.filter(({ databaseEngine }) => databaseEngine === server.engine);
  if (sites.length === 0) return server;
  const names = new Set([...(server.names ?? []), ...sites.flatMap(({ database }) => database ?? [])]);
  const isOwned = (name: string): boolean => sites.some(({ user, database }) => user && database === name);
  return { ...server, names: [...names].filter((name) => !isOwned(name)) };
};

const foldersOf = ({ serverName, program }: SiteConfig, { sync = [], syncOptions = [] }: ServiceConfig) =>
  sync.filter(
    (path) =>
      path.startsWith(`${siteFolder(serverName)}/`) ||
      (program !== undefined && path === programFolder(program)) ||
      syncOptions.some(({ folder, site }) => folder === path && site === serverName),
  );
