import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { shellLine } from '../../command/quote.ts';
import { answerIn } from '../../facts/answer.ts';
import { treeKind } from '../../plan/elements/tree.ts';
import { comparisonProgram, readComparison } from './compare-with-backup.ts';
import { entryLines, type KeptEntry } from './kept-entry.ts';
import { restoreProgram } from './restore-program.ts';

const origin = { file: 'relais.yaml', line: 1, column: 1 };
const id = '20261122-000000-0000';
let folder: string;
let key: string;

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'relais-put-back-'));
  key = path.join(folder, 'authkey');
  writeFileSync(key, 'the key of now');
});
afterEach(() => rmSync(folder, { recursive: true }));

const restoreFilesOf = (...entries: readonly KeptEntry[]) => {
  const { status, stderr } = spawnSync('sh', ['-c', restoreProgram, 'relais', 'files'], {
    cwd: folder,
    input: entryLines(entries),
    encoding: 'utf8',
  });
  return { status, stderr };
};
const kept = (name: string): KeptEntry => ({ id, kind: 'path', wave: 'key', state: 'kept', name });

it('leaves the key that is there where a former one is kept no longer', () => {
  expect(restoreFilesOf(kept(key))).toEqual({ status: 0, stderr: '' });
  expect(readFileSync(key, 'utf8')).toBe('the key of now');
});

it('puts a former key back as long as it is kept: an apply was not confirmed', () => {
  const snapshot = path.join(folder, id, 'snapshot/root', key);
  mkdirSync(path.dirname(snapshot), { recursive: true });
  writeFileSync(snapshot, 'the key of before');
  expect(restoreFilesOf(kept(key)).status).toBe(0);
  expect(readFileSync(key, 'utf8')).toBe('the key of before');
});

it.each([
  ['is the version that it was', 'old', 'ab'],
  ['is still changed by hand where it was', 'new', ''],
] as const)('puts back the content of a site so that it %s', (_, age, digest) => {
  const site = path.join(folder, 'site');
  const version = path.join(folder, id, 'snapshot/root', site, 'versions/ab');
  mkdirSync(version, { recursive: true });
  const page = path.join(version, 'index.html');
  writeFileSync(page, 'hello');
  writeFileSync(`${version}.complete`, '');
  symlinkSync('versions/ab', path.join(folder, id, 'snapshot/root', site, 'current'));
  for (const file of [page, version]) utimesSync(file, 1, 1);
  utimesSync(`${version}.complete`, 2, 2);
  if (age === 'new') utimesSync(page, 3, 3);
  expect(restoreFilesOf({ id, kind: 'folder', wave: 'clean-up', state: 'kept', name: site })).toEqual({
    status: 0,
    stderr: '',
  });
  const link = path.join(site, 'current');
  const element = { kind: 'tree', link, digest: 'ab', root: '', service: 'web', node: 'one', origin } as const;
  const { status, stdout } = spawnSync('sh', ['-c', shellLine(treeKind.query(element))], { encoding: 'utf8' });
  const answer = { exitCode: status ?? 255, stdout, stderr: '', elapsedMs: 0 };
  expect(treeKind.read(answerIn(answer), element)).toMatchObject({ digest });
});

it('says of any other file that what was kept of it is gone', () => {
  expect(restoreFilesOf(kept(path.join(folder, 'hosts')))).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("can't be put back"),
  });
});

it('deletes no folder that relais does not make, whatever the record says was not there', () => {
  const gone = (kind: 'folder' | 'new-folder', name: string) =>
    restoreFilesOf({ id, kind, wave: 'clean-up', state: 'absent', name }).status;
  expect(gone('folder', folder)).toBe(1);
  expect(gone('folder', `/srv/relais/../..${folder}`)).toBe(1);
  expect(gone('new-folder', `/srv/relais/../..${folder}`)).toBe(0);
  expect(readFileSync(key, 'utf8')).toBe('the key of now');
});

it.each([
  { before: 'activating', now: 'inactive' },
  { before: 'inactive', now: 'activating' },
])('takes no run of a timer for a difference, and does not repeat it: $before, now $now', (active) => {
  const systemctl = `#!/bin/sh
case "$*" in
  is-enabled*timed.timer) ;;
  is-active*--quiet* | is-enabled*) exit 1 ;;
  is-active*) echo ${active.now} ;;
  *start*) echo "$*" >>asked ;;
esac`;
  writeFileSync(path.join(folder, 'systemctl'), systemctl, { mode: 0o755 });
  writeFileSync(path.join(folder, 'asked'), '');
  const entries = ['timed.service', 'other.service'].map(
    (name): KeptEntry => ({ id, kind: 'unit', wave: 'stop', state: `static,${active.before}`, name }),
  );
  const env = { PATH: `${folder}:${process.env.PATH}` };
  const run = (...words: readonly string[]): string =>
    spawnSync('sh', ['-c', ...words], { cwd: folder, env, input: entryLines(entries), encoding: 'utf8' }).stdout;
  expect(readComparison(run(comparisonProgram), entries).map(({ entry }) => entry.name)).toEqual(['other.service']);
  run(restoreProgram, 'relais', 'start');
  const started = new Set(readFileSync(path.join(folder, 'asked'), 'utf8').match(/\w+\.service/g));
  expect([...started]).toEqual(active.before === 'activating' ? ['other.service'] : []);
});

it('needs no Python for a site that a first apply did not bring any more', () => {
  writeFileSync(path.join(folder, 'python3'), '#!/bin/sh\nexit 127\n', { mode: 0o755 });
  const site: KeptEntry = {
    id,
    kind: 'folder',
    wave: 'files',
    state: 'absent',
    name: '/srv/relais/never-brought.test',
  };
  const { status, stderr } = spawnSync('sh', ['-c', restoreProgram, 'relais', 'files'], {
    ...{ cwd: folder, input: entryLines([site]), encoding: 'utf8' },
    env: { PATH: `${folder}:${process.env.PATH}` },
  });
  expect([status, stderr]).toEqual([0, '']);
});

it('gives former programs their settings first, and takes those of new programs away last', () => {
  const [etc, lib] = ['/etc/relais', '/usr/local/lib/relais'];
  for (const each of [`${etc}/old`, `${lib}/jobs`]) {
    const snapshot = path.join(folder, id, 'snapshot/root', folder, each);
    mkdirSync(path.dirname(snapshot), { recursive: true });
    writeFileSync(snapshot, 'of before');
  }
  mkdirSync(`${folder}${lib}/python/current/programs`, { recursive: true });
  writeFileSync(`${folder}${lib}/python/current/programs/jobs`, 'of now');
  symlinkSync('python/current/programs/jobs', `${folder}${lib}/jobs`);
  const added: KeptEntry = { ...kept(`${folder}${etc}/new.json`), state: 'absent' };
  mkdirSync(`${folder}${etc}`, { recursive: true });
  writeFileSync(added.name, '{}');
  const telling = 'mv() { basename "$4"; command mv "$@"; }; rm() { echo "no $(basename "$3")"; }';
  const program = restoreProgram.replaceAll(new RegExp(`${etc}|${lib}`, 'g'), `${folder}$&`);
  const { stdout } = spawnSync('sh', ['-c', `${telling}\n${program}`, 'relais', 'files'], {
    ...{ cwd: folder, encoding: 'utf8' },
    input: entryLines([added, kept(`${folder}${lib}/jobs`), kept(`${folder}${etc}/old`)]),
  });
  expect(stdout).toBe('old\njobs\nno new.json\n');
  expect(readFileSync(`${folder}${lib}/python/current/programs/jobs`, 'utf8')).toBe('of now');
});
