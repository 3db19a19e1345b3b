import { describe, expect, it } from 'vitest';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { corosyncOf } from '../../config/corosync-conf.ts';
import { deviceTimings } from '../../config/lost-node-timings.ts';
import { readConfig } from '../../config/read-config.ts';

const lines = [
  'cluster: c',
  'nodes: { one: 192.0.2.11, two: 192.0.2.12 }',
  'fencing: none',
  'services: { web: { address: 192.0.2.20/24 } }',
];

const read = (...more: readonly string[]) => readConfig([...lines, ...more, ''].join('\n'), 'relais.yaml');

const codes = (...more: readonly string[]): readonly string[] =>
  read(...more).diagnostics.flatMap(({ code, place }) =>
    code === 'config/no-fencing' ? [] : [`${place?.line}:${place?.column} ${code}`],
  );

const quorumOf = (config: ClusterConfig | undefined): string => {
  if (config === undefined) throw new Error('the file has faults');
  const conf = corosyncOf(config, new Map(config.nodes.map(({ name }, at) => [name, at + 1])));
  return JSON.stringify(conf.items.find((item) => item.kind === 'section' && item.name === 'quorum'));
};

describe('the arbiter', () => {
  it('is named by an address, or with its login; none: others run it', () => {
    expect(read('arbiter: 192.0.2.30').config?.arbiter).toMatchObject({ ssh: { host: '192.0.2.30' } });
    const long = read('arbiter: { address: 192.0.2.30, ssh: { host: nas, user: admin } }');
    expect(long.config?.arbiter).toMatchObject({ address: '192.0.2.30', ssh: { host: 'nas', user: 'admin' } });
    expect(read('arbiter: { address: 192.0.2.30, ssh: none }').config?.arbiter?.ssh).toBeUndefined();
  });

  it.each([
    ['is no node', ['arbiter: 192.0.2.12'], ['5:10 config/address-twice']],
    ['has no address that moves', ['arbiter: 192.0.2.20'], ['5:10 config/address-twice']],
    ['is given by its address', ['arbiter: nas.example.org'], ['5:10 config/bad-address']],
    [
      'is the one quorum device',
      ['arbiter: 192.0.2.30', 'corosync: { quorum: { device: { model: net } } }'],
      ['6:33 config/two-quorum-devices'],
    ],
    [
      'may have timings of one’s own',
      ['arbiter: 192.0.2.30', 'corosync: { quorum: { device: { timeout: 3000 } } }'],
      [],
    ],
  ])('%s', (_rule, more, expected) => {
    expect(codes(...more)).toEqual(expected);
  });

  it.each([
    ['{ one: 192.0.2.11 }', 'config/arbiter-for-one'],
    ['{ one: 192.0.2.11, two: 192.0.2.12, three: 192.0.2.13 }', 'config/arbiter-needless'],
    ['{ one: 192.0.2.11, arbiter: 192.0.2.12 }', 'config/arbiter-name'],
  ])('is refused or advised against beside the nodes %s', (nodes, code) => {
    const text = [...lines, 'arbiter: 192.0.2.30', ''].join('\n').replace(/nodes: .*/, `nodes: ${nodes}`);
    expect(readConfig(text, 'relais.yaml').diagnostics.map((each) => each.code)).toContain(code);
  });

  it('takes the place of two_node, and gives a tie to the preferred node', () => {
    expect(quorumOf(read().config)).toContain('two_node');
    const quorum = quorumOf(read('arbiter: 192.0.2.30').config);
    expect(quorum).not.toMatch(/two_node|tie_breaker/);
    const text = [...lines, 'arbiter: 192.0.2.30'].join('\n').replace('/24 }', '/24, prefer: two }');
    expect(quorumOf(readConfig(text, 'relais.yaml').config)).toContain('"key":"tie_breaker","value":"2"');
  });

  it('has the half go on that holds the first service’s address', () => {
    const text = [...lines, 'arbiter: 192.0.2.30'].join('\n').replace('/24 }', '/24 }, db: { address: 192.0.2.21/24 }');
    const quorum = quorumOf(readConfig(text, 'relais.yaml').config);
    expect(quorum).toContain('"key":"mode","value":"sync"');
    expect(quorum.match(/"key":"exec_\w+"/g)).toHaveLength(1);
    expect(quorum).toContain(' address show to 192.0.2.20 ');
    const without = [...lines, 'arbiter: 192.0.2.30'].join('\n').replace(/services: .*/, 'services: {}');
    expect(quorumOf(readConfig(without, 'relais.yaml').config)).not.toContain('heuristics');
  });

  it.each([126, 1250, 1500, 3000, 30_000])('answers in time with a token of %i ms', (tokenMs) => {
    const { timeoutMs, syncTimeoutMs } = deviceTimings({ tokenMs });
    // corosync-qnetd(8), heartbeat_interval_min; corosync-qdevice sends one every 0.8 × timeout.
    expect(0.8 * timeoutMs).toBeGreaterThanOrEqual(1000);
    // corosync-qnetd gives a silent node up after 1.5 heartbeats.
    expect(1.2 * timeoutMs).toBeLessThan(syncTimeoutMs);
    // sbd, SBD_WATCHDOG_TIMEOUT.
    expect(syncTimeoutMs).toBeLessThan(5000);
  });
});
