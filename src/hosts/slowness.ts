/** Time limits that follow the machine. Each is written for an ordinary server, and multiplied by the slowness that runner.pl has measured. */
import type { Host } from './host.ts';

type Measured = Pick<Host, 'slowness'>;

/** Even the slowest host gets a limit: it may hang. */
export const mostSlowness = 10;

/** Returns a function for the greatest slowness of these hosts so far. A host that recovers has still lost its time. */
export const followSlowness = (hosts: Iterable<Measured>): (() => number) => {
  const all = [...hosts];
  let most = 1;
  const read = (): number => {
    most = Math.max(most, ...all.map(({ slowness = 1 }) => slowness));
    return most;
  };
  read();
  return read;
};

/** For loops that ask until something is so. @returns a function that tells whether the time is over */
export const startDeadline = (usualMs: number, hosts: Iterable<Measured>): (() => boolean) => {
  const [beganMs, slowness] = [performance.now(), followSlowness(hosts)];
  return () => performance.now() - beganMs > usualMs * slowness();
};

/** Like setTimeout, but it keeps no process alive. @returns the function that cancels it */
export const startLimit = (usualMs: number, host: Measured, onOver: (waitedMs: number) => void): (() => void) => {
  const slowness = followSlowness([host]);
  let turns = 0;
  const timer = setInterval(
    () => {
      turns += 1;
      if (turns < slowness()) return;
      clearInterval(timer);
      onOver(turns * usualMs);
    },
    Math.min(usualMs, 2 ** 31 - 1),
  ).unref();
  return () => clearInterval(timer);
};

/** Like AbortSignal.timeout. */
export const limitSignal = (usualMs: number, host: Measured): AbortSignal => {
  const limit = new AbortController();
  startLimit(usualMs, host, () => limit.abort());
  return limit.signal;
};
