/** Measures the time in which this process could have heard an answer. A machine that swaps, or was suspended, stops it for seconds. */

const tickMs = 250;

export interface OwnTime {
  readonly elapsedMs: () => number;
  /** Calls the function when so much time has elapsed since the start. It replaces an earlier limit. */
  readonly limit: (ms: number, onOver: () => void) => void;
  readonly end: () => void;
}

export const startOwnTime = (): OwnTime => {
  let [countedMs, lastMs] = [0, performance.now()];
  let timer: NodeJS.Timeout | undefined;
  // A timer that is a little late belongs to a busy machine, on which visitors wait, too.
  const elapsedMs = (): number => countedMs + Math.min(performance.now() - lastMs, 2 * tickMs);
  const limit = (ms: number, onOver: () => void): void => {
    clearTimeout(timer);
    [countedMs, lastMs] = [elapsedMs(), performance.now()];
    if (countedMs >= ms) onOver();
    else timer = setTimeout(() => limit(ms, onOver), Math.min(tickMs, ms - countedMs));
  };
  return { elapsedMs, limit, end: () => clearTimeout(timer) };
};
