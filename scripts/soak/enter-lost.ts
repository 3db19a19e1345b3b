/** Enters what only a machine that lost its power had, by the command that `relais status` names for it, as an admin would. */
import { setTimeout as pass } from 'node:timers/promises';
import { inside, nodes, type Place } from './place.ts';
import type { StatusWatch } from './status-watch.ts';

export interface Entering {
  /** How many entries were entered of which a visitor had been told that they are stored, and the commands that failed. */
  readonly stop: () => Promise<{ readonly count: number; readonly failed: readonly string[] }>;
}

export const enterLostEntries = (
  place: Place,
  status: StatusWatch,
  isAcknowledged: (number: number) => boolean,
): Entering => {
  const stopping = new AbortController();
  const signal = AbortSignal.any([place.signal, stopping.signal]);
  const typed = new Set<string>();
  const failed: string[] = [];
  let count = 0;
  const entering = (async () => {
    while (!signal.aborted) {
      for (const remedy of status.remedies('status/entries-kept')) {
        const [, name, command = ''] = /Type on (\S+): (.+)$/s.exec(remedy) ?? [];
        const node = nodes.find((each) => each === name);
        // It stays in the status until the next look.
        if (node === undefined || typed.has(command)) continue;
        typed.add(command);
        const [, list = ''] = /<(.+) && rm /s.exec(command) ?? [];
        try {
          const numbers = (await inside(place, node, `cat ${list}`)).match(/\b\d{13}\b/g) ?? [];
          await inside(place, node, command);
          count += numbers.map(Number).filter(isAcknowledged).length;
        } catch (error) {
          const { message } = error as Error;
          // The address has moved since that look. The next one names the other node.
          if (message.includes('The address is not here.')) typed.delete(command);
          else failed.push(`${command}: ${message}`);
        }
      }
      await pass(1000, undefined, { signal }).catch(() => {});
    }
  })();
  return {
    stop: async () => {
      stopping.abort();
      await entering;
      return { count, failed };
    },
  };
};
