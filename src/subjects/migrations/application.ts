/** The code behind a site or service: where it is, and who runs it. For `migrate:` and `relais exec`. */
import { type Command, script } from '../../command/command.ts';
import { usedBackends } from '../../config/backends.ts';
import type { ClusterConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { isProxyTo } from '../../config/local-url.ts';
import type { Served } from '../../config/served.ts';
import type { SiteConfig } from '../../config/site-config.ts';
import { documentRoot } from '../../config/site-names.ts';
import { programNamed } from '../packaged/program-list.ts';

export interface Application {
  /** That of a site, a service or a stack. */
  readonly name: string;
  /** Its data are written where this has its address. */
  readonly service: ServiceConfig | undefined;
  /** On the nodes. */
  readonly folder: string;
  /** The unit whose user, folder and environment count instead. */
  readonly unit?: string | undefined;
  readonly user: string;
  /** Its site, if that names a database. */
  readonly ofSite?: Pick<SiteConfig, 'database' | 'databaseEngine'> | undefined;
}

export const applicationOfSite = (site: SiteConfig, service: ServiceConfig): Application => ({
  ...{ name: site.serverName, service, user: site.user ?? 'www-data' },
  ofSite: site.database === undefined ? undefined : site,
  folder: site.roots.size > 0 ? documentRoot(site.serverName) : (programNamed(site.program)?.root ?? '/'),
});

/** For a unit or a stack. */
export const applicationOfServer = ({ name, server }: Served, { services, backends }: ClusterConfig): Application => ({
  ...{ name, unit: server?.unit, user: 'root' },
  ofSite: services
    .flatMap((each) => each.server?.sites ?? [])
    .find(({ proxy, database }) => database !== undefined && isProxyTo(proxy, server?.expect?.url)),
  folder: server?.files?.folder === undefined ? '/' : documentRoot(name),
  service:
    services.find((each) => each.name === (server?.compose?.front?.service ?? name)) ??
    services.find((each) => usedBackends(each, backends).some(({ unit }) => unit === server?.unit)) ??
    services.find(({ databases }) => databases !== undefined) ??
    services[0],
});

/** Returns undefined for an unknown name. A site with `proxy:` stands for the unit behind it. */
export const findApplication = (config: ClusterConfig, name: string): Application | undefined => {
  for (const service of config.services) {
    const { server } = service;
    const site = server?.sites.find(({ serverName }) => serverName.toLowerCase() === name.toLowerCase());
    if (server === undefined || site === undefined) continue;
    const behind = usedBackends({ server: { ...server, sites: [site] } }, config.backends)[0]?.services[0];
    return behind === undefined ? applicationOfSite(site, service) : applicationOfServer(behind, config);
  }
  const served = [...config.services, ...config.backends].find((each) => each.name === name);
  return served?.server?.unit === undefined ? undefined : applicationOfServer(served, config);
};

/** Succeeds on the node that serves it. An address that has left stays for its open connections, but with a lifetime. */
export const hasAddress = (ip: string): Command => ({
  ...script('ip -o address show to "$1" permanent | grep -q .', ip),
  name: 'has address',
});
