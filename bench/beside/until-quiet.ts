import { loadavg } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';

/** Below this load, a machine has no other work. */
export const quietLoad = 4;

/** The last boot still counts in the load. A machine with other work is waited for only so long. @returns the load */
export const untilQuiet = async (signal?: AbortSignal): Promise<number> => {
  const load = (): number => Math.round((loadavg()[0] ?? 0) * 10) / 10;
  for (let turn = 0; turn < 150 && load() >= quietLoad; turn++) await pause(1000, undefined, { signal });
  return load();
};
