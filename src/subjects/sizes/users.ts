/** Whether a file has PHP, which gets sizes. */
import type { ClusterConfig } from '../../config/cluster-config.ts';

/** Whether the nodes run php-fpm. `maybe`: a site has the admin's own configuration, as after `relais twin`. */
export const usesPhp = ({ services }: ClusterConfig): 'yes' | 'maybe' | 'no' => {
  const servers = services.flatMap(({ server }) => server ?? []);
  const sites = servers.flatMap((server) => server.sites);
  const packages = servers.flatMap((server) => server.packages);
  if (sites.some(({ php }) => php === true) || packages.some((name) => /^php.*fpm/.test(name))) return 'yes';
  return sites.some(({ conf }) => conf !== undefined) ? 'maybe' : 'no';
};
