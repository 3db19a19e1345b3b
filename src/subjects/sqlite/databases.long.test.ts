import { execFileSync, spawn, spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { installDatabases } from '../../../test/support/database-programs.ts';

let root = '';
/** The folder as both nodes know it; each node's own lies beside it while another is asked. */
const live = (): string => path.join(root, 'www');

beforeEach(() => {
  root = mkdtempSync(path.join(tmpdir(), 'relais-databases-'));
  mkdirSync(path.join(root, 'copied'));
  for (const node of ['one', 'two']) {
    mkdirSync(path.join(root, node, 'www', '.stfolder'), { recursive: true });
    mkdirSync(path.join(root, node, 'state'));
    // Stands for Syncthing, at its best.
    symlinkSync(path.join(root, 'copied'), path.join(root, node, 'state', 'databases'));
    installDatabases(root, node);
  }
});
afterEach(() => rmSync(root, { recursive: true }));

const on = <T>(node: string, work: () => T): T => {
  renameSync(path.join(root, node, 'www'), live());
  try {
    return work();
  } finally {
    renameSync(live(), path.join(root, node, 'www'));
  }
};

const run = (node: string, ...words: readonly string[]): string =>
  on(node, () => {
    const env = { ...process.env, STATE_DIRECTORY: path.join(root, node, 'state') };
    const { status, stderr } = spawnSync(path.join(root, node, 'databases'), [...words, live()], {
      env,
      encoding: 'utf8',
    });
    expect(status, stderr).toBe(0);
    return stderr;
  });

/** Addresses for `first`: this machine has one of them. */
const [served, elsewhere] = ['127.0.0.1', '203.0.113.1'];

const sql = (node: string, statement: string, name = 'book.db'): string =>
  on(node, () =>
    execFileSync('sqlite3', [path.join(live(), name), statement], { encoding: 'utf8', stdio: 'pipe' }).trim(),
  );

const write = (node: string, entry: string, name?: string): string =>
  sql(node, `create table if not exists entries (text); insert into entries values ('${entry}')`, name);

const entries = (node: string, name?: string): string => sql(node, 'select group_concat(text) from entries', name);

const filesIn = (node: string, folder: string): readonly string[] => {
  const whole = path.join(root, node, 'state', folder);
  return existsSync(whole) ? readdirSync(whole).map((name) => path.join(whole, name)) : [];
};
const kept = (node: string): readonly string[] => filesIn(node, 'kept');
const keptRows = (node: string): readonly string[] =>
  kept(node)
    .filter((file) => file.endsWith('.sql'))
    .map((file) => readFileSync(file, 'utf8').trim());

const hasSqlite = spawnSync('sqlite3', ['--version']).status === 0;

describe.skipIf(!hasSqlite)('SQLite databases on two nodes', () => {
  const move = (from: string, to: string): void => {
    run(from, 'take');
    run(from, 'last');
    run(to, 'place');
    run(from, 'left');
  };

  it('go with the address, there and back, and nothing is set aside', () => {
    write('one', 'a');
    move('one', 'two');
    write('two', 'b');
    move('two', 'one');
    write('one', 'c');
    move('one', 'two');
    expect(entries('two')).toBe('a,b,c');
    expect([...kept('one'), ...kept('two')]).toEqual([]);
  });

  /** Runs the shell text around each `copy-database place` of a node. */
  const aroundPlacing = (node: string, text: string): (() => void) => {
    const program = path.join(root, node, 'copy-database');
    renameSync(program, `${program}.real`);
    writeFileSync(program, `#!/bin/sh\n[ "$1" = place ] || exec "$0.real" "$@"\n${text}\n`, { mode: 0o755 });
    return () => renameSync(`${program}.real`, program);
  };

  it('get their rights on a new node, also if the snapshot goes while it is placed', () => {
    write('one', 'a');
    on('one', () => chmodSync(path.join(live(), 'book.db'), 0o660));
    run('one', 'take');
    aroundPlacing('two', '"$0.real" "$@" && rm "$2"');
    run('two', 'first', elsewhere);
    expect(statSync(path.join(root, 'two', 'www', 'book.db')).mode & 0o777).toBe(0o660);
  });

  it('are named for status while a snapshot can not be placed', () => {
    const notes = (): string => readFileSync(path.join(root, 'two', 'state', 'databases.json'), 'utf8');
    write('one', 'a');
    run('one', 'take');
    const repair = aroundPlacing('two', 'echo No space left; exit 1');
    run('two', 'first', elsewhere);
    expect(notes()).toMatch(/"failing".*No space left/s);
    repair();
    run('two', 'first', elsewhere);
    expect([notes().includes('failing'), entries('two')]).toEqual([false, 'a']);
  });

  it.each([
    ['could not begin', 3],
    ['was cut off', 1],
  ])('keep the last entries of a node that failed, though their replacement %s', (_, exitCode) => {
    write('one', 'a');
    run('one', 'take');
    write('one', 'last');
    run('two', 'place');
    write('two', 'b');
    run('two', 'take');
    const program = path.join(root, 'one', 'copy-database');
    renameSync(program, `${program}.real`);
    const failing = `#!/bin/sh\n[ "$1 $4" != 'place ${live()}/book.db' ] || exit ${exitCode}\nexec "$0.real" "$@"\n`;
    writeFileSync(program, failing, { mode: 0o755 });
    expect(run('one', 'first', elsewhere)).toContain('not replaced');
    // The live file still has everything that was set aside.
    run('one', 'compare');
    renameSync(`${program}.real`, program);
    run('one', 'first', elsewhere);
    run('one', 'compare');
    expect(entries('one')).toBe('a,b');
    sql('two', keptRows('one')[0] ?? '');
    expect(entries('two')).toBe('a,b,last');
  });

  it('are on both nodes where only the one without the address had them before the first apply', () => {
    write('one', 'member');
    run('one', 'ignore');
    run('two', 'ignore');
    for (const node of ['two', 'one', 'two', 'two', 'one']) run(node, 'first', node === 'two' ? served : elsewhere);
    expect([entries('one'), entries('two')]).toEqual(['member', 'member']);
    expect([...kept('one'), ...kept('two')]).toEqual([]);
  });

  it('are not given up in silence where both nodes had one before: the rows of the other one can be entered', () => {
    const table = 'create table entries (id integer primary key, text text);';
    sql('one', `${table} insert into entries (text) values ('only one'), ('it''s one')`);
    sql('two', `${table} insert into entries (text) values ('only two')`);
    for (const node of ['one', 'two', 'one', 'two']) run(node, 'first', node === 'two' ? served : elsewhere);
    expect([entries('one'), entries('two')]).toEqual(['only two', 'only two']);
    run('one', 'compare');
    expect(keptRows('one')).toHaveLength(1);
    // A cron job writes on the node without the address. What was set aside before stays.
    const before = kept('one');
    sql('one', "insert into entries (text) values ('a cron job')");
    sql('two', "insert into entries (text) values ('next')");
    run('two', 'first', served);
    run('one', 'first', elsewhere);
    run('one', 'compare');
    expect(kept('one')).toEqual(expect.arrayContaining([...before]));
    sql('two', keptRows('one')[0] ?? '');
    expect(entries('two').split(',').toSorted()).toEqual(["it's one", 'next', 'only one', 'only two']);
  });

  it('keep what only a dead machine had, and name it once that is back', () => {
    write('one', 'a');
    move('one', 'two');
    move('two', 'one');
    write('one', 'b');
    run('one', 'take');
    write('one', 'lost');
    run('two', 'place');
    write('two', 'c');
    run('two', 'take');
    run('one', 'place');
    expect(entries('one')).toBe('a,b,c');
    run('one', 'compare');
    sql('two', keptRows('one')[0] ?? '');
    expect(entries('two')).toBe('a,b,c,lost');
  });

  it('take nothing from a late request once their last snapshot has gone over: it fails, instead of being lost', () => {
    write('one', 'a');
    run('one', 'take');
    run('one', 'last');
    expect(() => write('one', 'late')).toThrow(/locked/);
    expect(entries('one')).toBe('a');
    run('two', 'place');
    write('two', 'b');
    run('two', 'take');
    run('one', 'left');
    run('one', 'place');
    write('one', 'c');
    expect(entries('one')).toBe('a,b,c');
    expect([...kept('one'), ...kept('two')]).toEqual([]);
  });

  it('are left alone by the node that they leave until that is over, though newer ones arrive', {
    timeout: 60_000,
  }, () => {
    write('one', 'a');
    run('one', 'take');
    run('one', 'last');
    run('two', 'place');
    write('two', 'b');
    run('two', 'take');
    const began = performance.now();
    // What `watch` does.
    run('one', 'first', elsewhere);
    expect(entries('one')).toBe('a');
    run('one', 'left');
    expect(performance.now() - began).toBeLessThan(4000);
    run('one', 'first', elsewhere);
    expect(entries('one')).toBe('a,b');
    expect([...kept('one'), ...kept('two')]).toEqual([]);
  });

  it('keep an entry that a program writes while they are replaced', { timeout: 60_000 }, async () => {
    write('one', 'a');
    run('one', 'take');
    run('two', 'place');
    write('two', 'b');
    run('two', 'take');
    const file = path.join(root, 'one', 'www', 'book.db');
    const writer = spawn('python3', ['-c', slowWriter, file], { stdio: ['pipe', 'pipe', 'inherit'] });
    await new Promise((resolve) => writer.stdout.once('data', resolve));
    const said = run('one', 'place');
    expect(said).toMatch(/not replaced/);
    writer.stdin.end();
    await new Promise((resolve) => writer.once('exit', resolve));
    run('one', 'place');
    expect(entries('one')).toBe('a,b');
    run('one', 'compare');
    sql('one', keptRows('one')[0] ?? '');
    expect(entries('one')).toBe('a,b,late');
  });

  it('are never replaced by what is older', () => {
    write('one', 'a');
    run('one', 'take');
    run('two', 'place');
    write('two', 'b');
    run('two', 'take');
    run('two', 'place');
    expect(entries('two')).toBe('a,b');
  });

  it('are kept like other deleted files where a program deletes one', () => {
    write('one', 'a');
    move('one', 'two');
    on('two', () => rmSync(path.join(live(), 'book.db')));
    run('two', 'take');
    run('one', 'place');
    expect(existsSync(path.join(root, 'one', 'www', 'book.db'))).toBe(false);
    const versions = filesIn('one', path.join('versions', live()));
    expect(versions.map((file) => path.basename(file))).toEqual([expect.stringMatching(/^book~\d{8}-\d{6}\.db$/)]);
    expect(execFileSync('sqlite3', [versions[0] ?? '', 'select text from entries'], { encoding: 'utf8' })).toBe('a\n');
  });

  it('have any name', () => {
    const names = [
      "l'ete.db",
      'with blank ',
      '"quoted".db',
      '-leading.sqlite',
      'a\nb.db',
      '100%.db',
      'Größe.db3',
      '[1]{2}*?\\.x',
      'todo.sql',
      `${'ä'.repeat(110)}.db`,
    ];
    for (const name of names) write('one', 'a', name);
    move('one', 'two');
    for (const name of names) {
      expect(entries('two', name), name).toBe('a');
      write('two', 'b', name);
    }
    move('two', 'one');
    for (const name of names) expect(entries('one', name), name).toBe('a,b');
  }, 120_000);

  it.each(['wal', 'delete'])(
    'get a snapshot while a program writes all the time, with journal_mode = %s',
    async (mode) => {
      sql(
        'one',
        `pragma journal_mode = ${mode}; create table entries (text); create table big (content);
      with recursive n(i) as (select 1 union all select i + 1 from n where i < 3000) insert into big select randomblob(10000) from n`,
      );
      const file = path.join(root, 'one', 'www', 'book.db');
      const writer = spawn('python3', ['-c', busyWriter, file], { stdio: ['pipe', 'pipe', 'inherit'] });
      try {
        await new Promise((resolve) => writer.stdout.once('data', resolve));
        const copy = path.join(root, 'copy.db');
        const taken = spawnSync(path.join(root, 'one', 'copy-database'), ['take', file, '', copy], {
          encoding: 'utf8',
          timeout: 60_000,
        });
        expect(taken).toMatchObject({ status: 0, stdout: 'whole\n' });
        const part = spawnSync(path.join(root, 'one', 'copy-database'), ['take', file, copy, path.join(root, 'part')], {
          encoding: 'utf8',
        });
        expect(part).toMatchObject({ status: 0, stdout: 'part\n' });
        expect(execFileSync('sqlite3', [copy, 'pragma integrity_check'], { encoding: 'utf8' })).toBe('ok\n');
      } finally {
        writer.kill();
      }
    },
  );

  it('are found by their notices, so that a move reads no other file', async () => {
    run('one', 'take');
    const noticing = spawn('python3', ['-Bc', noticer, path.join(root, 'one', 'state'), live()]);
    const notice = async (line: string): Promise<void> => {
      renameSync(path.join(root, 'one', 'www'), live());
      noticing.stdin.write(`${line}\n`);
      await new Promise((resolve) => noticing.stdout.once('data', resolve));
      renameSync(live(), path.join(root, 'one', 'www'));
    };
    const moved = (): readonly string[] => {
      run('one', 'take');
      run('two', 'place');
      return readdirSync(path.join(root, 'two', 'www')).filter((name) => !name.startsWith('.'));
    };
    try {
      for (const name of ['noticed', 'unseen']) write('one', 'a', name);
      await notice('noticed');
      expect(moved()).toEqual(['noticed']);
      await notice('');
      expect(moved()).toEqual(['noticed', 'unseen']);
    } finally {
      noticing.kill();
    }
  });

  it('are no longer said to lack the rows of a failed node once that is back', () => {
    const notes = (): string => readFileSync(path.join(root, 'two', 'state', 'databases.json'), 'utf8');
    write('one', 'a');
    run('one', 'take');
    run('two', 'place');
    run('two', 'look', served);
    expect(notes()).toContain('behind');
    write('two', 'b');
    for (const node of ['two', 'one', 'two']) run(node, 'look', node === 'two' ? served : elsewhere);
    expect(notes()).not.toContain('behind');
  });

  it('are left to snapshots by Syncthing, whatever their name; other files and folders with such a name are copied', () => {
    write('one', 'a');
    on('one', () => {
      renameSync(path.join(live(), 'book.db'), path.join(live(), 'book[1]'));
      writeFileSync(path.join(live(), 'Thumbs.db'), 'no database');
      mkdirSync(path.join(live(), 'index.db'));
    });
    writeFileSync(path.join(root, 'folders.json'), JSON.stringify([{ path: live(), except: ['cache', '/*.log'] }]));
    write('one', 'a', 'cache');
    run('one', 'take');
    run('two', 'take');
    const ignored = on('two', () => readFileSync(path.join(live(), '.stignore'), 'utf8').split('\n'));
    expect(ignored).toContain(String.raw`/book\[1\]`);
    for (const copied of ['!/Thumbs.db', '!/index.db']) {
      expect(ignored).toContain(copied);
      expect(ignored.indexOf(copied)).toBeLessThan(ignored.indexOf('(?i)*.db'));
    }
    expect(ignored.slice(0, 2)).toEqual(['(?d)cache', '(?d)/*.log']);
    run('two', 'place');
    expect(readdirSync(path.join(root, 'two', 'www'))).not.toContain('cache');
  });
});

/** As `files flush` does it. A line has the name of a changed file, and an empty one stands for changes that nobody saw. */
const noticer = `
import sys
from pathlib import Path
from relais.uploads.sqlite import Notices
notices = Notices(Path(sys.argv[1]))
for line in sys.stdin:
    notices.add(Path(sys.argv[2]), set(line.split()) or None)
    print(flush=True)
`;

/** Commits once its input ends. */
const slowWriter = `
import sqlite3, sys
writer = sqlite3.connect(sys.argv[1], isolation_level=None)
writer.execute("begin immediate")
writer.execute("insert into entries values ('late')")
print("writes", flush=True)
sys.stdin.read()
writer.execute("commit")
`;

/** Far more often than any copy in steps could bear. */
const busyWriter = `
import sqlite3, sys, time
writer = sqlite3.connect(sys.argv[1], timeout=60, isolation_level=None)
print("begins", flush=True)
while True:
    writer.execute("insert into entries values ('x')")
    time.sleep(0.002)
`;
