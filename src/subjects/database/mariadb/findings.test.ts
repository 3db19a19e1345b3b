import { expect, it } from 'vitest';
import type { SeenOnNode } from '../judge-database.ts';
import { judgeGroup } from './findings.ts';

const on = (node: string, state: string, more: Partial<SeenOnNode> = {}): SeenOnNode => ({
  ...{ node, state, engine: 'mariadb', members: 3, ...more },
});

const found = (seen: readonly SeenOnNode[], away: readonly string[] = [], isArbiterLost = false, silent?: string) =>
  judgeGroup(seen, {
    place: { file: 'relais.yaml', line: 1, column: 1 },
    ...{ away, silent, arbiter: '192.0.2.30', isArbiterLost, voteUnit: 'relais-garbd-c.service' },
  });

const judge = (seen: readonly SeenOnNode[], away: readonly string[] = []): readonly string[] =>
  found(seen, away).map(({ code, severity, message }) => `${severity} ${code}: ${message}`);

it('reports nothing while both nodes and the arbiter take part, nor while a node is off', () => {
  expect(judge([on('one', 'ready'), on('two', 'ready')])).toEqual([]);
  expect(judge([on('one', 'ready', { members: 2 })], ['two'])).toEqual([]);
});

it.each([
  ['copying', /is catching up with one\. Until it has everything, two can't take over/],
  ['dropped', /dropped out.*disk is full/],
  ['full', /disk of the database on two is full, so entries go to one/],
  ['silent', /does not answer/],
  ['stopped', /does not run on two/],
])('a node that is %s could not take over', (state, words) => {
  const said = judge([on('one', 'ready', { serving: true }), on('two', state)]);
  expect(said).toHaveLength(1);
  expect(said[0]).toMatch(/^warning/);
  expect(said[0]).toMatch(words);
});

it('says why a server is not started whose data a copy would delete', () => {
  const why = "InnoDB has files in /srv/log, which can't be kept beside a copy, and one would replace them";
  expect(judge([on('one', 'ready'), on('two', 'stopped', { why })])[0]).toContain(`not started on two: ${why}`);
});

it('names the arbiter where its vote is missing: the next loss would stop all writes', () => {
  expect(judge([on('one', 'ready', { members: 2 }), on('two', 'ready', { members: 2 })])[0]).toMatch(
    /arbiter 192.0.2.30 does not vote on the database/,
  );
});

it('is red where no node accepts writes, and says for whom it waits', () => {
  expect(judge([on('one', 'waiting')], ['two'])[0]).toMatch(/^error .*one waits for two, which may have newer data/);
  expect(judge([on('one', 'full'), on('two', 'full')])[0]).toMatch(/^error .*disk of the database is full/);
});

it('names relais recover as the first step only where that can help: without the arbiter, no node may go on alone', () => {
  const remedyOf = (isArbiterLost: boolean) => found([on('one', 'waiting')], ['two'], isArbiterLost)[0]?.remedy;
  expect(remedyOf(false)).toBe('Start two. If it is lost for good: relais recover');
  expect(remedyOf(true)).toMatch(/first start the arbiter 192\.0\.2\.30, or name another one .* Then: relais recover$/);
});

it.each([
  ['read_only', "database sql 'SET GLOBAL read_only=OFF'"],
  ['1205 (HY000): Lock wait timeout exceeded', 'SHOW FULL PROCESSLIST'],
])('names the setting by which a server refuses entries, and the command that ends it: %s', (why, remedy) => {
  const [beside] = found([on('one', 'ready'), on('two', 'refusing', { why })]);
  expect(beside).toMatchObject({ code: 'status/database-refuses', severity: 'warning' });
  expect(beside?.message).toContain(why);
  expect(beside?.remedy).toContain(remedy);
  expect(found([on('one', 'refusing', { why })])[0]?.severity).toBe('error');
});

it('does not call a server dead that lets relais not log in', () => {
  const closed = { why: '1698 (28000): Access denied' };
  expect(judge([on('one', 'closed', closed), on('two', 'closed', closed)])).toEqual([
    expect.stringMatching(/^error status\/database-closed: .*one runs, but does not let relais log in: 1698/),
    expect.stringMatching(/^error status\/database-closed: .*two/),
  ]);
});

it('asks whether rows of each node arrive on the other one', () => {
  const since = Date.now() / 1000 - 1000;
  const one = on('one', 'ready', { since, arrived: { two: 4 } });
  expect(judge([one, on('two', 'ready', { since, arrived: { one: 12 } })])).toEqual([]);
  expect(judge([one, on('two', 'ready', { since, arrived: { one: 300 } })])[0]).toMatch(
    /^warning status\/database-apart: New entries of one have not arrived in the database on two for 300 s/,
  );
  // It is back for a moment alone.
  const back = on('two', 'ready', { since: Date.now() / 1000 - 20, arrived: { one: 300 } });
  expect(judge([one, back])).toEqual([]);
});

it('names the statement that holds up all rows, and does not ask the admin to look for it', () => {
  const applying = { database: 'shop', table: "it's", seconds: 94, holdsUpOthers: true, keyless: { counter: 'n' } };
  const stalled = { why: 'stalled' };
  const [only, ...more] = found([on('one', 'refusing', stalled), on('two', 'refusing', { ...stalled, applying })]);
  expect([only?.severity, only?.code, more]).toEqual(['error', 'status/database-behind', []]);
  expect(only?.remedy).toContain("sql 'ALTER TABLE `shop`.`it'\\''s` ADD PRIMARY KEY (`n`)'");
});

it('only warns of a long statement on the other node while rows are still stored', () => {
  const applying = { database: 'shop', table: 'log', seconds: 9, holdsUpOthers: false };
  expect(judge([on('one', 'ready', { serving: true }), on('two', 'ready', { applying })])).toEqual([
    expect.stringMatching(/^warning .* shop\.log for 9 s\. Until that is done, two can't take over/),
  ]);
});

it('names the account that has used up the connections', () => {
  const full = { why: 'max_connections', mostConnections: { account: 'shop', count: 150, idle: 148 } };
  expect(judge([on('one', 'refusing', full), on('two', 'ready')])).toEqual([
    expect.stringContaining('The account shop has 150 (148 idle).'),
  ]);
});

it('compares the names of time zones only between nodes that have counted them', () => {
  const filled = on('one', 'ready', { timeZones: 486 });
  expect(judge([filled, on('two', 'ready')])).toEqual([]);
  expect(judge([filled, on('two', 'ready', { timeZones: 0 })])).toEqual([expect.stringContaining('but not on two')]);
});

it('does not claim that no node accepts writes if one has not answered that question', () => {
  const codes = (silent?: string) => found([on('two', 'joining')], [], false, silent).map(({ code }) => code);
  expect([codes(), codes('one')]).toEqual([['status/database-no-writes'], ['status/database-copying']]);
});
