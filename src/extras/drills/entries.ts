/** The probe for a site's own form: sends numbered entries all the time, and searches for them afterwards. Drills and the demo count what is lost with it. */
import { setTimeout as pass } from 'node:timers/promises';
import type { ServiceConfig } from '../../config/cluster-config.ts';
import { type PageQuery, pagesOf } from '../../config/pages.ts';
import type { DrillPage } from '../../config/site-config.ts';

/** Sends a form to the page, or reads the page. Returns undefined without a complete answer. @param ip default: that of the service */
export type AskEntryPage = (
  form?: string,
  ip?: string,
) => Promise<{ readonly status: number; readonly text: string } | undefined>;

/** An entry that the site has acknowledged. The times are those of performance.now(). */
export interface Entry {
  readonly number: number;
  readonly sentMs: number;
  readonly confirmedMs: number;
}

export interface EntryWriter {
  /** Waits until the page shows all entries that it has acknowledged. @returns numbers of the entries that are still missing after the limit */
  readonly findMissing: (limitMs: number, signal?: AbortSignal) => Promise<readonly number[]>;
  /** In the order of their acknowledgement. */
  readonly acknowledged: readonly Entry[];
  /** Resolves after the last answer. */
  readonly stop: () => Promise<void>;
}

/** Finds the first site of the service with `drill:`, its page and its form. */
export const entryPageOf = (
  service: ServiceConfig,
): { readonly page: PageQuery; readonly drill: DrillPage } | undefined => {
  const site = service.server?.sites.find(({ drill }) => drill !== undefined);
  const page = pagesOf(service).find((each) => each.site === site?.serverName);
  return site?.drill === undefined || page === undefined
    ? undefined
    : { page: { ...page, path: site.drill.path }, drill: site.drill };
};

/** As on a busy guestbook. */
export const entriesPerSecond = 5;
const lookEveryMs = 500;

/** @returns the numbers that follow the mark in a page */
export const numbersIn = (text: string, mark: string): ReadonlySet<number> =>
  new Set([...text.matchAll(new RegExp(`${mark}(\\d+)`, 'g'))].map(([, number]) => Number(number)));

/**
 * @param mark text before the number of each entry: only letters, digits and hyphens, which no page escapes
 * @param pace `steady` sends the next entry without waiting for an answer
 */
export const writeEntries = (
  ask: AskEntryPage,
  form: string,
  mark: string,
  pace: 'one at a time' | 'steady' = 'one at a time',
): EntryWriter => {
  const acknowledged: Entry[] = [];
  const stopping = new AbortController();
  const send = async (number: number): Promise<void> => {
    const sentMs = performance.now();
    const answer = await ask(`${form}${mark}${number}`);
    if (answer !== undefined && isStored(answer.status))
      acknowledged.push({ number, sentMs, confirmedMs: performance.now() });
  };
  const write = async (): Promise<void> => {
    const sent: Promise<void>[] = [];
    for (let number = 1; !stopping.signal.aborted; number += 1) {
      if (pace === 'steady') sent.push(send(number));
      else await send(number);
      await pass(1000 / entriesPerSecond, undefined, { signal: stopping.signal }).catch(() => {});
    }
    await Promise.all(sent);
  };
  const writing = write();
  return {
    acknowledged,
    findMissing: async (limitMs, signal) => {
      const wanted = acknowledged.map(({ number }) => number);
      const endMs = performance.now() + limitMs;
      for (;;) {
        const page = await ask();
        const shown = numbersIn(page?.text ?? '', mark);
        const missing = wanted.filter((number) => !shown.has(number));
        if (missing.length === 0 || performance.now() > endMs || signal?.aborted === true) return missing;
        await pass(lookEveryMs);
      }
    },
    stop: async () => {
      stopping.abort();
      await writing;
    },
  };
};

/** Other redirects make a browser send the form again: RFC 9110, 15.4. */
const isStored = (status: number): boolean => (status >= 200 && status < 300) || status === 302 || status === 303;
