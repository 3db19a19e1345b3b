/** What is set aside is never lost: it gets a name of its own, and `relais status` names it. */
import { execFile, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { askHere } from '../../../test/ask-here.ts';
import { codes, recordingOf, statusOf } from '../../../test/status-of-recording.ts';
import { judgeKept } from '../../work/status/findings/kept.ts';
import { keptPlaces, keptThings } from '../../work/status/queries/kept.ts';

const program = path.join(import.meta.dirname, 'set-aside.pl');
let folder: string;
const at = (name: string): string => path.join(folder, name);
const env = () => ({ ...process.env, RELAIS_SET_ASIDE: at('list') });

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'relais-set-aside-'));
  const made = folder;
  onTestFinished(() => rmSync(made, { recursive: true }));
});

/** @returns the new path, or the reason */
const setAside = (...words: readonly string[]): string => {
  const { status, stdout, stderr } = spawnSync('perl', [program, ...words], { encoding: 'utf8', env: env() });
  expect(status === 0).toBe(stderr === '');
  return stdout.trim() || stderr.trim();
};

it('gives data a free name, and never that of others, though many ask at once', async () => {
  mkdirSync(at('kept'));
  const names = Array.from({ length: 12 }, (_, index) => `${index}`);
  for (const name of names) {
    mkdirSync(at(name));
    writeFileSync(at(`${name}/orders.db`), name);
  }
  const run = promisify(execFile);
  const moved = await Promise.all(
    names.map((name) => run('perl', [program, at(`${name}/orders.db`), at('kept')], { env: env() })),
  );
  const paths = moved.map(({ stdout }) => stdout.trim());
  expect(paths.map((each) => readFileSync(each, 'utf8'))).toEqual(names);
  expect(readdirSync(at('kept'))).toHaveLength(names.length);
  expect(paths[0]).toMatch(/\/kept\/orders\.db\.kept-\d{4}-\d\d-\d\d-\d{6}(-\d+)?$/);
});

it('moves a folder with all that is in it, and a link without what it leads to', () => {
  mkdirSync(at('data/deep'), { recursive: true });
  writeFileSync(at('data/deep/file'), 'entries');
  symlinkSync(at('data'), at('link'));
  const link = setAside(at('link'));
  expect(readFileSync(`${link}/deep/file`, 'utf8')).toBe('entries');
  expect(readFileSync(`${setAside(`${at('data')}/`)}/deep/file`, 'utf8')).toBe('entries');
  expect(readdirSync(folder).filter((name) => !/\.kept-|^list$/.test(name))).toEqual([]);
});

it.each([
  [['@/missing'], /No such file or directory\. Nothing was changed\.$/],
  [['@/data', '@/missing'], /missing is not a folder/],
  [['@/data', '/dev/shm'], /on different file systems\. Name a folder on that of/],
  [['@/data', '@/data'], /can't become/],
  [['@/data/..'], /can't be set aside/],
])('refuses %j, and leaves all as it was', (words, reason) => {
  mkdirSync(at('data'));
  writeFileSync(at('data/file'), 'entries');
  const seen = readdirSync('/dev/shm');
  expect(setAside(...words.map((word) => word.replace('@', folder)))).toMatch(reason);
  expect(readdirSync(folder).filter((name) => name !== 'list')).toEqual(['data']);
  expect([readdirSync(at('data')), readdirSync('/dev/shm')]).toEqual([['file'], seen]);
});

it('is found on a node: at the places of subjects, and wherever root has set something aside', () => {
  mkdirSync(at('my sql'));
  writeFileSync(at('my sql/a'), 'a'.repeat(300_000));
  const own = setAside(at('my sql'));
  writeFileSync(at('other'), '');
  const other = setAside(at('other'));
  const { ask, read } = keptThings;
  const words = [at('list'), '/nowhere/*', at('my sql.kept-*')];
  const seen = read(askHere({ ...ask, argv: [...ask.argv.slice(0, 4), ...words] }));
  // Only root keeps the list.
  const listed = process.getuid?.() === 0 ? [{ path: other, at: expect.any(Number), sizeKb: 0 }] : [];
  expect(seen).toEqual([{ path: own, place: 1, at: expect.any(Number), sizeKb: expect.any(Number) }, ...listed]);
  expect(seen?.[0]?.sizeKb).toBeGreaterThan(290);
  rmSync(own, { recursive: true });
  rmSync(other);
  expect(read(askHere({ ...ask, argv: [...ask.argv.slice(0, 4), ...words] }))).toEqual([]);
});

const place = { file: 'relais.yaml', line: 1, column: 1 };
const placeOf = (pattern: string): number => keptPlaces.findIndex((each) => each.pattern === pattern);

it.each([
  ['/var/lib/mysql.kept-*', '/var/lib/mysql.kept-2026-12-22-1430', 'status/database-kept', /database kept \//],
  [
    '/var/lib/postgresql/*/*.kept-*',
    '/var/lib/postgresql/17/main.kept-2026-12-22-143000-2',
    'status/database-kept',
    /database kept \/var\/lib\/postgresql\/17\/main\.kept-2026-12-22-143000-2/,
  ],
])('names what is at %s with date, size and the way to look into it', (pattern, kept, code, remedy) => {
  const found = judgeKept({ path: kept, place: placeOf(pattern), at: 0, sizeKb: 12_400 }, 'two', place);
  expect([found.severity, found.code]).toEqual(['warning', code]);
  expect(found.message).toBe(
    `${kept} on two has entries of its database that no other node has (12 MB, since 2026-12-22 14:30).`,
  );
  expect(found.remedy).toMatch(remedy);
  expect(found.remedy).toContain(`rm -r ${kept}`);
});

it('makes a healthy cluster yellow, whatever the file still has', async () => {
  const stdout = `- 1766400000 4 /srv/mysql.kept-2026-12-22-143000\n${placeOf('/var/lib/relais-files/*/kept/replaced.*')} 1766400000 8 /var/lib/relais-files/www-data/kept/replaced.%2Fsrv%2Fa.db\n`;
  const recordings = recordingOf('healthy');
  const answer = { asked: 'kept', exitCode: 0, stdout, stderr: '' };
  const status = await statusOf({ ...recordings, 'lan-slave': [...(recordings['lan-slave'] ?? []), answer] });
  expect([status.verdict, codes(status)]).toEqual(['yellow', ['status/set-aside', 'status/entries-kept']]);
  expect(status.findings[1]?.message).toMatch(/\(8 KB, since 2025-12-22 10:40\)/);
});
