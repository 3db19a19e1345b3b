/** Asks the nodes what visitors got in the last week, and adds it up for the charts. `relais status` does not ask this. */
import type { ActionEnvironment } from '../../actions/action-context.ts';
import { script, withTimeout } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { defineFact } from '../../facts/fact.ts';
import { askEachNode } from './ask-each-node.ts';
import { addUp, type Counts, failedOf } from './counts.ts';

export interface Visitors {
  readonly hour: Period;
  readonly day: Period;
  readonly week: Period;
  /** The first minute of which a node has figures. Nothing is known of the time before it. */
  readonly firstS: number;
  /** In the order of the file. Empty if no service has a web server. */
  readonly nodes: readonly CountingNode[];
}

export interface Period {
  /** The length of each bar. */
  readonly barS: number;
  /** Oldest first, without gaps. */
  readonly bars: readonly Bar[];
}

export interface Bar extends Counts {
  /** The minute that a click shows: the one with an outage, or else with most failures, or else the slowest. */
  readonly worstS: number;
}

export type CountingNode =
  | { readonly kind: 'counts'; readonly node: string; readonly clockAheadS: number }
  | { readonly kind: 'no-counter' | 'unreadable' | 'no-answer'; readonly node: string };

export const readVisitors = async (config: ClusterConfig, context: ActionEnvironment): Promise<Visitors> => {
  const hasWebServer = config.services.some(({ server }) => server !== undefined && server.sites.length > 0);
  const answers = hasWebServer ? await askEachNode(config, context, minutesIn(minutesFile)) : new Map();
  return visitorsOf(answers, Date.now() / 1000);
};

export const minutesFile = '/var/lib/relais/visitors/minutes';

export type NodeMinutes =
  | { readonly kind: 'counts'; readonly clockS: number; readonly minutes: readonly Minute[] }
  | { readonly kind: 'no-counter' | 'unreadable' };

/** `servedS`: for how long the node had the addresses, and counted. Earlier versions did not write it. */
type Minute = Omit<Counts, 'uncountedS'> & { readonly servedS: number | undefined };

/** An earlier version of relais had no counter. A node that never had visitors has its settings, but no minutes. */
const noFile = 3;

/** Prints the node's clock, then the file. A week has 10,080 lines. */
export const minutesIn = (file: string, settings = '/etc/relais/visitors.json') =>
  defineFact<NodeMinutes>({
    name: 'visitors-by-minute',
    ask: withTimeout(
      script(
        `[ -e "$1" ] || [ -e "$2" ] || exit ${noFile}; date +%s; [ ! -e "$1" ] || exec tail -n 11000 "$1"`,
        file,
        settings,
      ),
      8000,
    ),
    read: ({ exitCode, stdout }) => {
      if (exitCode === noFile) return { kind: 'no-counter' };
      // A line without its end may lack digits.
      const [clock = '', ...lines] = stdout.split('\n').slice(0, -1);
      if (exitCode !== 0 || !/^\d+$/.test(clock)) return { kind: 'unreadable' };
      return { kind: 'counts', clockS: Number(clock), minutes: lines.flatMap((line) => readMinute(line) ?? []) };
    },
  });

const readMinute = (line: string): Minute | undefined => {
  if (!/^\d{1,12}( \d{1,12}){6,7}$/.test(line)) return undefined;
  const [atS = 0, requests = 0, errors = 0, refused = 0, abandoned = 0, late = 0, p90Ms = 0, servedS] = line
    .split(' ')
    .map(Number);
  return { atS, requests, errors, refused, abandoned, late, p90Ms, servedS };
};

/** @param answers by node; undefined for one that does not answer */
export const visitorsOf = (answers: ReadonlyMap<string, NodeMinutes | undefined>, nowS: number): Visitors => {
  // The nodes write a minute after its end.
  const endS = Math.floor(nowS / 60) * 60;
  const minutes = minutesOf(
    [...answers.values()].filter((answer) => answer?.kind === 'counts'),
    endS,
  );
  return {
    hour: periodOf(minutes, { endS, barS: 60, count: 60 }),
    day: periodOf(minutes, { endS, barS: 900, count: 96 }),
    week: periodOf(minutes, { endS, barS: 7200, count: 84 }),
    firstS: Math.min(
      endS,
      ...[...answers.values()].flatMap((each) => (each?.kind === 'counts' ? (each.minutes[0]?.atS ?? []) : [])),
    ),
    nodes: [...answers].map(([node, answer]) =>
      answer?.kind === 'counts'
        ? { kind: 'counts', node, clockAheadS: Math.round(answer.clockS - nowS) }
        : { kind: answer?.kind ?? 'no-answer', node },
    ),
  };
};

/** An apply restarts the counter, and seconds are rounded. */
const harmlessS = 3;

/** Adds up the nodes, for each minute of the last week. */
const minutesOf = (
  answers: readonly Extract<NodeMinutes, { readonly kind: 'counts' }>[],
  endS: number,
): readonly Counts[] => {
  const all = answers.flatMap(({ minutes }) => minutes);
  const byMinute = Map.groupBy(all, ({ atS }) => atS);
  // Gaps can be found from the first line with seconds, up to the last minute that each node has had time to write.
  const fromS = all.reduce((first, { atS, servedS }) => (servedS === undefined ? first : Math.min(first, atS)), endS);
  const untilS = Math.min(...answers.map(({ clockS }) => clockS - 62));
  return Array.from({ length: 7 * 1440 }, (_, index) => {
    const atS = endS - 60 * (index + 1);
    const own = byMinute.get(atS) ?? [];
    const gapS = atS > fromS && atS <= untilS ? own.reduce((left, { servedS = 60 }) => left - servedS, 60) : 0;
    const sum = addUp(
      atS,
      own.map((minute) => ({ ...minute, uncountedS: 0 })),
    );
    return { ...sum, uncountedS: gapS > harmlessS ? gapS : 0 };
  }).reverse();
};

const barOf = (atS: number, minutes: readonly Counts[]): Bar => {
  const [worst] = minutes.toSorted(
    (a, b) =>
      Math.sign(b.uncountedS) - Math.sign(a.uncountedS) ||
      failedOf(b) - failedOf(a) ||
      b.p90Ms - a.p90Ms ||
      b.requests - a.requests,
  );
  return { ...addUp(atS, minutes), worstS: worst?.atS ?? atS };
};

const periodOf = (
  minutes: readonly Counts[],
  { endS, barS, count }: { readonly endS: number; readonly barS: number; readonly count: number },
): Period => {
  const firstS = (Math.ceil(endS / barS) - count) * barS;
  const byBar = Map.groupBy(minutes, ({ atS }) => Math.floor((atS - firstS) / barS));
  return {
    barS,
    bars: Array.from({ length: count }, (_, index) => barOf(firstS + index * barS, byBar.get(index) ?? [])),
  };
};
