/** Finds in the journals what relais and the cluster did in one minute. */
import { type Command, command, withTimeout } from '../../command/command.ts';
import { defineFact, type FactValues } from '../../facts/fact.ts';
import type { JournalEvent } from '../../work/journal-events.ts';
import { journalQuery, rangeOf, readJournal } from '../../work/read-journal.ts';
import type { StoryLine } from '../../work/story.ts';

/** Work that began earlier is not named. */
const longestWorkS = 3 * 3600;

/** @param units those of the servers behind the services */
export const journalFacts = (minuteS: number, units: readonly string[]) => {
  const span = { fromS: minuteS - longestWorkS, untilS: minuteS + 60 };
  const ofTimers = command(
    ...['journalctl', '--quiet', '--no-pager', '--output=short-unix', ...rangeOf(span), '--lines=2000'],
    ...['--grep=^(Starting|Started|Finished|Failed to start) relais-', '_PID=1'],
  );
  return {
    journal: journalText('journal-of-minute', journalQuery(span, units)),
    timers: journalText('timers-of-minute', withTimeout(ofTimers, 20_000)),
  };
};

/** journalctl ends with 1 if no line matches. */
const journalText = (name: string, ask: Command) =>
  defineFact<string | undefined>({
    name,
    ask,
    read: ({ exitCode, stdout, stderr }) => (exitCode === 0 || (exitCode === 1 && stderr === '') ? stdout : undefined),
  });

type Journals = FactValues<ReturnType<typeof journalFacts>>;

/** @param journals by node @returns in the order of time, and what several nodes have logged only once */
export const eventsIn = (minuteS: number, journals: ReadonlyMap<string, Journals>): readonly StoryLine[] => {
  const all = [...journals]
    .flatMap(([node, { journal = '', timers = '' }]) =>
      withoutBoot(readJournal(node, journal), readTimers(node, timers)),
    )
    .toSorted((a, b) => a.atMs - b.atMs);
  const { before = [], during = [] } = Object.groupBy(all, ({ atMs }) => (atMs < 1000 * minuteS ? 'before' : 'during'));
  // A power cut leaves work without an end in the journal.
  const wasCutOff = ({ by, atMs }: JournalEvent): boolean =>
    before.some(
      (each) =>
        each.atMs > atMs &&
        ((each.lived === 'boot' && each.by === by) ||
          (each.membership?.state === 'lost' && each.membership.node === by)),
    );
  const lastOfWork = new Map(
    before.flatMap((event) => (event.work ? [[`${event.by} ${event.work.says}`, event] as const] : [])),
  );
  const goesOn = [...lastOfWork.values()]
    .filter((event) => event.work?.state === 'began' && !wasCutOff(event))
    .toSorted((a, b) => a.atMs - b.atMs);
  return [...Map.groupBy([...goesOn, ...during], ({ says }) => says).values()].flatMap(([first]) =>
    first === undefined ? [] : [{ atMs: first.atMs, by: first.by, says: first.says }],
  );
};

/** All units start at a boot, which would push the events that matter out of sight. */
const withoutBoot = (journal: readonly JournalEvent[], timers: readonly JournalEvent[]): readonly JournalEvent[] => {
  const boots = journal.filter(({ lived }) => lived === 'boot');
  return [...journal, ...timers.filter(({ atMs }) => boots.every((boot) => Math.abs(atMs - boot.atMs) > 10_000))];
};

/** The work of relais's units, such as a backup or a job. That of a connection, as for git, has its client's address in its name. */
const readTimers = (by: string, text: string): readonly JournalEvent[] =>
  [
    ...text.matchAll(
      /^(\d{1,11}\.\d+) \S+ systemd\[1\]: (Starting|Started|Finished|Failed to start) (?!\S+@\d+-)(relais-[\w@.\\:-]+)\.service\b/gm,
    ),
  ].map(([, seconds, word = '', unit]) => {
    const says = `${unit} on ${by}`;
    const work = { verb: '', says, state: word === 'Starting' ? 'began' : 'ended' } as const;
    return { atMs: Math.round(Number(seconds) * 1000), by, says: `${says} ${verbs[word]}`, about: [], work };
  });

const verbs: Readonly<Record<string, string>> = {
  Starting: 'began',
  Started: 'has started',
  Finished: 'ended',
  'Failed to start': 'failed',
};
