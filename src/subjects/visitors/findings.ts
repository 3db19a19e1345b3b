/** Finds visitors who are not served, although the page that relais itself asks for may be fine. */

import type { ClusterConfig } from '../../config/cluster-config.ts';
import { errorLogOf } from '../../config/error-log.ts';
import type { FullQueue, Trouble } from '../../contracts/visitors.ts';
import { countText } from '../../diagnostic/count-text.ts';
import { type Diagnostic, fault, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { joinNames } from '../../plan/impact/impact.ts';
import { type Find, othersFirst } from '../../work/status/judged.ts';
import type { Observed } from '../../work/status/observed.ts';
import type { Visited } from './visitors-fact.ts';
import { queuesOf, visitorsUnit, webServersOf } from './web-servers.ts';

/** Errors on a node that the visitors have left say nothing about what they get now. */
export const visitorsNotServed: Find = ({ config, answers }, { services }) =>
  [...answers].flatMap(([host, answer]): readonly Diagnostic[] => {
    if (answer.kind !== 'reached' || answer.visited === undefined) return [];
    const { visited } = answer;
    const hasVisitors = services.some(({ carriers }) => carriers.includes(host));
    if (visited === 'stopped') return hasVisitors ? [notCounted(host)] : [];
    const crowded = crowdedSites({ config, answers }, [host]);
    const present = hasVisitors
      ? [
          ...visited.queues.map((queue) => fullQueue(config, host, queue, visited)),
          ...visited.troubles.filter(({ site }) => !crowded.includes(site)).map((each) => failing(config, host, each)),
        ]
      : visited.queues.flatMap((queue) => stillHeld(host, queue));
    if (visited.lacksConnections) return [...present, withoutConnections(host)];
    if (present.length > 0) return present;
    return hasVisitors || areManyRefused(visited.minute) ? lostIn(config, host, visited.minute) : [];
  });

type Minute = Visited['minute'];

const countLost = ({ errors, refused, abandoned }: Minute): number => errors + refused + abandoned;

const areManyRefused = ({ refused, requests }: Minute): boolean => refused >= Math.max(5, requests / 20);

const areMostLost = (minute: Minute): boolean => countLost(minute) >= Math.max(10, minute.requests / 2);

export const lostIn = (config: ClusterConfig, host: string, minute: Minute): readonly Diagnostic[] =>
  areManyRefused(minute) || areMostLost(minute) ? [lostLately(config, host, minute)] : [];

/** Trouble comes in waves, and `status` may look between two of them. These are the figures of its own line. */
const lostLately = (config: ClusterConfig, host: string, minute: Minute): Diagnostic =>
  warning('status/visitors-lost', {
    host,
    message: `${countText(countLost(minute))} of ${countText(minute.requests)} requests got no page on ${host} in the last minute.`,
    remedy: `If the cause is gone, this warning ends within a minute. If it returns, this names it: relais status --watch\nTo see the last errors, type on ${host}: tail ${logFolder(config)}/*error.log`,
  });

/** Sites with a full queue on these nodes. Its finding explains why their pages are late or refused. */
export const crowdedSites = (
  { config, answers }: Pick<Observed, 'config' | 'answers'>,
  nodes: readonly string[],
): readonly string[] => {
  const full = nodes.flatMap((node) => {
    const answer = answers.get(node);
    return answer?.kind === 'reached' && typeof answer.visited === 'object' ? answer.visited.queues : [];
  });
  return queuesOf(webServersOf(config))
    .filter(({ name }) => full.some((queue) => queue.name === name))
    .flatMap(({ sites }) => sites.map(({ serverName }) => serverName));
};

export const withoutConnections = (host: string): Diagnostic =>
  warning('status/connections-full', {
    host,
    message: `nginx on ${host} has turned visitors away in the last minute, because all its worker_connections or open files were in use.`,
    remedy:
      'On all nodes, write worker_rlimit_nofile 16384; at the top of /etc/nginx/nginx.conf, and raise worker_connections there to 8192. Then: systemctl reload nginx',
  });

const notCounted = (host: string): Diagnostic =>
  warning('status/visitors-not-counted', {
    host,
    message: `${host} does not count what its visitors get, and would not refuse anybody in a traffic spike.`,
    remedy: `To start the counter: relais apply. If this does not help, type on ${host}: journalctl -u ${visitorsUnit} -n 20`,
  });

/** A script that has run for so long waits for something, or is too slow for any number of workers. */
const blocksAfterS = 5;

/** A site's socket outlasts a restart of its PHP, and the requests in its queue would block the new workers. */
const restartPhp = (queue: string): string =>
  `systemctl restart ${/^php-[\w.-]+$/.test(queue) ? `site-${queue}.socket` : "'php*-fpm.service'"}`;

const heldText = ({ inScript, all, script, longestS }: NonNullable<FullQueue['workers']>): string =>
  `${inScript} of PHP's ${all} workers are held by ${scriptText(script)}, for up to ${longestS} s`;

/** The visitors have moved away. Its health check says whether the node could take them back. */
const stillHeld = (host: string, { name, workers }: FullQueue): readonly Diagnostic[] =>
  workers === null || workers.longestS < blocksAfterS
    ? []
    : [
        warning('status/queue-blocked', {
          host,
          message: `${host} does not have the service address now, but ${heldText(workers)}.`,
          remedy: `That script may block the other node, too: give it a time limit for what it waits for. To end these requests, type as root on ${host}: ${restartPhp(name)}`,
        }),
      ];

export const fullQueue = (
  config: ClusterConfig,
  host: string,
  queue: FullQueue,
  { recent }: Pick<Visited, 'recent'>,
): Diagnostic => {
  const { name, waiting, answersPerS, workers } = queue;
  const sites = queuesOf(webServersOf(config)).find((each) => each.name === name)?.sites ?? [];
  const about = { host, place: sites[0]?.place };
  const names = joinNames(sites.map(({ serverName }) => serverName)) || 'its sites';
  const program = name.startsWith('php') ? 'PHP' : `the program at port ${visible(name)}`;
  const refusedPerS = Math.round((recent?.refused ?? 0) / 5);
  const effect = queueText(waiting, recent?.refused ?? 0);
  if (workers !== null && workers.longestS >= blocksAfterS)
    return fault('status/queue-blocked', {
      ...about,
      message: `Visitors of ${names} get no pages on ${host}: ${heldText(workers)}. ${effect}.`,
      remedy: `That script waits for something, such as a mail server, another site or the database. If a lock is reported, end it first. To see the script's network connections, if it has any, type as root on ${host}: ss -tnp | grep php-fpm\nTo end these requests, type there: ${restartPhp(name)}`,
    });
  if (answersPerS === 0)
    return fault('status/queue-blocked', {
      ...about,
      message: `Visitors of ${names} get no pages on ${host}: ${program} has stopped answering. ${effect}.`,
      remedy: `${othersFirst}It may wait for something, such as a lock or another site. To see its last messages: relais logs`,
    });
  const script = workers === null || workers.script === '' ? '' : ` Most of its work is ${scriptText(workers.script)}.`;
  const refused = refusedPerS === 0 ? effect : `${countText(Math.ceil(refusedPerS))} more are refused`;
  return (refusedPerS > answersPerS ? fault : warning)('status/rush', {
    ...about,
    message: `More visitors come to ${names} than ${host} can serve: ${program} answers ${countText(Math.ceil(answersPerS))} requests a second, and ${refused}.${script}`,
    remedy: `Do not move the site: the visitors would move with it. To see who sends most, type as root on ${host}: tail -qn 5000 ${logFolder(config)}/*access.log | cut -d ' ' -f 1 | sort | uniq -c | sort -n | tail\nTo block a robot, see docs/rush.md. For real visitors, make that page quicker, or the machines larger.`,
  });
};

const queueText = (waiting: number, refused: number): string => {
  if (waiting === 0 && refused > 0) return 'New requests are refused';
  const others = refused === 0 ? '' : ', and the others are refused';
  return `${countText(waiting)} ${waiting === 1 ? 'request waits' : 'requests wait'}${others}`;
};

const scriptText = (path: string): string => visible(path.replace(/\/versions\/[0-9a-f]{64}\//, '/current/'));

const logFolder = (config: ClusterConfig): string => webServersOf(config)[0]?.log.replace(/\/[^/]+$/, '') ?? '/var/log';

const kinds = { files: 'requests for files', pages: 'requests for pages', forms: 'forms' } as const;

export const failing = (config: ClusterConfig, host: string, trouble: Trouble): Diagnostic => {
  const { site, kind, what, failed, requests, seconds, status, path } = trouble;
  const server = webServersOf(config).find(({ sites }) => sites.some(({ serverName }) => serverName === site));
  const ofFile = server?.sites.find(({ serverName }) => serverName === site);
  const serverKind = (server ?? webServersOf(config)[0])?.kind;
  const log = serverKind === undefined ? 'the log of the web server' : errorLogOf(serverKind, ofFile);
  const about = { host, place: ofFile?.place };
  const share = `${countText(failed)} of ${countText(requests)} ${kinds[kind]} in the last ${seconds} s`;
  const whose = `Visitors of ${visible(site) || 'a site'}`;
  if (what === 'waits' && trouble.isRare)
    return warning('status/visitors-wait', {
      ...about,
      message: `${whose} wait in vain on ${host}: the last ${failed} requests got no page, and the newest was abandoned${path === '' ? '' : ` (${visible(path)})`}.`,
      remedy: `${othersFirst}The application may hang. To see its last messages: relais logs\nIts next answer ends this warning.`,
    });
  if (what === 'waits')
    return (kind === 'forms' ? fault : warning)('status/visitors-wait', {
      ...about,
      message: `${whose} wait in vain on ${host}: ${share} were abandoned, or took more than 10 s${path === '' ? '' : `, most of them for ${visible(path)}`}.`,
      remedy: `${othersFirst}PHP waits for something, such as a lock or another site. To see its connections, type on ${host}: ss -tnp | grep php-fpm`,
    });
  const answer = `HTTP ${status}${path === '' ? '' : ` for ${visible(path)}`}`;
  if (trouble.isRare)
    return warning('status/visitors-get-errors', {
      ...about,
      message: `${whose} get errors on ${host}: the last ${failed} ${kinds[kind]} failed, the newest with ${answer}.`,
      remedy: `${othersFirst}To see the reason, type on ${host}: tail ${log}\nThe next ${kind === 'forms' ? 'form that the site accepts' : 'page that the site serves'} ends this warning.`,
    });
  return (2 * failed >= requests ? fault : warning)('status/visitors-get-errors', {
    ...about,
    message: `${whose} get errors on ${host}: ${share} failed, most often with ${answer}.`,
    remedy: `${othersFirst}To see the reason, type on ${host}: tail ${log}`,
  });
};
