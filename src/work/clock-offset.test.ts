import { expect, it, onTestFinished, vi } from 'vitest';
import { recordedConfig } from '../../test/status-of-recording.ts';
import { clocks } from '../checks/machine.ts';
import { valuesOf } from '../facts/fact.ts';
import { hostFacts } from '../facts/fact-list.ts';
import type { Host } from '../hosts/host.ts';
import { gapMs, startClockReading } from './clock-offset.ts';

const useFakeTime = (): void => {
  vi.useFakeTimers({ toFake: ['Date', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
};

it.each([
  [0, 90_000, 0, 0],
  [0, 0, 90_000, 0],
  [60_000, 1000, 2000, 58_000],
  [-60_000, 1000, 2000, -59_000],
])(
  'a clock %i ms ahead, read after %i ms and heard %i ms later, is %i ms ahead for certain',
  (aheadMs, beforeMs, afterMs, certainMs) => {
    useFakeTime();
    const offsetOf = startClockReading();
    vi.advanceTimersByTime(beforeMs);
    const epochMs = Date.now() + aheadMs;
    vi.advanceTimersByTime(afterMs);
    expect(gapMs(offsetOf({ epochMs })!, { leastMs: 0, mostMs: 0 })).toBe(certainMs);
  },
);

it('a reading does not count if the controller’s clock was set meanwhile', () => {
  useFakeTime();
  const [offsetOf, epochMs] = [startClockReading(), Date.now()];
  vi.setSystemTime(epochMs - 60_000);
  expect(offsetOf({ epochMs })).toBeUndefined();
});

it('check does not take the delay of a slow node for a wrong clock', async () => {
  const config = recordedConfig();
  const host: Partial<Host> = {
    run: async () => ({ exitCode: 0, stdout: `${Date.now()}000000`, stderr: '', elapsedMs: 1 }),
  };
  const seen = { host: host as Host, facts: { ...valuesOf(hostFacts, []), container: true }, agents: new Map() };
  const nodes = config.nodes.map((node, at) => ({ ...seen, node, clockAheadMs: at * 4000 }));
  expect(await clocks.run({ config, nodes, options: {}, unreachable: [] })).toEqual([]);
});
