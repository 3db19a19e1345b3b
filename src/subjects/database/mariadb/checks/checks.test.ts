import { expect, it } from 'vitest';
import { judgeExistingData } from './checks.ts';
import { readExistingData } from './existing-data.ts';

const place = { file: 'relais.yaml', line: 9, column: 5 };
const gigabyte = 1e9;

/** Lines as existing-data.pl prints them. */
const node = (...lines: readonly string[]) =>
  readExistingData({
    stdout: [`room /var/lib/mysql ${50 * gigabyte}`, ...lines, 'end'].join('\n').replaceAll(' ', '\t'),
  });
const empty = node('version 11.8.9-MariaDB');
const filled = (...lines: readonly string[]) =>
  node('version 11.8.9-MariaDB', 'running', `database shop ${gigabyte}`, ...lines);
const judge = (one: ReturnType<typeof node>, two = empty) =>
  judgeExistingData(
    new Map([
      ['one', one],
      ['two', two],
    ]),
    place,
  );
const codes = (...nodes: Parameters<typeof judge>): readonly string[] =>
  judge(...nodes).map(({ code, severity }) => `${severity} ${code}`);

it.each([
  ['nothing where no node has data', empty, empty, []],
  ['whose data are copied', filled(), empty, ['note check/database-copied']],
  ['data of their own on both', filled(), filled(), ['error check/databases-on-several-nodes']],
  ['data that belong to one group already as one', filled('ours', 'group 7da5'), filled('ours', 'group 7da5'), []],
  [
    'copies of one group that an apply left alone as one',
    filled('group 7da5'),
    filled('group 7da5'),
    ['note check/database-copied'],
  ],
  [
    'a stopped copy of data that run on the other node as a copy',
    filled('group 7da5'),
    node('group 7da5', `database shop ${gigabyte}`),
    ['note check/database-copied'],
  ],
  ['different releases', empty, node('version 10.11.18'), ['error check/database-versions']],
  [
    'a stopped server with data',
    node(`database shop ${gigabyte}`),
    empty,
    ['error check/database-stopped', 'note check/database-copied'],
  ],
  [
    'data of its own on a node that is new beside a group',
    filled('ours', 'group 7da5'),
    filled(),
    ['error check/databases-on-several-nodes'],
  ],
  [
    'copies of one group that were written to apart',
    filled('group 7da5', 'alone'),
    filled('group 7da5', 'alone'),
    ['error check/database-copies-apart'],
  ],
  [
    'different releases in a group that runs, too',
    filled('ours', 'group 7da5'),
    node('version 10.11.18', 'ours'),
    ['error check/database-versions'],
  ],
  [
    'a server that lets nobody in as closed, not as stopped',
    node(`database shop ${gigabyte}`, 'closed 1698'),
    empty,
    ['error check/database-closed', 'note check/database-copied'],
  ],
  [
    'a server whose settings name another folder than its data have',
    filled('elsewhere /srv/mysql'),
    empty,
    ['error check/database-elsewhere', 'note check/database-copied'],
  ],
  ['sequences', filled('sequence shop s0'), empty, ['note check/database-copied', 'warning check/database-sequence']],
  ['settings that can’t be read', filled(), node('unreadable'), ['error check/database-unknown']],
  [
    'a node that did not say all, and nothing else: its data may be the right ones',
    filled(),
    readExistingData({ stdout: 'version\t11.8.9' }),
    ['error check/database-unknown'],
  ],
  ['data of MySQL', node('mysql /var/lib/mysql'), empty, ['error check/database-of-mysql']],
  ['another group', node('member gcomm://10.0.0.1'), empty, ['error check/database-group']],
  ['a replica', node('replica 10.0.0.1'), empty, ['error check/database-replica']],
  ["Pacemaker's own resource", node('resource db mariadb'), empty, ['error check/database-resource']],
  [
    'a setting that loses rows',
    node('option /etc/mysql/mariadb.conf.d/80-own.cnf 2 innodb_flush_log_at_trx_commit 2'),
    empty,
    ['error check/database-option'],
  ],
] as const)('reports %s', (_, one, two, expected) => {
  expect(codes(one, two)).toEqual(expected);
});

it('reports the node whose disk has no room for the copy', () => {
  const small = readExistingData({ stdout: `room\t/var/lib/mysql\t${gigabyte}\nend` });
  expect(judge(filled(), small).find(({ severity }) => severity === 'error')).toMatchObject({
    code: 'check/database-room',
    host: 'two',
  });
});

it('prints the statements for tables that are not safe, all of a kind together', () => {
  const tables = [
    'table shop old-stats MyISAM keyed',
    'table shop groups InnoDB keyless',
    'table shop log InnoDB keyless n',
  ];
  const found = judge(filled(...tables)).filter(({ code }) => /engine|key/.test(code));
  expect(found.map(({ severity, remedy }) => [severity, ...remedy.split('\n').slice(1)])).toEqual([
    ['warning'],
    [
      'warning',
      "mariadb -e 'ALTER TABLE `shop`.`groups` ADD COLUMN row_id BIGINT UNSIGNED NOT NULL AUTO_INCREMENT INVISIBLE PRIMARY KEY'",
      "mariadb -e 'ALTER TABLE `shop`.`log` ADD PRIMARY KEY (`n`)'",
    ],
  ]);
});

it('proposes no ALTER TABLE, which would keep different rows, for a MyISAM table that came into a group that runs', () => {
  const member = filled('ours', 'group 7da5', 'table shop stats MyISAM keyed');
  expect(codes(member, member)).toEqual(['warning check/database-engine']);
  expect(judge(member, member)[0]?.remedy).toMatch(/: relais tables convert$/);
});

it('names sizes, dates and the node with the address where only the admin can choose', () => {
  const copy = (bytes: number, changed: number) =>
    node('version 11.8.9', 'running', 'group 7da5', 'alone', `database shop ${bytes} ${changed}`);
  const seen = new Map([
    ['one', copy(9e6, 1_766_000_000)],
    ['two', copy(12e6, 1_766_500_000)],
  ]);
  const [found] = judgeExistingData(seen, place, new Set(['two']));
  expect(found?.message).toContain('one (shop; 9 MB; last changed 2025-12-17 19:33 UTC; without the address)');
  expect(found?.message).toContain('two (shop; 12 MB; last changed 2025-12-23 14:26 UTC; it has the address)');
  expect(found?.remedy).toContain('On one: systemctl stop mariadb');
});
