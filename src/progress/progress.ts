/** Progress of a command as events. The command line prints them as lines, as a live list, or as NDJSON. */

import type { Diagnostic } from '../diagnostic/diagnostic.ts';

export type Progress =
  | { readonly kind: 'started'; readonly id: string; readonly host?: string; readonly title: string }
  /** A line of a tool's output while `id` runs. */
  | { readonly kind: 'line'; readonly id: string; readonly host?: string; readonly text: string }
  | {
      readonly kind: 'finished';
      readonly id: string;
      readonly host?: string;
      readonly title: string;
      /** `cut short`: a wait that was ended early. */
      readonly outcome: 'done' | 'unchanged' | 'skipped' | 'cut short';
      readonly elapsedMs: number;
    }
  | {
      readonly kind: 'failed';
      readonly id: string;
      readonly host?: string;
      readonly title: string;
      readonly diagnostic: Diagnostic;
      readonly elapsedMs: number;
    }
  /** A sentence that belongs to no step. */
  | { readonly kind: 'said'; readonly host?: string; readonly text: string };

export type Report = (event: Progress) => void;

/** Turns a function with a callback into an AsyncGenerator that yields its events and returns its result. */
export async function* stream<T>(work: (report: Report) => Promise<T>): AsyncGenerator<Progress, T, void> {
  const queue: Progress[] = [];
  let wake = (): void => {};
  let settled = false;
  const result = work((event) => {
    queue.push(event);
    wake();
  }).finally(() => {
    settled = true;
    wake();
  });
  result.catch(() => {});
  for (;;) {
    const next = queue.shift();
    if (next !== undefined) {
      yield next;
    } else if (settled) {
      return await result;
    } else {
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    }
  }
}

/** After this time, people want to know what they are waiting for. */
const quickMs = 1000;

/** Such a step changes nothing. */
export const isLook = ({ id }: { readonly id: string }): boolean => id.startsWith('look/');

/** Reports work as a step if it takes long. */
export const onceItLasts = async <T>(title: string, report: Report, work: () => Promise<T>): Promise<T> => {
  const id = `look/${title}`;
  const began = performance.now();
  let isShown = false;
  const timer = setTimeout(() => {
    isShown = true;
    report({ kind: 'started', id, title });
  }, quickMs);
  try {
    return await work();
  } finally {
    clearTimeout(timer);
    const elapsedMs = performance.now() - began;
    if (isShown) report({ kind: 'finished', id, title, outcome: 'done', elapsedMs });
  }
};
