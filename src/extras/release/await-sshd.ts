/** apt runs on without relais. From the moment it has unpacked sshd or its libraries until it restarts it, sshd drops each new connection. */
import { setTimeout as pause } from 'node:timers/promises';
import { HostError } from '../../hosts/host.ts';
import { onceItLasts, type Report } from '../../progress/progress.ts';

const limitMs = 600_000;

const isDropped = (error: unknown): error is HostError =>
  error instanceof HostError && /kex_exchange_identification|Connection (reset|closed) by \S+ port/.test(error.detail);

/** Asks again as long as sshd drops the connection. A machine that is off, or refuses the key, fails at once. */
export const awaitSshd = async <T>(
  ask: () => Promise<T>,
  report: Report,
  signal: AbortSignal,
  wait = (ms: number): Promise<void> => pause(ms, undefined, { signal }),
): Promise<T> => {
  try {
    return await ask();
  } catch (first) {
    if (!isDropped(first)) throw first;
    return await onceItLasts(`wait for sshd on ${first.host}, which apt may be replacing`, report, async () => {
      // ufw's rule `limit` blocks the sixth connection in 30 s.
      for (let waitedMs = 0; waitedMs < limitMs; waitedMs += 10_000) {
        await wait(10_000);
        try {
          return await ask();
        } catch (error) {
          const isRestarting = error instanceof HostError && error.reason === 'connection-refused';
          if (!isDropped(error) && !isRestarting) throw error;
        }
      }
      throw first;
    });
  }
};
