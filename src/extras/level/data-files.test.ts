/** The files that `relais level` leaves although they differ, and the room that the others need. */
import { spawnSync } from 'node:child_process';
import { closeSync, existsSync, openSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { machinesForTests } from '../../../test/support/machine-folders.ts';
import { sentProgram } from '../../command/node-package.ts';
import { whyNoRoom } from '../twin/copy/room.ts';
import { type FileStates, keptIn } from './carry.ts';
import { checkFiles } from './data-files.ts';

const machine = machinesForTests();

type Files = Readonly<Record<string, Partial<NonNullable<ReturnType<FileStates['get']>>>>>;

/** All of the source's files differ. /srv is a large disk, and / has 3 GB free. */
const check = (source: Files, target: Files, only: readonly string[] = []) => {
  const stateOf = (files: Files, path: string) => ({
    ...{ bytes: 0, changed: path in files ? 1 : 0, isFolder: false, isOpen: false, isOfProgram: false },
    ...(path.startsWith('/srv/') ? { mount: '/srv', freeBytes: 100e9 } : { mount: '/', freeBytes: 3e9 }),
    ...files[path],
  });
  const states = (files: Files): FileStates =>
    new Map([...Object.keys({ ...source, ...target }), keptIn].map((path) => [path, stateOf(files, path)]));
  const plan = {
    lacks: ['/srv/bills', '/srv/shop', '/opt/app'].map((name) => ({ kind: 'folder' as const, name, differs: true })),
    copied: Object.keys(source),
    removed: Object.keys(target).filter((path) => !(path in source)),
    ...{ emptied: [], acls: [], bound: [], newer: [] },
  };
  return checkFiles(plan, states(source), states(target), { also: ['/srv'], served: ['/srv/shop/public'], only });
};

it('keeps data under also: that is only on the target or newer there, and sets old pages aside', () => {
  const source = { '/srv/bills/3': {}, '/srv/bills/list': {} };
  const target = {
    '/srv/bills/2': {},
    '/srv/bills/list': { changed: 2 },
    '/srv/shop/old.php': {},
    '/srv/shop/a.pdf': { isOfProgram: true },
  };
  expect(check(source, target, ['/srv'])).toMatchObject({
    copied: ['/srv/bills/3'],
    removed: ['/srv/shop/old.php'],
    data: ['/srv/bills/list', '/srv/bills/2', '/srv/shop/a.pdf'],
  });
  expect(check({}, { '/srv/bills/2': {} }, ['/srv/bills/2']).removed).toEqual(['/srv/bills/2']);
});

it('leaves an open database with its log', () => {
  const plan = check({ '/opt/app/db': {} }, { '/opt/app/db': { isOpen: true }, '/opt/app/db-wal': {} });
  expect(plan).toMatchObject({ lacks: [], copied: [], removed: [], open: ['/opt/app/db'] });
});

it('looks again whether a file is open before it removes its log', () => {
  const { root } = machine({ '/opt/db': 'rows', '/opt/db-wal': 'new rows' });
  const file = openSync(`${root}/opt/db`, 'r+');
  onTestFinished(() => closeSync(file));
  const input = JSON.stringify({ replaced: [], removed: ['/opt/db-wal'] });
  const { stderr } = spawnSync('python3', [...sentProgram('setup.carry').slice(1), 'make-room'], {
    input,
    env: { ...process.env, RELAIS_ROOT: root },
  });
  expect([String(stderr), existsSync(`${root}/opt/db-wal`)]).toEqual(['a program has just opened /opt/db-wal\n', true]);
});

it('needs room on the disk of each file, and in /var/lib for what it replaces', () => {
  const why = (source: Files, target: Files) => whyNoRoom('two', check(source, target).needs, '')?.message;
  const film = { '/srv/shop/film': { bytes: 2.5e9 } };
  expect(why(film, {})).toBeUndefined();
  expect(why(film, film)).toMatch(/free on \/, and the copy needs 3.5 GB .*: \/srv\/shop \(2.5 GB\)/);
  expect(why({ '/opt/app/dump': { bytes: 4e9 } }, {})).toContain('/opt/app');
});
