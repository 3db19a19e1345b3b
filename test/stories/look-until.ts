import { setTimeout as pass } from 'node:timers/promises';

/**
 * Repeats a look until it does not throw. Unlike `vi.waitFor`, it pauses as long as the last look took: a status of a large site needs all processors for
 * seconds, and the cluster that it waits for needs them, too. Prints what it waits for.
 * @param fewestLooks On a slow machine, looks and the cluster take longer alike. So it gives up only after the limit and so many looks.
 */
export const lookUntil = async <T>(look: () => Promise<T>, limitMs: number, fewestLooks = 12): Promise<T> => {
  const endMs = Date.now() + limitMs;
  for (let looks = 1; ; looks += 1) {
    const beganMs = Date.now();
    try {
      return await look();
    } catch (error) {
      if (Date.now() > endMs && looks >= fewestLooks) throw error;
      process.stdout.write(
        `  not yet: ${String((error as Error).message)
          .split('\n')[0]
          ?.slice(0, 160)}\n`,
      );
      await pass(Math.max(2000, Date.now() - beganMs));
    }
  }
};
