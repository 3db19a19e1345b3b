/** Copies into a folder that stands for a machine, and undoes it there: nothing is deleted that was there before. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';

let root = '';
beforeEach(() => {
  root = mkdtempSync(path.join(tmpdir(), 'relais-undo-'));
});
afterEach(() => rmSync(root, { recursive: true }));

const put = (...names: readonly string[]): void => {
  for (const name of names) {
    mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
    writeFileSync(path.join(root, name), name);
  }
};

/** @param arrives how much of the archive. @returns the files that it leaves alone */
const unpack = (files: readonly string[], arrives: 'all' | 'the beginning' = 'all'): readonly string[] => {
  const whole = spawnSync('tar', ['--create', '--sort=name', ...files], { cwd: path.join(root, 'other') }).stdout;
  const archive = arrives === 'all' ? whole : whole.subarray(0, 512 * 7);
  const text = ['./replaced.sh', './unpack.sh']
    .map((name) => readFileSync(new URL(name, import.meta.url), 'utf8'))
    .join('\n')
    .replace('/var/lib/before-copy', `${root}/notes`)
    .replaceAll('/var/lib/relais', `${root}/state`)
    .replaceAll('/etc/relais/files', root)
    // The archive has paths below the folder, the lists have whole ones.
    .replace(
      'tar --extract --directory=/',
      `sed -i 's|^${root.slice(1)}/own/||' "$stays"; tar --extract --directory=${root}/own`,
    );
  const paths = ['usr/local', 'srv/shop'].map((each) => `${root}/own/${each}`);
  const { status, stdout, stderr } = spawnSync('sh', ['-c', text, 'sh', '192.0.2.10', ...paths], {
    input: archive,
    encoding: 'utf8',
  });
  expect([status, stderr]).toEqual([0, '']);
  return stdout.split('\n').flatMap((line) => (line === '' ? [] : [path.relative(`${root}/own`, line)]));
};

const noted = (...files: readonly string[]): readonly string[] => {
  expect(unpack(files)).toEqual([]);
  const lines = readFileSync(`${root}/notes/folders`, 'utf8').trim().split('\n');
  return lines.map((line) => path.relative(`${root}/own`, line));
};

const textOf = (name: string): string => readFileSync(path.join(root, name), 'utf8');

it('notes what was not there before the copy, also in a folder that was', () => {
  put('own/usr/local/bin/own', 'other/usr/local/bin/copied', 'other/srv/shop/index.html');
  mkdirSync(path.join(root, 'notes'));
  expect(noted('usr', 'srv')).toEqual(['srv/shop', 'usr/local/bin/copied']);
  expect(existsSync(path.join(root, 'own/srv/shop/index.html'))).toBe(true);
  // A second copy brings nothing new, and a file of somebody else in between stays one.
  put('own/usr/local/bin/of-somebody');
  expect(noted('usr', 'srv')).toEqual(['srv/shop', 'usr/local/bin/copied']);
});

it('sets aside what people had on the machine before the first copy, also when that copy was cut off', () => {
  mkdirSync(path.join(root, 'notes'));
  put('own/srv/shop/orders.csv', 'own/srv/shop/own notes.txt', 'own/srv/shop/same', 'own/srv/shop/uploads/a b.png');
  put('other/srv/shop/orders.csv', 'other/srv/shop/same', 'other/srv/shop/uploads/a b.png', 'other/srv/shop/new');
  writeFileSync(path.join(root, 'other/srv/shop/same'), 'own/srv/shop/same');
  expect(() => unpack(['srv'], 'the beginning')).toThrow('expected [ 2,');
  expect(textOf('own/srv/shop/orders.csv')).toBe('other/srv/shop/orders.csv');
  const [line = '', ...others] = unpack(['srv']);
  expect(others).toEqual([]);
  const kept = line.replace(/^.*(?=srv\/shop\.kept-)/, 'own/');
  expect(textOf('own/srv/shop/orders.csv')).toBe('other/srv/shop/orders.csv');
  expect(readdirSync(path.join(root, kept), { recursive: true }).toSorted()).toEqual([
    'orders.csv',
    'uploads',
    'uploads/a b.png',
  ]);
  expect([textOf(`${kept}/orders.csv`), textOf(`${kept}/uploads/a b.png`)]).toEqual([
    'own/srv/shop/orders.csv',
    'own/srv/shop/uploads/a b.png',
  ]);
  expect(textOf('state/set-aside')).toBe(`${path.join(root, kept)}\n`);
  // The next copy replaces what this one has brought, which is nobody's.
  writeFileSync(path.join(root, 'other/srv/shop/orders.csv'), 'a new one');
  expect(unpack(['srv'])).toEqual([]);
  expect(textOf('own/srv/shop/orders.csv')).toBe('a new one');
});

it('leaves alone the folders of a mirrored volume', () => {
  put('notes/copied', 'state-volumes/web/folders', 'own/srv/shop/uploads/picture', 'other/srv/shop/uploads/picture');
  writeFileSync(path.join(root, 'state-volumes/web/folders'), `${root}/own/srv/shop/uploads\n`);
  unpack(['srv']);
  expect(textOf('own/srv/shop/uploads/picture')).toBe('own/srv/shop/uploads/picture');
});

it('leaves alone what the machine has written itself since the last copy, and folders that are copied all the time', async () => {
  mkdirSync(path.join(root, 'notes'));
  put('own/srv/shop/page', 'own/srv/shop/old', 'own/srv/shop/uploads/picture', 'own/srv/shop/orders.db');
  put('other/srv/shop/page', 'other/srv/shop/old', 'other/srv/shop/uploads/picture', 'other/srv/shop/orders.db');
  writeFileSync(path.join(root, 'www-data.xml'), `  <folder id="${root}/own/srv/shop/uploads" path="">\n`);
  // The change time of a file has the precision of the kernel's clock.
  await new Promise((resolve) => setTimeout(resolve, 20));
  put('notes/copied');
  await new Promise((resolve) => setTimeout(resolve, 20));
  writeFileSync(path.join(root, 'notes/folders'), `${root}/own/srv/shop\n`);
  // An order that SQLite has not brought to the database yet.
  put('own/srv/shop/page', 'own/srv/shop/orders.db-wal');
  expect(unpack(['srv'])).toEqual(['srv/shop/orders.db-wal', 'srv/shop/page']);
  expect(['page', 'old', 'uploads/picture', 'orders.db'].map((name) => textOf(`own/srv/shop/${name}`))).toEqual([
    'own/srv/shop/page',
    'other/srv/shop/old',
    'own/srv/shop/uploads/picture',
    'own/srv/shop/orders.db',
  ]);
  // At the end of that copy its mark is newer than what stayed.
  await new Promise((resolve) => setTimeout(resolve, 20));
  put('notes/copied');
  expect(unpack(['srv'])).toEqual(['srv/shop/orders.db-wal', 'srv/shop/page']);
  expect(textOf('own/srv/shop/page')).toBe('own/srv/shop/page');
});
