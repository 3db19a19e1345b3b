/** Probes for work that reports to the listener: jobs, workers and notices. */
import { judgeJob, judgeWorker, type Report } from './judge-work.ts';
import { reportLine } from './listener.ts';
import { holdersOf } from './served.ts';
import type { WatchedSite, WorkProbe } from './work-probe.ts';

const reportsOf = ({ reports }: WatchedSite, kind: Report['kind']): readonly Report[] =>
  reports.filter((report) => report.kind === kind);

/** Jobs at these seconds of each minute. */
const jobsAt = (name: string, seconds: readonly number[], by: 'relais' | 'cron', label = ''): WorkProbe => ({
  name,
  watch: (site) => {
    const fromMs = Date.now();
    return async () =>
      seconds.flatMap((second) => {
        const runs = reportsOf(site, 'job').filter(({ text }) => text === `${label}${second}`);
        return judgeJob(second, runs, { outages: site.outages, fromMs, nowMs: Date.now() }, by);
      });
  },
});

/** Spread over the minute, so that each event meets one. */
const jobSeconds = [0, 20, 40];

export const jobs = jobsAt('jobs', jobSeconds, 'relais');

/** The lines under `jobs:` of a service. */
export const reportingJobs = (gateway: string, site: string): string =>
  jobSeconds
    .map((second) => {
      const job = { at: `*:*:${second}`, site, run: reportLine(gateway, 'job', `${second}`) };
      return `      at${second}: ${JSON.stringify(job)}`;
    })
    .join('\n');

export const cronJob = jobsAt('cron job', [0], 'cron');

export const mailingCronJob = jobsAt('cron job that mails', [0], 'cron', 'mailing');

/** For /etc/cron.d. `relais twin` makes a job of the first line. The second one stays, because it mails its output. */
export const reportingCrontab = (gateway: string): string => `* * * * * root ${reportLine(gateway, 'job', '0')}
MAILTO=root
* * * * * root ${reportLine(gateway, 'job', 'mailing0')}`;

/** A program for sh that reports its version every second. */
export const reportingWorker = (gateway: string, version: string): string =>
  `while sleep 1; do ${reportLine(gateway, 'worker', version)}; done\n`;

export const worker: WorkProbe = {
  name: 'worker',
  watch: (site) => async () => {
    const reports = reportsOf(site, 'worker');
    const last = reports.at(-1);
    if (last === undefined || Date.now() - last.atMs > 3000) return ['the worker does not run'];
    const holders = await holdersOf(site, site.addresses[0] ?? '');
    return [
      ...judgeWorker(reports),
      ...(holders.includes(last.node) ? [] : [`the worker runs on ${last.node}, which does not have the address`]),
      ...(last.text === site.version ? [] : [`the worker has version ${last.text}, not ${site.version}`]),
    ];
  },
};

export const notices: WorkProbe = {
  name: 'notices',
  watch: (site) => async () =>
    site.outages.flatMap(({ node, fromMs, untilMs }) => {
      const isTold = ({ text, atMs }: Report): boolean =>
        atMs >= fromMs && atMs <= untilMs && text.includes(`${node} is lost`);
      return node === 'all' || reportsOf(site, 'notice').some(isTold) ? [] : [`no notice said that ${node} is lost`];
    }),
};
