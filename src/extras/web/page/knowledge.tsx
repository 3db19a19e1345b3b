/** Follows what relais web knows, and how old that is. The page must notice by itself when relais web has ended or hangs. */
import { useEffect, useState } from 'preact/hooks';
import type { Dashboard } from '../dashboard.ts';
import type { News } from '../feed.ts';

export interface Knowledge {
  readonly values: Partial<Dashboard>;
  /** Now, and not when relais web answered. */
  readonly agesMs: News<Dashboard>['agesMs'];
  /** Why the page knows nothing of the present, with the way out. */
  readonly doubt?: string | undefined;
}

interface Heard extends Omit<Knowledge, 'doubt'> {
  readonly atMs: number;
  /** The text with which relais web has refused this page. */
  readonly refusal?: string;
}

/** relais web answers every second. */
const silentMs = 5000;

/** It asks the nodes twice a minute, and waits 15 s for them. */
const outdatedMs = 60_000;

export const useKnowledge = (): Knowledge => {
  const [heard, setHeard] = useState<Heard>({ values: {}, agesMs: {}, atMs: Date.now() });
  const [, tick] = useState(0);
  useEffect(() => {
    void follow(setHeard);
    setInterval(() => tick(Date.now()), 1000);
  }, []);
  const quietMs = Math.abs(Date.now() - heard.atMs);
  const agesMs = Object.fromEntries(Object.entries(heard.agesMs).map(([name, ms]) => [name, ms + quietMs]));
  return { values: heard.values, agesMs, doubt: doubtOf(heard, quietMs) };
};

/** Each request follows an answer and not a timer, because browsers slow the timers of a hidden page. */
const follow = async (setHeard: (change: (before: Heard) => Heard) => void): Promise<void> => {
  for (let known = ''; ;) {
    try {
      const answer = await fetch(`/status?known=${known}`, { signal: AbortSignal.timeout(2 * silentMs) });
      if (answer.status === 401) {
        const refusal = await answer.text();
        return setHeard((before) => ({ ...before, refusal }));
      }
      const { version, values, agesMs } = (await answer.json()) as News<Dashboard>;
      known = String(version);
      setHeard((before) => ({ values: values ?? before.values, agesMs, atMs: Date.now() }));
    } catch {
      await new Promise((resolve) => setTimeout(resolve, 1000));
    }
  }
};

const doubtOf = ({ refusal, atMs, values, agesMs }: Heard, quietMs: number): string | undefined => {
  if (refusal !== undefined) return refusal;
  if (quietMs > silentMs)
    return `relais web has not answered since ${timeOf(atMs)}. If it has ended, start it again, and open the address that it prints.`;
  const ageMs = agesMs.live ?? 0;
  return values.live !== undefined && ageMs > outdatedMs
    ? `relais web has learned nothing about the nodes since ${timeOf(atMs - ageMs)}. To ask them yourself: relais status`
    : undefined;
};

const timeOf = (ms: number): string => `${new Date(ms).toISOString().slice(11, 19)} UTC`;

export const spanText = (ms: number): string => {
  const seconds = Math.round(ms / 1000);
  if (seconds < 120) return `${seconds} s`;
  return seconds < 7200 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3600)} hours`;
};

/** The heading of a section, with the age of what it shows. */
export const Title = ({ ageMs, children }: { readonly ageMs: number | undefined; readonly children: string }) => (
  <h2>
    {children} <Age ms={ageMs} />
  </h2>
);

export const Age = ({ ms }: { readonly ms: number | undefined }) => (
  <span class="age">{ms === undefined ? 'not known yet' : `as of ${spanText(ms)} ago`}</span>
);
