/** Reads what the nodes have recorded of one minute, and what their journals say about it: for `relais why --at` and the charts of `relais web`. */
import { script, withTimeout } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { serversOf } from '../../config/servers.ts';
import { type MinuteRecord, readRecords } from '../../contracts/look-back.ts';
import { type Diagnostic, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { defineFact, queriesOf, valuesOf } from '../../facts/fact.ts';
import { HostError } from '../../hosts/host.ts';
import { type Topic, topics } from '../../subjects/status-part.ts';
import { statusParts } from '../../subjects/subject-list.ts';
import type { StoryLine } from '../../work/story.ts';
import type { ActionEnvironment } from '../action-context.ts';
import { hostFault, hostsOnDemand } from '../open-hosts.ts';
import { eventsIn, journalFacts } from './events.ts';

export interface LookBack {
  readonly format: 'relais.why-at/1';
  /** Its start: ISO 8601 in UTC. */
  readonly minute: string;
  /** The nodes record a minute after its end. */
  readonly isTooEarly: boolean;
  /** In the order of the file. */
  readonly nodes: readonly NodeMinute[];
  /** From the journals, with the work that had begun before and still went on. */
  readonly events: readonly StoryLine[];
  /** Warnings for what could not be read; faults if no node answered. */
  readonly diagnostics: readonly Diagnostic[];
}

export interface NodeMinute {
  readonly node: string;
  /** Absent if they could not be read. */
  readonly records?: readonly MinuteRecord[];
  /** The records in words. */
  readonly lines: readonly { readonly topic: Topic; readonly text: string }[];
}

/** The last record of a minute comes from a timer that may be so late. */
const recordedWithinMs = 10_000;

export const lookBack = async (config: ClusterConfig, atMs: number, context: ActionEnvironment): Promise<LookBack> => {
  const minuteS = Math.floor(atMs / 60_000) * 60;
  const isTooEarly = Date.now() < 1000 * (minuteS + 60) + recordedWithinMs;
  const units = serversOf(config).map(({ unit }) => unit);
  const facts = { records: recordsOf(minuteS), ...journalFacts(minuteS, units) };
  await using open = hostsOnDemand(config, context);
  const answers = await Promise.all(
    [...open.hosts].map(async ([node, host]) => {
      try {
        return { node, seen: valuesOf(facts, await host.ask(queriesOf(facts), { signal: context.signal })) };
      } catch (error) {
        if (error instanceof HostError && error.reason !== 'cancelled') return { node, error };
        throw error;
      }
    }),
  );
  const isAnswered = answers.some(({ seen }) => seen !== undefined);
  return {
    format: 'relais.why-at/1',
    minute: new Date(1000 * minuteS).toISOString(),
    isTooEarly,
    nodes: answers.map(({ node, seen }) => describeNode(config, node, minuteS, seen?.records)),
    events: eventsIn(minuteS, new Map(answers.flatMap(({ node, seen }) => (seen ? [[node, seen] as const] : [])))),
    diagnostics: answers.flatMap(({ node, seen, error }): readonly Diagnostic[] => {
      if (error !== undefined)
        return [{ ...hostFault(error, config.nodes), severity: isAnswered ? 'warning' : 'error' }];
      return Object.values(seen).includes(undefined) ? [unread(node)] : [];
    }),
  };
};

/** The counter of visitors may write only to its own folder. */
const readMinutes = `cd "$1" || exit
for file in look-back/"$2" visitors/look-back/"$2" \${3:+look-back/"$3" visitors/look-back/"$3"}; do
  [ ! -e "$file" ] || grep --text --max-count=20 -E "^\\{\\"minute\\":($4|$5)," "$file" || [ $? = 1 ] || exit
done`;

/** The records of this minute and of the next one. Undefined if they can't be read. */
export const recordsOf = (minuteS: number, folder = '/var/lib/relais') => {
  const minutes = [minuteS, minuteS + 60];
  const [day = '', nextDay = ''] = new Set(minutes.map((each) => new Date(1000 * each).toISOString().slice(0, 10)));
  return defineFact<readonly MinuteRecord[] | undefined>({
    name: 'look-back',
    ask: withTimeout(script(readMinutes, folder, day, nextDay, ...minutes.map(String)), 10_000),
    read: ({ exitCode, stdout }) => (exitCode === 0 ? readRecords(stdout) : undefined),
  });
};

const describeNode = (
  config: ClusterConfig,
  node: string,
  minuteS: number,
  both: readonly MinuteRecord[] | undefined,
): NodeMinute => {
  if (both === undefined) return { node, lines: [] };
  const records = both.filter(({ minute }) => minute === minuteS);
  const past = { config, host: node, records, next: both.filter(({ minute }) => minute !== minuteS) };
  const lines = (records.length === 0 ? [] : statusParts)
    .flatMap(({ lookBack }) => lookBack?.(past) ?? [])
    .map(([topic, text]) => ({ topic, text: visible(text) }));
  return { node, records, lines: lines.toSorted((a, b) => topics.indexOf(a.topic) - topics.indexOf(b.topic)) };
};

const unread = (host: string): Diagnostic =>
  warning('why/not-read', {
    host,
    message: `${host} could not read its records or its journal in time, so they are missing here.`,
    remedy: 'Try again. If this stays, see the state of that node: relais status',
  });
