import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { afterAll, beforeEach, expect, it } from 'vitest';
import { askHere } from '../../../test/ask-here.ts';
import { contentHere, type Files, filesIn, writeFiles } from '../../../test/content-here.ts';
import { putProgram } from '../../../test/support/put-program.ts';
import { answerIn } from '../../facts/answer.ts';
import { treeKind } from './tree.ts';

const { folder, site, link, run, place, archiveOf, clear, remove } = contentHere();
beforeEach(clear);
afterAll(remove);

const at = (name: string): string => path.join(site, name);
const served = (): Files => filesIn(link);

const origin = { file: '', line: 1, column: 1 };
const element = { kind: 'tree', node: 'one', link, root: '/site', digest: '', service: 'web', origin } as const;
const seen = (restarts?: string) => {
  const desired = { ...element, ...(restarts !== undefined && { restarts }) };
  return treeKind.read(answerIn(askHere(treeKind.query(desired))), desired)?.digest;
};

const first = { 'index.php': 'one', 'wp.php': 'wp 1', 'inc/lib.php': 'lib', 'inc/old.php': 'old' };
const second = { 'index.php': 'two', 'wp.php': 'wp 1', 'inc/lib.php': 'lib', 'new/page.php': 'new' };
const uploads = Object.fromEntries(Array.from({ length: 20 }, (_, at) => [`uploads/${at}.jpg`, `picture ${at}`]));
const now = Date.now() / 1000 + 5;

it('switches a folder in which nobody else writes over at once', () => {
  expect(place('aa', first)).toMatchObject({ status: 0, stderr: '' });
  expect(place('bb', second)).toMatchObject({ status: 0, stderr: '' });
  expect(readlinkSync(link)).toBe('versions/bb');
  expect(served()).toEqual({ ...second, '.htversion': 'bb' });
  expect(filesIn(at('versions/aa'))).toEqual({ ...first, '.htversion': 'aa' });
  expect(existsSync(at('live'))).toBe(false);
  expect(seen()).toBe('bb');
});

it('keeps what others wrote through two applies, a rollback and five more applies', () => {
  place('aa', first);
  writeFiles(link, { ...uploads, 'wp.php': 'wp updated itself' }, now);
  chmodSync(`${link}/`, 0o777);
  chmodSync(`${link}/wp.php`, 0o666);
  const theirs = { ...uploads, 'wp.php': 'wp updated itself' };
  // What the file was before it was changed is not known here: that is reported.
  expect(place('bb', second)).toMatchObject({ status: 0, stderr: '', stdout: 'stays wp.php\n' });
  expect(served()).toEqual({ ...second, ...theirs });
  expect(place('bb', second)).toMatchObject({ status: 0, stderr: '', stdout: '' });
  symlinkSync('versions/aa', at('back'));
  spawnSync('mv', ['-T', at('back'), link]);
  expect(run(['back', link])).toMatchObject({ status: 0, stderr: '' });
  expect(served()).toEqual({ ...first, ...theirs });
  for (const round of [1, 2, 3, 4, 5]) {
    expect(place(`c${round}`, { ...second, 'index.php': `round ${round}` })).toMatchObject({ status: 0, stderr: '' });
    expect(served()).toEqual({ ...second, ...theirs, 'index.php': `round ${round}` });
    expect(seen()).toBe(`c${round}`);
  }
});

it('deletes nothing where nobody can tell whether others wrote there', () => {
  place('aa', first);
  writeFiles(link, uploads, now);
  putProgram(path.join(folder, 'find'), '#!/bin/sh\necho "uploads: Input/output error" >&2\nexit 1\n');
  const env = { PATH: `${folder}:${process.env.PATH}` };
  expect(run(['away', link], undefined, { env })).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("versions/aa can't be read"),
  });
  expect(served()).toMatchObject(uploads);
});

it('goes on when a program deletes a folder while the files of others are listed', () => {
  place('aa', first);
  writeFiles(link, uploads, now);
  const find = `#!/bin/sh
/usr/bin/find "$@" || exit
case "$*" in *-cnewer*) echo "find: 'cache/1': No such file or directory" >&2; exit 1 ;; esac\n`;
  putProgram(path.join(folder, 'find'), find);
  const env = { PATH: `${folder}:${process.env.PATH}` };
  expect(run(['away', link], undefined, { env })).toMatchObject({ status: 0 });
});

it('serves the newer one of a file that both changed, and keeps the other', () => {
  place('aa', first, { program: 'program' });
  writeFiles(link, { 'wp.php': 'wp 2 of the program' }, 1_800_000_000);
  const older = { ...second, 'wp.php': 'wp 2 of the admin' };
  expect(place('bb', older, { program: 'program' })).toMatchObject({ status: 0, stdout: 'stays wp.php\n' });
  expect(served()).toMatchObject({ 'wp.php': 'wp 2 of the program' });
  const newer = { ...second, 'wp.php': 'wp 3 of the admin' };
  const { stdout } = place('cc', newer, { program: 'program', time: 1_900_000_000 });
  const [, kept = ''] = /^kept (.+)$/m.exec(stdout) ?? [];
  expect(readFileSync(kept, 'utf8')).toBe('wp 2 of the program');
  expect(served()).toEqual(newer);
});

it('leaves deleted what the program deleted, and brings all to an empty disk', () => {
  place('aa', first, { program: 'program' });
  rmSync(`${link}/inc`, { recursive: true });
  expect(seen('app.service')).toBe('aa');
  place('bb', { ...first, 'index.php': 'two' }, { program: 'program' });
  expect(served()).toEqual({ 'index.php': 'two', 'wp.php': 'wp 1' });
  for (const name of ['index.php', 'wp.php']) rmSync(`${link}/${name}`);
  expect(seen('app.service')).toBe('');
  place('bb', { ...first, 'index.php': 'two' }, { program: 'program' });
  expect(served()).toEqual({ ...first, 'index.php': 'two' });
});

it('brings back what earlier releases took out of sight with a new version', () => {
  place('aa', first);
  writeFiles(link, uploads, now);
  // As they did: a clean folder, and the link to it.
  mkdirSync(at('versions/bb'));
  writeFiles(at('versions/bb'), second);
  writeFileSync(at('versions/bb.complete'), '');
  spawnSync('ln', ['-sfn', 'versions/bb', link]);
  expect(place('cc', { ...second, 'index.php': 'three' })).toMatchObject({ status: 0, stderr: '' });
  expect(served()).toEqual({ ...second, ...uploads, 'index.php': 'three' });
});

it('leaves what others wrote where the site itself is not wanted any more, and finds it again', () => {
  place('aa', first, { program: 'program' });
  writeFiles(link, uploads, now);
  expect(run(['away', link])).toMatchObject({ status: 0, stderr: '' });
  expect(filesIn(at('live'))).toEqual(uploads);
  expect(place('bb', second, { program: 'program' })).toMatchObject({ status: 0, stderr: '' });
  expect(served()).toEqual({ ...second, ...uploads });
  place('aa', first);
});

it('follows no link that a program put in the place of a folder', () => {
  place('aa', first, { program: 'program' });
  const outside = path.join(folder, 'outside');
  writeFiles(outside, { 'lib.php': 'lib', 'old.php': 'old' });
  rmSync(`${link}/inc`, { recursive: true });
  symlinkSync(outside, `${link}/inc`);
  place('bb', { 'index.php': 'one', 'inc/lib.php': 'changed' }, { program: 'program' });
  expect(filesIn(outside)).toEqual({ 'lib.php': 'lib', 'old.php': 'old' });
});

it.skipIf(process.getuid?.() !== 0)('gives a folder to its program, where that is asked for later', () => {
  place('aa', first);
  const desired = { ...element, digest: 'aa', owner: 'nobody' };
  const look = () => treeKind.read(answerIn(askHere(treeKind.query(desired))), desired);
  expect(treeKind.change(desired, look())?.difference.detail).toEqual([`+writable for the user nobody: ${site}/live`]);
  run(['place', link, 'aa', 'nobody', ''], archiveOf(first));
  expect(treeKind.change(desired, look())).toBeUndefined();
  expect(statSync(`${link}/inc/lib.php`).uid).toBe(statSync(at('live')).uid);
  expect(served()).toEqual(first);
});

it('treats names that are not UTF-8, or have a line break, as any other', () => {
  const within = (below: string, name: string): Buffer => Buffer.from(`${below}/${name}`, 'latin1');
  const [both, gone, theirs] = ['d\xff/b\xe4\nth', 'd\xff/g\xf6ne', 'd\xff/\xfc'];
  const placeNames = (digest: string, how: string, time: number, ...names: readonly string[]) => {
    const content = at(`../${digest}`);
    mkdirSync(within(content, 'd\xff'), { recursive: true });
    for (const name of names) writeFileSync(within(content, name), digest);
    const archive = spawnSync('tar', ['-c', `--mtime=@${time}`, '-C', content, '.']).stdout;
    return run(['place', link, digest, '', how], archive);
  };
  placeNames('aa', 'program', 1_700_000_000, both, gone);
  for (const name of [both, theirs]) writeFileSync(within(link, name), 'theirs');
  expect(placeNames('bb', 'program', 1_700_000_000, both)).toMatchObject({
    status: 0,
    stdout: 'stays d\ufffd/b\ufffd\nth\n',
  });
  expect(existsSync(within(link, gone))).toBe(false);
  const [, kept = ''] = /^kept (.+)\/d/.exec(placeNames('cc', 'program', 4_000_000_000, both).stdout) ?? [];
  const texts = [within(link, both), within(link, theirs), within(kept, both)].map((file) =>
    readFileSync(file, 'utf8'),
  );
  expect(texts).toEqual(['cc', 'theirs', 'theirs']);
});

it('leaves a link in place of a file, and what it leads to', () => {
  place('aa', first, { program: 'program' });
  writeFiles(folder, { outside2: 'secret' });
  rmSync(`${link}/index.php`);
  symlinkSync(path.join(folder, 'outside2'), `${link}/index.php`);
  expect(place('bb', second)).toMatchObject({ status: 0, stdout: 'stays index.php\n' });
  expect(readFileSync(`${link}/index.php`, 'utf8')).toBe('secret');
});
