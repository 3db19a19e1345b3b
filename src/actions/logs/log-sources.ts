/** Where the services of a file, their jobs and their workers write their logs on a node. */
import type { ClusterConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { jobUnit, unitsStartedBy } from '../../subjects/jobs/job-units.ts';
import { usedBackends } from '../../subjects/websites/backends.ts';
import { errorLogOf } from '../../subjects/websites/error-log.ts';
import type { Served } from '../../subjects/websites/served.ts';
import { serverOf } from '../../subjects/websites/servers.ts';

export interface LogSources {
  /** Matches of journalctl(1), any of which selects an entry. */
  readonly matches: readonly string[];
  readonly files: readonly string[];
}

/** The keys are the names that `relais logs` accepts: `web`, and `web:queue` for one of its jobs or workers. */
export const logSourcesOf = ({ services, backends }: ClusterConfig): ReadonlyMap<string, LogSources> =>
  new Map([
    ...services.flatMap((service) => {
      const parts = partsOf(service);
      // The admin's own configuration of a site may point to any program.
      const hasOwnSite = service.server?.sites.some(({ conf }) => conf !== undefined) === true;
      const programs = hasOwnSite ? backends : usedBackends(service, backends).flatMap((each) => each.services);
      const all = joinSources([ofServer(service), ...programs.map(ofServer), ...parts.map(([, part]) => part)]);
      return [[service.name, all] as const, ...parts];
    }),
    ...backends.map((backend) => [backend.name, ofServer(backend)] as const),
  ]);

export const joinSources = (all: readonly LogSources[]): LogSources => ({
  matches: [...new Set(all.flatMap(({ matches }) => matches))],
  files: [...new Set(all.flatMap(({ files }) => files))],
});

/** The output of the unit, and the messages of systemd about it. */
const ofUnit = (unit: string): readonly string[] => [`_SYSTEMD_UNIT=${unit}`, `UNIT=${unit}`];

const ofServer = (service: Served): LogSources => {
  const server = serverOf(service);
  if (server === undefined) return { matches: [], files: [] };
  const sites = service.server?.sites ?? [];
  const logs = [undefined, ...sites].map((site) => errorLogOf(server.kind, site));
  return {
    // The health check says under the name relais why visitors leave a node.
    matches: [...ofUnit(server.unit), 'SYSLOG_IDENTIFIER=relais'],
    files: [...logs.filter((log) => log.startsWith('/')), ...(sites.some(({ php }) => php === true) ? phpLogs : [])],
  };
};

/** Those of Debian 12 and 13. PHP-FPM says there when it has too few processes. */
const phpLogs = ['/var/log/php8.2-fpm.log', '/var/log/php8.4-fpm.log'];

const partsOf = ({
  name: service,
  jobs = [],
  workers = [],
}: ServiceConfig): readonly (readonly [string, LogSources])[] =>
  [
    ...jobs.map(({ name, run }) => ({ name, units: [`${jobUnit(service, name)}.service`, ...unitsStartedBy(run)] })),
    ...workers.map(({ name, unit }) => ({ name, units: [unit] })),
  ].map(({ name, units }) => [
    `${service}:${name}`,
    { matches: [...units.flatMap(ofUnit), `SYSLOG_IDENTIFIER=${service}:${name}`], files: [] },
  ]);
