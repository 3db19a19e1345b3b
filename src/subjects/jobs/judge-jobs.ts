/** From what the nodes answered to what `relais status` shows of jobs, and what is wrong with them. */

import type { JobConfig } from '../../config/job-config.ts';
import { type Diagnostic, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { Find } from '../../work/status/judged.ts';
import type { Observed } from '../../work/status/observed.ts';
import { ageText } from '../database/backups/backups-status.ts';
import type { JobStatus } from './job-status.ts';
import { jobUnit } from './job-units.ts';
import { jobsAgentFile } from './jobs-agent.ts';
import type { JobState } from './jobs-fact.ts';

/** Undefined if the file has no jobs, or no node knows them yet. */
export const jobStatusOf = (observed: Observed): readonly JobStatus[] | undefined => {
  const jobs = jobsOf(observed).map(({ service, job, seen }) => statusOf(service, job, seen));
  return jobs.length === 0 ? undefined : jobs;
};

interface Known {
  readonly service: string;
  readonly job: JobConfig;
  /** From the newest record. */
  readonly seen: JobState;
}

const jobsOf = ({ config, answers }: Observed): readonly Known[] => {
  const all = [...answers.values()].flatMap((answer) => (answer.kind === 'reached' ? (answer.jobs ?? []) : []));
  return config.services.flatMap(({ name: service, jobs = [] }) =>
    jobs.flatMap((job) => {
      const [seen] = all
        .filter((each) => each.service === service && each.name === job.name)
        .toSorted((a, b) => b.turn - a.turn || b.seq - a.seq || b.due - a.due);
      return seen === undefined ? [] : [{ service, job, seen }];
    }),
  );
};

const statusOf = (service: string, { name, when }: JobConfig, seen: JobState): JobStatus => {
  const state = stateOf(seen.state);
  return {
    ...{ service, name, when, state },
    ...(state === 'failed' && { reason: reasonOf(seen.state) }),
    ...(state !== 'never' && { node: seen.node, begunAt: timeOf(seen.begun) }),
    ...(seen.ended > 0 && { endedAt: timeOf(seen.ended) }),
    ...(seen.due > 0 && { dueAt: timeOf(seen.due) }),
    log: `journalctl -u ${jobUnit(service, name)}`,
  };
};

const timeOf = (seconds: number): string => new Date(seconds * 1000).toISOString();

const stateOf = (state: string): JobStatus['state'] => {
  if (state === 'cut') return 'cut-off';
  return state === 'never' || state === 'running' || state === 'ok' ? state : 'failed';
};

/** systemd.exec(5), "Process Exit Codes", has the codes of systemd. */
export const reasonOf = (state: string): string => {
  if (state === '217') return 'its user does not exist';
  return /^\d+$/.test(state) ? `exit status ${state}` : `ended by ${state}`;
};

/** A job that a node should have begun so long ago is late: the agent's monitor has tried it several times. */
const lateSeconds = 90;

/** A run may take longer than the time between two runs. If the next one has waited so long, the run probably hangs. */
const hangsSeconds = 3600;

const stillRunning = (service: string, { name, place }: JobConfig, { node, begun }: JobState): Diagnostic =>
  warning('status/job-late', {
    ...{ host: node, place },
    message: `The job ${name} of ${service} has been running on ${visible(node)} for ${ageText(Date.now() / 1000 - begun)}, and its next run waits for that.`,
    remedy: `To see how far it came: relais logs ${service}:${name}\nIf it hangs, type on ${visible(node)}: systemctl stop ${jobUnit(service, name)}`,
  });

export const jobFindings: Find = (observed, judged) => [...unanswered(observed), ...ofEachJob(observed, judged)];

/** One answer is enough, because all nodes have the record. */
const unanswered = ({ config, answers }: Observed): readonly Diagnostic[] => {
  const asked = [...answers].flatMap(([host, answer]) =>
    answer.kind === 'reached' && answer.jobs !== undefined ? [{ host, jobs: answer.jobs }] : [],
  );
  const place = config.services.flatMap(({ jobs = [] }) => jobs)[0]?.place;
  if (place === undefined || asked[0] === undefined || asked.some(({ jobs }) => jobs.length > 0)) return [];
  const { host } = asked[0];
  return [
    warning('status/jobs-unknown', {
      ...{ host, place },
      message: 'No node reports whether the jobs have run.',
      remedy: `A busy machine may need a second try. Otherwise, to see the reason, type on ${host}: ${jobsAgentFile} show`,
    }),
  ];
};

const ofEachJob: Find = (observed, { services }) =>
  jobsOf(observed).flatMap(({ service, job, seen }) => {
    const { name, place } = job;
    const holder = services.find((each) => each.name === service)?.carriers[0];
    const again = `type on ${holder ?? 'the node with the address'}: systemctl start ${jobUnit(service, name)}`;
    const log = `run: relais logs ${service}:${name}`;
    // While it runs again, nothing is better yet.
    const last = stateOf(seen.state === 'running' ? seen.before : seen.state);
    const late = Date.now() / 1000 - seen.due;
    if (last === 'failed') {
      const state = seen.state === 'running' ? seen.before : seen.state;
      return [
        warning('status/job-failed', {
          ...{ host: seen.node, place },
          message: `The job ${name} of ${service} failed on ${visible(seen.node)}: ${visible(reasonOf(state))}.`,
          remedy: `To see why, ${log}\nTo run it again, ${again}`,
        }),
      ];
    }
    if (last === 'cut-off' && !job.repeat) {
      return [
        warning('status/job-cut-off', {
          ...{ host: seen.node, place },
          message: `The job ${name} of ${service} was cut off on ${visible(seen.node)} ${ageText(Date.now() / 1000 - seen.begun)} ago, and its result is unknown.`,
          remedy: `To see how far it came, ${log}\nTo run it again, ${again}\nIf it does no harm when it does its work twice, write repeat: yes in the file. Then it is run again at once.`,
        }),
      ];
    }
    if (seen.due === 0 || holder === undefined) return [];
    if (seen.state === 'running') return late < hangsSeconds ? [] : [stillRunning(service, job, seen)];
    if (late < lateSeconds) return [];
    return [
      warning('status/job-late', {
        ...{ host: holder, place },
        message: `The job ${name} of ${service} should have run ${ageText(late)} ago.`,
        remedy: `To see why, type on ${holder}: journalctl -u ${jobUnit(service, name)} -n 50\nTo run it now, ${again}`,
      }),
    ];
  });
