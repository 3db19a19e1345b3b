/** Compares clocks. A host reads its clock at an unknown moment between question and answer, so an offset is a range. A slow host only makes it wider. */
import { clock } from '../facts/machine.ts';
import type { Host, RunOptions } from '../hosts/host.ts';

/** How far a clock is ahead of the controller's. */
export interface ClockOffset {
  readonly leastMs: number;
  readonly mostMs: number;
}

/** Call it before the question, and its result with the answer. */
export const startClockReading = (): ((
  answer: { readonly epochMs: number } | undefined,
) => ClockOffset | undefined) => {
  const [askedMs, startedMs] = [Date.now(), performance.now()];
  return (answer) => {
    const answeredMs = Date.now();
    const wasOwnClockSet = Math.abs(answeredMs - askedMs - (performance.now() - startedMs)) > 250;
    if (answer === undefined || wasOwnClockSet) return undefined;
    return { leastMs: answer.epochMs - answeredMs, mostMs: answer.epochMs - askedMs };
  };
};

/** @throws HostError */
export const askClockOffset = async (host: Host, options: RunOptions): Promise<ClockOffset | undefined> => {
  const offsetOf = startClockReading();
  return offsetOf(clock.read(await host.run(clock.ask, options)));
};

/** Returns by how much one clock is certainly ahead of the other; negative if it is behind, 0 if they may agree. */
export const gapMs = (one: ClockOffset, other: ClockOffset): number =>
  Math.max(0, one.leastMs - other.mostMs) + Math.min(0, one.mostMs - other.leastMs);

/** Returns the range of the median of these clocks and the controller's. */
export const medianClock = (offsets: readonly ClockOffset[]): ClockOffset => ({
  leastMs: medianOf([0, ...offsets.map(({ leastMs }) => leastMs)]),
  mostMs: medianOf([0, ...offsets.map(({ mostMs }) => mostMs)]),
});

/** Such as `3 min behind`. */
export const describeGap = (ms: number): string => `${duration(Math.abs(ms))} ${ms > 0 ? 'ahead of' : 'behind'}`;

const medianOf = (values: readonly number[]): number => {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  const upper = sorted[middle] ?? 0;
  return sorted.length % 2 === 1 ? upper : (upper + (sorted[middle - 1] ?? upper)) / 2;
};

const duration = (ms: number): string => {
  const seconds = ms / 1000;
  if (seconds < 120) {
    return `${seconds.toFixed(1)} s`;
  }
  return seconds < 7200 ? `${Math.round(seconds / 60)} min` : `${(seconds / 3600).toFixed(1)} h`;
};
