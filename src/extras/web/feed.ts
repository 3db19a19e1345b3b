/** Shares what is known of the cluster with all open pages, each part with its age. The nodes are asked once for all pages, and not at all if no page is open. */
import { setTimeout as pass } from 'node:timers/promises';

export interface Source<Live, Value> {
  readonly ask: () => Promise<Value>;
  readonly everyMs: number;
  /** It is asked again when this text changes. */
  readonly keyOf: (live: Live) => string;
}

export type Sources<Live, Parts> = { readonly [Name in keyof Parts]: Source<Live, Parts[Name]> };

export interface News<Values> {
  readonly version: number;
  /** Absent if the page has this version. A part is absent until it is known. */
  readonly values?: Partial<Values>;
  readonly agesMs: { readonly [Name in keyof Values]?: number };
}

/** A page gets an answer at least so often, and knows by that whether relais web still runs. */
const heartbeatMs = 1000;

/** Time for a page to reload. */
const graceMs = 5000;

/** The journal of a node has a move a moment after its status has. */
const settleMs = 5000;

interface Asked {
  readonly key: string;
  /** Infinite while the answer is awaited. */
  dueMs: number;
}

/** `live` follows the cluster. The other parts cost the nodes more, and are asked for at intervals. */
export class Feed<Live, Parts extends object> {
  readonly #sources: Sources<Live, Parts>;
  readonly #asked = new Map<keyof Parts, Asked>();
  readonly #values: Record<string, unknown> = {};
  readonly #timesMs = new Map<string, number>();
  #version = 0;
  #changed = Promise.withResolvers<void>();
  #wanted = Promise.withResolvers<void>();
  #unread = new AbortController();
  #grace: NodeJS.Timeout | undefined;

  constructor(sources: Sources<Live, Parts>) {
    this.#sources = sources;
  }

  /** Follows `source` while pages read. Ends with the signal. */
  async supply(source: (signal: AbortSignal) => AsyncIterable<Live>, signal: AbortSignal): Promise<void> {
    signal.addEventListener('abort', () => this.#wanted.resolve(), { once: true });
    while (!signal.aborted) {
      await this.#wanted.promise;
      if (signal.aborted) break;
      this.#unread = new AbortController();
      for await (const value of source(AbortSignal.any([signal, this.#unread.signal]))) this.#publish('live', value);
      this.#wanted = Promise.withResolvers();
      // Later readers must not get an old value.
      this.#publish('live', undefined);
    }
  }

  /** Never waits for a node: browsers have six connections for all their pages, and slow answers would use them up. */
  async read(known: number | undefined): Promise<News<Parts & { readonly live: Live }>> {
    this.#wanted.resolve();
    clearTimeout(this.#grace);
    this.#grace = setTimeout(() => this.#unread.abort(), graceMs).unref();
    for (const name of Object.keys(this.#sources)) this.#askIfDue(name as keyof Parts & string);
    if (known === this.#version) await Promise.race([this.#changed.promise, pass(heartbeatMs)]);
    // The wall clock goes on while a laptop sleeps.
    const ages = [...this.#timesMs].map(([name, atMs]) => [name, Math.abs(Date.now() - atMs)]);
    const values = { ...this.#values } as Partial<Parts & { readonly live: Live }>;
    return { version: this.#version, ...(known !== this.#version && { values }), agesMs: Object.fromEntries(ages) };
  }

  #askIfDue(name: keyof Parts & string): void {
    const [live, before] = [this.#values.live as Live | undefined, this.#asked.get(name)];
    if (live === undefined || before?.dueMs === Number.POSITIVE_INFINITY) return;
    const { ask, everyMs, keyOf } = this.#sources[name];
    const asked = { key: keyOf(live), dueMs: Number.POSITIVE_INFINITY };
    if (before?.key === asked.key && Date.now() < before.dueMs) return;
    this.#asked.set(name, asked);
    void ask()
      .then((value) => this.#publish(name, value))
      // The page shows the former value, with its age.
      .catch(() => {})
      .finally(() => {
        asked.dueMs = Date.now() + (before === undefined || before.key === asked.key ? everyMs : settleMs);
      });
  }

  #publish(name: string, value: unknown): void {
    this.#values[name] = value;
    this.#timesMs.set(name, Date.now());
    this.#version += 1;
    this.#changed.resolve();
    this.#changed = Promise.withResolvers();
  }
}
