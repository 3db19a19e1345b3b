/** Finds the log in which a web server reports the errors of a site. */

import type { ServiceKind } from '../subjects/service-kind.ts';
import type { ClusterConfig } from './cluster-config.ts';
import type { SiteConfig } from './site-config.ts';

/** Without a site, and for the admin's own configuration that names no log: the server's own log. */
export const errorLogOf = (kind: ServiceKind, site: SiteConfig | undefined): string =>
  site?.errorLog ?? kind.errorLog(site?.conf === undefined ? site?.serverName : undefined);

/** Returns the logs of several sites, as words for a shell. */
export const errorLogsOf = (kind: ServiceKind, sites: readonly SiteConfig[]): string => {
  if (sites.length < 2) return errorLogOf(kind, sites[0]);
  const logs = sites.map((site) => (site.conf === undefined ? kind.errorLog('*') : errorLogOf(kind, site)));
  return [...new Set(logs)].join(' ');
};

/** Adds the logs that the admin's own configurations name. @param read returns undefined for a file that is missing */
export const withOwnLogs = async (
  config: ClusterConfig,
  read: (file: string) => Promise<string | undefined>,
): Promise<ClusterConfig> => {
  const withLog = async (site: SiteConfig): Promise<SiteConfig> => {
    const errorLog = site.conf === undefined ? undefined : errorLogIn((await read(site.conf)) ?? '');
    return errorLog === undefined ? site : { ...site, errorLog };
  };
  const services = config.services.map(async (service) => {
    const { server } = service;
    return server
      ? { ...service, server: { ...server, sites: await Promise.all(server.sites.map(withLog)) } }
      : service;
  });
  return { ...config, services: await Promise.all(services) };
};

/**
 * Reads Apache's ErrorLog and nginx's error_log. The last one counts, because a block that only redirects to https
 * usually comes first. Pipes, syslog and paths with other variables are left out.
 */
export const errorLogIn = (text: string): string | undefined =>
  [...text.replaceAll(/#.*/g, '').matchAll(/(?:^|[\s{;])(?:ErrorLog|error_log)[ \t]+["']?([^\s"';]+)/gi)]
    .map(([, path = '']) => path.replace(/^\$\{APACHE_LOG_DIR\}/, '/var/log/apache2'))
    .findLast((path) => /^\/(?!dev\/)[\w./-]+$/.test(path));
