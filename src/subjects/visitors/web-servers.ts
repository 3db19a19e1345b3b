/** The web servers of a file whose visitors are counted, and the queues behind them. */

import type { ClusterConfig } from '../../config/cluster-config.ts';
import { serversOf } from '../../config/servers.ts';
import { phpQueueOf } from '../../config/site-accounts.ts';
import type { SiteConfig } from '../../config/site-config.ts';
import { countedServers, portOfProxy } from './servers.ts';

export const visitorsUnit = 'relais-visitors.service';

export const webServersOf = (config: ClusterConfig) =>
  serversOf(config).flatMap(({ kind, services }) => {
    const [counted, place] = [countedServers[kind.name], services[0]?.server?.place];
    const sites = services.flatMap(({ server }) => server?.sites ?? []);
    const proxies = services[0]?.server?.trustedProxies ?? [];
    const addresses = services.flatMap(({ address }) => address?.ip ?? []);
    return counted === undefined || place === undefined ? [] : [{ ...counted, kind, sites, place, proxies, addresses }];
  });

export type WebServer = ReturnType<typeof webServersOf>[number];

export interface Queue {
  /** `php`, `php-POOL` for a site with a user, or the port of a program. */
  readonly name: string;
  readonly sites: readonly SiteConfig[];
  /** The URL of a page of that program; '' for PHP. */
  readonly page: string;
}

/** The admin's own configuration of a site may use PHP without saying so in relais.yaml. */
export const queuesOf = (servers: readonly WebServer[]): readonly Queue[] => {
  const nameOf = ({ proxy, php, conf, ...site }: SiteConfig): string | undefined => {
    if (proxy !== undefined) return portOfProxy(proxy);
    return php === true || conf !== undefined ? phpQueueOf(site) : undefined;
  };
  const all = servers.flatMap(({ sites }) => sites);
  return [...Map.groupBy(all, nameOf)].flatMap(([name, sites]) => {
    const { proxy, expect } = sites[0] ?? {};
    const page = proxy === undefined ? '' : `${proxy.replace(/\/$/, '')}${expect?.path ?? '/'}`;
    return name === undefined ? [] : [{ name, sites, page }];
  });
};
