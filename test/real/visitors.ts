/** Visitors who come one after the other whether or not the one before was served: what many of them live through together. */
import { expect } from 'vitest';
import { visitorTimeoutMs } from '../support/probes/request.ts';
import { visit } from './ask-page.ts';

const everyMs = 20;

export interface Visits {
  /** Longest time in ms between two answers, whoever got them. */
  readonly longestGapMs: number;
  /** Who got none, or another page. */
  readonly unserved: number;
  /** The different things that they got instead. */
  readonly errors: readonly string[];
}

/** From before `work` until after it. */
export const visitWhile = async (ip: string, work: () => Promise<void>): Promise<Visits> => {
  const answered: number[] = [];
  const errors: string[] = [];
  const asking = new Set<Promise<void>>();
  const look = async (): Promise<void> => {
    const answer = await visit(ip, visitorTimeoutMs);
    if (answer.kind === 'answered' && answer.status === 200) answered.push(performance.now());
    else errors.push(answer.kind === 'answered' ? `HTTP ${answer.status}` : answer.reason);
  };
  const timer = setInterval(() => {
    const one: Promise<void> = look().finally(() => asking.delete(one));
    asking.add(one);
  }, everyMs);
  try {
    await work();
  } finally {
    clearInterval(timer);
    await Promise.all(asking);
  }
  const inOrder = answered.toSorted((a, b) => a - b);
  return {
    unserved: errors.length,
    errors: [...new Set(errors)],
    longestGapMs: Math.max(0, ...inOrder.map((at, index) => at - (inOrder[index - 1] ?? at))),
  };
};

/** Each visitor gets the page. @returns the longest time in ms between two answers, to be printed */
export const expectServedWhile = async (ip: string, work: () => Promise<void>): Promise<number> => {
  const { unserved, errors, longestGapMs } = await visitWhile(ip, work);
  expect(errors, `${unserved} requests failed`).toEqual([]);
  return longestGapMs;
};
