/** The names that a site with `user:` has on the nodes. node/relais_users/pool_files.py has the same. */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { SiteConfig } from '../../config/site-config.ts';
import { gateName } from '../hand-over/gates.ts';

type Pooled = Pick<SiteConfig, 'serverName' | 'user'>;

export type OwnedSite = SiteConfig & { readonly user: string };

export const hasUser = (site: SiteConfig): site is OwnedSite => site.user !== undefined;

export const ownedSites = ({ services }: Pick<ClusterConfig, 'services'>): readonly OwnedSite[] =>
  services.flatMap(({ server }) => server?.sites.filter(hasUser) ?? []);

export const poolName = (site: Pooled): string => gateName(site);

export const phpSocketOf = (site: Pooled): string =>
  site.user === undefined ? '/run/php/php-fpm.sock' : `/run/site-php/${poolName(site)}.sock`;

export const phpQueueOf = (site: Pooled): string => (site.user === undefined ? 'php' : `php-${poolName(site)}`);

export const usersProgram = '/usr/local/lib/relais/site-users';

export const usersFile = '/etc/relais/site-users.json';

/** As a site writes it. @param at the place of its server under the service's `database:` */
export const databaseField = ({ name, engine, at }: { name: string; engine: string; at: number }): string =>
  `database: ${at === 0 ? name : `{ name: ${name}, engine: ${engine} }`}`;
