/** Completes a service with the folders and databases that belong to its sites. */
import type { ServiceConfig } from '../../config/cluster-config.ts';
import { hasOwnerByPath, onlyApplication } from '../../config/site-accounts.ts';
import type { SiteConfig } from '../../config/site-config.ts';
import { siteFolder } from '../../config/site-names.ts';
import type { DatabaseConfig } from '../database/database-config.ts';
import { programFolder } from '../packaged/packaged-program.ts';
import { programNamed } from '../packaged/program-list.ts';

/** The database of a site without a user is like one under `names:`. That of a site with a user is not made for www-data. */
export const withSiteData = (service: ServiceConfig): ServiceConfig => {
  const { server, databases } = service;
  if (server === undefined || server.sites.every(({ user, database }) => (user ?? database) === undefined))
    return service;
  const only = onlyApplication(server.sites);
  const named = server.sites.map((site) => ({
    ...site,
    ...(site.user !== undefined && { ownFolders: foldersOf(site, service, only) }),
    ...(site.database !== undefined && { databaseEngine: site.databaseEngine ?? databases?.[0]?.engine }),
  }));
  const unclaimed = (databases ?? [])
    .flatMap(({ engine, names = [] }) => names.map((name) => ({ engine, name })))
    .filter(({ engine, name }) => !named.some((site) => site.databaseEngine === engine && site.database === name));
  const sites = named.map((site) =>
    site.serverName === only?.serverName && unclaimed.length > 0 ? { ...site, ownDatabases: unclaimed } : site,
  );
  return { ...service, server: { ...server, sites }, databases: databases?.map((each) => withNames(each, sites)) };
};

const withNames = (server: DatabaseConfig, all: readonly SiteConfig[]): DatabaseConfig => {
  const ofSites = all.filter(({ databaseEngine }) => databaseEngine === server.engine);
  const owned = [
    ...ofSites.flatMap(({ user, database }) => (user === undefined ? [] : (database ?? []))),
    ...all
      .flatMap(({ ownDatabases = [] }) => ownDatabases.filter(({ engine }) => engine === server.engine))
      .map(({ name }) => name),
  ];
  if (ofSites.length === 0 && owned.length === 0) return server;
  const names = [...new Set([...(server.names ?? []), ...ofSites.flatMap(({ database }) => database ?? [])])];
  return { ...server, names, ...(owned.length > 0 && { owned }) };
};

/** @param only gets the folders of `sync:`, unless the file names the site of one */
const foldersOf = (site: SiteConfig, service: ServiceConfig, only: SiteConfig | undefined) => {
  const { serverName, program } = site;
  const { sync = [], syncOptions = [], syncEntries = [] } = service;
  const ofProgram = program === undefined ? [] : [programFolder(program), ...(programNamed(program)?.copied ?? [])];
  const getsAll = site === only && syncOptions.every((each) => each.site === undefined);
  return sync.filter(
    (path) =>
      path.startsWith(`${siteFolder(serverName)}/`) ||
      ofProgram.includes(path) ||
      (getsAll && !hasOwnerByPath(path) && syncEntries.some(({ folder }) => folder === path)) ||
      syncOptions.some(({ folder, site: named }) => folder === path && named === serverName),
  );
};
