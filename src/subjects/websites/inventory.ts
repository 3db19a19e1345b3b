/** The servers of a file: their units, the admin's files for them, and their logs. */

import { stacksBehind, usedBackends } from '../../config/backends.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { errorLogOf } from '../../config/error-log.ts';
import { phpUnitsIn, phpUnitsOf } from '../../config/php-units.ts';
import type { Served } from '../../config/served.ts';
import { serverOf, serversOf } from '../../config/servers.ts';
import { inputsOf } from '../inputs.ts';
import { assistants, emptyInventory, type Inventory, type Log, type Unit } from '../lifecycle.ts';
import { onceParts } from './unit/once.ts';

export const inventory = (config: ClusterConfig): Inventory => {
  const { services, backends } = config;
  const all = [...services, ...backends];
  return {
    ...emptyInventory,
    units: [
      ...serversOf(config).map(
        ({ unit, services: served }): Unit => ({
          name: unit,
          role: 'serves',
          isOfAdmin: served.some(({ server }) => server?.unit !== undefined && !server.files?.unit && !server.compose),
        }),
      ),
      ...(all.some(({ server }) => server?.sites.length) ? assistants(...phpUnitsIn(config)) : []),
    ],
    inputs: all.flatMap(({ name, server }) =>
      inputsOf('your own configurations and units', name, {
        conf: server?.conf,
        unit: server?.files?.unit,
        environment: server?.files?.environment,
        ...Object.fromEntries((server?.sites ?? []).map(({ serverName, conf }) => [`sites/${serverName}`, conf])),
        ...Object.fromEntries(
          (server?.sites ?? []).map(({ serverName, basicAuth }) => [`users/${serverName}/htpasswd`, basicAuth?.file]),
        ),
        ...Object.fromEntries(
          (server?.sites ?? []).map(({ serverName, maintenance }) => [`maintenance/${serverName}`, maintenance?.page]),
        ),
      }),
    ),
    parts: onceParts(config),
    logs: [
      ...services.flatMap((service) => {
        // The admin's own configuration of a site may point to any program.
        const hasOwnSite = service.server?.sites.some(({ conf }) => conf !== undefined) === true;
        const used = [...usedBackends(service, backends), ...stacksBehind(service, backends)];
        const programs = hasOwnSite ? backends : used.flatMap((each) => each.services);
        return [service, ...programs].flatMap((each) => logOf(service.name, each));
      }),
      ...backends.flatMap((backend) => logOf(backend.name, backend)),
    ],
  };
};

const logOf = (name: string, service: Served): readonly Log[] => {
  const server = serverOf(service);
  if (server === undefined) return [];
  const sites = service.server?.sites ?? [];
  const logs = [undefined, ...sites].map((site) => errorLogOf(server.kind, site));
  // php-fpm says in its log when it has too few processes.
  const files = [
    ...logs.filter((log) => log.startsWith('/')),
    ...(sites.some(({ php }) => php === true)
      ? phpUnitsOf(service.server?.packages ?? []).map((unit) => `/var/log/${unit.replace(/service$/, 'log')}`)
      : []),
  ];
  // The health check says under the name relais why visitors leave a node.
  return [{ of: name, units: [server.unit], identifiers: ['relais'], files }];
};
