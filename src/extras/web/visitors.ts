/** Asks the nodes what visitors got in the last 24 hours, and adds it up for the charts. `relais status` does not ask this. */
import type { ActionEnvironment } from '../../actions/action-context.ts';
import { script, withTimeout } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { defineFact } from '../../facts/fact.ts';
import { askEachNode } from './ask-each-node.ts';
import { addUp, type Counts } from './counts.ts';

export interface Visitors {
  readonly hour: Period;
  readonly day: Period;
  /** In the order of the file. Empty if no service has a web server. */
  readonly nodes: readonly CountingNode[];
}

export interface Period {
  /** The length of each bar. */
  readonly barS: number;
  /** Oldest first, without gaps. */
  readonly bars: readonly Counts[];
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
  | { readonly kind: 'counts'; readonly clockS: number; readonly minutes: readonly Counts[] }
  | { readonly kind: 'no-counter' | 'unreadable' };

/** An earlier version of relais made no such file. */
const noFile = 3;

/** Prints the node's clock, then the file. A day has 1440 lines. */
export const minutesIn = (file: string) =>
  defineFact<NodeMinutes>({
    name: 'visitors-by-minute',
    ask: withTimeout(script(`[ -e "$1" ] || exit ${noFile}; date +%s; exec tail -n 3000 "$1"`, file), 8000),
    read: ({ exitCode, stdout }) => {
      if (exitCode === noFile) return { kind: 'no-counter' };
      // A line without its end may lack digits.
      const [clock = '', ...lines] = stdout.split('\n').slice(0, -1);
      if (exitCode !== 0 || !/^\d+$/.test(clock)) return { kind: 'unreadable' };
      return { kind: 'counts', clockS: Number(clock), minutes: lines.flatMap((line) => readMinute(line) ?? []) };
    },
  });

const readMinute = (line: string): Counts | undefined => {
  if (!/^\d{1,12}( \d{1,12}){6}$/.test(line)) return undefined;
  const [atS = 0, requests = 0, errors = 0, refused = 0, abandoned = 0, late = 0, p90Ms = 0] = line
    .split(' ')
    .map(Number);
  return { atS, requests, errors, refused, abandoned, late, p90Ms };
};

/** @param answers by node; undefined for one that does not answer */
export const visitorsOf = (answers: ReadonlyMap<string, NodeMinutes | undefined>, nowS: number): Visitors => {
  // The nodes write a minute after its end.
  const endS = Math.floor(nowS / 60) * 60;
  const minutes = [...answers.values()]
    .flatMap((answer) => (answer?.kind === 'counts' ? answer.minutes : []))
    .filter(({ atS }) => atS < endS);
  return {
    hour: periodOf(minutes, { endS, barS: 60, count: 60 }),
    day: periodOf(minutes, { endS, barS: 900, count: 96 }),
    nodes: [...answers].map(([node, answer]) =>
      answer?.kind === 'counts'
        ? { kind: 'counts', node, clockAheadS: Math.round(answer.clockS - nowS) }
        : { kind: answer?.kind ?? 'no-answer', node },
    ),
  };
};

const periodOf = (
  minutes: readonly Counts[],
  { endS, barS, count }: { readonly endS: number; readonly barS: number; readonly count: number },
): Period => {
  const firstS = (Math.ceil(endS / barS) - count) * barS;
  const byBar = Map.groupBy(minutes, ({ atS }) => Math.floor((atS - firstS) / barS));
  return {
    barS,
    bars: Array.from({ length: count }, (_, index) => addUp(firstS + index * barS, byBar.get(index) ?? [])),
  };
};
