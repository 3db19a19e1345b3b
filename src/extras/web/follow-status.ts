/** Yields the status of the cluster again whenever something happens on a node, for `relais web`. */
import { setTimeout as pass } from 'node:timers/promises';
import type { ActionEnvironment } from '../../actions/action-context.ts';
import { hostFault, hostsOnDemand } from '../../actions/open-hosts.ts';
import { type PageAsker, pageAsker } from '../../actions/page-asker.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import { askNode } from '../../work/status/ask-node.ts';
import type { ClusterStatus } from '../../work/status/cluster-status.ts';
import { awaitNews } from '../../work/status/news.ts';
import { observeStatus } from '../../work/status/observe-status.ts';
import type { NodeAnswers } from '../../work/status/observed.ts';

/** Interval without news: certificates and pages can change without an event in the cluster. */
const calmMs = 30_000;

/** Shortest interval: a moving address causes many events. */
const restMs = 300;

/** After this many updates in a row that found no change, events no longer cause an update before the calm interval is over. */
const mostInVain = 10;

/** A slower query is abandoned for a new one when something happens during that time. */
const patienceMs = 400;

/** Abandoned queries in a row: when something happens all the time, an old answer is better than none. */
const mostGivenUp = 3;

/** Runs until the caller stops iterating or the action is aborted. */
export async function* followStatus(
  config: ClusterConfig,
  context: ActionEnvironment,
): AsyncGenerator<ClusterStatus, void, void> {
  const { signal } = context;
  await using open = hostsOnDemand(config, context);
  const bell = makeBell();
  signal.addEventListener('abort', bell.ring, { once: true });
  const nodes = new Map([...open.hosts].map(([name, host]) => [name, askedNode(host, config, context, bell.ring)]));
  const listening = [...open.hosts.values()].map((host) => listen(host, config, bell.ring, signal));
  const askPage = context.askPage ?? impatientAsker(bell.ring);
  let shown: ClusterStatus | undefined;
  let inVain = 0;
  for (let givenUp = 0; !signal.aborted;) {
    const rung = bell.rung();
    const look = askAll(nodes).then((asked) => observeStatus(config, open.hosts, { asked, askPage, signal }));
    const overtaken = pass(patienceMs).then(async () => {
      await (givenUp < mostGivenUp ? rung : look);
      return undefined;
    });
    const status = await Promise.race([look, overtaken]).catch((error: unknown) => {
      if (signal.aborted) return undefined;
      throw error;
    });
    if (signal.aborted) break;
    if (status === undefined) {
      look.catch(() => {});
      givenUp += 1;
      continue;
    }
    givenUp = 0;
    // The nodes answer at different moments, so a moving address can appear on two. Report it only when it stays so.
    const isMoving = holdsTwice(status) && !(shown !== undefined && holdsTwice(shown));
    // As `relais status` does, confirm RED by a second look.
    const isDoubtful = status.verdict === 'red' && shown?.verdict !== 'red' && status.viewOf !== undefined;
    const isSame = shown !== undefined && withoutTimes(shown) === withoutTimes(status);
    shown = status;
    if (isMoving || isDoubtful) continue;
    yield status;
    const calm = pass(calmMs, 'calm', { signal }).catch(() => {});
    await pass(restMs, undefined, { signal }).catch(() => {});
    const isCalm = (await Promise.race([rung, calm])) === 'calm';
    inVain = isSame && !isCalm ? inVain + 1 : 0;
    if (inVain > mostInVain) await calm;
  }
  await Promise.all(listening);
}

const holdsTwice = ({ services }: ClusterStatus): boolean => services.some(({ carriers }) => carriers.length > 1);

const withoutTimes = (status: ClusterStatus): string =>
  JSON.stringify(status, (key, value: unknown) => (key === 'elapsedMs' || key === 'sinceSeconds' ? undefined : value));

const usualLimitMs = 1500;

/** A page that takes longer holds up the news of everything else. */
const latePageMs = 5000;

/** Shortens the time limit for pages that answered quickly before, to report a lost address soon. Then asks again with the usual limit. */
const impatientAsker = (ring: () => void): PageAsker => {
  const tookMs = new Map<string, number>();
  return async (query) => {
    const key = JSON.stringify(query);
    const before = tookMs.get(key);
    tookMs.delete(key);
    const limitMs = before === undefined ? usualLimitMs : patienceMs + 4 * before;
    const answerMs = Math.min(query.answerMs ?? usualLimitMs, before === undefined ? latePageMs : limitMs);
    const answer = await pageAsker(Math.min(usualLimitMs, limitMs))({ ...query, answerMs });
    if (answer.kind === 'answered') tookMs.set(key, answer.elapsedMs);
    else if (before !== undefined) ring();
    return answer;
  };
};

/** Signals news. Take `rung` before a query, so that no event is missed. */
const makeBell = () => {
  let next = Promise.withResolvers<void>();
  return {
    rung: (): Promise<void> => next.promise,
    ring: (): void => {
      next.resolve();
      next = Promise.withResolvers();
    },
  };
};

const listen = async (host: Host, config: ClusterConfig, ring: () => void, signal: AbortSignal): Promise<void> => {
  while (!signal.aborted) {
    let isHeard = false;
    const onLine = (): void => {
      isHeard = true;
      ring();
    };
    await host.run(awaitNews(config), { signal, onLine }).catch((error: unknown) => {
      if (!(error instanceof HostError)) throw error;
    });
    if (isHeard) ring();
    await pass(1000, undefined, { signal }).catch(() => {});
  }
};

interface AskedNode {
  /** The answer to the current query, or to a new one. */
  readonly ask: () => Promise<NodeAnswers>;
  /** The node has not answered for so long that it is not only slow. */
  readonly isSilent: () => boolean;
  /** The answer to use until the node answers. */
  readonly goOnWithout: () => NodeAnswers;
}

/** Asks one question at a time: a dead machine delays each one for seconds. */
const askedNode = (host: Host, config: ClusterConfig, { signal }: ActionEnvironment, ring: () => void): AskedNode => {
  let last: NodeAnswers | undefined;
  let wholeMs = Number.NEGATIVE_INFINITY;
  let pending: { readonly answer: Promise<NodeAnswers>; readonly sinceMs: number } | undefined;
  // A status was made without the pending answer, or a later one has used it.
  let isOutdated = false;
  const begin = async (sinceMs: number): Promise<NodeAnswers> => {
    const lately = sinceMs - wholeMs < calmMs ? last : undefined;
    last = await askNode(
      host,
      { loginMs: 10_000, answerMs: 15_000 },
      { config, explain: (error) => hostFault(error, config.nodes), signal, lately },
    );
    if (lately?.kind !== 'reached') wholeMs = sinceMs;
    pending = undefined;
    if (last.kind === 'reached' && isOutdated) ring();
    isOutdated = false;
    return last;
  };
  return {
    ask: () => {
      const sinceMs = performance.now();
      if (pending === undefined) pending = { answer: begin(sinceMs), sinceMs };
      else isOutdated = true;
      return pending.answer;
    },
    isSilent: () =>
      last?.kind === 'not-reached' || (pending !== undefined && performance.now() - pending.sinceMs >= patienceMs),
    goOnWithout: () => {
      isOutdated = true;
      return last?.kind === 'not-reached' ? last : { kind: 'not-reached', reason: 'no-answer', detail: '' };
    },
  };
};

/** Waits for all nodes, except those that the others have lost. */
const askAll = async (nodes: ReadonlyMap<string, AskedNode>): Promise<ReadonlyMap<string, NodeAnswers>> => {
  const answers = new Map<string, NodeAnswers>();
  const isLost = (name: string): boolean => [...answers.values()].some((answer) => hasLost(answer, name));
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const check = (): void => {
    const missing = [...nodes].filter(([name]) => !answers.has(name));
    if (missing.every(([name, node]) => isLost(name) && node.isSilent())) resolve();
  };
  for (const [name, node] of nodes)
    node.ask().then((answer) => {
      answers.set(name, answer);
      check();
    }, reject);
  void pass(patienceMs).then(check);
  await promise;
  return new Map([...nodes].map(([name, node]) => [name, answers.get(name) ?? node.goOnWithout()]));
};

/** A Pacemaker that has just started knows no other node yet, so Corosync must miss it, too. */
const hasLost = (answer: NodeAnswers, name: string): boolean => {
  if (answer.kind !== 'reached') return false;
  const id = answer.members.find((member) => member.name === name)?.nodeid;
  const isLinked = answer.links.some(({ nodeId, state }) => nodeId === id && state === 'connected');
  return !isLinked && answer.view?.nodes.some((node) => node.name === name && !node.flags.has('online')) === true;
};
