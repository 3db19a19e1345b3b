/** Programs without an address, which the sites of a web server on the same node use. */
import type { BackendConfig, ServiceConfig } from './cluster-config.ts';
import { portOf } from './local-url.ts';
import { type Server, serverOf } from './servers.ts';

/** Returns the programs behind a proxy of its sites. If one does not answer on a node, visitors would get an error there. */
export const usedBackends = (
  { server }: Pick<ServiceConfig, 'server'>,
  backends: readonly BackendConfig[],
): readonly Server[] => {
  const used = (server?.sites ?? []).flatMap(({ proxy }) => (proxy === undefined ? [] : [portOf(proxy)]));
  return serversOfEach(
    backends.filter(
      ({ server: { expect, ports } }) =>
        (expect !== undefined && used.includes(portOf(expect.url))) || ports.some((port) => used.includes(port)),
    ),
  );
};

/** Returns the stacks of its sites. They follow the address, and never decide where it is. */
export const stacksBehind = (
  { name }: Pick<ServiceConfig, 'name'>,
  backends: readonly BackendConfig[],
): readonly Server[] => serversOfEach(backends.filter(({ server }) => server.compose?.front?.service === name));

/**
 * Returns the systemd unit whose user the program of a service runs as. Undefined if the web server or php-fpm runs it, both as www-data:
 * so does that of a service with a PHP site, whatever other sites lead to.
 * @param backends programs without an address
 */
export const programUnit = (
  service: Pick<ServiceConfig, 'server'>,
  backends: readonly BackendConfig[],
): string | undefined => {
  if (service.server?.sites.some(({ php }) => php === true) === true) return undefined;
  return service.server?.unit ?? usedBackends(service, backends)[0]?.unit;
};

/** Several services may use the same unit, one for each of its ports. */
export const serversOfEach = (backends: readonly BackendConfig[]): readonly Server[] => [
  ...new Map(backends.flatMap((backend) => serverOf(backend) ?? []).map((server) => [server.unit, server])).values(),
];

export const onceBehind = ({ server }: ServiceConfig, backends: readonly BackendConfig[]): readonly BackendConfig[] =>
  backends.filter(({ name }) => server?.sites.some(({ once }) => once === name));

export const stacksWithValkey = (backends: readonly BackendConfig[]): readonly BackendConfig[] =>
  backends.filter(({ server }) => server.compose?.stack?.valkey !== undefined);
