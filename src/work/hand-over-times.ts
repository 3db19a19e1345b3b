/** Reads from the nodes' journals how long each part of a hand-over took. src/node/relais/hand_over/machine.py writes these lines. */
import { visible } from '../diagnostic/text-width.ts';

const steps = ['expect', 'prepare', 'release', 'take', 'wait', 'start', 'finish'] as const;

export interface PartTime {
  readonly service: string;
  readonly part: string;
  readonly step: (typeof steps)[number];
  readonly node: string;
  /** Its end, in ms since the epoch, by the clock of that node. */
  readonly atMs: number;
  readonly ms: number;
  readonly outcome: 'done' | 'failed' | 'timed out';
}

export const handOverIdentifier = 'relais-move';

/** For journalctl --grep. */
export const partTimeWords = '(took|after) \\d+ ms$';

const partLine =
  /^(\d+\.\d+) \S+ relais-move(?:\[\d+\])?: (\S+): (\w+) (.{1,300}) (took|failed after|timed out after) (\d+) ms$/;

/** @param journals by node, from `journalctl --output=short-unix` */
export const readPartTimes = (journals: ReadonlyMap<string, string>): readonly PartTime[] =>
  [...journals].flatMap(([node, text]) =>
    text.split('\n').flatMap((line): readonly PartTime[] => {
      const [, seconds, service = '', word, part = '', result, ms] = partLine.exec(line) ?? [];
      const step = steps.find((each) => each === word);
      if (step === undefined) return [];
      const outcome = result === 'took' ? 'done' : result === 'failed after' ? 'failed' : 'timed out';
      const atMs = Math.round(Number(seconds) * 1000);
      return [{ service: visible(service), part: visible(part), step, node, atMs, ms: Number(ms), outcome }];
    }),
  );

/** Returns for how long no node accepted writes, for each move of a database. */
export const readWritePausesMs = (journal: string): readonly number[] =>
  [...journal.matchAll(/ says: no writes for ([\d.]+) s$/gm)].map(([, seconds]) => Number(seconds) * 1000);

export const countCutUploads = (journal: string): number =>
  [...journal.matchAll(/ visitors says: uploads cut: (\d+)$/gm)].reduce((sum, [, count]) => sum + Number(count), 0);

/** Pacemaker's limit for one action. */
const longestMs = 300_000;
/** The first steps after an arrival may end before Pacemaker has logged it. */
const earlyMs = 1000;

/** @param arrivalsMs when the address arrived the time before, this time, and the next time */
export const timesOfMove = (
  times: readonly PartTime[],
  [beforeMs = 0, ownMs, nextMs = Number.POSITIVE_INFINITY]: readonly [number | undefined, number, number | undefined],
): readonly PartTime[] =>
  times.filter(({ step, atMs }) => {
    if (Math.abs(atMs - ownMs) > longestMs) return false;
    return step === 'start' || step === 'finish'
      ? atMs > ownMs - earlyMs && atMs <= nextMs - earlyMs
      : atMs > beforeMs + earlyMs && atMs <= ownMs + earlyMs;
  });

/** A table of seconds, with a row for each part. A step that was repeated has the sum. */
export const partTimeLines = (times: readonly PartTime[]): readonly string[] => {
  if (times.length === 0) return [];
  const isOneService = new Set(times.map(({ service }) => service)).size === 1;
  const used = steps.filter((step) => times.some((each) => each.step === step));
  const byPart = Map.groupBy(times, ({ service, part }) => (isOneService ? part : `${service}: ${part}`));
  const rows = [...byPart]
    .toSorted(([one], [other]) => one.localeCompare(other, 'en'))
    .map(([part, own]) => [part, ...used.map((step) => cellOf(own.filter((each) => each.step === step)))]);
  const table = [['hand-over, in seconds', ...used], ...rows];
  const widthOf = (column: number): number => Math.max(...table.map((row) => row[column]?.length ?? 0));
  return table.map((row) =>
    row
      .map((cell, column) => (column === 0 ? cell.padEnd(widthOf(0)) : cell.padStart(widthOf(column))))
      .join('  ')
      .trimEnd(),
  );
};

const cellOf = (times: readonly PartTime[]): string => {
  if (times.length === 0) return '';
  const seconds = (times.reduce((sum, { ms }) => sum + ms, 0) / 1000).toFixed(1);
  const bad = times.find(({ outcome }) => outcome !== 'done');
  return bad === undefined ? seconds : `${bad.outcome}: ${seconds}`;
};
