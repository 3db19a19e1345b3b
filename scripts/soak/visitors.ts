/** Visitors of the soak's sites: they ask all the time, each by a new connection, whatever became of the last. */

import { servedByHeader } from '../../src/config/site-names.ts';
import { type Probe, startProbe } from '../../src/extras/drills/probe/start-probe.ts';
import type { Place } from './place.ts';

export interface Visit {
  /** In ms since the epoch, by the one clock of this machine and its hosts. */
  readonly askedMs: number;
  readonly doneMs: number;
  readonly outcome: 'page' | 'error' | 'nothing';
  /** What was served, where that was text. */
  readonly text?: string;
}

export interface Visitors {
  /** Those who came between the two times. */
  readonly between: (fromMs: number, untilMs: number) => readonly Visit[];
  readonly stop: () => Promise<void>;
}

interface Asked {
  readonly serverName: string;
  readonly path: string;
  readonly everyMs: number;
}

const timeoutMs = 3000;

/** @param spanMs after which they end by themselves, whatever becomes of us */
export const startVisitors = async (
  { client, ip, signal }: Place,
  { serverName, path, everyMs }: Asked,
  spanMs: number,
): Promise<Visitors> => {
  const target = { ip, port: 80, path, serverName, nodeHeader: servedByHeader };
  const probe = startProbe(client, target, { everyMs, timeoutMs, spanMs, arp: 'leave' });
  const first = await probe.until(({ kind }) => kind === 'started', 30_000, signal);
  if (first?.kind !== 'started') throw new Error(`The visitors of ${serverName} did not come.`);
  const beganMs = first.realtimeUs / 1000;
  return {
    between: (fromMs, untilMs) =>
      visitsOf(probe, beganMs).filter(({ askedMs, doneMs }) => doneMs >= fromMs && askedMs <= untilMs),
    stop: probe.stop,
  };
};

const visitsOf = ({ records }: Pick<Probe, 'records'>, beganMs: number): readonly Visit[] => {
  const bodies = new Map<number, string>();
  for (const record of records)
    if (record.kind === 'body' && record.offset === 0)
      bodies.set(record.id, Buffer.from(record.bytes).toString().trim());
  return records.flatMap((record): readonly Visit[] => {
    if (record.kind === 'answered') {
      const { sentUs, doneUs, status, body } = record;
      const outcome = status >= 200 && status < 400 ? 'page' : 'error';
      const text = body === undefined ? undefined : bodies.get(body);
      return [{ askedMs: beganMs + sentUs / 1000, doneMs: beganMs + doneUs / 1000, outcome, text }];
    }
    if (record.kind !== 'failed' || record.reason === 'open') return [];
    return [{ askedMs: beganMs + record.sentUs / 1000, doneMs: beganMs + record.failedUs / 1000, outcome: 'nothing' }];
  });
};

export interface Gap {
  readonly seconds: number;
  readonly fromMs: number;
}

/** The longest time between two good answers; a time without any is one, too. */
export const longestGap = (visits: readonly Visit[], fromMs: number, untilMs: number): Gap => {
  const pages = visits.filter(({ outcome }) => outcome === 'page').map(({ doneMs }) => doneMs);
  const times = [fromMs, ...pages.filter((at) => at > fromMs && at < untilMs).toSorted((a, b) => a - b), untilMs];
  return times
    .slice(1)
    .map((at, index) => ({ seconds: (at - (times[index] ?? at)) / 1000, fromMs: times[index] ?? at }))
    .reduce((longest, gap) => (gap.seconds > longest.seconds ? gap : longest), { seconds: 0, fromMs });
};
