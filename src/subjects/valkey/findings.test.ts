import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { aStatus, configFor } from '../../../test/support/sample-cluster.ts';
import { statusQuery } from '../../work/status/ask-node.ts';
import type { Judged } from '../../work/status/judged.ts';
import type { Observed } from '../../work/status/observed.ts';
import { judgeRenamedCommands, judgeServersBefore } from './checks.ts';
import { valkeyFindings } from './findings.ts';
import { valkeyState } from './valkey-fact.ts';

const { place } = configFor;
const config = { ...configFor, services: configFor.services.map((service) => ({ ...service, valkey: place })) };
const [one = '', two = ''] = config.nodes.map(({ name }) => name);

/** @param said what valkey.py printed on each node. */
const findingsFor = (...said: readonly object[]) => {
  const answers = [one, two].map((node, at) => {
    const stdout = JSON.stringify(said[at]);
    return [node, { kind: 'reached', valkey: valkeyState.read({ exitCode: 0, stdout, stderr: '', elapsedMs: 0 }) }];
  });
  const observed = { config, answers: new Map(answers as never) } as unknown as Observed;
  return valkeyFindings(observed, aStatus as unknown as Judged);
};
const codesFor = (...said: readonly object[]): readonly string[] => findingsFor(...said).map(({ code }) => code);

const writes = { role: 'writes', copied: false, keys: 1, disk: true };
const copy = { role: 'copy', copied: true, keys: 1, disk: true };
const scarce = 'status/valkey-memory-scarce';
const using = (usedMb: number, maxMb = 100, policy = 'noeviction') => ({
  memory: { usedBytes: usedMb * 2 ** 20, maxBytes: maxMb * 2 ** 20, policy },
});

it.each<[string, readonly object[], readonly string[]]>([
  ['nothing while one node writes and the other copies it', [writes, copy], []],
  ['two nodes that accept writes', [writes, writes], ['status/two-valkeys']],
  ['a node without a copy', [writes, { ...copy, copied: false }], ['status/valkey-not-copied']],
  ['a server that does not answer', [writes, { role: 'stopped', why: 'refused' }], ['status/valkey-stopped']],
  ['a disk that takes no writes', [{ ...writes, disk: false }, copy], ['status/valkey-not-on-disk']],
  ['nothing where only the copy has answered', [{}, copy], []],
  ['that no node accepts writes', [copy, copy], ['status/valkey-read-only']],
  ['nothing at 90 % of maxmemory', [{ ...writes, ...using(90) }, copy], []],
  ['more than 90 % of maxmemory', [{ ...writes, ...using(91) }, copy], [scarce]],
  ['nothing without maxmemory', [{ ...writes, ...using(91, 0) }, copy], []],
  ['nothing where keys are evicted', [{ ...writes, ...using(99, 100, 'allkeys-lru') }, copy], []],
])('finds %s', (_, said, codes) => {
  expect(codesFor(...said)).toEqual(codes);
});

it.each<[string, readonly string[], readonly string[]]>([
  ['lets an empty server be', ['0 no valkey-cli', ''], []],
  ['refuses data that nobody said to keep', ['7 no valkey-cli', ''], ['check/valkey-in-use']],
  ['accepts the data of one node that are to be kept', ['7 yes valkey-cli', ''], []],
  ['refuses to choose between the data of two', ['7 yes redis-cli', '3 yes redis-cli'], ['check/valkeys-differ']],
  ['refuses a port that another program uses', ['other haproxy', ''], ['check/valkey-port-in-use']],
  ['accepts the data of a server with a password', ['7 yes redis-cli --askpass', ''], []],
  ['refuses them where nobody said to keep them', ['7 no redis-cli --askpass', ''], ['check/valkey-in-use']],
  ['refuses a server whose data it may not see', ['? no redis-cli', ''], ['check/valkey-in-use']],
])('%s', (_, words, codes) => {
  const seen = words.map((text, at) => ({ host: [one, two][at] ?? '', words: text }));
  expect(judgeServersBefore(seen, place).map(({ code }) => code)).toEqual(codes);
});

it('names the log of a server that does not start, and the password of one that can’t be copied', () => {
  const stopped = { role: 'stopped', why: 'refused', server: 'redis', log: '/var/log/redis/redis-server.log' };
  expect(findingsFor(writes, stopped)[0]?.remedy).toContain('tail -n 20 /var/log/redis/redis-server.log');
  expect(findingsFor(writes, { ...copy, copied: false, server: 'redis', otherPassword: [one] })).toMatchObject([
    { host: two, remedy: expect.stringContaining('same requirepass into /etc/redis/redis.conf') },
  ]);
});

it('names only the fullest node, and a limit with room for its data', () => {
  const small = { ...copy, ...using(95, 50), server: 'redis', hasPassword: true };
  expect(findingsFor({ ...writes, ...using(95) }, small)).toMatchObject([
    {
      ...{ code: scarce, severity: 'warning', host: two },
      message: expect.stringContaining('uses 190 % of its maxmemory'),
      remedy: expect.stringMatching(/redis\.conf .*: redis-cli --askpass -h 127\.0\.0\.2 config set maxmemory 190mb$/),
    },
  ]);
});

it('raises the maxmemory of a stack in its compose.yaml, and removes that of a site', () => {
  const [service] = config.services;
  const compose = { front: { service: service?.name }, stack: { valkey: {} } };
  const remediesFor = (name: string, more: object) => {
    const answers = new Map([[one, { kind: 'reached', stackValkeys: { [name]: { ...writes, ...using(95) } } }]]);
    const observed = { config: { ...config, ...more }, answers } as unknown as Observed;
    return valkeyFindings(observed, aStatus as unknown as Judged).map(({ remedy }) => remedy);
  };
  expect(remediesFor('shop', { backends: [{ name: 'shop', place, server: { compose } }] })).toEqual([
    expect.stringMatching(/maxmemory 200mb .* compose\.yaml of shop\. Then type: relais apply$/),
  ]);
  const server = { sites: [{ user: 'blog', php: true, valkey: 'own', place }] };
  expect(remediesFor('user.blog', { services: [{ ...service, server }] })).toEqual([
    expect.stringMatching(/: valkey-cli -h 127\.4\.\d+\.\d+ -p 6378 config set maxmemory 0$/),
  ]);
});

it('does not take a query that ran out of time for a node without Valkey', () => {
  const answers = statusQuery.queries.map(({ name }) => {
    return { exitCode: name === valkeyState.name ? 124 : 127, stdout: '', stderr: '', elapsedMs: 0 };
  });
  expect(statusQuery.read(answers).unknown).toEqual(['whether Valkey runs']);
});

it('names a renamed command that a takeover needs, also in an included file, and no other', () => {
  const etc = mkdtempSync(path.join(tmpdir(), 'relais-valkey-'));
  onTestFinished(() => rmSync(etc, { recursive: true }));
  mkdirSync(`${etc}/redis`);
  const lines = ['# rename-command INFO ""', 'rename-command FLUSHALL ""', 'rename-command CONFIG ""'];
  writeFileSync(`${etc}/redis/redis.conf`, [...lines, `include "${etc}/redis/*.more"`].join('\n'));
  writeFileSync(`${etc}/redis/own.more`, '  Rename-Command "replicaof" secret-name\n');
  const listed = execFileSync('sh', [path.join(import.meta.dirname, 'renamed-commands.sh'), etc], { encoding: 'utf8' });
  expect(judgeRenamedCommands(one, listed, place).map(({ message }) => message.split('. ')[0])).toEqual([
    `${etc}/redis/redis.conf on ${one} has rename-command CONFIG in line 3`,
    `${etc}/redis/own.more on ${one} has rename-command replicaof in line 1`,
  ]);
});
