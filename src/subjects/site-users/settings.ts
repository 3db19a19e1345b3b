/** The settings of the program site-users, with each site's share of the machine. */
import type { ClusterConfig, ServiceConfig } from '../../config/cluster-config.ts';
import type { SiteConfig } from '../../config/site-config.ts';
import { siteFolder } from '../../config/site-names.ts';
import { programNamed } from '../packaged/program-list.ts';
import { hasUser, type OwnedSite, ownedSites, poolName } from './names.ts';

/** A user's login to a database. */
interface Login {
  readonly engine: string;
  readonly database: string;
  readonly user: string;
}

/** @param allWorkers the PHP workers that fit the machine */
export const settingsOf = (config: ClusterConfig, allWorkers: number) => {
  const owned = ownedSites(config);
  const pools = owned.filter(({ php }) => php);
  const hasShared = allSites(config).some(({ user, php, conf }) => user === undefined && (php ?? conf) !== undefined);
  const share = shareOf(allWorkers, pools.length + Number(hasShared));
  const commands = config.services.flatMap(({ jobs = [], workers = [] }) => [
    ...jobs,
    ...workers.flatMap(({ command }) => command ?? []),
  ]);
  const countOf = (all: readonly { readonly user: string }[], name: string): number =>
    all.filter(({ user }) => user === name).length;
  return {
    sites: owned.map((site) => ({
      ...{ name: site.serverName, user: site.user, pool: site.php ? poolName(site) : '', ...share },
      written: site.ownFolders ?? [],
      closed: closedFolders(site),
    })),
    logins: config.services.flatMap(loginsOf).map((login) => ({
      ...login,
      // Some requests open a second one. The last three are for the admin's commands.
      connections: Math.ceil(1.5 * share.workers * countOf(pools, login.user)) + countOf(commands, login.user) + 3,
    })),
    hidden: hiddenFolders(config),
  };
};

export type Settings = ReturnType<typeof settingsOf>;

/** Few sites are busy at once, so each of many may use a quarter. The memory has room for opcache and one large request. */
const shareOf = (allWorkers: number, pools: number) => {
  const workers = Math.max(3, Math.floor(allWorkers / Math.min(Math.max(pools, 1), 4)));
  return { workers, memoryMb: 256 + 128 * workers };
};

const allSites = ({ services }: ClusterConfig): readonly SiteConfig[] =>
  services.flatMap(({ server }) => server?.sites ?? []);

const loginsOf = ({ server }: ServiceConfig): readonly Login[] =>
  (server?.sites ?? []).filter(hasUser).flatMap(({ user, program, database = program, databaseEngine }) => {
    const engine = databaseEngine ?? programNamed(program)?.database;
    return engine === undefined || database === undefined ? [] : { engine, database, user };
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
    ...config.services.flatMap(({ sync = [] }) => sync.filter(isOutsideOfSites)),
    '/var/log/nginx',
  ]
    .filter((path) => !closed.has(path) && !path.startsWith('/srv/volumes/'))
    .toSorted();
};
