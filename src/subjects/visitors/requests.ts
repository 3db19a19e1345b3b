/** What the configurations of the web servers share with the counting of visitors. */
import type { SiteConfig } from '../../config/site-config.ts';

/** Requests with this variable do not count as errors of the site. */
export const maintenanceVariable = 'RELAIS_MAINTENANCE';

/** Browsers believe a byte order mark more than the header, in which Apache may declare Latin-1. */
export const inUtf8 = (page: string): string => page.replace(/^\ufeff?/, '\ufeff');

/** The variable with the address of the connection, which no header changes. */
export const peerAddress = (site: Pick<SiteConfig, 'isBehindProxy'> | undefined): string =>
  site?.isBehindProxy ? '%{CONN_REMOTE_ADDR}' : '%{REMOTE_ADDR}';

/** The logs of the sites leave out health checks by this user agent and the address. */
export const healthUserAgent = 'relais';
