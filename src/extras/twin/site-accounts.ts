/** Finds the sites of a running server that can leave www-data without harm. For the others, `relais check` asks the admin if they have neighbours. */
import { sharedAccount } from '../../config/site-names.ts';
import { readVirtualHost } from '../../formats/virtual-hosts.ts';
import { movedFolders } from './moved-folders.ts';
import type { MovedSites } from './moved-sites.ts';
import type { RunningServer } from './server.ts';

/** By the name of each such site, its replicated folders. */
export type SiteAccounts = ReadonlyMap<string, readonly string[]>;

const overlap = (one: string, other: string): boolean =>
  `${one}/`.startsWith(`${other}/`) || `${other}/`.startsWith(`${one}/`);

/** All or none: a site that stays with www-data could read the others anyway. */
export const siteAccounts = (server: RunningServer, moved: MovedSites | undefined): SiteAccounts => {
  const pools = server.php.flatMap((each) => each.pools);
  const hasOnlyDebiansPool = pools.length === 1 && pools[0]?.name === 'www' && pools[0].user === sharedAccount;
  const isInApache = moved?.server === 'apache' && server.php.some(({ runsAs }) => runsAs.includes('apache2'));
  const hasCommands = [...server.jobs.filter((job) => job.package === undefined), ...server.units.added].some(
    ({ user }) => user === sharedAccount,
  );
  if (moved === undefined || !hasOnlyDebiansPool || isInApache || hasCommands) return new Map();
  const sites = moved.sites.flatMap(({ name, conf }) => {
    const { serves } = readVirtualHost(moved.server, conf);
    const folders = serves.kind === 'own' ? serves.folders : serves.kind === 'folder' ? [serves.folder] : [];
    const runsPhp = /^[^#]*\/run\/php\/php[\d.]*-fpm\.sock/m.test(conf) || moved.server === 'apache';
    return runsPhp && folders.length > 0 ? { name, folders } : [];
  });
  const { synced, copied } = movedFolders(server);
  const written = synced.filter(({ owner }) => owner === sharedAccount).map(({ path }) => path);
  const usersOf = (path: string) =>
    sites.length === 1 ? sites : sites.filter(({ folders }) => folders.some((each) => overlap(each, path)));
  // The only site would get all folders that name no site.
  const isClear =
    written.every((path) => usersOf(path).length === 1) &&
    (written.length > 0 || synced.length === 0) &&
    copied.every(({ owner }) => owner !== sharedAccount) &&
    sites.every(({ folders }) => folders.every((each) => !each.startsWith('/usr/')));
  return new Map(isClear ? sites.map((site) => [site.name, written.filter((path) => usersOf(path)[0] === site)]) : []);
};
