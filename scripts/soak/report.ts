/** What a soak came to: how often each fault was there, the longest time without a page for it, and all that must not have been. */
import type { Played } from './round.ts';

/** A run without a round has shown nothing. */
export const isClean = (played: readonly Pick<Played, 'violations'>[]): boolean =>
  played.length > 0 && played.every(({ violations }) => violations.length === 0);

/** @param summaries of what was written meanwhile, a sentence each */
export const reportOf = (
  played: readonly Played[],
  seed: string,
  run: 'whole' | 'cut short',
  summaries: readonly string[] = [],
): string => {
  if (played.length === 0) return `Seed ${seed}: no round was played, so nothing is shown.\n`;
  const violations = played.flatMap((one, at) =>
    one.violations.map((each) => ({ ...each, at: at + 1, title: one.title })),
  );
  const rows = [...Map.groupBy(played, nameOf)]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, same]) => row(name, same));
  const faults = played.reduce((sum, { round }) => sum + round.injected.length, 0);
  const entered = played.reduce((sum, { round }) => sum + (round.entered?.count ?? 0), 0);
  const looks = played.reduce((sum, { round }) => sum + round.looks.length, 0);
  return [
    `Seed ${seed}: ${played.length} rounds with ${faults} faults, ${looks} looks of relais status, ${violations.length} violations.${run === 'whole' ? '' : ' The run was cut short.'}`,
    ...summaries,
    ...(entered === 0
      ? []
      : [`${entered} acknowledged rows of SQLite were set aside, and entered as relais status said.`]),
    '',
    ...rows,
    '',
    ...violations.map(({ at, title, rule, says }) => `round ${at} (${title}): ${rule}: ${says}`),
    '',
  ].join('\n');
};

/** Alone on the node that serves, or not. */
const nameOf = ({ round: { injected, verb } }: Played): string => {
  const [only, ...others] = injected;
  if (others.length > 0 || verb !== undefined) return 'several at once, or an admin at work';
  return `${only?.fault.name}${only?.served ? ' of the node that serves' : ''}`;
};

const row = (name: string, same: readonly Played[]): string => {
  const gaps = same.map(({ gap }) => gap.seconds);
  const writeGaps = same.flatMap(({ writeGap }) => (writeGap === undefined ? [] : [writeGap.seconds]));
  const writes = writeGaps.length === 0 ? '' : `; no write for ${medianAndWorst(writeGaps)}`;
  return `${name.padEnd(42)} ${String(same.length).padStart(3)} ×  no page for ${medianAndWorst(gaps)}${writes}`;
};

const medianAndWorst = (seconds: readonly number[]): string => {
  const sorted = seconds.toSorted((a, b) => a - b);
  return `${(sorted[Math.floor(sorted.length / 2)] ?? 0).toFixed(1)} s (median), ${(sorted.at(-1) ?? 0).toFixed(1)} s (worst)`;
};
