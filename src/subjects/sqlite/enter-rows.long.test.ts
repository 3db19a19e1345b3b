/** Which changes of a failed node are entered without a person, and which are not. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';

const shop = `create table users (id integer primary key autoincrement, mail text unique on conflict replace, picture);
create table orders (id integer primary key, user_id, what);
create table settings (name text primary key, value);
create table profiles (user_id integer primary key, text);
insert into users (mail) values ('anna'), ('ben'); insert into settings values ('stock', 10);`;

const sql = (file: string, input: string): string =>
  execFileSync('sqlite3', [file], { input, encoding: 'utf8' }).trim();

/** Returns the answer of the live database to `query`, or the reason why it is unchanged. */
const outcome = (lost: string, since: string, query: string, more = ''): string => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-enter-rows-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const at = (name: string): string => path.join(folder, name);
  for (const [name, change] of Object.entries({ before: '', kept: lost, live: since })) {
    sql(at(name), `pragma synchronous = off; ${shop} ${more}; ${change};`);
  }
  const run = (...words: readonly string[]) =>
    spawnSync('python3', [path.join(import.meta.dirname, 'enter-rows.py'), ...words], { encoding: 'utf8' });
  const content = sql(at('live'), '.dump');
  const offer = run('offer', at('kept'), at('before'));
  writeFileSync(at('offer'), offer.stdout);
  const { status, stderr } = offer.status === 0 ? run('enter', at('offer'), at('live')) : offer;
  if (status === 0) return sql(at('live'), query);
  expect([status, sql(at('live'), '.dump')]).toEqual([1, content]);
  return stderr.trim();
};

const user = (mail: string): string => `insert into users (mail) values ('${mail}');`;
const users = "select group_concat(id || mail, ' ') from (select * from users order by id)";

describe.skipIf(spawnSync('sqlite3', ['--version']).status !== 0)('changes of a failed node', () => {
  it.each([
    [
      'rows with free numbers, and their references',
      `${user('c')} insert into orders values (1, 3, 'x')`,
      '',
      'select * from orders',
      '1|3|x',
    ],
    ['a row whose number is used, with the next one', user('c') + user('d'), user('e'), users, '1anna 2ben 3e 4d 5c'],
    [
      'a row whose number was used and deleted',
      user('c'),
      `${user('e')} delete from users where id = 3`,
      users,
      '1anna 2ben 4c',
    ],
    [
      'a change and a deletion of untouched rows',
      "update users set mail = 'A' where id = 1; delete from users where id = 2",
      user('e'),
      users,
      '1A 3e',
    ],
    [
      'no change of a row that was deleted since',
      "update users set mail = 'A' where id = 1",
      'delete from users where id = 1',
      users,
      '2ben',
    ],
    ['a row that is there, only once', user('c'), user('c'), users, '1anna 2ben 3c'],
    [
      'any bytes',
      "update users set picture = x'00ff' where id = 1",
      '',
      'select hex(picture) from users where id = 1',
      '00FF',
    ],
  ])('are entered: %s', (_, lost, since, query, wanted) => {
    expect(outcome(lost, since, query)).toBe(wanted);
  });

  it.each([
    [
      'a used number that another row refers to',
      `${user('c')} insert into orders values (1, 3, 'x')`,
      user('e'),
      /number 3 of users/,
    ],
    [
      'a used number within a text',
      `${user('c')} insert into settings values ('admins', '[3]')`,
      user('e'),
      /number 3 of users/,
    ],
    [
      'a used number that the program chose',
      "insert into profiles values (4711, 'x')",
      "insert into profiles values (4711, 'y')",
      /number 4711/,
    ],
    ['a unique value that is taken', user('e'), "insert into users values (9, 'e', 'other')", /UNIQUE/],
    ['a row that both changed', 'update settings set value = 9', 'update settings set value = 8', /changed on both/],
    [
      'a counter that both changed alike',
      'update settings set value = 9; insert into orders values (1, 1, 1)',
      'update settings set value = 9; insert into orders values (1, 2, 1)',
      /changed on both/,
    ],
    [
      'a reference to a row that was deleted since',
      "insert into orders values (1, 2, 'x')",
      'delete from users where id = 2',
      /deleted since/,
    ],
    [
      'the deletion of a row that is referred to since',
      'delete from users where id = 2',
      "insert into orders values (1, 2, 'x')",
      /refer to a deleted/,
    ],
    [
      'a row that may have been entered before',
      "insert into orders values (1, 1, 'x')",
      "insert into orders values (1, 2, 'y'), (2, 1, 'x')",
      /there already/,
    ],
    ['a table that was changed', user('c'), 'alter table users add age', /changed since/],
  ])('are left to the admin: %s', (_, lost, since, reason) => {
    expect(outcome(lost, since, 'select 1')).toMatch(reason);
  });

  it('are left to the admin where a trigger would run twice', () => {
    const trigger = "create trigger greet after insert on users begin insert into orders (what) values ('gift'); end";
    expect(outcome(user('c'), '', 'select 1', trigger)).toMatch(/trigger/);
  });
});
