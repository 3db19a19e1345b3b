/** Judges one round of a soak by what was seen from outside the nodes. Pure, so that each rule is proven by a round that breaks it. */
import type { Fault } from './faults.ts';
import { longestGap, type Visit } from './visitors.ts';

/** One look of `relais status`. */
export interface Look {
  readonly fromMs: number;
  readonly untilMs: number;
  readonly verdict: 'green' | 'yellow' | 'red';
  readonly headline: string;
  /** Codes of what is RED in it. */
  readonly faults: readonly string[];
}

export interface Injected {
  readonly fault: Pick<Fault, 'name' | 'mostGapS' | 'seenAfterS' | 'red' | 'why' | 'losesNode'>;
  readonly node: string;
  /** Whether that node served when it began. */
  readonly served: boolean;
  readonly fromMs: number;
  readonly untilMs: number;
  /** Whether it was over before, since nobody knows when. */
  readonly endedItself?: boolean;
}

export interface Round {
  readonly injected: readonly Injected[];
  /** What an admin did meanwhile; absent where nobody did anything. */
  readonly verb?: string;
  readonly fromMs: number;
  /** When status was GREEN again for good; absent where it was not within the limit. */
  readonly healthyMs?: number;
  readonly untilMs: number;
  readonly visits: readonly Visit[];
  /** Accepted writes; absent where the site has no database. */
  readonly writes?: readonly Visit[] | undefined;
  /** Requests for the program behind the web server. */
  readonly programVisits?: readonly Visit[] | undefined;
  /** Accepted writes of each writer, from 20 s before on. */
  readonly accepted?: readonly { readonly name: string; readonly writes: readonly Visit[] }[];
  /** Acknowledged entries that only a machine without power had, and that were entered by the command of `status`. */
  readonly entered?: { readonly count: number; readonly failed: readonly string[] };
  readonly looks: readonly Look[];
  /** The longest time for which two hosts had the address. */
  readonly bothMs: number;
  /** What `relais plan` still wants to change; '' where that is nothing. */
  readonly planLeft: string;
  /** The newest move that `relais why` tells; absent where it tells none. */
  readonly told?: { readonly atMs: number; readonly title: string; readonly cause?: string };
  /** By how much longer all takes than on a quiet machine. */
  readonly slowness: number;
  /** How much longer an address may need because files and SQLite databases arrive before it. */
  readonly handOverS?: number;
}

export interface Violation {
  readonly rule: string;
  readonly says: string;
}

/** An address that moves live is on both for some 50 ms on a quiet machine. */
const mostBothMs = 500;

/** What moves on purpose, or is restarted, may cost a visitor that long. */
const quietGapS = 0.6;

export const mostGapOf = ({
  injected,
  slowness,
  handOverS = 0,
}: Pick<Round, 'injected' | 'slowness' | 'handOverS'>): number =>
  slowness *
  (handOverS +
    injected.reduce((most, { fault, served }) => Math.max(most, served ? fault.mostGapS : quietGapS), quietGapS));

/** After several faults the program behind a site may still be starting while the site itself is served. */
const programStarts = /^status\/(error-page|no-page|stopped)$/;

/** As long as nothing was stored, status has to know. */
const refusedMs = 6000;

type Rule = (round: Round) => readonly string[];

const rules: Readonly<Record<string, Rule>> = {
  'two holders': ({ bothMs, slowness }) =>
    bothMs > mostBothMs * slowness ? [`Two hosts had the address for ${bothMs} ms.`] : [],
  gap: (round) => {
    const { seconds, fromMs } = longestGap(round.visits, round.fromMs, round.healthyMs ?? round.untilMs);
    const most = mostGapOf(round);
    // Several faults at once, or a fault in the midst of a verb, have no budget: they must end.
    if (round.injected.length > 1 || round.verb !== undefined || seconds <= most) return [];
    const began = ((fromMs - round.fromMs) / 1000).toFixed(1);
    return [`No page for ${seconds.toFixed(1)} s from ${began} s on, and ${most.toFixed(1)} s are allowed.`];
  },
  'not healthy': ({ healthyMs, looks }) =>
    healthyMs === undefined ? [`Not GREEN in time after all was healed: ${looks.at(-1)?.headline}`] : [],
  'false GREEN': (round) => round.looks.flatMap((look) => (look.verdict === 'green' ? falseGreen(look, round) : [])),
  'false RED': ({ looks, visits, writes, programVisits = [], injected }) =>
    looks.flatMap((look) => {
      const isWritten = writes === undefined || longestGap(writes, look.fromMs - 3000, look.untilMs).seconds < 1.5;
      const isKnown = look.faults.every(
        (code) =>
          injected.some(({ fault }) => fault.red?.test(code)) ||
          (injected.length > 1 && programStarts.test(code)) ||
          (code === 'status/database-no-writes' && !isWritten) ||
          (code === 'status/visitors-get-errors' && hadErrors(look, [visits, writes ?? [], programVisits])),
      );
      // Whoever was without a page a moment before may be told so.
      const isServed = longestGap(visits, look.fromMs - 3000, look.untilMs).seconds < 1;
      return look.verdict === 'red' && isServed && !isKnown ? [`RED while visitors were served: ${look.headline}`] : [];
    }),
  'false GREEN while refused': ({ looks, accepted = [], slowness }) =>
    accepted.flatMap(({ name, writes }) =>
      looks.flatMap((look) => {
        const isSilent = !writes.some(
          ({ doneMs }) => doneMs > look.fromMs - refusedMs * slowness && doneMs < look.untilMs,
        );
        return look.verdict === 'green' && isSilent ? [`GREEN while no visitor could store ${name}.`] : [];
      }),
    ),
  entered: ({ entered = { count: 0, failed: [] }, injected, verb }) => [
    ...entered.failed.map((said) => `What status says to enter lost entries does not work: ${said}`),
    ...(entered.count > 0 && verb === undefined && !injected.some(({ fault }) => fault.losesNode)
      ? ['Entries were lost, though no machine lost its power.']
      : []),
  ],
  plan: ({ planLeft }) => (planLeft === '' ? [] : [`The plan is not empty afterwards: ${planLeft}`]),
  why: ({ injected, verb, told, fromMs }) => {
    if (told === undefined) return [];
    const said = `${told.title}: ${told.cause ?? 'no cause'}`;
    if (said.includes('undefined')) return [`why names nobody: ${said}`];
    const [only, ...others] = injected;
    const isClear = only !== undefined && others.length === 0 && verb === undefined && only.served;
    if (!isClear || only.fault.why === undefined || told.atMs < fromMs) return [];
    return only.fault.why.test(told.cause ?? '') ? [] : [`why does not name ${only.fault.name}: ${said}`];
  },
};

/** The finding lasts until ten seconds have passed without a failure. */
const hadErrors = ({ fromMs, untilMs }: Look, series: readonly (readonly Visit[])[]): boolean =>
  series.some((each) => each.length > 0 && longestGap(each, fromMs - 12_000, untilMs).seconds >= 1.5);

const falseGreen = (look: Look, { visits, injected, slowness }: Round): readonly string[] => {
  const isServed = visits.some(
    ({ outcome, doneMs }) => outcome === 'page' && doneMs >= look.fromMs - 200 && doneMs <= look.untilMs + 200,
  );
  if (!isServed) return ['GREEN while no visitor got a page.'];
  return injected.flatMap(({ fault, node, fromMs, untilMs, endedItself }) =>
    fault.seenAfterS !== undefined &&
    !endedItself &&
    look.fromMs > fromMs + 1000 * fault.seenAfterS * slowness &&
    look.untilMs < untilMs
      ? [`GREEN ${((look.fromMs - fromMs) / 1000).toFixed(0)} s after ${fault.name} on ${node}.`]
      : [],
  );
};

export const judgeRound = (round: Round): readonly Violation[] =>
  Object.entries(rules).flatMap(([rule, find]) => [...new Set(find(round))].map((says) => ({ rule, says })));
