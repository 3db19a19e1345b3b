/** Sessions of the page. They start with the address that `relais web` printed, and end if the browser is closed or idle. */
import { randomBytes, timingSafeEqual } from 'node:crypto';

export interface Session {
  readonly id: string;
  /** Part of the page. Requests that change something must contain it. */
  readonly csrf: string;
  readonly beganMs: number;
  seenMs: number;
}

const idleMs = 15 * 60_000;
const longestMs = 8 * 3_600_000;

const secretText = (): string => randomBytes(32).toString('base64url');

export const isSame = (one: string, other: string): boolean => {
  const [a, b] = [Buffer.from(one), Buffer.from(other)];
  return a.length === b.length && timingSafeEqual(a, b);
};

/** After this number of wrong tokens in a minute, all tokens are refused. */
const mostWrong = 5;

export class Sessions {
  /** Part of the printed address. It works only once, so it is useless in a browser's history. */
  #token = secretText();
  readonly #sessions = new Map<string, Session>();
  #wrongMs: readonly number[] = [];
  readonly #now: () => number;

  /** @param now ms since the epoch */
  constructor(now: () => number = Date.now) {
    this.#now = now;
  }

  get token(): string {
    return this.#token;
  }

  /** Returns undefined if the token is not the last one, or after too many wrong tokens. */
  open(token: string): Session | undefined {
    const now = this.#now();
    this.#wrongMs = this.#wrongMs.filter((atMs) => now - atMs < 60_000);
    if (this.#wrongMs.length >= mostWrong) return undefined;
    if (!isSame(token, this.#token)) {
      this.#wrongMs = [...this.#wrongMs, now];
      return undefined;
    }
    this.#token = secretText();
    const session = { id: secretText(), csrf: secretText(), beganMs: now, seenMs: now };
    this.#sessions.set(session.id, session);
    return session;
  }

  /** Returns undefined if the session does not exist or has ended. */
  find(id: string | undefined): Session | undefined {
    const session = id === undefined ? undefined : this.#sessions.get(id);
    if (session === undefined) return undefined;
    const now = this.#now();
    if (now - session.seenMs > idleMs || now - session.beganMs > longestMs) {
      this.#sessions.delete(session.id);
      return undefined;
    }
    session.seenMs = now;
    return session;
  }

  close(id: string): void {
    this.#sessions.delete(id);
  }
}
