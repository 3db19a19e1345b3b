import { expect, it } from 'vitest';
import type { ServerReport } from '../../../contracts/postgresql.ts';
import { judgePostgresql } from './findings.ts';

const place = { file: 'relais.yaml', line: 1, column: 1 } as never;
const now = Date.parse('2026-12-23T08:00:00Z');
const report = (state: string, more: Partial<ServerReport> = {}): ServerReport => ({
  ...{ state, paused: false, complete: ['one', 'two'], arbiter: 'reached', free: 9000 },
  ...{ readOnly: [], needs: [], lacks: [], archive: { waiting: 0, gap: false } },
  ...more,
});
const judge = (seen: Readonly<Record<string, ServerReport>>): readonly string[] =>
  judgePostgresql({ names: ['one', 'two'], seen: new Map(Object.entries(seen)), place, now }).map(
    ({ severity, code, message }) => `${severity} ${code} ${message}`,
  );

it('has nothing to report of a leader and a standby with every write', () => {
  expect(judge({ one: report('ready'), two: report('standby') })).toEqual([]);
});

it('names unlogged tables, with a command that changes the first', () => {
  const needs = ['locale C', 'unlogged "my ""shop""" public."a cart"', 'unlogged wiki public.sessions'];
  const seen = new Map(Object.entries({ one: report('ready', { needs }), two: report('standby') }));
  expect(judgePostgresql({ names: ['one', 'two'], seen, place, now })).toMatchObject([
    {
      message: expect.stringContaining(': my "shop".public."a cart", wiki.public.sessions will be empty'),
      remedy: expect.stringContaining(`PGDATABASE='my "shop"' psql -c 'ALTER TABLE public."a cart" SET LOGGED'`),
    },
  ]);
});

it('does not take a leader that did not answer in time for none', () => {
  expect(judge({ two: report('standby') })).toEqual([]);
  expect(judge({ one: report('starting'), two: report('standby') })[0]).toContain('accepts writes on no node');
});

it('is RED where visitors come to a standby, but not while the address follows a move', () => {
  const after = (seconds: number) => ({
    one: report('ready', { serving: false, since: now / 1000 - seconds }),
    two: report('standby', { serving: true }),
  });
  expect(judge(after(5))).toEqual([]);
  expect(judge(after(30))).toEqual([
    expect.stringMatching(/^error .* they come to two, and PostgreSQL accepts writes on one/),
  ]);
});

it('names the risk while the other node lacks writes', () => {
  const risk = 'If one fails now, the database stops until one is back.';
  expect(judge({ one: report('ready') })).toEqual([
    `warning status/database-stopped PostgreSQL does not run on two. ${risk}`,
  ]);
  expect(judge({ one: report('ready'), two: report('copying') })).toEqual([
    `warning status/database-copying two gets a full copy of the database. ${risk}`,
  ]);
  expect(judge({ one: report('ready'), two: report('behind') })[0]).toBe(
    `warning status/database-copying PostgreSQL on two lacks writes. ${risk}`,
  );
});

it('names the machine that has the newest data, where only the other one is there', () => {
  const [said = ''] = judge({ two: report('waiting', { complete: ['one'], replayed: '2026-12-22T10:38:00+00:00' }) });
  expect(said).toMatch(
    /^error status\/database-no-writes .* one has the newest data, and is lost. two lacks what was written after \d\d:38\.$/,
  );
});

it('says that no node has all rows, where the only one that had them went back to a snapshot', () => {
  const waiting = report('waiting', { complete: ['(nobody)'] });
  expect(judge({ one: waiting, two: waiting }).map((text) => text.split(' ')[1])).toEqual([
    'status/database-no-writes',
    'status/database-went-back',
  ]);
});

it('names the way out where the arbiter has lost its note, or is away', () => {
  const lost = { complete: undefined, arbiter: 'stopped' } as const;
  expect(judge({ one: report('waiting', lost), two: report('starting', lost) })).toEqual([
    'error status/database-no-writes PostgreSQL accepts writes on no node: the arbiter, which knows the node with the newest data, has lost that note.',
  ]);
  expect(judge({ one: report('waiting', { arbiter: 'away' }) })[0]).toContain('does not answer');
});

it('reports a full disk, an arbiter that is away, and a pause', () => {
  const codes = judge({ one: report('full', { arbiter: 'away', paused: true }), two: report('standby') });
  expect(codes.map((text) => text.split(' ')[1])).toEqual([
    'status/database-disk-full',
    'status/database-vote-missing',
    'status/database-paused',
  ]);
});

it('does not report missing writes on a standby that only lacks the arbiter', () => {
  const away = { arbiter: 'away', complete: undefined } as const;
  const codes = judge({ one: report('ready', away), two: report('waiting', away) });
  expect(codes.map((text) => text.split(' ')[1])).toEqual(['status/database-vote-missing']);
});

it('reports within one look that entries are refused by a setting, with the command that ends it', () => {
  const findingsOf = (more: Partial<ServerReport>) =>
    judgePostgresql({
      ...{ names: ['one', 'two'], place, now },
      seen: new Map([
        ['one', report('ready', more)],
        ['two', report('standby')],
      ]),
    });
  expect(findingsOf({ readOnly: ['server'] })).toMatchObject([
    {
      ...{ severity: 'error', code: 'status/database-refuses' },
      remedy: expect.stringContaining("'ALTER SYSTEM RESET default_transaction_read_only'"),
    },
  ]);
  expect(findingsOf({ readOnly: ['database my shop'] })).toMatchObject([
    { severity: 'warning', remedy: expect.stringContaining('ALTER DATABASE "my shop" RESET') },
  ]);
  expect(findingsOf({ refuses: 'FATAL: sorry, too many clients already' })).toMatchObject([
    { severity: 'error', code: 'status/database-refuses' },
  ]);
  expect(findingsOf({ archive: { waiting: 3, gap: false } })).toMatchObject([{ code: 'status/database-archive' }]);
});

it('does not wait for ever for a node that was chosen to accept writes', () => {
  const since = now / 1000;
  expect(judge({ one: report('promoting', { since: since - 5 }), two: report('standby') })).toEqual([]);
  expect(judge({ one: report('promoting', { since: since - 60 }), two: report('standby') })[0]).toContain(
    'error status/database-no-writes',
  );
});

it('says why a node that was off for long gets no new copy, and why one does not start', () => {
  const blocked = 'there is no room for it: 9000 MB are needed, and 100 MB are free';
  expect(judge({ one: report('ready'), two: report('behind', { blocked }) })[0]).toContain(blocked);
  const refuses = 'FATAL: could not access file "vector"';
  expect(judge({ one: report('ready'), two: report('starting', { refuses }) })[0]).toContain('does not start on two');
});

it('is not GREEN while the other node could not serve the data', () => {
  const [needs, lacks] = [['library vector postgresql-17-pgvector'], ['locale de_DE.UTF-8', 'library vector']];
  const found = judgePostgresql({
    ...{ names: ['one', 'two'], place, now },
    seen: new Map([
      ['one', report('ready', { needs })],
      ['two', report('standby', { lacks })],
    ]),
  });
  expect(found).toMatchObject([
    {
      ...{ severity: 'warning', code: 'status/database-needs', host: 'two' },
      remedy: 'Type on two: apt-get install postgresql-17-pgvector\nLet relais install the rest: relais apply',
    },
  ]);
});

it('does not claim that no node accepts writes if one has not answered that question', () => {
  const seen = new Map([['two', report('starting')]]);
  const codes = (silent?: string) =>
    judgePostgresql({ names: ['one', 'two'], seen, silent, place, now }).map(({ code }) => code);
  expect([codes(), codes('one')]).toEqual([['status/database-no-writes'], []]);
});

it.each([{ away: ['two'] }, { silent: 'two' }])('does not ask for an apply on a node without an answer: %j', (two) => {
  const seen = new Map([['one', report('ready')]]);
  expect(judgePostgresql({ names: ['one', 'two'], seen, place, now, ...two })).toMatchObject([
    { message: expect.stringContaining('two gives no answer'), remedy: expect.not.stringContaining('relais apply') },
  ]);
});
