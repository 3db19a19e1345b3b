/** Reads the state of a cluster: all nodes in parallel, one round trip each, and the pages at the same time. */

import { asLogin, command, withTimeout } from '../../command/command.ts';
import type { ClusterConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { addressesOf } from '../../config/cluster-config.ts';
import { serviceWithDoor, visitedAt } from '../../config/door.ts';
import { type PageQuery, pagesOf } from '../../config/pages.ts';
import { servedByHeader, servedSiteHeader } from '../../config/site-names.ts';
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import { sameNetwork } from '../../net/ip.ts';
import { type AskLimits, askNode } from './ask-node.ts';
import type { ClusterStatus, DoorStatus, PageAnswer, PageStatus } from './cluster-status.ts';
import { judgeStatus } from './judge-status.ts';
import type { NodeAnswers, Observed } from './observed.ts';

interface ObserveOptions {
  /** Requests a page from this machine; without it, no page is requested. */
  readonly askPage?: AskPage;
  /** Makes a diagnostic for a host that could not be reached. */
  readonly explain?: (error: HostError) => Diagnostic;
  /** Default: 5 s, and 15 s for a node that has let relais log in. */
  readonly limits?: AskLimits;
  readonly signal?: AbortSignal;
  /** Answers that are already known, by node name. */
  readonly asked?: ReadonlyMap<string, NodeAnswers>;
  readonly askArbiterClock?: (nodesAnswered: Promise<unknown>) => Promise<Observed['arbiterClock']>;
  /** Ids of primitives that Pacemaker intentionally does not run. */
  readonly resting?: ReadonlySet<string>;
}

/** A node that has let relais log in is alive. To ask it again would only add to its work. */
export const limitsFor = (loginMs: number): AskLimits => ({ loginMs, answerMs: 3 * loginMs });

/** @param hosts by node name; nodes without a host count as not asked */
export const observeStatus = async (
  config: ClusterConfig,
  hosts: ReadonlyMap<string, Host>,
  { askPage, explain, limits = limitsFor(5000), signal, asked, resting, askArbiterClock }: ObserveOptions = {},
): Promise<ClusterStatus> => {
  const asking = config.nodes.map(async ({ name }): Promise<[string, NodeAnswers]> => {
    const [host, answers] = [hosts.get(name), asked?.get(name)];
    if (answers !== undefined) return [name, answers];
    if (host === undefined) return [name, { kind: 'not-reached', reason: 'not-asked', detail: 'It was not opened.' }];
    return [name, await askNode(host, limits, { config, explain, signal })];
  });
  const gathered = Promise.all(asking).then((answers) => new Map(answers));
  const arbiterClock = askArbiterClock?.(gathered);
  const doors = askPage === undefined ? [] : askAtDoors(config, askPage);
  const pages = await Promise.all(
    config.services.map(async (service): Promise<[string, readonly PageStatus[]]> => {
      if (askPage === undefined) return [service.name, []];
      const asked = { config, service, askPage, hosts, answers: gathered };
      const answers = pagesOf(service).map(async (query): Promise<PageStatus> => {
        const patient = { ...query, answerMs: latePageMs };
        const address = service.address.door === undefined ? query.ip : visitedAt(service.address);
        return {
          address,
          site: query.site,
          answer: await lookBehindPassword(await askAsVisitor(patient, asked), patient, asked),
        };
      });
      return [service.name, await Promise.all(answers)];
    }),
  );
  return judgeStatus({
    config,
    answers: await gathered,
    pages: new Map(pages),
    doors: await Promise.all(doors),
    arbiterClock: await arbiterClock,
    resting,
  });
};

const askAtDoors = (config: ClusterConfig, askPage: AskPage): readonly Promise<DoorStatus>[] => {
  const service = serviceWithDoor(config);
  const [page] = service === undefined ? [] : pagesOf(service);
  if (service === undefined || page === undefined) return [];
  return service.door.nodes.flatMap(({ node, addresses }) =>
    addresses.map(async (address) => {
      return { node, address, answer: await askPage({ ...page, doors: [address], answerMs: latePageMs }) };
    }),
  );
};

/** A visitor waits for a late page, so it is late and not missing. */
const latePageMs = 10_000;

export type AskPage = (query: PageQuery) => Promise<PageAnswer>;

interface Asked {
  readonly config: ClusterConfig;
  readonly service: ServiceConfig;
  readonly askPage: AskPage;
  readonly hosts: ReadonlyMap<string, Host>;
  /** Answers by node name. Needed only when a node has to request the page. */
  readonly answers: Promise<ReadonlyMap<string, NodeAnswers>>;
}

/**
 * Requests a page as a visitor would, from this machine. When this machine can't reach the network of the service's address, a node requests
 * the page, and the answer names it. That is less reliable, because a node has its own neighbour table and interfaces.
 */
export const askAsVisitor = async (query: PageQuery, asked: Asked): Promise<PageAnswer> => {
  const answer = await asked.askPage(query);
  if (answer.kind === 'answered' || answer.heard !== undefined) return answer;
  // Each node accepts an address that a provider moves, so it would ask itself.
  if (asked.service.address.provider !== undefined) return answer;
  if (await reachesNetwork(query, asked)) return answer;
  const other = chooseAsker(query.ip, await asked.answers, asked.hosts);
  return (other && (await askPageFromNode(other, query))) ?? answer;
};

/** The web server asks for the password even if the application has failed. So the node that has answered requests the page as a health check. */
const lookBehindPassword = async (
  answer: PageAnswer,
  query: PageQuery,
  { service, hosts }: Asked,
): Promise<PageAnswer> => {
  if (answer.kind === 'failed' || answer.status !== 401) return answer;
  const host = hosts.get(answer.node ?? '');
  const site = service.server?.sites.find(({ serverName }) => serverName === query.site);
  if (host === undefined || site?.basicAuth === undefined) return answer;
  return (await askAsHealthCheck(host, { ...query, ip: '127.0.0.1' })) ?? answer;
};

/** Such a request has a login of its own: see basic-auth.ts. @returns undefined when that node could not request the page */
export const askAsHealthCheck = (host: Host, query: PageQuery): Promise<PageAnswer | undefined> =>
  askPageFromNode(host, query, 'health check');

/** Servers also listen on the nodes' own addresses: any answer there, even a refusal, proves that this machine reaches the network. */
const reachesNetwork = async (query: PageQuery, { config, service, askPage }: Asked): Promise<boolean> => {
  const { ip, prefix } = addressesOf(service).find((address) => address.ip === query.ip) ?? service.address;
  const neighbours = new Set(config.nodes.flatMap(({ address, links }) => [address, ...links]));
  const asking = [...neighbours]
    .filter((address) => sameNetwork(address, ip, prefix))
    .map(async (address) => {
      const answer = await askPage({ ...query, ip: address });
      if (answer.kind === 'failed' && answer.heard === undefined) throw new Error(`${address} is silent.`);
    });
  // One answer is enough, so dead machines cause no delay.
  return await Promise.any(asking).then(
    () => true,
    () => false,
  );
};

/** Chooses a node without the address, which has to reach it over the network like a visitor. */
const chooseAsker = (
  ip: string,
  answers: ReadonlyMap<string, NodeAnswers>,
  hosts: ReadonlyMap<string, Host>,
): Host | undefined => {
  const reached = [...answers].filter(([, answer]) => answer.kind === 'reached' && answer.interfaces !== undefined);
  const carries = ([, answer]: [string, NodeAnswers]): boolean =>
    answer.kind === 'reached' && answer.interfaces?.addresses.includes(ip) === true;
  const chosen = reached.some(carries) ? reached.find((one) => !carries(one)) : undefined;
  return chosen === undefined ? undefined : hosts.get(chosen[0]);
};

/** @returns undefined when that node could not request the page */
const healthOptions = [
  ...['--user-agent', 'relais', '--noproxy', '*'],
  ...['--netrc-optional', '--netrc-file', '/etc/relais/health.netrc'],
];

const askPageFromNode = async (
  host: Host,
  query: PageQuery,
  as: 'visitor' | 'health check' = 'visitor',
): Promise<PageAnswer | undefined> => {
  const { ip, port, site, path, scheme = 'http', answerMs = 2000 } = query;
  const authority = ip.includes(':') ? `[${ip}]` : ip;
  const curl = command(
    'curl',
    '--silent',
    '--show-error',
    '--connect-timeout',
    '2',
    '--max-time',
    String(answerMs / 1000),
    '--insecure',
    ...(as === 'visitor' ? [] : healthOptions),
    '--connect-to',
    `::${authority}:${port}`,
    '--output',
    '/dev/null',
    '--write-out',
    `%{http_code} %{size_download} %{time_total} %header{${servedByHeader.toLowerCase()}} %header{${servedSiteHeader.toLowerCase()}}`,
    '--',
    `${scheme}://${site}${path}`,
  );
  try {
    const answer = await host.run(withTimeout(as === 'visitor' ? asLogin(curl) : curl, answerMs + 2000));
    const [, status, bytes, seconds, node, servedSite] =
      /^(\d{3}) (\d+) ([\d.]+) ([\w.-]*) ([\w.-]*)$/.exec(answer.stdout) ?? [];
    if (answer.exitCode === 127 || status === undefined) return undefined;
    if (answer.exitCode !== 0) {
      return { kind: 'failed', reason: visible(answer.stderr).trim().slice(0, 200), askedFrom: host.name };
    }
    return {
      kind: 'answered',
      status: Number(status),
      ...(node === undefined || node === '' ? {} : { node }),
      ...(servedSite === undefined || servedSite === '' ? {} : { servedSite }),
      bytes: Number(bytes),
      elapsedMs: Number(seconds) * 1000,
      askedFrom: host.name,
    };
  } catch (error) {
    if (error instanceof HostError) return undefined;
    throw error;
  }
};
