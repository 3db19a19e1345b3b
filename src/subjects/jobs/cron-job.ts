/** A cron job or a timer of a machine, and the job in relais.yaml that does the same. */

import { posix } from 'node:path';
import { type Command, command } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { quote } from '../../command/quote.ts';
import type { JobConfig } from '../../config/job-config.ts';
import { calendarOfAt } from '../../config/job-times.ts';
import { ownName } from '../own-names.ts';
import { runAsShape } from './command-line.ts';
import { jobsSchema } from './jobs-schema.ts';

export const cronJobsProgram = programText(import.meta.url, './cron-jobs.pl');

export const askCronJobs: Command = { ...command('perl', '-e', cronJobsProgram, ownName.source), name: 'cron-jobs' };

export const readCronJobs = (stdout: string): readonly CronJob[] =>
  [...new Set(stdout.split('\n').filter((line) => line.includes('\t')))].map((line) => {
    const [file = '', when = '', user = '', text = '', home = '', guarded = '', ...variables] = line.split('\t');
    return { file, when, user, text, home, isGuarded: guarded !== '', variables };
  });

export interface CronJob {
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
export const guard = /^\/usr\/local\/bin\/only-beside \S+ \|\| exit 0; /;

/** Its command as a job. cron(8) reads `\%` as a percent sign. */
const commandOf = ({ file, text }: CronJob): string => {
  if (isScript(file)) return `${scripts}/${posix.basename(file)}`;
  return file.endsWith('.timer') ? text : text.replace(guard, '').replaceAll(String.raw`\%`, '%');
};

/** The same with the variables and the shell of its crontab. Those about mail are only for cron itself. */
export const runOf = (job: CronJob): string => {
  const pairs = job.variables
    .filter((each) => !/^(MAIL(TO|FROM)=|CONTENT_|SHELL=\/bin\/sh$)/.test(each))
    .map((each) => [each.slice(0, each.indexOf('=')), each.slice(each.indexOf('=') + 1)] as const);
  const shell = pairs.find(([name]) => name === 'SHELL')?.[1];
  const run = shell === undefined ? commandOf(job) : `${quote(shell)} -c ${quote(commandOf(job))}`;
  return pairs.length === 0
    ? run
    : `export ${pairs.map(([name, value]) => `${name}=${quote(value)}`).join(' ')}; ${run}`;
};

/** A file that cron runs as a whole. As a job it needs another folder. */
export const isScript = (file: string): boolean => /^\/etc\/cron\.(hourly|daily|weekly|monthly)\//.test(file);

export const scripts = '/usr/local/sbin';

/** The same command at another time is another job. A time that relais can't read was written by the admin. */
export const isMadeOf = ({ run, calendar }: JobConfig, job: CronJob): boolean =>
  [runOf(job), commandOf(job)].includes(run) && calendar === (calendarOfAt(job.when) ?? calendar);

/** Whether it is a line of a crontab that `relais twin` has edited. Other lines are the admin's alone. */
export const hasCondition = ({ text }: CronJob): boolean => guard.test(text);

export const isReplacedBy = (config: JobConfig, job: CronJob): boolean =>
  hasCondition(job) &&
  (config.user === job.user || (job.user === 'www-data' && config.user.startsWith('site_'))) &&
  calendarOfAt(job.when) !== undefined &&
  isMadeOf(config, job);

export const folderOf = ({ home }: CronJob): string => runAsShape.folder.safeParse(home).data ?? '/tmp';

/** cron ends a command there, and gives it the rest as its input. */
export const hasPercent = ({ text }: CronJob): boolean => /(?<!\\)%/.test(text);

/** The fields of a job in relais.yaml. */
export interface JobFields {
  readonly at: string;
  readonly run: string;
  readonly user: string;
  readonly folder: string;
}

/** It may keep a program running. As a job, its run would never end. */
const detaches = ({ text }: CronJob): boolean => /(?<![&>])&(\s|$)|\b(nohup|setsid|screen|tmux)\s/.test(text);

/** Undefined unless it is a line of a crontab, and a job would do all that it does. A job does not mail its output. */
export const exactJob = (job: CronJob): JobFields | undefined => {
  const { file, when, user, variables } = job;
  const isMailed = variables.some((each) => /^MAILTO=./.test(each));
  if (file.endsWith('.timer') || isScript(file) || isMailed || hasPercent(job) || detaches(job)) return undefined;
  if ([job.text, ...variables].some((text) => text.includes('\0'))) return undefined;
  const fields = { at: when, run: runOf(job), user, folder: folderOf(job) };
  return jobsSchema.safeParse({ job: fields }).success ? fields : undefined;
};

/** Returns a name that is not among `taken`. */
export const jobNameFor = ({ file, text }: CronJob, taken: ReadonlySet<string>): string => {
  const name = nameOf(file, text.replace(guard, ''));
  let free = name;
  for (let number = 2; taken.has(free); number++) free = `${name.slice(0, 36)}-${number}`;
  return free;
};

/** Names the job by its own file, or by its program. */
const nameOf = (file: string, text: string): string => {
  const [, own] = /(?:cron\.d\/([^/]+)|system\/([^/]+)\.timer)$/.exec(file)?.filter(Boolean) ?? [];
  const [, program] = /\/([\w-]+)(?:\.\w+)?(?: |$)/.exec(text) ?? [];
  const name = (own ?? program ?? 'job').replaceAll(/[^\w-]/g, '-').slice(0, 40);
  return /^[A-Za-z]/.test(name) ? name : 'job';
};
