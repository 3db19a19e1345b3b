/** The names that a site with its own account has on the nodes. src/node/relais/site_users/pool_files.py has the same. */
import type { ClusterConfig } from './cluster-config.ts';
import type { SiteConfig } from './site-config.ts';
import { gateName } from './site-names.ts';

type Pooled = Pick<SiteConfig, 'serverName' | 'user'>;

export type OwnedSite = SiteConfig & { readonly user: string };

export const hasUser = (site: SiteConfig): site is OwnedSite => site.user !== undefined;

export const ownedSites = ({ services }: Pick<ClusterConfig, 'services'>): readonly OwnedSite[] =>
  services.flatMap(({ server }) => server?.sites.filter(hasUser) ?? []);

type Kinded = Pick<SiteConfig, 'user' | 'php' | 'program' | 'proxy' | 'stack' | 'conf'>;

/** Returns the site of a service whose PHP is the only one that can mean its `names:` and `sync:`. Programs and stacks have their own. */
export const onlyApplication = <Site extends Kinded>(sites: readonly Site[]): Site | undefined => {
  const [first, ...others] = sites.filter(
    ({ php, proxy, conf, program, stack }) => (php ?? proxy ?? conf) !== undefined && (program ?? stack) === undefined,
  );
  return first?.user !== undefined && first.php && others.every(({ user }) => user === first.user) ? first : undefined;
};

export const hasOwnerByPath = (folder: string): boolean => /^\/srv\/(relais|programs|volumes)\//.test(folder);

/** What a site finds at localhost:6379, in a file with `valkey: yes`. */
export const valkeyOf = ({ valkey, user, program, isAlone }: SiteConfig): NonNullable<SiteConfig['valkey']> => {
  if (user === undefined) return 'shared';
  return valkey ?? (isAlone ? 'shared' : program === undefined ? 'own' : 'no');
};

export const poolName = (site: Pooled): string => gateName(site);

const sharedSocket = '/run/php/php-fpm.sock';

/** Debian's pool, by each of its names. */
export const sharedSockets = /(?:\/var)?\/run\/php\/php[\d.]*-fpm\.sock/g;

export const phpSocketOf = (site: Pooled): string =>
  site.user === undefined ? sharedSocket : `/run/site-php/${poolName(site)}.sock`;

export const phpQueueOf = (site: Pooled): string => (site.user === undefined ? 'php' : `php-${poolName(site)}`);

export const usersProgram = '/usr/local/lib/relais/site-users';

export const usersFile = '/etc/relais/site-users.json';

/** As a site writes it. @param at the place of its server under the service's `database:` */
export const databaseField = ({ name, engine, at }: { name: string; engine: string; at: number }): string =>
  `database: ${at === 0 ? name : `{ name: ${name}, engine: ${engine} }`}`;
