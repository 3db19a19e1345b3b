import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type RecordedEntry, recordedHost } from '../../../test/support/recorded-host.ts';
import { readConfig } from '../../config/read-config.ts';
import { type Host, HostError, type RunOptions } from '../../hosts/host.ts';
import { askNode } from './ask-node.ts';
import { observeStatus } from './observe-status.ts';

const { config } = readConfig('cluster: c\nnodes: { one: 192.0.2.1, two: 192.0.2.2 }\nfencing: none\n', 'relais.yaml');

const healthy = JSON.parse(
  readFileSync(join(import.meta.dirname, 'recorded', 'healthy.fixture.json'), 'utf8'),
) as Readonly<Record<string, readonly RecordedEntry[]>>;

/** Answers nothing until it is given up. */
const silent = (name: string, ssh: 'connected' | 'not connected'): Host => {
  const host = {
    ...recordedHost(name, []),
    roundTrips: 0,
    ask: (_: unknown, { signal }: RunOptions) => {
      if (ssh === 'connected') host.roundTrips += 1;
      return new Promise<never>((_resolve, reject) => {
        signal?.addEventListener('abort', () => reject(new HostError(name, 'cancelled', '')));
      });
    },
  };
  return host;
};

const observed = (hosts: readonly Host[]) =>
  observeStatus(config!, new Map(hosts.map((host) => [host.name, host])), {
    limits: { loginMs: 50, answerMs: 100 },
  });

describe('a node that does not answer in time', () => {
  it('is said to be slow where ssh had logged in', async () => {
    const { nodes, findings } = await observed([silent('one', 'connected'), silent('two', 'not connected')]);
    expect(nodes.map(({ ssh }) => ssh)).toEqual(['slow', 'no-answer']);
    expect(findings.map(({ code, message }) => `${code} ${message}`)).toEqual([
      'status/slow The state of the cluster is unknown: ssh reaches one, but got no answer in time.',
    ]);
  });

  it('is told with what is known, where another node tells of the cluster', async () => {
    const codes = async (ssh: 'connected' | 'not connected') => {
      const seen = await observed([recordedHost('one', healthy['lan-master'] ?? []), silent('two', ssh)]);
      return seen.findings.flatMap(({ code, host, message }) => (host === 'two' ? [`${code} ${message}`] : []));
    };
    expect(await codes('connected')).toContainEqual(
      'status/slow two (192.0.2.2) accepts ssh but did not answer in time: it is overloaded, or hangs.',
    );
    expect(await codes('not connected')).toContainEqual(
      expect.stringContaining('status/not-reached The login to two (192.0.2.2) took too long'),
    );
  });

  it.each([
    [false, 'No answer within 0.06 s.'],
    [true, 'No answer within 0.02 s.'],
  ])('gets more time if it is slow, unless the limit is fixed: %s', async (isFixed, detail) => {
    const host = Object.assign(silent('one', 'connected'), { slowness: 3 });
    const options = { config: config!, explain: undefined, signal: undefined };
    expect(await askNode(host, { loginMs: 10, answerMs: 20, isFixed }, options)).toMatchObject({ detail });
  });

  it('is named with the query that timed out', async () => {
    const entries = (healthy['lan-master'] ?? []).filter(({ asked }) => asked !== 'quorum');
    const { findings } = await observeStatus(
      config!,
      new Map([['one', recordedHost('one', [...entries, { asked: 'quorum', exitCode: 124, stdout: '' }])]]),
    );
    expect(findings.find(({ code }) => code === 'status/not-answered')?.message).toContain('whether it has quorum');
  });

  it('is said not to be reached where it had not', async () => {
    const { findings } = await observed([silent('one', 'not connected'), silent('two', 'not connected')]);
    expect(findings.map(({ code }) => code)).toEqual(['status/no-node-reached']);
  });
});

it.each([
  ['stopping', ['two shuts down.']],
  ['degraded', []],
])('does not judge the units of a node that shuts down: %s', async (state, messages) => {
  const answer = { asked: 'system-state', exitCode: 1, stdout: `${state}\n` };
  const two = recordedHost('two', [...(healthy['lan-slave'] ?? []), answer]);
  const { findings } = await observeStatus(
    config!,
    new Map([recordedHost('one', healthy['lan-master'] ?? []), two].map((host) => [host.name, host])),
    {},
  );
  expect(findings.filter(({ code }) => code === 'status/not-reached').map(({ message }) => message)).toEqual(messages);
});
