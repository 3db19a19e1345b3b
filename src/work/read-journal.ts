/** Reads the nodes' journals as events. */
import { type Command, command, withTimeout } from '../command/command.ts';
import { visible } from '../diagnostic/text-width.ts';
import { handOverIdentifier } from './hand-over-times.ts';
import type { JournalEvent } from './journal-events.ts';
import { readers, words } from './journal-readers.ts';

/**
 * @param when so many days back, or a span of time
 * @param units those of the servers behind the services
 */
export const journalQuery = (when: number | Span, units: readonly string[]): Command => {
  const cluster = ['corosync.service', 'pacemaker.service'];
  const network = ['systemd-networkd.service', 'NetworkManager.service', 'networking.service'];
  const matches = [
    ...[...cluster, 'systemd-networkd.service'].map((unit) => `_SYSTEMD_UNIT=${unit}`),
    // Finds messages of systemd about a unit: systemd.journal-fields(7).
    ...[...cluster, ...units, ...network, 'basic.target'].map((unit) => `UNIT=${unit}`),
    'SYSLOG_IDENTIFIER=relais',
    `SYSLOG_IDENTIFIER=${handOverIdentifier}`,
    '_TRANSPORT=kernel',
  ].flatMap((match, index) => (index === 0 ? [match] : ['+', match]));
  return withTimeout(
    command(
      ...['journalctl', '--quiet', '--no-pager', '--output=short-unix', ...rangeOf(when), '--lines=5000'],
      ...[`--grep=${words}`, ...matches],
    ),
    20_000,
  );
};

/** In seconds since 1970. */
export interface Span {
  readonly fromS: number;
  readonly untilS: number;
}

/** The options of journalctl. */
export const rangeOf = (when: number | Span): readonly string[] =>
  typeof when === 'number' ? [`--since=-${when}days`] : [`--since=@${when.fromS}`, `--until=@${when.untilS}`];

/** @param text the output of the query on that node */
export const readJournal = (by: string, text: string): readonly JournalEvent[] =>
  withoutFirstSights(
    text.split('\n').flatMap((line): readonly JournalEvent[] => {
      const [, seconds, program, message = ''] =
        /^(\d+\.\d+) \S+ ([\w()-]+)(?:\[\d+\])?:\s+(?:\[\w+ *\] )?(?:notice: |warning: |error: )?(.*)$/.exec(line) ??
        [];
      for (const { pattern, read, program: speaker } of readers) {
        const found = speaker === undefined || speaker === program ? pattern.exec(message) : null;
        if (found === null) continue;
        const event = read(
          found.slice(1).map((word) => word ?? ''),
          by,
        );
        if (event === undefined) return [];
        return [{ ...event, by, atMs: Math.round(Number(seconds) * 1000), says: visible(event.says) }];
      }
      return [];
    }),
  );

/** A controller that has just started sees all nodes as new. So these events do not mean that a node has returned. */
const withoutFirstSights = (events: readonly JournalEvent[]): readonly JournalEvent[] =>
  events.filter(({ by, atMs, membership }, index) => {
    if (membership?.state !== 'member' || membership.node === by) return true;
    const started = events
      .slice(0, index)
      .findLast((each) => each.membership?.state === 'member' && each.membership.node === by);
    return started === undefined || atMs - started.atMs > 1000;
  });
