/** One fault on one setup: what visitors notice of it, and of its undoing. */
import { loadavg } from 'node:os';
import { servedByHeader } from '../../src/config/site-names.ts';
import { analyse } from '../../src/extras/drills/analyse.ts';
import { isSuccess, type Probe, startProbe } from '../../src/extras/drills/probe/start-probe.ts';
import type { Lab } from '../../src/extras/lab/lab.ts';
import type { Host } from '../../src/hosts/host.ts';
import type { Fault } from './faults.ts';
import { nodesOf, onHost, type Setup, type Site } from './setups.ts';

/** A page that has not come back by then is not waited for. */
export const limitMs = 20_000;

export interface Outage {
  /** The longest time without one answer, in ms; absent where the page was not back within the limit. */
  readonly gapMs?: number;
  readonly failedRequests: number;
}

export interface Measured {
  readonly fault: Outage;
  /** Where the fault has a return of its own. */
  readonly back?: Outage;
  /** With a database: rows that visitors were told are stored, those of them that a node lacks, and the nodes that said so, in turn. */
  readonly entries?: { readonly acknowledged: number; readonly lost: number; readonly by: readonly string[] };
  /** Both nodes had the address during a fault that splits them. */
  readonly isSplit?: true;
  /** The load average of this machine before the fault. */
  readonly load?: number;
}

export interface Place {
  readonly lab: Lab;
  readonly client: Host;
  readonly site: Site;
  readonly setup: Setup;
  readonly signal: AbortSignal;
}

/** How long one host has to answer, without a pause: the page is there again; nothing more is expected to move. */
const servedMs = 3000;
const settledMs = 4000;
const restMs = 1000;

const pass = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

export const measure = async (place: Place, fault: Fault): Promise<Measured> => {
  const { lab, setup, signal } = place;
  // The processor's share for what the last measurement has left to do.
  await pass(restMs);
  const probe = watch(place);
  try {
    const holder = await serveSteadily(probe, probe.nowUs(), 1000, 30_000, signal);
    if (holder === undefined) throw new Error(`${setup.name} does not serve the page steadily before ${fault.name}.`);
    const injectedUs = probe.nowUs();
    await fault.inject(lab, holder, setup);
    const server = await serveSteadily(probe, probe.nowUs(), servedMs, limitMs, signal);
    const undoneUs = probe.nowUs();
    const load = Math.round(loadavg()[0] ?? 0);
    await fault.undo(lab, holder, setup);
    await settle(place, probe);
    await probe.stop();
    const outage = (fromUs: number, untilUs: number): Outage => {
      const { longestGap, requests } = analyse(probe.records, { fromUs, untilUs });
      return { ...(longestGap?.ended === 'answered' && { gapMs: longestGap.ms }), failedRequests: requests.failed };
    };
    const endUs = Number.MAX_SAFE_INTEGER;
    if (server === undefined) return { fault: { failedRequests: outage(injectedUs, undoneUs).failedRequests }, load };
    if (fault.returns === undefined) return { fault: outage(0, endUs), load };
    return { fault: outage(0, undoneUs), back: outage(undoneUs, endUs), load };
  } finally {
    await probe.stop();
  }
};

/** Until both hosts are in, both Apaches answer, and the address stays where it is. */
export const settle = async ({ lab, setup, signal }: Place, probe: Probe): Promise<void> => {
  const isWell = `${setup.isJoined} && curl --silent --max-time 2 --output /dev/null http://127.0.0.1/`;
  const wait = `for turn in $(seq 180); do if ${isWell}; then exit 0; fi; sleep 0.5; done; exit 1`;
  await Promise.all(nodesOf(lab).map(({ name }) => onHost(lab, name, wait)));
  if ((await serveSteadily(probe, probe.nowUs(), settledMs, 60_000, signal)) === undefined) {
    throw new Error(`${setup.name} does not serve the page steadily, though both hosts are well.`);
  }
};

/** As a drill watches: a new connection every 10 ms. */
export const watch = ({ client, site }: Place): Probe =>
  startProbe(
    client,
    { ip: site.ip, port: 80, path: '/', serverName: site.serverName, nodeHeader: servedByHeader },
    { everyMs: 10, timeoutMs: 2000, spanMs: 300_000, arp: 'leave' },
  );

const pauseMs = 500;

/** Waits until one host has answered for so long without a pause. @returns its name; undefined: none within the limit */
const serveSteadily = async (
  probe: Probe,
  sinceUs: number,
  forMs: number,
  withinMs: number,
  signal: AbortSignal,
): Promise<string | undefined> => {
  // What has begun to serve within the limit is given the time to show that it goes on.
  const lateMs = performance.now() + withinMs + forMs;
  while (performance.now() < lateMs) {
    signal.throwIfAborted();
    const nowUs = probe.nowUs();
    const fromUs = nowUs - forMs * 1000;
    const successes = probe.records.filter(isSuccess).filter(({ doneUs }) => doneUs >= fromUs);
    const times = [fromUs, ...successes.map(({ doneUs }) => doneUs).toSorted((a, b) => a - b), nowUs];
    const isUnbroken = times.every((at, index) => at - (times[index - 1] ?? at) < pauseMs * 1000);
    const [first, ...others] = new Set(successes.map(({ node }) => node));
    if (fromUs >= sinceUs && isUnbroken && others.length === 0) return first;
    await pass(100);
  }
  return undefined;
};
