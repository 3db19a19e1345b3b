/** Finds why a service moved, or had a problem: the last event before the decision that still applied at that time, and its own cause. */
import type { JournalEvent } from './journal-events.ts';

/** The names to look for in the story of a service. */
export interface Told {
  /** Id of its address in the cluster. */
  readonly address: string;
  /** Name of the server behind it: that of its unit. */
  readonly server?: string | undefined;
  /** Names of the other servers in the file. That server may depend on them. */
  readonly programs?: readonly string[];
  /** The node to which it returns automatically. */
  readonly prefer?: string | undefined;
}

/** Earlier events do not count as a cause. */
export const causeMs = 30_000;

/** A node may log an event this much later than the others. */
const lateMs = 500;

/** Events within this time belong together. */
export const settledMs = 5000;

interface Between {
  readonly from: string | undefined;
  readonly to: string;
  readonly told: Told;
  /** When the new node had the address. */
  readonly takenMs: number;
}

/** These verbs always move services. An apply or a drill moves them only through its changes. */
const moving: ReadonlySet<string> = new Set(['move', 'standby', 'resume', 'reboot', 'upgrade']);

/**
 * @param led the events about this move, in order
 * @param events all events
 * @returns undefined if the journals do not show the cause
 */
export const causeOf = (
  led: readonly JournalEvent[],
  { from, to, told, takenMs }: Between,
  events: readonly JournalEvent[],
): string | undefined => {
  const decidedMs =
    led.findLast(({ planned }) => planned?.resource === told.address && planned.to === to)?.atMs ?? takenMs;
  const before = led.filter(({ atMs }) => atMs <= decidedMs + lateMs);
  const held =
    from === undefined ? [] : before.filter((event) => isReason(event, from, told)).filter(stillHolds(led, decidedMs));
  // A restarted daemon has forgotten which servers answer. The address may move because of this.
  const restarted = before.findLast(
    ({ died, trouble, atMs }) =>
      died !== undefined && trouble?.node === from && trouble?.of === undefined && decidedMs - atMs < 2 * settledMs,
  );
  // Visitors leave with the program behind their server, which may not have noticed its absence yet.
  const behind = before
    .filter(({ trouble }) => trouble?.node === from && told.programs?.includes(trouble?.of ?? '') === true)
    .findLast(stillHolds(led, decidedMs));
  const nearest = held.findLast(({ emptied }) => emptied === undefined) ?? held.at(-1) ?? restarted ?? behind;
  const isWork = (event: JournalEvent): boolean =>
    event.work?.state === 'began' && (moving.has(event.work.verb) || nearest === undefined);
  // A command may have begun minutes before it moves something.
  const work = events.findLast(
    (event) => event.atMs <= decidedMs + lateMs && isWork(event) && isUnderWay(event, decidedMs, events),
  );
  if (nearest !== undefined && from !== undefined && !(work !== undefined && work.atMs > nearest.atMs))
    return withContext(rootOf(nearest, { from, told, held }, events), events);
  // A service that runs elsewhere, and prefers no node, stays there.
  const isDrawn = from === undefined || told.prefer === to;
  const returned = isDrawn ? before.find((event) => event.returned?.node === to) : undefined;
  return returned === undefined || (work !== undefined && work.atMs > returned.atMs)
    ? work?.work?.says
    : withContext(returned, events);
};

export const isTrouble = ({ trouble }: JournalEvent, node: string, { address, server }: Told): boolean =>
  trouble !== undefined && trouble.node === node && [undefined, address, server].includes(trouble.of);

/** Whether a node may lose its visitors because of this event. */
const isReason = (event: JournalEvent, from: string, told: Told): boolean =>
  isTrouble(event, from, told) || isLossOf(event, from) || event.emptied?.node === from;

const isLossOf = ({ membership }: JournalEvent, node: string): boolean =>
  membership?.state === 'lost' && membership.node === node;

/** Whether the event still applies at that time. It ends when the server answers again, the resource was started, or the node is back. */
const stillHolds =
  (events: readonly JournalEvent[], atMs: number) =>
  (event: JournalEvent): boolean => {
    const node = event.trouble?.node ?? event.membership?.node ?? event.emptied?.node;
    const of = event.trouble?.of;
    const since = events.filter((each) => each.atMs > event.atMs && each.atMs <= atMs);
    const isStandby = event.emptied !== undefined || event.trouble?.task === 'standby';
    const isOver = since.some(({ answers, taken, resumed, membership }) => {
      if (of !== undefined)
        return (
          (answers !== undefined && answers.node === node && answers.server === of) ||
          (taken !== undefined && taken.node === node && taken.resource === of)
        );
      if (event.trouble?.task === 'cut') return answers !== undefined && answers.node === node;
      if (event.trouble?.task === 'restart')
        return answers !== undefined && answers.node === node && answers.server.startsWith('database');
      // A node is also emptied when it is lost. It is back in use when a server answers there.
      if (isStandby)
        return (
          (resumed !== undefined && resumed.node === node) ||
          (event.emptied !== undefined && answers !== undefined && answers.node === node)
        );
      return membership !== undefined && membership.node === node && membership.state === 'member';
    });
    // A program that died is started again at once, so its effects follow soon or not at all.
    const isMoment = event.died !== undefined && atMs - event.atMs > settledMs;
    const hasFollowed = since.some(
      (each) => each.trouble?.node === node && each.trouble?.of === of && each.died === undefined,
    );
    return !isOver && (!isMoment || hasFollowed || since.some((each) => isLossOf(each, node ?? '')));
  };

interface Root {
  readonly from: string;
  readonly told: Told;
  /** Possible causes. */
  readonly held: readonly JournalEvent[];
}

/** Finds the first event of a chain. For example, a node is lost because its Corosync died, or a web server answers with errors because the program behind it hangs. */
const rootOf = (nearest: JournalEvent, { from, told, held }: Root, events: readonly JournalEvent[]): JournalEvent => {
  if (isLossOf(nearest, from)) {
    const died = diedBeforeFencing(from, nearest, events);
    if (died !== undefined) return died;
    const isWhy = ({ trouble, atMs }: JournalEvent): boolean =>
      trouble !== undefined &&
      nearest.atMs - atMs < 2 * settledMs &&
      (trouble.of === undefined || trouble.task === 'stop');
    return held.find(isWhy) ?? { ...nearest, says: whyLost(from, nearest, events) };
  }
  if (nearest.emptied !== undefined) return { ...nearest, says: `${from} was put in standby` };
  const { of } = nearest.trouble ?? {};
  const first = held.find((event) => event.trouble !== undefined && event.trouble.of === of) ?? nearest;
  return (of === told.server && programBehind(first, told, events)) || first;
};

/** The others may still see a node, but switch it off because one of its daemons died. Its cluster may run again by then. */
const diedBeforeFencing = (
  node: string,
  { atMs: lostMs }: JournalEvent,
  events: readonly JournalEvent[],
): JournalEvent | undefined => {
  const condemned = events.findLast(
    (event) => event.condemned?.node === node && event.atMs < lostMs && lostMs - event.atMs < 2 * settledMs,
  );
  if (condemned === undefined) return undefined;
  const died = events.findLast(
    ({ died, trouble, atMs }) =>
      died !== undefined &&
      trouble?.node === node &&
      trouble.of === undefined &&
      atMs < condemned.atMs + lateMs &&
      condemned.atMs - atMs < settledMs,
  );
  return died && { ...died, says: `${died.says}, and the others switched ${node} off` };
};

/** Finds another server of the file with a problem on the same node at that time, if this server depends on it. */
export const programBehind = (
  { atMs, trouble, died }: JournalEvent,
  { programs = [] }: Told,
  events: readonly JournalEvent[],
): JournalEvent | undefined =>
  died !== undefined
    ? undefined
    : events.find(
        (event) =>
          event.trouble?.node === trouble?.node &&
          programs.includes(event.trouble?.of ?? '') &&
          Math.abs(event.atMs - atMs) < 2 * settledMs &&
          stillHolds(events, atMs)(event),
      );

/** Adds the cause of the event, and a relais command that ran at that time, because it may be the cause. */
export const withContext = (noticed: JournalEvent, events: readonly JournalEvent[]): string => {
  const isRootOfIt = ({ isRoot, by, atMs }: JournalEvent): boolean =>
    isRoot === true && by === noticed.trouble?.node && Math.abs(atMs - noticed.atMs) < 2 * settledMs;
  const isError = noticed.died === undefined && noticed.trouble?.task === undefined;
  const { says, atMs, trouble } = (isError ? events.find(isRootOfIt) : undefined) ?? noticed;
  // An address does not disappear without a cause.
  const isGone = trouble?.task === 'monitor';
  const first = isGone
    ? events.findLast(
        (event) =>
          event.atMs <= atMs && event.atMs > atMs - settledMs && event.by === trouble.node && event.lived !== undefined,
      )
    : undefined;
  const work = events.findLast(
    (event) => event.atMs <= atMs && event.work?.state === 'began' && isUnderWay(event, atMs, events),
  )?.work;
  return (
    [first?.says, says].filter((each) => each !== undefined).join(', then ') + (work ? ` (during ${work.says})` : '')
  );
};

/** Nodes with an older relais do not log its end. Then it counts for half a minute. */
const isUnderWay = (
  { by, work, atMs: beganMs }: JournalEvent,
  atMs: number,
  events: readonly JournalEvent[],
): boolean => {
  const end = events.find(
    (event) =>
      event.atMs >= beganMs && event.by === by && event.work?.state === 'ended' && event.work.says === work?.says,
  );
  return end === undefined ? atMs - beganMs < causeMs : atMs <= end.atMs;
};

/** The others only see that a node is silent. Its own journal shows the reason, as soon as it can be read. */
const whyLost = (node: string, { atMs, by }: JournalEvent, events: readonly JournalEvent[]): string => {
  const own = events.filter((event) => event.by === node && event.atMs > atMs - causeMs / 3);
  const [next] = own.filter((event) => event.atMs > atMs);
  if (next?.lived === 'boot') {
    // The others switch off a node that they can't see. If its journal has entries up to then, it was still running.
    const last = own.filter((event) => event.atMs <= atMs && atMs - event.atMs < settledMs);
    const apart = last.find(({ lived }) => lived === 'no link' || lived === 'network restart');
    if (apart !== undefined) return apart.says;
    // Corosync logs the silence at once. Pacemaker hears of it only when the wait for the arbiter is over.
    return last.some(({ membership, silence }) => silence || (membership?.state === 'lost' && membership.node === by))
      ? `${node} and ${by} lost sight of each other, and ${by} switched ${node} off`
      : `${node} stopped suddenly: its power was cut, or it crashed or froze`;
  }
  const lived = own.find((event) => event.lived !== undefined && event.atMs < atMs + 20 * causeMs);
  if (lived !== undefined && lived.lived !== 'boot') return lived.says;
  const sawLoss = own.some(({ membership }) => membership?.state === 'lost' && membership.node === by);
  if (sawLoss) return `${node} and ${by} lost sight of each other, and both continued to run`;
  return `${node} was lost: its own journal may show the reason when it can be read`;
};
