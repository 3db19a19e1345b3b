/** Completes a service with the folders and databases that belong to its sites. */
import type { ServiceConfig } from '../../config/cluster-config.ts';
import type { SiteConfig } from '../../config/site-config.ts';
import { siteFolder } from '../../config/site-names.ts';
import { programFolder } from '../packaged/packaged-program.ts';

/** The database of a site without a user is like one under `names:`. That of a site with a user is not made for www-data. */
export const withSiteData = (service: ServiceConfig): ServiceConfig => {
  const { server, databases } = service;
  if (server === undefined || server.sites.every(({ user, database }) => (user ?? database) === undefined))
    return service;
  const owned = server.sites.flatMap(({ user, database }) => (user === undefined ? [] : (database ?? [])));
  const all = server.sites.flatMap(({ database }) => database ?? []);
  const sites = server.sites.map((site) =>
    site.user === undefined ? site : { ...site, ownFolders: foldersOf(site, service) },
  );
  return {
    ...service,
    server: { ...server, sites },
    databases: databases?.map((each, at) =>
      at > 0
        ? each
        : { ...each, names: [...new Set([...(each.names ?? []), ...all])].filter((name) => !owned.includes(name)) },
    ),
  };
};

const foldersOf = ({ serverName, program }: SiteConfig, { sync = [], syncOptions = [] }: ServiceConfig) =>
  sync.filter(
    (path) =>
      path.startsWith(`${siteFolder(serverName)}/`) ||
      (program !== undefined && path === programFolder(program)) ||
      syncOptions.some(({ folder, site }) => folder === path && site === serverName),
  );
