/** Chooses the cron lines that become `jobs:`. The others keep running by cron, with a condition. */
import { guardFile } from '../../facts/setup/job-conditions.ts';
import type { CronJob, PossibleJob } from './look/jobs.ts';
import type { RunningServer } from './server.ts';

/** relais renews the certificates itself. */
export const renews = (command: string): boolean => /\b(certbot|acme\.sh|dehydrated|lego)\b/.test(command);

export const jobFor = ({ jobs, possibleJobs }: RunningServer, line: CronJob): PossibleJob | undefined => {
  const hasGuard = ({ command }: CronJob): boolean => command.includes(guardFile);
  // An admin has deleted the condition from this line, so that it runs on both machines.
  const isForBoth = !hasGuard(line) && jobs.some((each) => each.file === line.file && hasGuard(each));
  if (line.package !== undefined || renews(line.command) || isForBoth) return undefined;
  return possibleJobs.find(
    ({ file, user, when, command }) =>
      file === line.file && user === line.user && when === line.when && command === line.command.trimEnd(),
  );
};

export const movedJobs = (server: RunningServer): readonly PossibleJob[] => [
  ...new Set(server.jobs.flatMap((line) => jobFor(server, line) ?? [])),
];
