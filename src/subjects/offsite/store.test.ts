/** The arbiter's program, with stand-ins for restic and rclone: what it lets a node delete, and what it does after a power cut. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';

const idOf = (text: string): string => createHash('sha256').update(text).digest('hex');

const makeStore = () => {
  const root = mkdtempSync(path.join(tmpdir(), 'relais-store-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const home = path.join(root, 'var/lib/relais-store/clusters/shop');
  const write = (file: string, text: string, ageS = 0): string => {
    const whole = path.resolve(home, file);
    mkdirSync(path.dirname(whole), { recursive: true });
    writeFileSync(whole, text, { mode: 0o755 });
    // Whole hours, so that the test is the same at any minute.
    const at = ageS < 3600 ? Date.now() / 1000 - ageS : Math.floor(Date.now() / 3_600_000) * 3600 - ageS;
    utimesSync(whole, at, at);
    return whole;
  };
  for (const name of ['rclone', 'sync']) write(`${root}/bin/${name}`, '#!/bin/sh\n');
  write(
    `${root}/bin/restic`,
    `#!/bin/sh\nshift 4\ncase $1 in snapshots) cat ${root}/listed;; forget) echo "$@" >>${root}/done;; esac\n`,
  );
  const ask = (command: string, input = '', spare = '0') =>
    spawnSync('perl', [path.join(import.meta.dirname, 'store.pl'), 'shop', '14'], {
      ...{ input, encoding: 'utf8' },
      env: {
        PATH: `${root}/bin:${process.env.PATH}`,
        RELAIS_ROOT: root,
        RELAIS_SPARE: spare,
        SSH_ORIGINAL_COMMAND: command,
      },
    });
  return { root, write, ask };
};

it('forgets only what is too old or replaced within its hour, whatever a node asks for', () => {
  const { root, write, ask } = makeStore();
  const day = 86_400;
  const snapshots = Object.entries({
    old: [15 * day, 'kind=files'],
    'old base': [15 * day, 'kind=base'],
    base: [day + 30, 'kind=base'],
    'other part of it': [day + 20, 'kind=base'],
    replaced: [day + 15, 'kind=files'],
    'last of its hour': [day + 10, 'kind=files'],
    young: [20, 'kind=files'],
    younger: [10, 'kind=files'],
  } as const);
  for (const [name, [ageS]] of snapshots) write(`all/snapshots/${idOf(name)}`, name, ageS);
  write(`${root}/listed`, JSON.stringify(snapshots.map(([name, [, tag]]) => ({ id: idOf(name), tags: [tag] }))));
  const wished = [...snapshots.map(([name]) => idOf(name)), '--keep-last=0', 'latest'];
  expect(ask('forget all', ['password', ...wished].join('\n')).status).toBe(0);
  expect(readFileSync(`${root}/done`, 'utf8')).toBe(`forget ${['old', 'old base', 'replaced'].map(idOf).join(' ')}\n`);
});

it('sets aside what a power cut has damaged, and the lists and snapshots from then on', () => {
  const { write, ask } = makeStore();
  const file = (folder: string, text: string, ageS: number, content = text) =>
    write(`log/${folder}/${idOf(text)}`, content, ageS);
  write('sessions/log.1.1', '', 100);
  const staying = [file('index', 'a', 200), file('snapshots', 'b', 60), file('data/00', 'c', 30)];
  const going = [file('data/00', 'd', 50, ''), file('index', 'e', 40), file('snapshots', 'f', 30)];
  expect(ask('read log').status).toBe(0);
  expect([...staying, ...going].filter((each) => existsSync(each))).toEqual(staying);
});

it('keeps what was sent in order after a node died with half a file, also through a power cut', () => {
  const { write, ask } = makeStore();
  const file = (folder: string, text: string, ageS: number, content = text) =>
    write(`all/${folder}/${idOf(text)}`, content, ageS);
  expect(ask('add all').status).toBe(0);
  write('sessions/all.1.1', '', 300);
  const staying = [file('index', 'a', 200), file('snapshots', 'b', 200)];
  const going = [file('data/00', 'c', 290, ''), file('index', 'd', -1), file('snapshots', 'e', -1)];
  expect(ask('read all').status).toBe(0);
  expect([...staying, ...going].filter((each) => existsSync(each))).toEqual(staying);
});

it('removes the lock of a clean-up that a power cut has ended, and no lock while nothing was cut off', () => {
  const { root, write, ask } = makeStore();
  write(`${root}/listed`, '[]');
  const lock = write(`all/locks/${idOf('lock')}`, 'lock', 50);
  expect(ask('forget all', 'password\n').status).toBe(0);
  expect(ask('read all').status).toBe(0);
  expect(existsSync(lock)).toBe(true);
  write('sessions/all.1.1', '', 100);
  expect(ask('read all').status).toBe(0);
  expect(existsSync(lock)).toBe(false);
});

it.each([
  ['an empty repository', [], false],
  ['one with backups', ['snapshots'], true],
])('sets aside the key of %s whose config a power cut has emptied, unless it is needed', (_, folders, stays) => {
  const { write, ask } = makeStore();
  write('sessions/all.1.1', '', 100);
  const files = [write('all/config', '', 50), write(`all/keys/${idOf('key')}`, 'key', 50)];
  for (const folder of folders) write(`all/${folder}/${idOf('old')}`, 'old', 500);
  expect(ask('read all').status).toBe(0);
  expect(files.map((each) => existsSync(each))).toEqual([stays, stays]);
});

it('can be read when it is full, and refuses other commands and folders', () => {
  const { ask } = makeStore();
  expect(ask('add all', '', '1e18').stderr).toContain('The store is full');
  expect(ask('read all', '', '1e18').status).toBe(0);
  for (const command of ['', 'sh', 'add ../blog/all', 'read all --append-only=false'])
    expect(ask(command).stderr).toContain('Usage');
});
