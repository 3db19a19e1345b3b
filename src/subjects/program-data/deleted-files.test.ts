import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeEach, expect, it } from 'vitest';
import { filesIn, writeFiles } from '../../../test/content-here.ts';
import type { Command } from '../../command/command.ts';
import { listDeleted, printPath, readDeleted, restoreDeleted } from './deleted-files.ts';

const root = mkdtempSync(path.join(tmpdir(), 'relais-deleted-'));
const [folder, versions] = [path.join(root, 'uploads'), path.join(root, 'versions')];
afterAll(() => rmSync(root, { recursive: true }));
beforeEach(() => {
  for (const each of [folder, versions]) rmSync(each, { recursive: true, force: true });
  writeFiles(folder, { 'there.txt': 'newer' });
});

const run = ({ argv, stdin = '' }: Command) => {
  // What root owns is not copied.
  if (process.getuid?.() === 0) spawnSync('chown', ['-R', 'nobody:', root]);
  spawnSync('chmod', ['755', root]);
  const words = argv.map((word) => (word.startsWith('/var/lib/relais-files/USER/') ? versions : word));
  const { stdout, stderr } = spawnSync(words[0] ?? '', words.slice(1), {
    encoding: 'utf8',
    input: String(stdin),
    env: { TZ: 'UTC' },
  });
  return { stdout, stderr };
};
const at = (time: string): number => Date.parse(`2026-12-22T${time}Z`) / 1000;
const listed = (since: string) => readDeleted(run(listDeleted(folder, at(since))).stdout);

it('brings back the last version of each deleted file, wherever its name has dots', () => {
  writeFiles(versions, {
    'a/b.tar~20261222-110900.gz': 'first',
    'a/b.tar~20261222-111000.gz': 'last',
    '~20261222-110900.htaccess': 'rules',
    'Größe 1~20261222-110900': 'no extension',
    'old~20261222-105959.txt': 'before',
  });
  const files = listed('11:00:00');
  expect(files.map((each) => printPath(each.path)).toSorted()).toEqual(['.htaccess', 'Größe 1', 'a/b.tar.gz']);
  expect(run(restoreDeleted(folder, files))).toEqual({ stdout: 'back 3\n', stderr: '' });
  // For uploads/changes.py.
  expect(Number(readFileSync(path.join(root, 'restored'), 'utf8'))).toBeGreaterThan(Date.now() / 1000 - 60);
  expect(filesIn(folder)).toEqual({
    '.htaccess': 'rules',
    'Größe 1': 'no extension',
    'a/b.tar.gz': 'last',
    'there.txt': 'newer',
  });
});

it('leaves a file that came back meanwhile as it is', () => {
  writeFiles(versions, { 'new~20261222-110900.txt': 'old' });
  const files = listed('11:00:00');
  writeFileSync(path.join(folder, 'new.txt'), 'newer');
  expect(run(restoreDeleted(folder, files)).stdout).toMatch(/^failed new.txt File exists\nback 0\n$/);
  expect(filesIn(folder)['new.txt']).toBe('newer');
});

it('keeps what stands there where the version that was replaced returns', () => {
  writeFiles(versions, {
    'there~20261222-110500.txt': 'as it was at eleven',
    'there~20261222-110900.txt': 'in between',
  });
  utimesSync(path.join(versions, 'there~20261222-110500.txt'), at('10:00:00'), at('10:00:00'));
  const files = listed('11:00:00');
  expect(files).toMatchObject([{ kind: 'replaced', time: at('11:05:00') }]);
  expect(run(restoreDeleted(folder, files)).stdout).toBe('back 1\n');
  expect(readFileSync(path.join(folder, 'there.txt'), 'utf8')).toBe('as it was at eleven');
  expect(Object.values(filesIn(versions)).toSorted()).toEqual(['in between', 'newer']);
});

it('does not pass off a later version as that of the asked time', () => {
  writeFiles(versions, { 'there~20261222-110900.txt': 'written at 11:05' });
  utimesSync(path.join(versions, 'there~20261222-110900.txt'), at('11:05:00'), at('11:05:00'));
  expect(listed('11:00:00')).toMatchObject([{ kind: 'newer' }]);
  expect(listed('11:06:00')).toMatchObject([{ kind: 'replaced' }]);
});

it('going back to a time restores a deleted file as it was then, and none that was made later', () => {
  const written = { 'a~20261222-110500': '10:00:00', 'a~20261222-110900': '11:05:00', 'b~20261222-110900': '11:05:00' };
  writeFiles(versions, written);
  for (const [name, time] of Object.entries(written)) utimesSync(path.join(versions, name), at(time), at(time));
  const files = readDeleted(run(listDeleted(folder, at('11:00:00'), 'of that time')).stdout);
  expect(files.map(({ kind }) => kind)).toEqual(['deleted', 'later']);
  run(restoreDeleted(folder, files));
  expect(filesIn(folder)).toEqual({ a: '10:00:00', 'there.txt': 'newer' });
});

it('writes nowhere else, whatever it is asked for', () => {
  writeFiles(root, { 'x~20261222-110900.txt': 'outside' });
  const file = { kind: 'deleted', time: at('11:09:00'), bytes: 1, path: '../x.txt' } as const;
  expect(run(restoreDeleted(folder, [file])).stdout).toBe('back 0\n');
  expect(existsSync(path.join(root, 'x.txt'))).toBe(false);
});

const canMount = spawnSync('unshare', ['--mount', 'true']).status === 0;

it.skipIf(!canMount)('restores a replaced file in a folder that is a separate mount, and keeps the present one', () => {
  writeFiles(versions, { 'there~20261222-110500.txt': 'as it was at eleven' });
  const restore = restoreDeleted(folder, [{ kind: 'replaced', time: at('11:05:00'), bytes: 19, path: 'there.txt' }]);
  const mount = 'mount --bind "$0" "$0" && exec "$@"';
  const { stdout } = run({ ...restore, argv: ['unshare', '--mount', 'sh', '-c', mount, folder, ...restore.argv] });
  expect(stdout).toBe('back 1\n');
  expect(filesIn(folder)).toEqual({ 'there.txt': 'as it was at eleven' });
  expect(Object.values(filesIn(versions))).toEqual(['newer']);
});

it.skipIf(!canMount)('finds the files of a stack whose user has the number of another account', () => {
  const volumes = path.join(root, 'srv/volumes/Blog');
  writeFiles(root, {
    passwd: 'www-data:x:33:33:::\ncompose-blog:x:33:33:::\n',
    'srv/volumes/Blog/there.txt': '',
    'state/compose-blog/versions/gone~20261222-110900.txt': 'text',
  });
  spawnSync('chown', ['33:33', volumes]);
  spawnSync('chmod', ['755', root]);
  const words = listDeleted(volumes, 0).argv.map((word) =>
    word.startsWith('/var/lib/relais-files/USER/') ? path.join(root, 'state/USER/versions') : word,
  );
  const withAccounts = ['sh', '-c', 'mount --bind "$0" /etc/passwd && exec "$@"', path.join(root, 'passwd')];
  const { stdout } = spawnSync('unshare', ['--mount', ...withAccounts, ...words], { encoding: 'utf8' });
  expect(readDeleted(stdout).map((each) => each.path)).toEqual(['gone.txt']);
});
