/** Tells from the nodes' journals why an address moved: what was lost, what Pacemaker decided, and when the address answered again. */
import { type PartTime, readPartTimes, timesOfMove } from './hand-over-times.ts';
import type { JournalEvent } from './journal-events.ts';
import { causeMs, causeOf, isTrouble, programBehind, settledMs, type Told, withContext } from './move-cause.ts';
import { readJournal } from './read-journal.ts';
import { type TakeoverPart, takeoverParts } from './takeover-parts.ts';

export interface StoryLine {
  /** In ms since the epoch, by the clock of that node. */
  readonly atMs: number;
  /** The node with this journal. */
  readonly by: string;
  readonly says: string;
}

export interface Move {
  readonly service: string;
  /** Where it moved, such as `web moved from one to two`. */
  readonly title: string;
  /** Undefined for the first start in the journals. The same as `to` if there was a problem but no move. */
  readonly from?: string;
  readonly to: string;
  readonly atMs: number;
  /** A sentence. Absent if the journals do not show the cause. */
  readonly cause?: string;
  /** How long each part of the takeover took after a node was lost; empty otherwise. */
  readonly took: readonly TakeoverPart[];
  /** The steps of its hand-over. Absent if only the address moved. */
  readonly handOver?: readonly PartTime[];
  /** The events that led to it, in order. */
  readonly lines: readonly StoryLine[];
}

const mostLines = 10;

/**
 * @param journals by node name
 * @param services by name
 * @returns the latest first
 */
export const tellMoves = (
  journals: ReadonlyMap<string, string>,
  services: ReadonlyMap<string, Told>,
  most = 3,
): readonly Move[] => {
  const events = [...journals].flatMap(([node, text]) => readJournal(node, text)).toSorted((a, b) => a.atMs - b.atMs);
  const times = Map.groupBy(readPartTimes(journals), ({ service }) => service);
  return [...services]
    .flatMap(([service, told]) => {
      const moves = movesOf(service, told, events).map((move, at, all) => {
        const handOver = timesOfMove(times.get(service) ?? [], [all[at - 1]?.atMs, move.atMs, all[at + 1]?.atMs]);
        return handOver.length === 0 ? move : { ...move, handOver };
      });
      return [...moves, ...troublesOf(service, told, events, moves)].toSorted((a, b) => a.atMs - b.atMs).slice(-most);
    })
    .toSorted((a, b) => b.atMs - a.atMs);
};

const movesOf = (service: string, told: Told, events: readonly JournalEvent[]): readonly Move[] => {
  const { address } = told;
  const taken = events.filter((event) => event.taken?.resource === address);
  return taken.flatMap(({ atMs, taken: to }, index): readonly Move[] => {
    if (to === undefined) return [];
    const previous = taken[index - 1];
    const from = previousNode(to, previous?.taken?.node, events, { afterMs: previous?.atMs ?? 0, untilMs: atMs });
    if (from === to.node) return [];
    // If the lost node could not be switched off, the others waited until somebody confirmed that it is off.
    const lost = events.findLast(
      (event) => event.atMs <= atMs && event.membership !== undefined && event.membership.node === from,
    );
    const lostMs = lost?.membership?.state === 'lost' ? lost.atMs - settledMs : atMs;
    const sinceMs = Math.max(Math.min(atMs - causeMs, lostMs), previous?.atMs ?? 0);
    const since = events.filter((event) => event.atMs > sinceMs && event.atMs <= atMs);
    const led = since.filter((event) => isAbout(event, [address, from, to.node]));
    const cause = causeOf(led, { from, to: to.node, told, takenMs: atMs }, events);
    const title =
      from === undefined ? `${service} started on ${to.node}` : `${service} moved from ${from} to ${to.node}`;
    const took = from === undefined ? [] : takeoverParts(since, from, to.node, atMs);
    return [{ service, title, from, to: to.node, atMs, cause, took, lines: briefly(led) }];
  });
};

/** Finds problems on the node with the service after which no other node took over. An admin may ask for the cause of these, too. */
const troublesOf = (
  service: string,
  told: Told,
  events: readonly JournalEvent[],
  moves: readonly Move[],
): readonly Move[] => {
  const found: Move[] = [];
  for (const event of events) {
    const { atMs, trouble } = event;
    const holder = trouble?.node;
    if (holder === undefined || !isTrouble(event, holder, told) || !holds(holder, told, events, atMs)) continue;
    const isTold =
      moves.some((move) => move.atMs > atMs - settledMs && move.atMs < atMs + causeMs) ||
      found.some((other) => other.atMs > atMs - causeMs);
    if (isTold) continue;
    const led = events.filter(
      (each) => each.atMs >= atMs && each.atMs < atMs + causeMs && isAbout(each, [told.address, holder]),
    );
    // A resource that can't be stopped can't move.
    const stuck = led.find((each) => each.trouble?.task === 'stop');
    const behind = trouble?.of === told.server ? programBehind(event, told, events) : undefined;
    const title = `${service} had a problem on ${holder}`;
    found.push({
      service,
      title,
      from: holder,
      to: holder,
      atMs,
      cause: withContext(stuck ?? behind ?? event, events),
      took: [],
      lines: briefly(led),
    });
  }
  return found;
};

const isAbout = ({ about }: JournalEvent, names: readonly (string | undefined)[]): boolean =>
  about.some((name) => name === '*' || names.includes(name));

/** Whether the node has the address: it took it last and has not released it since. If two nodes had it, one of them has kept it. */
const holds = (node: string, { address }: Told, events: readonly JournalEvent[], atMs: number): boolean => {
  const letGo = new Set<string>();
  for (const { taken, stopped, lived, by } of events.filter((event) => event.atMs < atMs).toReversed()) {
    if (taken?.resource === address && !letGo.has(taken.node)) return taken.node === node;
    if (stopped?.resource === address) letGo.add(stopped.node);
    if (lived === 'boot') letGo.add(by);
  }
  return false;
};

/**
 * Returns the node that had the address before. The journal of a dead node can't be read. Then the other journals show it: which resources
 * stopped, which node was lost, and what Pacemaker decided.
 * @param known the last node with a log line that it took the address
 * @returns the same node if nothing moved, undefined if the address ran nowhere or the journals do not show it
 */
const previousNode = (
  { resource, node }: NonNullable<JournalEvent['taken']>,
  known: string | undefined,
  events: readonly JournalEvent[],
  { afterMs, untilMs }: { readonly afterMs: number; readonly untilMs: number },
): string | undefined => {
  const between = events.filter(({ atMs }) => atMs > afterMs && atMs <= untilMs);
  const planned = between.findLast((event) => event.planned?.resource === resource)?.planned;
  // Pacemaker has given up a live move before the other node had the address. For that, it counts as there.
  const isGivenUp =
    known === node &&
    between.some((event) => event.by === planned?.from) &&
    between.some(({ planned: before }) => before?.resource === resource && before.from === node);
  if (isGivenUp && planned?.to === node) return node;
  if (planned?.to === node && planned.from !== undefined) return planned.from;
  const stopped = between.findLastIndex((event) => event.stopped?.resource === resource);
  const changed = between.findLastIndex((event) => event.membership !== undefined);
  // If both nodes lost each other, the former one reports the new one as lost.
  const left = between.findLastIndex(({ membership: of }) => of !== undefined && of.node !== node);
  const membership = between[left]?.membership;
  const isKnownElsewhere = known !== undefined && known !== node && stopped === -1;
  if (membership?.state === 'lost' && left > stopped && !isKnownElsewhere) return membership.node;
  if (known !== node) return known;
  // It was restarted on the same node, or both the node and the DC logged the same start.
  const isInPlace = planned?.to === node && planned.action !== 'start';
  return isInPlace || (stopped === -1 && changed === -1) ? node : undefined;
};

/** Leaves out repetitions. If there are many lines, keeps the last ones, because they led to the move. */
const briefly = (events: readonly JournalEvent[]): readonly StoryLine[] => {
  const reported = new Set<string>();
  return events
    .filter(({ says }) => !reported.has(says) && reported.add(says))
    .slice(-mostLines)
    .map(({ atMs, by, says }) => ({ atMs, by, says }));
};
