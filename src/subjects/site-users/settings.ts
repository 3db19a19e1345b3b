/** The settings of the program site-users, with each site's share of the machine. */

import type { ClusterConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { writtenFoldersOf } from '../../config/mirrored-folders.ts';
import { hasUser, type OwnedSite, ownedSites, poolName } from '../../config/site-accounts.ts';
import type { SiteConfig } from '../../config/site-config.ts';
import { siteFolder } from '../../config/site-names.ts';
import type { Settings } from '../../contracts/site-users.ts';
import { programNamed } from '../packaged/program-list.ts';
import type { ServedFolders } from './users-element.ts';

/** A user's login to a database. */
interface Login {
  readonly engine: string;
  readonly database: string;
  readonly user: string;
}

/** @param allWorkers the PHP workers that fit the machine. @param served by site, the folders that its `conf:` names */
export const settingsOf = (config: ClusterConfig, allWorkers: number, served: ServedFolders = {}): Settings => {
  const owned = ownedSites(config);
  const pools = owned.filter(({ php }) => php);
  const hasShared = allSites(config).some(({ user, php, conf }) => user === undefined && (php ?? conf) !== undefined);
  const shareOf = ({ phpWorkers }: SiteConfig) =>
    limitsOf(phpWorkers ?? fairShare(allWorkers, pools.length + Number(hasShared)));
  const workersOf = (name: string): number =>
    pools.filter(({ user }) => user === name).reduce((sum, site) => sum + shareOf(site).workers, 0);
  const commands = config.services.flatMap(({ jobs = [], workers = [] }) => [
    ...jobs,
    ...workers.flatMap(({ command }) => command ?? []),
  ]);
  const countOf = (all: readonly { readonly user: string }[], name: string): number =>
    all.filter(({ user }) => user === name).length;
  return {
    sites: owned.map((site) => ({
      ...{ name: site.serverName, user: site.user, pool: site.php ? poolName(site) : '', ...shareOf(site) },
      written: site.ownFolders ?? [],
      closed: closedFolders(site),
      ...(served[site.serverName]?.length && { served: served[site.serverName] }),
    })),
    logins: config.services.flatMap(loginsOf).map((login) => ({
      ...login,
      // Some requests open a second one. Three are for the admin's commands. A job may start many processes, as Cacti's does.
      connections: Math.max(30, Math.ceil(1.5 * workersOf(login.user)) + countOf(commands, login.user) + 3),
    })),
    hidden: hiddenFolders(config),
  };
};

/** Few sites are busy at once, so each of many may use a quarter. */
const fairShare = (allWorkers: number, pools: number): number =>
  Math.max(3, Math.floor(allWorkers / Math.min(Math.max(pools, 1), 4)));

/** The memory has room for opcache and one large request. */
const limitsOf = (workers: number) => ({ workers, memoryMb: 256 + 128 * workers });

const allSites = ({ services }: ClusterConfig): readonly SiteConfig[] =>
  services.flatMap(({ server }) => server?.sites ?? []);

const loginsOf = ({ server }: ServiceConfig): readonly Login[] =>
  (server?.sites ?? [])
    .filter(hasUser)
    .flatMap(({ user, program, database = program, databaseEngine, ownDatabases = [] }) => {
      const engine = databaseEngine ?? programNamed(program)?.database;
      return [
        ...(engine === undefined || database === undefined ? [] : [{ engine, name: database }]),
        ...ownDatabases,
      ].map((each) => ({ engine: each.engine, database: each.name, user }));
    });

const isOutsideOfSites = (path: string): boolean => !path.startsWith(siteFolder(''));

/** Only the site's user and the web server enter these. */
const closedFolders = ({ serverName, roots, ownFolders = [] }: OwnedSite): readonly string[] => [
  ...(roots.size === 0 ? [] : [siteFolder(serverName)]),
  ...ownFolders.filter(isOutsideOfSites),
];

/** No site's user enters these. nginx makes its logs readable for all. Stacks close their volumes themselves. */
const hiddenFolders = (config: ClusterConfig): readonly string[] => {
  const closed = new Set(ownedSites(config).flatMap(closedFolders));
  return [
    ...allSites(config).flatMap(({ serverName, roots }) => (roots.size === 0 ? [] : siteFolder(serverName))),
    ...[...config.services, ...config.backends].flatMap(({ name, server }) =>
      server?.files?.folder === undefined ? [] : siteFolder(name),
    ),
    ...config.services.flatMap((service) => writtenFoldersOf(service).filter(isOutsideOfSites)),
    '/var/log/nginx',
  ]
    .filter((path) => !closed.has(path) && !path.startsWith('/srv/volumes/'))
    .toSorted();
};
