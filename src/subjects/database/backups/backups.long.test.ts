/** The program on the nodes, with a database that is only pretended, a disk of any size, and a clock that is wrong. */
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeEach, expect, it } from 'vitest';
import type { BackupsState } from './backups-fact.ts';

const root = mkdtempSync(path.join(tmpdir(), 'relais-backups-program-'));
afterAll(() => rmSync(root, { recursive: true }));
const at = (...names: readonly string[]): string => path.join(root, ...names);
const folder = at('backups');
const dayS = 86_400;

const write = (name: string, text: string): void => {
  writeFileSync(at(name), text);
  chmodSync(at(name), 0o755);
};

/** Its clock is `$AHEAD` seconds ahead of this machine's. */
const program = `import os, subprocess, time, types
from relais.system import paths
clock, time.time = time.time, lambda: clock() + int(os.environ["AHEAD"])
paths.PROGRAMS, paths.BACKUP_FAILURE = "${root}", "${at('failure')}"
from relais.nightly import settings
settings.SETTINGS, settings.TIMER_STAMP = "${at('settings')}", "${at('stamp')}"
os.statvfs = lambda _: types.SimpleNamespace(f_frsize=1, f_bavail=int(subprocess.check_output("${at('free')}")))
from relais.nightly.verbs import main
main()`;

beforeEach(() => {
  rmSync(root, { recursive: true });
  mkdirSync(folder, { recursive: true });
  write('settings', JSON.stringify({ engine: 'mariadb', keep: 3, at: '04:30', folder, isSingle: false }));
  write('database', `#!/bin/sh\necho '{"state":"ready","serving":false}'\n`);
  write('free', `#!/bin/sh\necho $(($(cat ${at('size')}) - $(du -sb ${folder} | cut -f 1)))\n`);
  write('due', `#!/bin/sh\necho "$1 $2 $3" >>${at('noted')}\n`);
  write('size', '900000000000');
  // Answers as the server does to the few statements of the program; a copy has 1 MB.
  write(
    'backup-database',
    `#!/usr/bin/perl
my ($what, $text) = @ARGV;
if ($what eq 'size') { print "1000000\\n" }
elsif ($what eq 'copy' && -e '${at('interrupts')}') { kill 'TERM', getppid; sleep 600 }
elsif ($what eq 'copy') { exit 1 if -e '${at('broken')}'; open my $out, '>', "$text/data.xb.zst"; print {$out} 'x' x 1e6 }
elsif ($text =~ /information_schema/) { print "1\\n" }
elsif ($text =~ /^UPDATE .*SET node = '([^']+)', seen_at = (\\d+)/) { print "$1\\t$2\\n" }
elsif ($text =~ /^SELECT node/) { print $ENV{TURN} || "\\t\\t0\\t0", "\\n" }
`,
  );
});

const run = (command: 'now' | 'nightly' | 'state' | `passed ${string}`, { aheadS = 0, turn = '' } = {}) => {
  const { status, stdout, stderr } = spawnSync('python3', ['-Bc', program, ...command.split(' ')], {
    encoding: 'utf8',
    env: { ...process.env, AHEAD: `${aheadS}`, TURN: turn },
  });
  return { status, stdout, stderr };
};
const state = (): BackupsState => JSON.parse(run('state').stdout) as BackupsState;
const names = (): readonly string[] => readdirSync(folder).filter((name) => /^\d/.test(name));

const noted = (): readonly string[] => readFileSync(at('noted'), 'utf8').trim().split('\n');

/** @returns its name */
const backUpOf = (daysAgo: number): string => {
  const atS = Math.round(Date.now() / 1000 - daysAgo * dayS);
  const name = new Date(atS * 1000).toISOString().slice(0, 16).replace('T', '-').replace(':', '');
  mkdirSync(path.join(folder, name));
  writeFileSync(path.join(folder, name, 'data.xb.zst'), 'x'.repeat(1e6));
  writeFileSync(
    path.join(folder, name, 'about.json'),
    JSON.stringify({ engine: 'mariadb', name, at: atS, bytes: 1e6, dataBytes: 1e6 }),
  );
  return name;
};

it('keeps the newest backups when the clock is a year ahead, and makes new ones afterwards', () => {
  const earlier = [5, 4, 3, 2, 1].map(backUpOf);
  expect(run('nightly', { aheadS: 365 * dayS }).status).toBe(0);
  expect(names()).toEqual(expect.arrayContaining(earlier.slice(-2)));
  const [strange] = names().filter((name) => !earlier.includes(name));
  expect(run('nightly')).toMatchObject({ status: 0, stdout: expect.stringContaining('"name"') });
  const { backups } = state();
  expect(backups.find(({ name }) => name === strange)?.isInFuture).toBe(true);
  expect(backups[0]).toMatchObject({ isGood: true, isInFuture: false });
  expect(Date.now() / 1000 - (backups[0]?.at ?? 0)).toBeLessThan(600);
});

it('makes one a night, and deletes those that are older than the days that it keeps', () => {
  for (const days of [9, 8, 2.9, 2, 1]) backUpOf(days);
  expect(run('nightly').stdout).toContain('"name"');
  expect(run('nightly').stdout).toBe('');
  expect(names().length).toBe(4);
});

it('keeps two backups from before the new versions of each stack, and those before failed ones', () => {
  const [first, nightly, failed, ofWiki, ...ofShop] = [2, 1, 0.9, 0.8, 0.7, 0.6, 0.5, 0.4].map(backUpOf);
  run(`passed ${ofWiki} wiki`);
  for (const name of [first, ...ofShop]) expect(run(`passed ${name} shop`)).toMatchObject({ status: 0, stderr: '' });
  expect(names()).toEqual([first, nightly, failed, ofWiki, ...ofShop.slice(-2)]);
  expect(state().backups.every(({ isGood }) => isGood)).toBe(true);
});

it('deletes these before a nightly one where there is no room, and names them', () => {
  const [nightly, ofShop] = [2.5, 2, 1].map(backUpOf);
  run(`passed ${ofShop} shop`);
  write('size', `${2 ** 30 + 3.9e6}`);
  expect(JSON.parse(run('now').stdout).deleted).toEqual([ofShop]);
  expect(names()).toContain(nightly);
});

it('repeats a killed backup at once on its own node, and within a minute on another one', () => {
  const turnOf = (node: string, ageS: number) => ({ turn: `${node}\t\t${Math.round(Date.now() / 1000) - ageS}\t0` });
  expect(run('now', turnOf('another', 0))).toMatchObject({ status: 1, stderr: 'another is making a backup.\n' });
  expect(run('now', turnOf('another', 60)).status).toBe(0);
  expect(run('now', turnOf(hostname(), 0)).status).toBe(0);
});

it('lets the timer count a night as missed until its backup is made', () => {
  write('stamp', '');
  const lastNight = new Date();
  if (lastNight.setHours(4, 30, 0, 0) > Date.now()) lastNight.setDate(lastNight.getDate() - 1);
  write('broken', '');
  expect(run('nightly').status).toBe(1);
  expect(statSync(at('stamp')).mtimeMs).toBeLessThan(lastNight.getTime());
  rmSync(at('broken'));
  expect(run('nightly').status).toBe(0);
  expect(statSync(at('stamp')).mtimeMs).toBeGreaterThanOrEqual(lastNight.getTime());
});

it('deletes the oldest where there is no room, and never the last good one', () => {
  const [oldest, middle, newest] = [3, 2, 1].map(backUpOf);
  const beside = 2 ** 30;
  write('size', `${beside + 3.9e6}`);
  expect(state().hasRoom).toBe(false);
  expect(run('now')).toMatchObject({ status: 0, stderr: expect.stringContaining(`${oldest} is deleted`) });
  expect(names()).toEqual(expect.arrayContaining([middle, newest]));
  expect(names().length).toBe(3);
  // No deletion would make enough room: all stay.
  write('size', `${beside + 1e6}`);
  expect(run('now')).toMatchObject({ status: 1, stderr: expect.stringContaining('a backup needs') });
  expect(names().length).toBe(3);
  expect(state().failure?.why).toContain('a backup needs');
});

it('notes a failure also where the folder of the backups is gone, and forgets it after a good one', () => {
  write('broken', '');
  rmSync(folder, { recursive: true });
  writeFileSync(folder, 'not a folder');
  expect(run('now').status).toBe(1);
  expect(run('now').status).toBe(1);
  expect(state().failure?.why).toBeTruthy();
  // One message for both, within a minute.
  expect(noted()).toEqual(['relais-backup.timer 1 The backup of the database']);
  rmSync(folder);
  rmSync(at('broken'));
  expect(run('now').status).toBe(0);
  expect(state().failure).toBeNull();
  expect(existsSync(at('failure'))).toBe(false);
  expect(noted()[1]).toMatch(/^relais-backup.timer 97\d{3} /);
});

it('deletes nothing that others keep in its folder, however old it is and however full the disk', () => {
  const files = ['2020-11-30-shop.sql.gz', '2020-10-01-before-migration/dump.sql', '2020-09-01-0430/dump.sql'];
  const longAgo = new Date('2020-12-01');
  for (const file of files.map((each) => path.join(folder, each))) {
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, 'x'.repeat(1e5));
    for (const each of [file, path.dirname(file)]) utimesSync(each, longAgo, longAgo);
  }
  const [oldest] = [9, 3, 2, 1].map(backUpOf);
  write('size', `${2 ** 30 + 3.9e6}`);
  expect(run('now')).toMatchObject({ status: 0, stderr: expect.stringContaining('is deleted') });
  expect(names()).not.toContain(oldest);
  expect(files.filter((file) => !existsSync(path.join(folder, file)))).toEqual([]);
  // With such a name, it may be a backup that has lost its about.json.
  expect(state().backups.flatMap(({ name, isGood }) => (isGood ? [] : [name]))).toEqual(['2020-09-01-0430']);
});

it('closes a folder that is its own, and shuts nobody out of one that it shares', () => {
  const modeOf = (name: string): number => statSync(path.join(folder, name)).mode & 0o777;
  chmodSync(folder, 0o755);
  expect([run('now').status, modeOf('.')]).toEqual([0, 0o700]);
  writeFileSync(path.join(folder, 'shop.sql'), '');
  chmodSync(folder, 0o755);
  expect([run('now', { aheadS: 60 }).status, modeOf('.'), ...names().map(modeOf)]).toEqual([0, 0o755, 0o700, 0o700]);
  chmodSync(folder, 0o775);
  expect(run('now')).toMatchObject({ status: 1, stderr: expect.stringContaining(`folder: ${folder}/relais`) });
  expect(modeOf('.')).toBe(0o775);
});

it('writes about.json as one line with sorted keys', () => {
  const { name, at: atS, seconds } = JSON.parse(run('now').stdout);
  expect(readdirSync(path.join(folder, name))).toEqual(['about.json', 'data.xb.zst']);
  expect(readFileSync(path.join(folder, name, 'about.json'), 'utf8')).toBe(
    `{"at":${atS},"bytes":1000000,"dataBytes":1000000,"engine":"mariadb","name":"${name}","seconds":${seconds},"version":""}\n`,
  );
});

it('ends the copy when it is interrupted, and leaves nothing of it', () => {
  write('interrupts', '');
  expect(run('now')).toMatchObject({ status: 1, stderr: 'The backup was interrupted.\n' });
  expect(readdirSync(folder)).toEqual(['.failure', '.lock']);
});

it('deletes nothing without its settings, which say how long backups stay', () => {
  const all = [40, 30, 20].map(backUpOf);
  rmSync(at('settings'));
  expect(run('nightly')).toMatchObject({ status: 1, stderr: expect.stringContaining('relais apply') });
  expect(names()).toEqual(all);
});
