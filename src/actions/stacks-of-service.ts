/** The stacks that run with the address of a service, and the jobs that name their containers. */
import type { ClusterConfig, ServiceConfig } from '../config/cluster-config.ts';
import type { Served } from '../config/served.ts';
import { type Diagnostic, fault, isFault } from '../diagnostic/diagnostic.ts';
import { nearest } from '../diagnostic/nearest.ts';
import { unknownMigrationContainers } from '../subjects/migrations/rules.ts';

export const stacksOfService = ({ backends }: ClusterConfig, service: ServiceConfig): readonly Served[] => [
  ...(service.server?.compose === undefined ? [] : [service]),
  ...backends.filter(({ server }) => server.compose?.front?.service === service.name),
];

export const unknownContainers = (config: ClusterConfig): readonly Diagnostic[] => [
  ...unknownOfJobs(config),
  ...unknownMigrationContainers(config),
];

const unknownOfJobs = (config: ClusterConfig): readonly Diagnostic[] =>
  config.services.flatMap((service) => {
    const stacks = stacksOfService(config, service).map(({ server }) => server?.compose?.stack);
    // Its own fault comes first.
    if (stacks.some((stack) => stack === undefined || stack.diagnostics.some(isFault))) return [];
    const known = stacks.flatMap((stack) => stack?.containers ?? []);
    return (service.jobs ?? []).flatMap(({ name, container, place }) => {
      if (container === undefined || known.includes(container)) return [];
      const meant =
        known.find((each) => each.endsWith(`-${container}`) || each.startsWith(`${container}-`)) ??
        nearest(container, known);
      return fault('config/job-container', {
        place,
        message: `${name} is to run in the container ${container}, but ${service.name} has ${known.join(', ') || 'none'}.`,
        remedy:
          known.length === 0
            ? 'Write the job at the service that has compose:'
            : `Write ${meant === undefined ? 'one of them' : `it so: container: ${meant}`}`,
      });
    });
  });
