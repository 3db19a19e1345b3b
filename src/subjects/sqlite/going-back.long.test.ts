/** A node loses something: by a power cut, by going back to an older state of its disk, or with its disk. */
import { execFileSync, spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { installDatabases, reboot } from '../../../test/support/database-programs.ts';

const nodes = ['one', 'two'] as const;
type Node = (typeof nodes)[number];

let root = '';
let holder: Node = 'one';
const at = (...names: readonly string[]): string => path.join(root, ...names);
const liveFile = (node: Node): string => at(node, 'www/book.db');
const copy = (from: string, to: string): void => {
  rmSync(to, { recursive: true, force: true });
  execFileSync('cp', ['-a', from, to]);
};

/** The folder has the same path on both nodes. */
const run = (node: Node, ...words: readonly string[]): void => {
  renameSync(at(node, 'www'), at('www'));
  const env = { ...process.env, STATE_DIRECTORY: at(node, 'state') };
  const { status, stderr } = spawnSync(at(node, 'databases'), [...words, at('www')], { env, encoding: 'utf8' });
  renameSync(at('www'), at(node, 'www'));
  expect(status, stderr).toBe(0);
  expect(stderr).not.toMatch(/ line \d+/);
};

const sql = (node: Node, statement: string): string =>
  execFileSync('sqlite3', [liveFile(node), statement], { encoding: 'utf8' }).trim();
const write = (node: Node, text: string): string => sql(node, `insert into entries (text) values ('${text}')`);
const entries = (node: Node): string => sql(node, 'select group_concat(text) from entries');

/** This machine has the first of these addresses. */
const look = (node: Node): void => run(node, 'look', node === holder ? '127.0.0.1' : '203.0.113.1');

/** What Syncthing does with the snapshots of a node. */
const send = (from: Node, of: Node = from): void =>
  copy(at(from, 'state/databases', of), at(from === 'one' ? 'two' : 'one', 'state/databases', of));

const exchange = (turns = 1): void => {
  for (let turn = 0; turn < turns; turn += 1) {
    for (const node of holder === 'one' ? nodes : nodes.toReversed()) {
      look(node);
      send(node);
    }
  }
};

const serve = (node: Node): void => {
  holder = node;
  run(node, 'place');
};

const filesBelow = (folder: string): readonly string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => path.join(folder, name));

/** The entries of each node, and what `relais status` would ask the admin to enter. */
const outcome = (): readonly string[] => [
  ...nodes.map(entries),
  ...filesBelow(at(holder, 'state/databases'))
    .filter((file) => file.endsWith('.sql'))
    .map((file) => readFileSync(file, 'utf8')),
];

/** Returns the way back to the present disk of a node. Its Syncthing has not learned anything then. */
const snapshotOf = (node: Node): (() => void) => {
  for (const part of ['www', 'state']) copy(at(node, part), at(`snapshot-${part}`));
  return () => {
    for (const part of ['www', 'state']) copy(at(`snapshot-${part}`), at(node, part));
    reboot(root, node);
    writeFileSync(at(node, 'state/behind'), '');
  };
};

const learns = (node: Node): void => rmSync(at(node, 'state/behind'));

beforeEach(() => {
  root = mkdtempSync(path.join(tmpdir(), 'relais-going-back-'));
  for (const node of nodes) {
    mkdirSync(at(node, 'www/.stfolder'), { recursive: true });
    mkdirSync(at(node, 'state/databases', node), { recursive: true });
    installDatabases(root, node);
  }
  sql('one', "create table entries (id integer primary key, text text); insert into entries values (1, 'a')");
  holder = 'one';
  exchange();
});
afterEach(() => rmSync(root, { recursive: true }));

describe.skipIf(spawnSync('sqlite3', ['--version']).status !== 0)('SQLite', { timeout: 300_000 }, () => {
  /** The snapshot of the disk has an entry that was not sent yet, and is deleted later. */
  const goesBackWhileServing = (): void => {
    write('one', 'deleted');
    const goBack = snapshotOf('one');
    exchange();
    sql('one', "delete from entries where text = 'deleted'; update entries set text = 'A'");
    write('one', 'b');
    exchange();
    goBack();
  };

  it('a node that goes back to a snapshot learns, and offers no old row', () => {
    goesBackWhileServing();
    serve('two');
    write('two', 'c');
    send('two', 'one');
    learns('one');
    exchange(3);
    expect(outcome()).toEqual(['A,b,c', 'A,b,c']);
  });

  it('one that has served from old data gives way, and only its new entries are named', () => {
    goesBackWhileServing();
    serve('one');
    for (const text of ['x', 'y', 'z']) {
      write('one', text);
      look('one');
    }
    send('one');
    learns('one');
    look('two');
    expect(entries('two')).toBe('A,b');
    send('two');
    exchange(3);
    expect(outcome()).toEqual(['A,b', 'A,b', expect.stringMatching(/^-- .*\n.*'x'\);\n.*'y'\);\n.*'z'\);\n$/)]);
  });

  it('one that was only a copy then, and serves before it has learned, gives way too', () => {
    const goBack = snapshotOf('two');
    for (const change of ["insert into entries (text) values ('b')", 'delete from entries where id = 1']) {
      sql('one', change);
      exchange();
    }
    goBack();
    serve('two');
    write('two', 'x');
    look('two');
    send('two');
    learns('two');
    look('one');
    expect(entries('one')).toBe('b');
    send('one');
    exchange(3);
    expect(outcome()).toEqual(['b', 'b', expect.stringMatching(/^-- .*\nINSERT .*'x'\);\n$/)]);
  });

  it.each([
    ['empty', (): void => writeFileSync(liveFile('one'), '')],
    ['missing', (): void => rmSync(liveFile('one'))],
    ['older', (): void => copy(at('older.db'), liveFile('one'))],
    ['damaged', (): void => writeFileSync(liveFile('one'), readFileSync(liveFile('one')).fill(0, 4096))],
  ])('a live file that is %s after a boot gets its last snapshot, and reaches no other node', (_, lose) => {
    copy(liveFile('one'), at('older.db'));
    write('one', 'b');
    exchange();
    lose();
    reboot(root, 'one');
    serve('one');
    exchange();
    expect(outcome()).toEqual(['a,b', 'a,b']);
  });

  it('a copy whose disk is not mounted, and then new, deletes nothing and gets the database', () => {
    rmSync(at('two/www'), { recursive: true });
    mkdirSync(at('two/www'));
    exchange();
    expect(existsSync(liveFile('two'))).toBe(false);
    mkdirSync(at('two/www/.stfolder'));
    serve('two');
    exchange();
    expect(outcome()).toEqual(['a', 'a']);
  });

  it.each([
    ['empty', (): Buffer => Buffer.alloc(0)],
    ['partly zeros', (content: Buffer): Buffer => content.fill(0, content.length - 100)],
  ])('a snapshot that is %s is not placed', (_, damage) => {
    write('one', 'b');
    look('one');
    send('one');
    for (const file of filesBelow(at('two/state/databases/one')).filter((each) => each.endsWith('.part'))) {
      writeFileSync(file, damage(readFileSync(file)));
    }
    look('two');
    expect(entries('two')).toBe('a');
    send('one');
    look('two');
    expect(entries('two')).toBe('a,b');
  });

  it('the last rows of a failed node are listed for the admin, without the rows that were deleted since', () => {
    sql('one', 'create unique index once on entries (text)');
    exchange();
    write('one', 'seat 5');
    look('one');
    serve('two');
    sql('two', "insert into entries values (7, 'seat 5'); delete from entries where text = 'a'");
    exchange(4);
    expect(outcome()).toEqual(['seat 5', 'seat 5', expect.stringMatching(/^-- .*\nINSERT [^\n]*'seat 5'\);\n$/)]);
  });
});
