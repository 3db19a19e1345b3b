/** Finds what stays with www-data, although a site that got its account by default may need it. Only the admin knows whose it is. */

import type { Risk } from '../../config/accept.ts';
import type { ClusterConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { writtenFoldersOf } from '../../config/mirrored-folders.ts';
import { databaseField, hasOwnerByPath, type OwnedSite, ownedSites } from '../../config/site-accounts.ts';
import { sharedAccount, siteFolder } from '../../config/site-names.ts';
import { describeFolders } from '../uploads/copied-folder.ts';

const orShare =
  'Sites that share it need the same account. Write at each: user: NAME. Sites that run as www-data stay so with: user: www-data';

export const unclaimed = (config: ClusterConfig): readonly Risk[] => [
  ...sharedDatabases(config),
  ...config.services.flatMap((service) => {
    const [site] = ownedSites({ services: [service] }).filter(
      ({ isUserUnwritten, program }) => isUserUnwritten && !program,
    );
    return site === undefined ? [] : [...folders(config, service), ...databases(service), ...commands(service, site)];
  }),
];

const sharedDatabases = ({ services }: ClusterConfig): readonly Risk[] => {
  const sites = services
    .flatMap(({ server }) => server?.sites ?? [])
    .filter(({ database, program }) => database ?? program);
  const groups = Map.groupBy(
    sites,
    ({ database, program, databaseEngine = 'mariadb' }) => `${databaseEngine} ${database ?? program}`,
  );
  return [...groups.values()].flatMap(([first, ...others]) =>
    others
      .filter(({ user }) => user !== first?.user)
      .map(({ serverName, place }) => ({
        ...{ code: 'config/site-database-shared', place },
        message: `${serverName} has the database of ${first?.serverName}, and another account.`,
        remedy: `Give each its own database. ${orShare}`,
      })),
  );
};

const folders = (config: ClusterConfig, service: ServiceConfig): readonly Risk[] => {
  const { syncEntries = [], syncOptions = [], server } = service;
  const sites = (server?.sites ?? []).filter(
    ({ php, proxy, conf, program, stack }) => (php ?? proxy ?? conf) && !(program ?? stack),
  );
  // The admin's own configuration comes with programs that relais does not know.
  if (sites.some(({ conf }) => conf) && syncOptions.some(({ site }) => site)) return [];
  return describeFolders({ ...config, services: [service] }, writtenFoldersOf).flatMap(
    ({ path, siteUser, program }) => {
      const place = syncEntries.find(({ folder }) => folder === path)?.place;
      const isNamed =
        siteUser !== undefined ||
        hasOwnerByPath(path) ||
        syncOptions.some(({ folder, site }) => folder === path && site);
      if (place === undefined || isNamed || !('user' in program) || program.user !== sharedAccount) return [];
      const choices = sites.slice(0, 3).map(({ serverName }) => `{ folder: ${path}, site: ${serverName} }`);
      return {
        ...{ code: 'config/folder-site', place },
        message: `${path} belongs to no site, and each has its own account.`,
        remedy: `Name the site that writes there: ${choices.join(' or ')}\n${orShare}`,
      };
    },
  );
};

const databases = (service: ServiceConfig): readonly Risk[] => {
  const sites = service.server?.sites ?? [];
  const without = ownedSites({ services: [service] }).find(
    (site) => site.isUserUnwritten && !(site.database ?? site.ownDatabases ?? site.program),
  );
  const free = (service.databases ?? [])
    .flatMap(({ engine, names = [], owned = [] }, at) =>
      names.flatMap((name) => (owned.includes(name) ? [] : { name, engine, at })),
    )
    .find(({ name, engine }) => !sites.some((site) => site.database === name && site.databaseEngine === engine));
  if (without === undefined || free === undefined) return [];
  return [
    {
      ...{ code: 'config/database-without-site', place: without.place },
      message: `${without.serverName} has its own account, and gets no login to the database ${free.name}.`,
      remedy: `Add to each site that uses it: ${databaseField(free)}\n${orShare}`,
    },
  ];
};

const commands = ({ jobs = [], workers = [] }: ServiceConfig, site: OwnedSite): readonly Risk[] =>
  [...jobs, ...workers.flatMap(({ name, place, command }) => (command ? { ...command, name, place } : []))]
    .filter(({ user }) => user === sharedAccount)
    .filter(
      ({ folder }) => !folder.startsWith(siteFolder('')) || `${folder}/`.startsWith(`${siteFolder(site.serverName)}/`),
    )
    .map(({ name, place }) => ({
      ...{ code: 'config/command-as-www-data', place },
      message: `${name} runs as www-data, who can't write the files or use the database of ${site.serverName}.`,
      remedy: `Write the account of its site at ${name}: user: ${site.user}\nIf it needs neither, write that line at the site instead. To keep both as they are, write at the site: user: www-data`,
    }));
