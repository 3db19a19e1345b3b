import { expect, it } from 'vitest';
import { judgeAccess } from './check-access.ts';
import { judgeHaproxy } from './check-haproxy.ts';
import { judgeMissing, readNeeds } from './check-needs.ts';
import { judgeReleases } from './check-releases.ts';
import { judgeServers } from './checks.ts';
import { nothingSeen, type ServerSeen } from './machine-seen.ts';

const place = { file: 'relais.yaml', line: 1, column: 1, length: 1 };
const server = (system: string, more: Partial<ServerSeen> = {}): ServerSeen => ({
  ...{ version: '17', name: 'main', system, databases: 2, bytes: 5_000_000, isMember: false, isRunning: true },
  ...{ port: 5432, isPrimary: true },
  ...more,
});
const judge = (...servers: readonly (readonly ServerSeen[])[]): readonly string[] =>
  judgeServers(
    servers.map((each, index) => ({ name: ['one', 'two'][index] ?? '', seen: { ...nothingSeen, servers: each } })),
    place,
  ).map(({ code }) => code);

it('accepts one node with databases, and copies of the same data', () => {
  expect(judge([server('1')], [server('2', { databases: 0 })])).toEqual([]);
  expect(judge([server('1')], [server('1', { isPrimary: false })])).toEqual([]);
});

it('refuses databases of their own on both nodes, two servers on one, and another port', () => {
  expect(judge([server('1')], [server('2')])).toEqual(['check/postgresql-on-both']);
  // They were copies of each other once, and each has taken entries since.
  expect(judge([server('1')], [server('1')])).toEqual(['check/postgresql-on-both']);
  expect(judge([server('1'), server('2', { name: 'old' })])).toEqual(['check/postgresql-servers']);
  expect(judge([server('1', { port: 5433 })])).toEqual(['check/postgresql-port']);
});

const hba = '/etc/postgresql/17/main/pg_hba.conf';

it('refuses a line that would let the network in', () => {
  const judged = (listens: string, method: string, by: 'Debian' | 'Patroni' = 'Debian') =>
    judgeAccess([`${hba}\t97\t0.0.0.0/0.0.0.0\t${method}\t${listens}`], { node: 'one', by }, place).map(
      ({ severity, code }) => `${severity} ${code}`,
    );
  expect(judged('localhost', 'trust')).toEqual(['error check/postgresql-open']);
  expect(judged('localhost', 'md5')).toEqual(['error check/postgresql-open']);
  // Its admin has opened it.
  expect(judged('*', 'scram-sha-256')).toEqual([]);
  expect(judged('*', 'trust')).toEqual(['error check/postgresql-open']);
  expect(judged('*', 'trust', 'Patroni')).toEqual(['warning check/postgresql-open']);
  expect(judged('localhost,192.0.2.11', 'scram-sha-256', 'Patroni')).toEqual([]);
});

it('names the package of an extension that another node lacks, and leaves locales to the apply', () => {
  const missing = readNeeds(['locale de_DE.UTF-8', 'library vector postgresql-17-pgvector', 'dictionary own.dict']);
  const [found, ...others] = judgeMissing(missing, { node: 'two', source: 'one', as: 'new' }, place);
  expect(others).toEqual([]);
  expect(found).toMatchObject({ severity: 'error', code: 'check/postgresql-needs' });
  expect(found?.message).toContain('library vector, dictionary own.dict');
  expect(found?.remedy).toBe('Type on two: apt-get install postgresql-17-pgvector\nSet up on two as on one: own.dict');
  expect(judgeMissing(missing.slice(0, 1), { node: 'two', source: 'one', as: 'new' }, place)).toEqual([]);
});

it('refuses nodes with different releases', () => {
  const machine = (name: string, versionId: string) => ({
    node: { name },
    facts: { osRelease: { id: 'debian', versionId, prettyName: `Debian ${versionId}` } },
  });
  expect(judgeReleases([machine('one', '13'), machine('two', '13')], place)).toEqual([]);
  expect(judgeReleases([machine('one', '12'), machine('two', '13')], place).map(({ code }) => code)).toEqual([
    'check/postgresql-releases',
  ]);
});

it('refuses a HAProxy that asks Patroni without TLS, at its line', () => {
  const codes = (line: string) =>
    judgeHaproxy([
      {
        ...{ kind: 'file', node: 'one', path: '/etc/haproxy/haproxy.cfg', source: './haproxy.cfg', of: 'haproxy' },
        ...{ mode: 0o644, owner: 'root:root', origin: place, content: `listen writes\n    ${line}\n` },
      },
    ]).map(({ code, place: at }) => `${code} ${at?.file}:${at?.line}`);
  expect(codes('server n1 192.0.2.11:5432 check port 8008')).toEqual(['check/haproxy-without-tls ./haproxy.cfg:2']);
  expect(codes('server n1 192.0.2.11:5432 check check-ssl verify none port 8008')).toEqual([]);
  expect(codes('server n1 192.0.2.11:80 check')).toEqual([]);
});
