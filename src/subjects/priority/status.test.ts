import { expect, it } from 'vitest';
import { codes, recordingOf, statusOf } from '../../../test/status-of-recording.ts';

const answer = (availableKb: number, avg60: string): string =>
  `MemTotal:         990900 kB\nMemFree:           71108 kB\nMemAvailable:      ${availableKb} kB\nsome avg10=13.16 avg60=${avg60} avg300=14.21 total=69820232\n`;

it.each([
  ['a node that thrashes', answer(44_204, '22.63'), ['status/memory-scarce']],
  ['full memory for which nobody waits', answer(44_204, '0.12'), []],
  ['a service at its own limit', answer(400_000, '22.63'), []],
  ['a kernel without pressure stall information', answer(44_204, '').replace(/some.*\n/, ''), []],
])('status judges %s', async (_, stdout, found) => {
  const healthy = recordingOf('healthy');
  const entries = [...(healthy['lan-slave'] ?? []), { asked: 'memory-pressure', stdout }];
  expect(codes(await statusOf({ ...healthy, 'lan-slave': entries }))).toEqual(found);
});
