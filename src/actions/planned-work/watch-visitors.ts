/** Requests the services' pages during planned work, and reports what visitors noticed. */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { isServedStatus, type PageQuery, pagesOf } from '../../config/pages.ts';
import type { PageAnswer } from '../../work/status/cluster-status.ts';
import { askAsHealthCheck } from '../../work/status/observe-status.ts';
import type { PageAsker } from '../page-asker.ts';
import type { WorkContext } from './work-step.ts';

/** Requests and interruptions of one site: the first of a service, its first with PHP, its first with `proxy:`, or one with a stack. */
export interface VisitorsSaw {
  readonly service: string;
  readonly site: string;
  readonly requests: number;
  readonly failed: number;
  /** How many of the requests were sent over a connection that was kept open. */
  readonly keptRequests: number;
  /** Longest time between two answers, without pauses of this machine itself. */
  readonly longestGapMs: number;
}

interface VisitorWatch {
  /** Waits for open requests. Returns only services whose page answered at the start. */
  readonly end: () => Promise<readonly VisitorsSaw[]>;
}

interface WatchOptions {
  /** Interval between requests. */
  readonly everyMs: number;
  readonly askPage: PageAsker;
  /** A page that comes within this time is late, not missing. Default: 10 s. */
  readonly answerMs?: number;
}

/** Requests each page once, and then watches those that answered. */
export const watchVisitors = async (
  { services, backends }: ClusterConfig,
  { everyMs, askPage, answerMs = 10_000 }: WatchOptions,
): Promise<VisitorWatch> => {
  const watch = (service: string, page: PageQuery, pace: Pace) => {
    const ask: Ask = ({ isHeld, ...connection }) =>
      askPage({ ...page, ...connection, answerMs, ...(isHeld && { connectMs: answerMs }) });
    return watchPage(service, page.site, ask, pace);
  };
  const firstSites = services.flatMap((service) => {
    const [page] = pagesOf(service);
    return page === undefined ? [] : [watch(service.name, page, { everyMs, visitors: 'many' })];
  });
  // Their visitors wait longer than those of the first site, until the containers have started.
  const sitesOfStacks = backends.flatMap(({ server: { compose } }) => {
    const { service = '', site } = compose?.front ?? {};
    const pages = services.filter(({ name }) => name === service).flatMap(pagesOf);
    const page = pages.find((each) => each.site === site);
    return page === undefined || page === pages[0] ? [] : [watch(service, page, paceOfStacks)];
  });
  // A static site at the same address does not wait with them, and PHP does not wait for an application.
  const sitesWithData = services.flatMap((service) => {
    const sites = service.server?.sites.filter(({ stack }) => !stack) ?? [];
    const firsts = [sites.find(({ php, program }) => php ?? program), sites.find(({ proxy }) => proxy)];
    return firsts.flatMap((site) => {
      const page = pagesOf(service).find((each, at) => at > 0 && each.site === site?.serverName);
      return page === undefined ? [] : [watch(service.name, page, { everyMs: 5 * everyMs, visitors: 'one' })];
    });
  });
  const watches = await Promise.all([...firstSites, ...sitesWithData, ...sitesOfStacks]);
  return { end: async () => (await Promise.all(watches.map((end) => end()))).flatMap((saw) => saw ?? []) };
};

/**
 * A web server asks for the password even if the application has failed. So the node that has answered requests the page, too. It asks the service
 * address, which may have left it by then. Requests share that one while it is under way.
 */
export const askBehindPassword = ({
  config,
  hosts,
  askPage,
}: Pick<WorkContext, 'config' | 'hosts' | 'askPage'>): PageAsker => {
  const sites = config.services.flatMap(({ server }) => server?.sites ?? []);
  const open = new Map<string, Promise<PageAnswer | undefined>>();
  return async (query) => {
    const answer = await askPage(query);
    if (answer.kind === 'failed' || answer.status !== 401) return answer;
    const host = hosts.get(answer.node ?? '');
    if (host === undefined || !sites.some((site) => site.serverName === query.site && site.basicAuth)) return answer;
    const key = `${host.name} ${query.site}`;
    const asking = open.get(key) ?? askAsHealthCheck(host, query).finally(() => open.delete(key));
    open.set(key, asking);
    const behind = await asking;
    return behind?.kind === 'answered' ? behind : answer;
  };
};

interface Pace {
  readonly everyMs: number;
  /** `one` waits for each answer, and keeps no connection. */
  readonly visitors: 'one' | 'many';
}

/** Requests that pile up would delay the real visitors of a program that has just started. */
const paceOfStacks: Pace = { everyMs: 1000, visitors: 'one' };

type Ask = (connection: Pick<PageQuery, 'connection'> & Partial<typeof held>) => Promise<PageAnswer>;

/** While the last files or rows go over, new connections are held back. They wait, and do not fail. */
const held = { isHeld: true } as const;

/**
 * The more requests wait, the longer the pause before the next one: some 20 of them pile up at most. An Apache whose
 * threads are all busy closes the open connections of real visitors.
 */
const pauseMsWith = (waiting: number): number => 50 * (waiting - 3);

const watchPage = async (
  service: string,
  site: string,
  ask: Ask,
  { everyMs, visitors }: Pace,
): Promise<() => Promise<VisitorsSaw | undefined>> => {
  const paceMs = await choosePace(ask, everyMs);
  if (paceMs === undefined) return async () => undefined;
  const open = new Set<Promise<void>>();
  const beganMs = performance.now();
  let [requests, failed, longestGapMs] = [0, 0, 0];
  let [lastMs, turnMs, askedMs, stalledMs] = [beganMs, beganMs, beganMs, 0];
  const heard = (answer: PageAnswer): void => {
    const nowMs = performance.now();
    // A failed request does not end the gap, but shows its current length.
    longestGapMs = Math.max(longestGapMs, nowMs - lastMs - stalledMs - (paceMs - everyMs));
    if (isPage(answer)) [lastMs, stalledMs] = [nowMs, 0];
    else failed += 1;
  };
  const timer = setInterval(() => {
    const nowMs = performance.now();
    stalledMs += Math.max(0, nowMs - turnMs - paceMs);
    turnMs = nowMs;
    if (visitors === 'one' ? open.size > 0 : nowMs - askedMs < pauseMsWith(open.size)) return;
    askedMs = nowMs;
    requests += 1;
    const asking = ask(held)
      .then(heard)
      .finally(() => open.delete(asking));
    open.add(asking);
  }, paceMs);
  const endKept =
    visitors === 'one'
      ? async () => ({ requests: 0, failed: 0 })
      : keepAsking(ask, Math.min(10 * paceMs, longestPauseMs));
  return async () => {
    clearInterval(timer);
    const [kept] = await Promise.all([endKept(), ...open]);
    return {
      ...{ service, site, requests: requests + kept.requests, failed: failed + kept.failed },
      ...{ keptRequests: kept.requests, longestGapMs: Math.round(longestGapMs) },
    };
  };
};

/** A move closes a connection that is not used for 3 s, which may happen while a request waits: src/node/relais/system/held_visitors.py. */
const longestPauseMs = 1000;

/** Browsers and programs send their next request over the same connection, which a move could cut. Returns what ends it. */
const keepAsking = (ask: Ask, pauseMs: number): (() => Promise<Pick<VisitorsSaw, 'requests' | 'failed'>>) => {
  let [requests, failed] = [0, 0];
  let asking: Promise<void> | undefined;
  const askOnce = async (): Promise<void> => {
    requests += 1;
    if (!isPage(await ask({ ...held, connection: 'kept' }))) failed += 1;
    asking = undefined;
  };
  const timer = setInterval(() => {
    asking ??= askOnce();
  }, pauseMs);
  return async () => {
    clearInterval(timer);
    await asking;
    return { requests, failed };
  };
};

/**
 * A program such as WordPress needs some 0.3 s for a page, and Debian's PHP-FPM makes five at a time: more requests than it can answer would be
 * an outage of our own making. So they take half of one worker's time at most. Undefined where there is no page.
 */
const choosePace = async (ask: Ask, everyMs: number): Promise<number | undefined> => {
  const times: number[] = [];
  // The first may have to fill caches. The second opens the connection that is kept.
  for (const connection of [{}, { connection: 'kept' }] as const) {
    const beganMs = performance.now();
    if (!isPage(await ask(connection))) return undefined;
    times.push(performance.now() - beganMs);
  }
  return Math.max(everyMs, 2 * Math.min(...times));
};

const isPage = (answer: PageAnswer): boolean => answer.kind === 'answered' && isServedStatus(answer.status);
