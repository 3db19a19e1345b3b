/** Makes the result and verdict of a drill from its records and events. */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import { type Budget, limitsOf, printMs, wayBack } from '../../plan/impact/fault-budget.ts';
import type { DrillResult, EntryCount, OneHolder, Passage, PassageMove, Restored } from '../../work/drill-result.ts';
import type { ClusterStatus } from '../../work/status/cluster-status.ts';
import { type Analysis, analyse, analyseArp, type JudgeBody, type Span } from './analyse.ts';
import type { Drill, DrillContext, HoldersSeen } from './drill.ts';
import type { ProbeRecord } from './probe/probe-record.ts';

/** Times of events, in µs of the client's clock. */
export interface DrillLog {
  readonly actionUs: number;
  readonly restoreUs?: number;
  readonly endUs?: number;
  readonly timeline: readonly { readonly atUs: number; readonly what: string }[];
}

export interface DrillMaterial {
  readonly drill: Drill;
  readonly context: DrillContext;
  readonly client: string;
  readonly holder: string;
  readonly before: ClusterStatus;
  readonly startedAt: Date;
  readonly records: readonly ProbeRecord[];
  readonly log: DrillLog;
  readonly restored: Restored;
  readonly entries?: EntryCount | undefined;
  /** Holders of the address as seen from outside the nodes; absent outside a lab. */
  readonly held?: HoldersSeen | undefined;
  readonly interrupted: 'yes' | 'no';
  readonly diagnostics: readonly Diagnostic[];
  readonly judgeBody: JudgeBody;
}

export const makeResult = (material: DrillMaterial): DrillResult => {
  const { drill, context, before, records, log, restored, holder, judgeBody } = material;
  const macs = new Map(before.nodes.flatMap(({ name, macs: own }) => own.map((mac) => [mac, name] as const)));
  const spans = splitAtReturn(records, log, holder, judgeBody);
  const pass = (span: Span, sinceUs: number): Passage => toPassage(analyse(records, span, judgeBody), sinceUs, macs);
  const takeover = pass(spans.takeover, log.actionUs);
  const back = spans.back === undefined ? undefined : pass(spans.back, spans.back.fromUs);
  const oneHolder = judgeHolders(records, macs, log, material.held);
  const limits = limitsOf(context.config, context.service);
  const [budget, backBudget] = [drill.budget(limits), wayBack(limits)];
  const reasons = [
    ...judgeEntries(material.entries),
    ...judgeOneHolder(oneHolder, context.config),
    ...judgeSuccessor(takeover, holder, drill.successor),
    ...[
      { passage: takeover, budget, where: '' },
      ...(back === undefined ? [] : [{ passage: back, budget: backBudget, where: ' during the return' }]),
    ]
      .toSorted((a, b) => (b.passage.longestGapMs ?? 0) - (a.passage.longestGapMs ?? 0))
      .flatMap(judgePassage),
    ...(restored.outcome === 'not-as-before' ? [inWords(restored)] : []),
    ...material.diagnostics.map(({ message }) => message),
  ];
  const interrupted = material.interrupted === 'yes';
  return {
    format: 'relais.drill/1',
    drill: drill.name,
    cluster: context.config.cluster,
    service: context.service.name,
    address: doorOfOther(context.service, holder) ?? context.service.address.ip,
    startedAt: material.startedAt.toISOString(),
    client: material.client,
    node: holder,
    verdict: interrupted ? 'interrupted' : reasons.length === 0 ? 'passed' : 'failed',
    reasons: interrupted ? [inWords(restored)] : reasons,
    budgetMs: budget.gapMs,
    backBudgetMs: backBudget.gapMs,
    takeover,
    back,
    ...(material.entries && { entries: material.entries }),
    oneHolder,
    restored,
    timeline: log.timeline.map(({ atUs, what }) => ({ atMs: roundMs((atUs - log.actionUs) / 1000), what })),
    spans,
  };
};

/** A longer pause before the repair belongs to the fault, not to the return. */
const pauseUs = 500_000;

/**
 * Splits the records into takeover and return. The return starts with the repair. It starts earlier when the address returns
 * automatically, because a slow return must not count with the larger budget of the fault. It starts later when nobody answered until
 * the repair.
 */
const splitAtReturn = (
  records: readonly ProbeRecord[],
  { actionUs, restoreUs, endUs }: DrillLog,
  holder: string,
  judgeBody: JudgeBody,
): { readonly takeover: Span; readonly back?: Span } => {
  const whole = { fromUs: 0, untilUs: Number.MAX_SAFE_INTEGER };
  if (restoreUs === undefined || endUs === undefined) return { takeover: whole };
  const { moves, lastUs = 0 } = analyse(records, { fromUs: actionUs, untilUs: restoreUs }, judgeBody);
  const home = moves.find(({ to }) => to === holder);
  const { firstUs } = analyse(records, { fromUs: restoreUs, untilUs: endUs }, judgeBody);
  const servedUs = restoreUs - lastUs < pauseUs ? lastUs : firstUs;
  const fromUs = home === undefined ? servedUs : Math.round(home.atUs - home.gapMs * 1000);
  // Both spans contain the answer between them.
  return fromUs === undefined
    ? { takeover: whole }
    : { takeover: { fromUs: 0, untilUs: fromUs + 1 }, back: { fromUs, untilUs: endUs } };
};

const inWords = ({ outcome, missing }: Restored): string => {
  switch (outcome) {
    case 'as-before':
      return 'The earlier state is restored.';
    case 'not-as-before':
      return `The earlier state is not restored: ${missing.join('; ')}.`;
    case 'nothing-done':
      return 'Nothing was changed.';
  }
};

/** Normal pause between requests on a busy client. */
const usualStallMs = 60;

const toPassage = (found: Analysis, sinceUs: number, macs: ReadonlyMap<string, string>): Passage => {
  const move = toMove(found, sinceUs, macs);
  const stallMs = found.longestGap?.stallMs ?? 0;
  return {
    servedBefore: found.servedBefore,
    servedAfter: found.servedAfter,
    ...(found.longestGap === undefined ? {} : { longestGapMs: roundMs(found.longestGap.ms) }),
    gapEnded: found.longestGap?.ended ?? 'never',
    move,
    requests: found.requests,
    failedOutsideGap: found.failedOutsideGap,
    gapStallMs: stallMs > usualStallMs ? roundMs(stallMs) : 0,
  };
};

const toMove = (found: Analysis, sinceUs: number, macs: ReadonlyMap<string, string>): PassageMove | undefined => {
  const move = found.moves.find(({ atUs }) => atUs >= sinceUs);
  if (move === undefined) return undefined;
  const lastUs = move.atUs - move.gapMs * 1000;
  const sighting = found.arp.turns.find(({ mac, firstUs }) => firstUs >= sinceUs && macs.get(mac) === move.to);
  return {
    from: move.from,
    to: move.to,
    beganAfterMs: roundMs((lastUs - sinceUs) / 1000),
    ...(sighting === undefined ? {} : { arpAfterMs: roundMs((sighting.firstUs - lastUs) / 1000) }),
    gapMs: roundMs(move.gapMs),
  };
};

const judgeOneHolder = (
  { verdict, overlaps, nodes: seen = [] }: OneHolder,
  config: ClusterConfig,
): readonly string[] => {
  if (verdict !== 'violated') return [];
  const nodes = [...new Set([...seen, ...overlaps.flatMap((overlap) => overlap.nodes)])].toSorted().join(' and ');
  return [`${nodes} had the address at the same time, so visitors reached one or the other. ${whyTwoHeld(config)}`];
};

const whyTwoHeld = ({ arbiter, fencing }: ClusterConfig): string => {
  if (fencing.kind !== 'none') return 'The lost node still ran although its fence device reported it as off.';
  return arbiter === undefined
    ? 'Each node assumed that the other was dead. To prevent this, add an arbiter or fencing.'
    : 'The lost node kept the address after its lease should have ended. Check relais-lease.service there.';
};

const judgeEntries = (entries: EntryCount | undefined): readonly string[] => {
  if (entries === undefined) return [];
  const { acknowledged, lost } = entries;
  if (acknowledged === 0) return ['The site accepted no entry during the drill.'];
  if (lost.length === 0) return [];
  const named = `${lost.slice(0, 5).join(', ')}${lost.length > 5 ? ', …' : ''}`;
  return [`${lost.length} of ${acknowledged} entries that the site had acknowledged are lost (number ${named}).`];
};

const judgeSuccessor = ({ servedAfter }: Passage, holder: string, successor: Drill['successor']): readonly string[] =>
  successor === 'another node' && servedAfter === holder ? [`No other node took over from ${holder}.`] : [];

interface Judged {
  readonly passage: Passage;
  readonly budget: Budget;
  /** End of a sentence, such as ` during the return`. */
  readonly where: string;
}

const judgePassage = ({ passage, budget: { gapMs, failedRequests }, where }: Judged): readonly string[] => {
  const { longestGapMs, gapStallMs, gapEnded, requests, failedOutsideGap } = passage;
  if (longestGapMs === undefined) return [`No page at all${where}.`];
  const reasons: string[] = [];
  // A pause of the client is not a fault of the cluster.
  if (longestGapMs - gapStallMs > gapMs) {
    const ending = gapEnded === 'never' ? ', and it did not come back' : '';
    // Rounded, both may look the same.
    const gap =
      printMs(longestGapMs) === printMs(gapMs) ? `${Math.ceil(longestGapMs) / 1000} s` : printMs(longestGapMs);
    reasons.push(`No page for ${gap}${where}${ending}; at most ${printMs(gapMs)} is allowed.`);
  }
  const wrong = requests.failedBy['wrong-body'] ?? 0;
  if (wrong > 0) reasons.push(`${wrong} answers had another page than the one in the site's folder${where}.`);
  if (failedRequests === 'in the gap') {
    if (failedOutsideGap > 0) reasons.push(`${failedOutsideGap} requests failed${where} while others were answered.`);
  } else if (requests.failed > failedRequests) {
    const allowed = failedRequests === 0 ? 'none may' : `at most ${failedRequests} may`;
    reasons.push(`${requests.failed === 1 ? '1 request' : `${requests.failed} requests`} failed${where}; ${allowed}.`);
  }
  return reasons;
};

/**
 * During a live move, both nodes have the address until the old one releases it: for about 50 ms, or 1.2 s on an overloaded machine. Two
 * nodes that hold it longer, or still at the repair, have lost contact.
 */
export const handOverUs = 2_000_000;

const judgeHolders = (
  records: readonly ProbeRecord[],
  macs: ReadonlyMap<string, string>,
  { restoreUs = Number.POSITIVE_INFINITY }: DrillLog,
  held: DrillMaterial['held'],
): OneHolder => {
  if (held !== undefined && held.longestOverlapMs * 1000 > handOverUs) {
    const note = `${held.hosts.join(' and ')} both had it for ${printMs(held.longestOverlapMs)}`;
    return { verdict: 'violated', note, overlaps: [], nodes: held.hosts };
  }
  const note = records.find((record) => record.kind === 'arp-note')?.text;
  const arp = analyseArp(records, note);
  const overlaps = arp.overlaps
    .filter(({ fromUs, untilUs }) => untilUs - fromUs > handOverUs || (fromUs < restoreUs && untilUs > restoreUs))
    .map((overlap) => ({ ...overlap, nodes: overlap.macs.map((mac) => macs.get(mac) ?? mac) }));
  if (overlaps.length > 0) {
    const [first] = overlaps;
    return { verdict: 'violated', note: `${first?.nodes.join(' and ')} answered alternately`, overlaps };
  }
  if (held !== undefined) {
    const note =
      held.longestOverlapMs === 0 ? 'one host at a time' : `handed over live within ${printMs(held.longestOverlapMs)}`;
    return { verdict: 'held', note, overlaps };
  }
  return arp.state === 'watched'
    ? { verdict: 'held', note: 'by ARP, ten times a second', overlaps }
    : {
        verdict: 'not-watched',
        note: arp.state === 'silent' ? 'nobody answered the ARP queries' : arp.note,
        overlaps,
      };
};

const roundMs = (ms: number): number => Math.round(ms * 10) / 10;

/** In two places, the client asks the node that takes over. Visitors come there as soon as their resolver has asked again. */
export const doorOfOther = ({ address }: DrillContext['service'], holder: string): string | undefined =>
  address.door?.nodes.find(({ node }) => node !== holder)?.addresses[0];
