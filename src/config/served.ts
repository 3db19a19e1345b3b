/** Types that both the kinds of service and their list need. */

import type { ServiceConfig } from './cluster-config.ts';
import type { SiteConfig } from './site-config.ts';
import { isOnOneNode } from './site-config.ts';

/** A service, or a program without its own address. */
export type Served = Pick<ServiceConfig, 'name' | 'server' | 'tls'> &
  Partial<Pick<ServiceConfig, 'address' | 'moreAddresses' | 'sync' | 'mirrored' | 'valkey' | 'databases'>>;

/** Returns the site that answers for unknown names, if any. @param services all with one kind of server */
export const defaultSiteOf = (services: readonly Served[]): SiteConfig | undefined => {
  const sites = services.flatMap(({ server }) => server?.sites ?? []);
  const [first, ...others] = sites;
  // A redirect shows nothing.
  const isHarmless = others.length === 0 || first?.redirect !== undefined;
  return sites.find(({ isDefault }) => isDefault) ?? (isHarmless && first?.isDefault === undefined ? first : undefined);
};

/** Known without the subjects, for Pacemaker's time limits. MariaDB and PHP's sessions accept writes on all nodes, so they are no parts. */
export const hasParts = (service: Served): boolean =>
  (service.sync ?? []).length > 0 ||
  service.mirrored !== undefined ||
  service.server?.sites.some(isOnOneNode) === true ||
  service.valkey !== undefined ||
  service.address?.door !== undefined ||
  (service.databases ?? []).some(({ engine }) => engine === 'postgresql');
