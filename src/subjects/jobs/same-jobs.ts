/** Finds cron jobs and timers that are on several nodes. With one set of data, each of them does its work twice. */
import { posix } from 'node:path';
import type { Check } from '../../checks/check.ts';
import { command } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { quote } from '../../command/quote.ts';
import type { ClusterConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, note, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { runAsShape } from './command-line.ts';
import type { JobConfig } from './job-config.ts';
import { calendarOfAt } from './job-times.ts';

export const sameJobs: Check = {
  id: 'same-jobs',
  title: 'no cron job runs on several nodes',
  leastNodes: 2,
  run: async ({ config, nodes, options }) => {
    // Without shared data, each node has its own work.
    if (!hasSharedData(config)) return [];
    const jobs = await Promise.all(
      nodes.map(async ({ node, host }) => {
        const { stdout } = await host.run(
          { ...command('perl', '-e', programText(import.meta.url, './cron-jobs.pl')), name: 'cron-jobs' },
          options,
        );
        return [...new Set(stdout.split('\n').filter((line) => line.includes('\t')))].map((line) => ({
          line,
          node: node.name,
        }));
      }),
    );
    const taken = new Set(config.services.flatMap((service) => service.jobs ?? []).map(({ name }) => name));
    return [...Map.groupBy(jobs.flat(), ({ line }) => line)].flatMap(([line, on]) => {
      const names = on.map(({ node }) => node);
      return names.length < 2 ? [] : (sameJob(readJob(line), names, config, taken) ?? []);
    });
  },
};

const hasSharedData = ({ services }: ClusterConfig): boolean =>
  services.some(
    ({ sync, database, server }) =>
      sync !== undefined || database !== undefined || server?.sites.some(({ php }) => php === true) === true,
  );

/** A row of cron-jobs.pl. */
const readJob = (line: string): CronJob => {
  const [file = '', when = '', user = '', text = '', home = '', guarded = '', ...variables] = line.split('\t');
  return { file, when, user, text, home, isGuarded: guarded !== '', variables };
};

/** @param taken names of jobs. It adds the one that it proposes. */
const sameJob = (
  job: CronJob,
  nodes: readonly string[],
  { services }: ClusterConfig,
  taken: Set<string>,
): Diagnostic | undefined => {
  const { file, when, text, isGuarded } = job;
  const known = services.flatMap(({ jobs = [] }) => jobs).find((each) => isMadeOf(each, job));
  if (isGuarded && known === undefined) return undefined;
  const folders = ['/srv/relais', ...services.flatMap(({ sync = [] }) => sync)];
  const service = services.find(({ sync = [] }) => sync.some((folder) => text.includes(folder))) ?? services[0];
  const isTimer = file.endsWith('.timer');
  // Some jobs have to run on every node, such as backups.
  const isForOne = known !== undefined || guard.test(text) || folders.some((folder) => text.includes(folder));
  const say = isForOne ? warning : note;
  const end = endOf(visible(file), nodes.join(' and '));
  const name = known?.name ?? freeName(nameOf(file, text.replace(guard, '')), taken);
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

/** A file that cron runs as a whole. As a job it needs another folder. */
const isScript = (file: string): boolean => /^\/etc\/cron\.(hourly|daily|weekly|monthly)\//.test(file);

const scripts = '/usr/local/sbin';

/** Completes "After the apply, …". */
const endOf = (file: string, nodes: string): string => {
  if (file.endsWith('.timer')) return `type on ${nodes}: systemctl disable --now ${posix.basename(file)}`;
  return isScript(file) ? `type on ${nodes}: mv -i ${file} ${scripts}/` : `delete the line from ${file} on ${nodes}`;
};

const freeName = (name: string, taken: ReadonlySet<string>): string => {
  let free = name;
  for (let number = 2; taken.has(free); number++) free = `${name.slice(0, 36)}-${number}`;
  return free;
};

interface CronJob {
  readonly file: string;
  readonly when: string;
  readonly user: string;
  readonly text: string;
  /** cron runs it there. '' if that folder does not exist. */
  readonly home: string;
  /** It runs only on the node with an address. */
  readonly isGuarded: boolean;
  /** `NAME=VALUE` */
  readonly variables: readonly string[];
}

/** The condition that `relais twin` puts before a command. */
const guard = /^\/usr\/local\/bin\/only-beside \S+ \|\| exit 0; /;

/** Its command as a job. cron(8) reads `\%` as a percent sign. */
const commandOf = ({ file, text }: CronJob): string => {
  if (isScript(file)) return `${scripts}/${posix.basename(file)}`;
  return file.endsWith('.timer') ? text : text.replace(guard, '').replaceAll(String.raw`\%`, '%');
};

/** The same with the variables and the shell of its crontab. Those about mail are only for cron itself. */
const runOf = (job: CronJob): string => {
  const pairs = job.variables
    .filter((each) => !/^(MAIL(TO|FROM)=|CONTENT_|SHELL=\/bin\/sh$)/.test(each))
    .map((each) => [each.slice(0, each.indexOf('=')), each.slice(each.indexOf('=') + 1)] as const);
  const shell = pairs.find(([name]) => name === 'SHELL')?.[1];
  const run = shell === undefined ? commandOf(job) : `${quote(shell)} -c ${quote(commandOf(job))}`;
  return pairs.length === 0
    ? run
    : `export ${pairs.map(([name, value]) => `${name}=${quote(value)}`).join(' ')}; ${run}`;
};

const differences = ({ file, text }: CronJob): string => {
  if (file.endsWith('.timer')) return '';
  const percent = /(?<!\\)%/.test(text) ? ' cron ends this command at its first %, and a job does not.' : '';
  return `\nA job fails if its command ends with an exit code other than 0. If that is usual for this one, add “|| true”.${percent}`;
};

/** The same command at another time is another job. A time that relais can't read was written by the admin. */
const isMadeOf = ({ run, calendar }: JobConfig, job: CronJob): boolean =>
  [runOf(job), commandOf(job)].includes(run) && calendar === (calendarOfAt(job.when) ?? calendar);

/** Its fields in relais.yaml. */
const jobFields = (service: ServiceConfig | undefined, job: CronJob): string => {
  const { when, user, home } = job;
  const folder = runAsShape.folder.safeParse(home).data ?? '/tmp';
  const sites = (service?.server?.sites ?? []).filter(({ roots }) => roots.size > 0);
  const fields = [
    `at: ${JSON.stringify(calendarOfAt(when) === undefined ? '07:00' : when)}`,
    `run: ${JSON.stringify(runOf(job))}`,
    ...(user === 'www-data' && sites.length > 0 ? [] : [`user: ${user}`]),
    `folder: ${folder}`,
  ];
  const hint = calendarOfAt(when) === undefined ? '   # write its time here' : '';
  return `{ ${fields.join(', ')} }${hint}`;
};

/** Names the job by its own file, or by its program. */
const nameOf = (file: string, text: string): string => {
  const [, own] = /(?:cron\.d\/([^/]+)|system\/([^/]+)\.timer)$/.exec(file)?.filter(Boolean) ?? [];
  const [, program] = /\/([\w-]+)(?:\.\w+)?(?: |$)/.exec(text) ?? [];
  const name = (own ?? program ?? 'job').replaceAll(/[^\w-]/g, '-').slice(0, 40);
  return /^[A-Za-z]/.test(name) ? name : 'job';
};
