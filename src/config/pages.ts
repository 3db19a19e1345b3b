/** The pages that show whether a service answers, as visitors request them. */
import type { ServiceConfig } from './cluster-config.ts';
import { addressesOf } from './cluster-config.ts';
import { firstDoors } from './door.ts';
import { portsOf, schemeOf, serverOf } from './servers.ts';

/** The first page of a site, or the page in its `expect:`. */
export interface PageQuery {
  readonly ip: string;
  /** Where visitors come, if `ip` is in the tunnel between the nodes. One answer is enough. */
  readonly doors?: readonly string[] | undefined;
  readonly port: number;
  readonly site: string;
  readonly path: string;
  /** http when absent. */
  readonly scheme?: 'https';
  /** `kept`: over the connection of the last such request, as a browser does. Default: a new one. */
  readonly connection?: 'kept';
  /** How long a server that has accepted the connection may take for its answer. Default: the limit for both together. */
  readonly answerMs?: number;
  /** How long the connection may take, if that is more than the usual limit. */
  readonly connectMs?: number;
}

/** Returns one for each site at each address. For a program without sites: its `expect:` URL, if visitors can reach it. */
export const pagesOf = (service: ServiceConfig): readonly PageQuery[] => {
  const { ip, door } = service.address;
  return door === undefined
    ? addressesOf(service).flatMap((each) => pagesAt(service, each.ip))
    : pagesAt(service, ip).map((page) => ({ ...page, doors: firstDoors(door) }));
};

const pagesAt = (service: ServiceConfig, ip: string): readonly PageQuery[] => {
  const { server } = service;
  if (server !== undefined && server.sites.length === 0) return expectedPage(service, ip);
  return (server?.sites ?? []).map((site): PageQuery => {
    const scheme = schemeOf(service, site);
    const about = { ip, site: site.serverName, path: site.expect?.path ?? '/' };
    return scheme === 'http' ? { ...about, port: 80 } : { ...about, port: 443, scheme };
  });
};

const expectedPage = (service: ServiceConfig, ip: string): readonly PageQuery[] => {
  const running = serverOf(service);
  const { url } = service.server?.expect ?? {};
  if (url === undefined || running === undefined) return [];
  const { protocol, hostname, port, pathname, search } = new URL(url);
  const isSecured = protocol === 'https:';
  const number = port === '' ? (isSecured ? 443 : 80) : Number(port);
  if (!portsOf(running).includes(String(number))) return [];
  const site = /^(localhost|127\..*|\[::1\])$/.test(hostname) ? (ip.includes(':') ? `[${ip}]` : ip) : hostname;
  const about = { ip, port: number, site, path: `${pathname}${search}` };
  return [isSecured ? { ...about, scheme: 'https' } : about];
};

/** Whether a visitor is served: with a page, a redirect, or the request for a password. */
export const isServedStatus = (status: number): boolean => (status >= 200 && status < 400) || status === 401;
