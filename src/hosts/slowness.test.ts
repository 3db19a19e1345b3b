import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { limitSignal, startDeadline } from './slowness.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it('gives more time to a host that turns out to be slow during the wait, and to no other', () => {
  const slow = { slowness: 1 };
  const signals = [limitSignal(1000, {}), limitSignal(1000, slow)];
  slow.slowness = 3;
  vi.advanceTimersByTime(2999);
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, false]);
  vi.advanceTimersByTime(1);
  expect(signals[1]?.aborted).toBe(true);
});

it('waits for the slowest host, also after it has recovered', () => {
  const slow = { slowness: 4 };
  const isOver = startDeadline(1000, [{}, slow].values());
  slow.slowness = 1;
  vi.advanceTimersByTime(4000);
  expect(isOver()).toBe(false);
  vi.advanceTimersByTime(1);
  expect(isOver()).toBe(true);
});
