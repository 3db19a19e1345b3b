/** Finds cron jobs and timers that are on several nodes. With one set of data, each of them does its work twice. */

import { posix } from 'node:path';
import type { Check } from '../../checks/check.ts';
import type { ClusterConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { calendarOfAt } from '../../config/job-times.ts';
import { writtenFoldersOf } from '../../config/mirrored-folders.ts';
import { type Diagnostic, note, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import {
  askCronJobs,
  type CronJob,
  folderOf,
  guard,
  hasCondition,
  hasPercent,
  isMadeOf,
  isReplacedBy,
  isScript,
  jobNameFor,
  readCronJobs,
  runOf,
  scripts,
} from './cron-job.ts';

export const sameJobs: Check = {
  id: 'same-jobs',
  title: 'no cron job runs on several nodes',
  leastNodes: 2,
  run: async ({ config, nodes, options }) => {
    // Without shared data, each node has its own work.
    if (!hasSharedData(config)) return [];
    const jobs = await Promise.all(
      nodes.map(async ({ node, host }) => {
        const { stdout } = await host.run(askCronJobs, options);
        return readCronJobs(stdout).map((job) => ({ job, node: node.name }));
      }),
    );
    const taken = new Set(config.services.flatMap((service) => service.jobs ?? []).map(({ name }) => name));
    return [...Map.groupBy(jobs.flat(), ({ job }) => JSON.stringify(job)).values()].flatMap((on) => {
      const names = on.map(({ node }) => node);
      return on[0] === undefined || names.length < 2 ? [] : (sameJob(on[0].job, names, config, taken) ?? []);
    });
  },
};

const hasSharedData = ({ services }: ClusterConfig): boolean =>
  services.some(
    ({ sync, databases, server }) =>
      sync !== undefined || databases !== undefined || server?.sites.some(({ php }) => php === true) === true,
  );

/** @param taken names of jobs. It adds the one that it proposes. */
const sameJob = (
  job: CronJob,
  nodes: readonly string[],
  { services }: ClusterConfig,
  taken: Set<string>,
): Diagnostic | undefined => {
  const { file, when, text, isGuarded } = job;
  const known = services.flatMap(({ jobs = [] }) => jobs).find((each) => isMadeOf(each, job));
  // The apply turns off a line that its job replaces.
  if (known === undefined ? isGuarded : isReplacedBy(known, job)) return undefined;
  const folders = ['/srv/relais', ...services.flatMap(writtenFoldersOf)];
  const service =
    services.find((each) => writtenFoldersOf(each).some((folder) => text.includes(folder))) ?? services[0];
  const isTimer = file.endsWith('.timer');
  // Some jobs have to run on every node, such as backups.
  const isForOne = known !== undefined || guard.test(text) || folders.some((folder) => text.includes(folder));
  const say = isForOne ? warning : note;
  const isTurnedOff = known === undefined && hasCondition(job) && calendarOfAt(when) !== undefined;
  const end = isTurnedOff ? 'relais has turned off the old line.' : endOf(visible(file), nodes.join(' and '));
  const name = known?.name ?? jobNameFor(job, taken);
  taken.add(name);
  const toWrite =
    known === undefined
      ? `To run it only on the node with the address, write it in relais.yaml, under jobs: of ${service?.name ?? 'the service'}:\njobs:\n  ${name}: ${jobFields(service, job)}${differences(job)}`
      : `relais.yaml already has it as the job ${name}.`;
  return say('check/same-job', {
    host: nodes[0],
    place: service?.place,
    message: isGuarded
      ? `“${visible(`${when} ${text}`)}” runs twice: from ${visible(file)}, and as the job ${name}.`
      : `The same ${isTimer ? 'timer' : 'cron job'} runs on ${nodes.join(' and ')}: “${visible(`${when} ${text}`)}”. If it works with data that both have, it does everything twice.`,
    remedy: `${toWrite}\nAfter the apply, ${end}`,
  });
};

/** Completes "After the apply, …". */
const endOf = (file: string, nodes: string): string => {
  if (file.endsWith('.timer')) return `type on ${nodes}: systemctl disable --now ${posix.basename(file)}`;
  return isScript(file) ? `type on ${nodes}: mv -i ${file} ${scripts}/` : `delete the line from ${file} on ${nodes}`;
};

const differences = (job: CronJob): string => {
  if (job.file.endsWith('.timer')) return '';
  const percent = hasPercent(job) ? ' cron ends this command at its first %, and a job does not.' : '';
  return `\nA job fails if its command ends with an exit code other than 0. If that is usual for this one, add “|| true”.${percent}`;
};

/** Its fields in relais.yaml. */
const jobFields = (service: ServiceConfig | undefined, job: CronJob): string => {
  const { when, user } = job;
  const sites = (service?.server?.sites ?? []).filter(({ roots }) => roots.size > 0);
  const fields = [
    `at: ${JSON.stringify(calendarOfAt(when) === undefined ? '07:00' : when)}`,
    `run: ${JSON.stringify(runOf(job))}`,
    ...(user === 'www-data' && sites.length > 0 ? [] : [`user: ${user}`]),
    `folder: ${folderOf(job)}`,
  ];
  const hint = calendarOfAt(when) === undefined ? '   # write its time here' : '';
  return `{ ${fields.join(', ')} }${hint}`;
};
