import { expect, it } from 'vitest';
import { deviceTimings, watchdogTimings } from '../../config/lost-node-timings.ts';
import { readConfig } from '../../config/read-config.ts';

const read = (...more: readonly string[]) => {
  const lines = ['cluster: c', 'nodes: { one: 192.0.2.11, two: 192.0.2.12 }', 'fencing: watchdog', ...more];
  return readConfig(lines.join('\n'), 'relais.yaml');
};

it.each(['fast', 'balanced', 'patient'])('a lost node is reset before another one takes over: %s', (profile) => {
  const { config } = read('arbiter: 192.0.2.30', `failover: ${profile}`);
  if (config === undefined) throw new Error('the file has faults');
  const { watchdogS, lostNodeS, startDelayS } = watchdogTimings(config);
  const { syncTimeoutMs } = deviceTimings(config.failover);
  // sbd 1.5.2: "quorum using qdevice is distrusted for SBD" above it.
  expect(syncTimeoutMs / 1000).toBeLessThanOrEqual(watchdogS);
  // It knows of its loss after sync_timeout, and is fed for 4 s more.
  expect(lostNodeS).toBeGreaterThanOrEqual(syncTimeoutMs / 1000 + 4 + watchdogS);
  // And is no member again before the others are done with it.
  expect(startDelayS).toBeGreaterThan(lostNodeS);
  expect(config.failover.budgetNodeLostMs).toBeGreaterThan(1000 * lostNodeS);
});

it('the watchdog follows a quorum device that Corosync waits longer for', () => {
  const { config } = read('arbiter: 192.0.2.30', 'corosync: { quorum: { device: { sync_timeout: 30000 } } }');
  expect(config && watchdogTimings(config)).toMatchObject({ watchdogS: 31, lostNodeS: 67 });
});

it('three nodes need no arbiter for it', () => {
  const text = 'cluster: c\nnodes: { one: 192.0.2.11, two: 192.0.2.12, three: 192.0.2.13 }\nfencing: watchdog\n';
  expect(read().diagnostics.map(({ code }) => code)).toContain('config/watchdog-without-arbiter');
  expect(readConfig(text, 'relais.yaml').config?.fencing.kind).toBe('watchdog');
});
