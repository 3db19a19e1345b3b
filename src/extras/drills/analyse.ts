/** Analyses the records of a drill's client: failed requests, gaps, moves between nodes, and holders of the address. */

import { isServedStatus } from '../../config/pages.ts';
import type { ArpOverlap, FailureKind, RequestCount } from '../../work/drill-result.ts';
import {
  type Answered,
  type ArpNote,
  type ArpSighting,
  type Body,
  type Failed,
  gatherBodies,
  type ProbeRecord,
} from './probe/probe-record.ts';

/** The analysis of one span of time. */
export interface Analysis {
  readonly requests: RequestCount;
  /** Failed requests outside the longest gap: sent more than half a second before it, or after it. */
  readonly failedOutsideGap: number;
  /** The nodes that served the first and the last success of the span. */
  readonly servedBefore?: string;
  readonly servedAfter?: string;
  /** When the first success was complete, and the last. */
  readonly firstUs?: number;
  readonly lastUs?: number;
  /** Absent when there was no success at all to measure from. */
  readonly longestGap?: Gap;
  /** Changes of the node that served. */
  readonly moves: readonly Move[];
  readonly arp: ArpAnalysis;
}

/** Time between two successes, measured from the end of each answer. */
interface Gap {
  readonly ms: number;
  readonly fromUs: number;
  /** The end of the span when no further success came. */
  readonly untilUs: number;
  readonly ended: 'answered' | 'never';
  /** Longest pause of the client itself during the gap, in ms. The gap can be too long by this time. */
  readonly stallMs: number;
  readonly fromNode?: string;
  readonly untilNode?: string;
}

interface Move {
  readonly from: string;
  readonly to: string;
  /** When the first answer of `to` was complete. */
  readonly atUs: number;
  /** Since the last answer of `from`. */
  readonly gapMs: number;
}

interface ArpAnalysis {
  /** `watched` when at least one answer was seen. */
  readonly state: 'watched' | 'silent' | 'not-watched';
  /** Why it was not watched, or on which interface it was. */
  readonly note: string;
  /** Holders of the address in order; a new entry starts when another MAC answers. */
  readonly turns: readonly ArpTurn[];
  /** Times in which two hosts had the address. */
  readonly overlaps: readonly ArpOverlap[];
}

interface ArpTurn {
  readonly mac: string;
  readonly firstUs: number;
  readonly lastUs: number;
  readonly sightings: number;
}

/** A span of the client's time, in µs since the prober's start; its end is not part of it. */
export interface Span {
  readonly fromUs: number;
  readonly untilUs: number;
}

/** Compares a body with the page that the node should serve; `unknown` without such a page. */
export type JudgeBody = (body: Body, node: string | undefined) => 'right' | 'wrong' | 'unknown';

const delayedUs = 500_000;

/** At the start of a fault, some requests may fail while others still succeed. */
const onsetUs = 500_000;

/** A request belongs to the span in which it was sent; a success counts for gaps when it was complete. */
export const analyse = (
  records: readonly ProbeRecord[],
  span: Span = { fromUs: 0, untilUs: Number.POSITIVE_INFINITY },
  judge: JudgeBody = () => 'unknown',
): Analysis => {
  const bodies = gatherBodies(records);
  const kindOf = (answer: Answered): FailureKind | undefined => {
    if (!isServedStatus(answer.status)) return 'bad-status';
    const body = answer.body === undefined || answer.status === 401 ? undefined : bodies.get(answer.body);
    return body !== undefined && judge(body, answer.node) === 'wrong' ? 'wrong-body' : undefined;
  };
  const answered = records.filter((record) => record.kind === 'answered');
  const failed = records.filter((record) => record.kind === 'failed');
  const successes = answered
    .filter((record) => kindOf(record) === undefined && record.doneUs >= span.fromUs && record.doneUs < span.untilUs)
    .toSorted((a, b) => a.doneUs - b.doneUs);
  const sentUs = [...answered, ...failed].filter(sentIn(span)).map((record) => record.sentUs);
  const [first, last] = [successes[0], successes.at(-1)];
  const longestGap = findLongestGap(successes, sentUs);
  const failures = [
    ...answered.filter((answer) => kindOf(answer) !== undefined),
    ...failed.filter(({ reason }) => reason !== 'open'),
  ].filter(sentIn(span));
  const servedBefore = successes.find((success) => success.node !== undefined)?.node;
  const servedAfter = successes.findLast((success) => success.node !== undefined)?.node;
  return {
    requests: countRequests(answered.filter(sentIn(span)), failed.filter(sentIn(span)), kindOf),
    failedOutsideGap:
      longestGap === undefined
        ? 0
        : failures.filter(({ sentUs: at }) => at < longestGap.fromUs - onsetUs || at > longestGap.untilUs).length,
    servedBefore,
    servedAfter,
    ...(first === undefined || last === undefined ? {} : { firstUs: first.doneUs, lastUs: last.doneUs }),
    longestGap,
    moves: findMoves(successes),
    arp: analyseArp(
      records.filter((record) => record.kind === 'arp' && record.atUs >= span.fromUs && record.atUs < span.untilUs),
      records.find((record): record is ArpNote => record.kind === 'arp-note')?.text,
    ),
  };
};

const sentIn =
  (span: Span) =>
  (request: Answered | Failed): boolean =>
    request.sentUs >= span.fromUs && request.sentUs < span.untilUs;

const countRequests = (
  answered: readonly Answered[],
  failed: readonly Failed[],
  kindOf: (answer: Answered) => FailureKind | undefined,
): RequestCount => {
  const kinds = answered.map(kindOf);
  const undecided = failed.filter((record) => record.reason === 'open').length;
  const faults = [...kinds, ...failed.map((record) => record.reason)].filter(
    (kind): kind is FailureKind => kind !== undefined && kind !== 'open',
  );
  const failedBy: Partial<Record<FailureKind, number>> = {};
  for (const kind of faults.toSorted()) failedBy[kind] = (failedBy[kind] ?? 0) + 1;
  return {
    sent: answered.length + failed.length,
    succeeded: kinds.filter((kind) => kind === undefined).length,
    failed: faults.length,
    delayed: answered.filter((a, i) => kinds[i] === undefined && a.doneUs - a.sentUs > delayedUs).length,
    undecided,
    failedBy,
  };
};

const findLongestGap = (successes: readonly Answered[], sentUs: readonly number[]): Gap | undefined => {
  const lastSentUs = sentUs.reduce((last, at) => Math.max(last, at), 0);
  let longest: Omit<Gap, 'stallMs'> | undefined;
  successes.forEach((from, index) => {
    const until = successes[index + 1];
    const untilUs = until?.doneUs ?? Math.max(lastSentUs, from.doneUs);
    const ms = (untilUs - from.doneUs) / 1000;
    if (longest !== undefined && longest.ms >= ms) return;
    longest = {
      ms,
      fromUs: from.doneUs,
      untilUs,
      ended: until === undefined ? 'never' : 'answered',
      fromNode: from.node,
      untilNode: until?.node,
    };
  });
  return longest === undefined ? undefined : { ...longest, stallMs: findLongestStallMs(sentUs, longest) };
};

const findMoves = (successes: readonly Answered[]): readonly Move[] => {
  const moves: Move[] = [];
  let last: { readonly node: string; readonly doneUs: number } | undefined;
  for (const { node, doneUs } of successes) {
    if (node === undefined) continue;
    if (last !== undefined && last.node !== node) {
      moves.push({ from: last.node, to: node, atUs: doneUs, gapMs: (doneUs - last.doneUs) / 1000 });
    }
    last = { node, doneUs };
  }
  return moves;
};

/** From one request to the next, for a page that answers quickly. */
const quickPaceUs = 10_000;

/** The longest part of the span in which no request was sent. A page that takes long is asked for less often: that is not a stall. */
const findLongestStallMs = (sentUs: readonly number[], { fromUs, untilUs }: Span): number => {
  const sent = sentUs.toSorted((a, b) => a - b);
  const pauses = sent.map((at, index) => at - (sent[index - 1] ?? at)).toSorted((a, b) => a - b);
  const slowerUs = Math.max(0, (pauses[Math.floor(pauses.length / 2)] ?? 0) - quickPaceUs);
  const stalls = sent.map((at, index) => Math.min(at, untilUs) - Math.max(sent[index - 1] ?? at, fromUs));
  return Math.max(0, stalls.reduce((longest, stall) => Math.max(longest, stall), 0) - slowerUs) / 1000;
};

/**
 * With a query every 100 ms, two holders answer alternately. After a clean move, the old holder never answers again. So two
 * hosts have the address when the same MAC answers twice within this time, with another one in between.
 */
const overlapMs = 500;

/** Finds the holders of the address by their ARP answers. */
export const analyseArp = (records: readonly ProbeRecord[], note: string | undefined): ArpAnalysis => {
  const sightings = records
    .filter((record): record is ArpSighting => record.kind === 'arp')
    .toSorted((a, b) => a.atUs - b.atUs);
  const watching = note?.startsWith('watching') === true;
  return {
    state: sightings.length > 0 ? 'watched' : watching ? 'silent' : 'not-watched',
    note: note ?? 'the client never reported whether it watches',
    turns: findTurns(sightings),
    overlaps: findOverlaps(sightings),
  };
};

const findTurns = (sightings: readonly ArpSighting[]): readonly ArpTurn[] => {
  const turns: ArpTurn[] = [];
  for (const { mac, atUs } of sightings) {
    const last = turns.at(-1);
    if (last?.mac === mac) turns[turns.length - 1] = { ...last, lastUs: atUs, sightings: last.sightings + 1 };
    else turns.push({ mac, firstUs: atUs, lastUs: atUs, sightings: 1 });
  }
  return turns;
};

const findOverlaps = (sightings: readonly ArpSighting[]): readonly ArpOverlap[] => {
  const overlaps: ArpOverlap[] = [];
  const lastOf = new Map<string, number>();
  sightings.forEach(({ mac, atUs }, index) => {
    const before = lastOf.get(mac);
    lastOf.set(mac, atUs);
    const other = sightings[index - 1];
    if (before === undefined || other === undefined || other.mac === mac || atUs - before > overlapMs * 1000) return;
    const macs = [mac, other.mac].toSorted() as [string, string];
    const open = overlaps.findLast((overlap) => overlap.macs.join() === macs.join());
    if (open !== undefined && before <= open.untilUs) {
      overlaps[overlaps.indexOf(open)] = { ...open, untilUs: atUs };
    } else {
      overlaps.push({ macs, fromUs: other.atUs, untilUs: atUs });
    }
  });
  return overlaps;
};

/** @param expected the page that each node should serve; nodes without one are not checked */
export const judgeByPages =
  (expected: ReadonlyMap<string, Uint8Array>): JudgeBody =>
  (body, node) => {
    const page = node === undefined ? undefined : expected.get(node);
    if (page === undefined) return 'unknown';
    return page.length === body.length && startsWith(page, body) ? 'right' : 'wrong';
  };

const startsWith = (page: Uint8Array, { head }: Body): boolean =>
  Buffer.compare(page.subarray(0, head.length), head) === 0;
