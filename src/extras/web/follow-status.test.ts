import { setTimeout } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { recordedConfig, recordingOf, servedBy } from '../../../test/status-of-recording.ts';
import { recordedHost } from '../../../test/support/recorded-host.ts';
import { skipWaits } from '../../../test/support/skip-waits.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import { followStatus } from './follow-status.ts';

/** Two nodes as they were recorded; what they say, and whether the second one says anything, can be changed. */
const pretendNodes = () => {
  const now = { recording: 'healthy', slave: 'answers' as 'answers' | 'is silent' };
  const bells = new Map<string, (line: string) => void>();
  const hostOf = (name: string): Host =>
    Object.assign(recordedHost(name, []), {
      run: (_events: unknown, { signal, onLine }: Parameters<Host['run']>[1] & object) =>
        new Promise((_resolve, reject) => {
          if (onLine !== undefined) bells.set(name, onLine);
          signal?.addEventListener('abort', () => reject(new HostError(name, 'cancelled', '')));
        }),
      ask: (...question: Parameters<Host['ask']>) =>
        name === 'lan-slave' && now.slave === 'is silent'
          ? new Promise(() => {})
          : recordedHost(name, recordingOf(now.recording)[name] ?? []).ask(...question),
    });
  return { now, hostOf, ring: () => bells.get('lan-master')?.('Node lan-slave state is now lost') };
};

it('tells that a node is lost as soon as another says so, and does not wait for the lost one', async () => {
  skipWaits();
  const ended = new AbortController();
  const { now, hostOf, ring } = pretendNodes();
  const told = followStatus(recordedConfig(), {
    cwd: '/',
    env: {},
    signal: ended.signal,
    startHost: (name) => ({ host: hostOf(name), ready: Promise.resolve() }),
    askPage: async () => servedBy('lan-master'),
  });
  expect((await told.next()).value).toMatchObject({ verdict: 'green' });
  Object.assign(now, { recording: 'node-off', slave: 'is silent' });
  const beganMs = performance.now();
  ring();
  expect((await told.next()).value).toMatchObject({
    verdict: 'yellow',
    headline: 'web is on lan-master, but: lan-slave is offline.',
  });
  // Less than it takes until the nodes are looked at unasked.
  expect(performance.now() - beganMs).toBeLessThan(2500);
  ended.abort();
  await told.return();
});

it('waits for a slow node that only a newly started Pacemaker does not know', async () => {
  const [ended, { hostOf }, healthy] = [new AbortController(), pretendNodes(), recordingOf('healthy')];
  const newcomer = (healthy['lan-slave'] ?? []).map((entry) => ({
    ...entry,
    stdout: entry.stdout?.replaceAll(/(<node name=[^>]*online)="true"/g, '$1="false"'),
  }));
  const askOf =
    (name: string): Host['ask'] =>
    async (...question) => {
      if (name === 'lan-master') await setTimeout(600);
      return await recordedHost(name, name === 'lan-master' ? (healthy[name] ?? []) : newcomer).ask(...question);
    };
  const told = followStatus(recordedConfig(), {
    ...{ cwd: '/', env: {}, signal: ended.signal },
    startHost: (name) => ({ host: Object.assign(hostOf(name), { ask: askOf(name) }), ready: Promise.resolve() }),
    askPage: async () => servedBy('lan-master'),
  });
  expect((await told.next()).value).toMatchObject({ viewOf: 'lan-master', services: [{ carriers: ['lan-master'] }] });
  ended.abort();
  await told.return();
});
