/** Runs the programs that set up the copies on a node, beside commands that stand for systemd and Syncthing. */
import { execFileSync, spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir, userInfo } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { putProgram } from '../../../test/support/put-program.ts';
import { programText } from '../../command/program-text.ts';

const user = userInfo().username;

let folder = '';
const at = (name: string): string => path.join(folder, name);
const put = (name: string, text = ''): void => {
  mkdirSync(path.dirname(at(name)), { recursive: true });
  writeFileSync(at(name), text);
};

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'relais-copy-'));
  mkdirSync(at('bin'));
  const tools = {
    systemctl: `echo "$*" >>${at('called')}`,
    runuser: 'shift 3; exec "$@"',
    syncthing: `for word; do case $word in --home=*) echo made >>"\${word#*=}/cert.pem" ;; esac; done`,
    sleep: ':',
  };
  for (const [name, text] of Object.entries(tools)) putProgram(at(`bin/${name}`), `#!/bin/sh\n${text}\n`);
  putProgram(at('files'), `#!/bin/sh\necho "files $*" >>${at('called')}\n`);
});
afterEach(() => rmSync(folder, { recursive: true }));

const run = (program: string, ...words: readonly string[]) => {
  const text = programText(import.meta.url, `./${program}`)
    .replaceAll('/usr/local/lib/relais/files', at('files'))
    .replaceAll('/var/lib/relais-files', at('state'))
    .replaceAll('/run/relais-files', at('run'));
  const env = { PATH: `${at('bin')}:${process.env.PATH}` };
  const { status, stderr } = spawnSync('sh', ['-c', text, 'relais', ...words], { env, encoding: 'utf8' });
  return { status, stderr };
};
const called = (): readonly string[] =>
  existsSync(at('called')) ? readFileSync(at('called'), 'utf8').trimEnd().split('\n') : [];
const unit = `relais-files@${user}.service`;

describe('before Syncthing starts', () => {
  it('there are a folder and a key, and a second apply makes no other key', () => {
    expect(run('prepare-copy.sh', user, 'make', at('srv/uploads'))).toEqual({ status: 0, stderr: '' });
    expect(readdirSync(at('srv/uploads'))).toEqual([]);
    expect(run('prepare-copy.sh', user).status).toBe(0);
    expect(readFileSync(at(`state/${user}/cert.pem`), 'utf8')).toBe('made\n');
  });

  it('what a node has of its own is moved aside each time, and never lost', () => {
    for (const text of ['first', 'second']) {
      put('srv/uploads/a', text);
      expect(run('prepare-copy.sh', user, 'aside', at('srv/uploads')).status).toBe(0);
      expect(readdirSync(at('srv/uploads'))).toEqual([]);
    }
    const kept = readdirSync(at('srv')).filter((name) => name.startsWith('uploads.before-relais'));
    expect(kept.map((name) => readFileSync(at(`srv/${name}/a`), 'utf8')).toSorted()).toEqual(['first', 'second']);
  });

  it.each(['index', 'refill'])(
    'it forgets what a lost disk had, while it does not run, but not its key: %s',
    (task) => {
      for (const name of ['cert.pem', 'index-v2/a', 'markers.json', 'versions/a']) put(`state/${user}/${name}`, 'x');
      expect(run('prepare-copy.sh', user, task, at('srv/uploads')).status).toBe(0);
      expect(called()).toEqual([`stop ${unit}`]);
      expect(readdirSync(at(`state/${user}`)).toSorted()).toEqual(['cert.pem', 'restored-folders', 'versions']);
      expect(readFileSync(at(`state/${user}/restored-folders`), 'utf8')).toBe(`${at('srv/uploads')}\n`);
      expect(existsSync(at('srv/uploads'))).toBe(task === 'refill');
    },
  );

  it.skipIf(process.getuid?.() !== 0)('each folder belongs to its user, and their key to nobody else', () => {
    expect(run('prepare-copy.sh', 'nobody', 'make', at('srv/uploads')).status).toBe(0);
    const [uploads, keys] = [at('srv/uploads'), at('state/nobody')].map((name) => statSync(name));
    expect([uploads?.uid, keys?.uid]).toEqual(Array(2).fill(Number(execFileSync('id', ['-u', 'nobody']))));
    expect((keys?.mode ?? 0) & 0o777).toBe(0o700);
  });

  it('a user who is not there is named, with the command that makes one', () => {
    const { status, stderr } = run('prepare-copy.sh', 'nobody-of-this-name');
    expect([status, stderr]).toEqual([1, expect.stringMatching(/adduser --system --group nobody-of-this-name\n$/)]);
  });
});

it.each([
  ['answers', (socket: string, _marker: string) => `mv ${at('early.sock')} ${socket}`],
  ['has marked each folder', (_socket: string, marker: string) => `mkdir ${marker}`],
])('Syncthing starts with each boot, and is up once it %s', async (_, inPause) => {
  const [socket, marker] = [at(`run/${user}/api.sock`), at('two/.stfolder')];
  for (const name of [`run/${user}`, 'one/.stfolder', 'two']) mkdirSync(at(name), { recursive: true });
  const server = createServer();
  onTestFinished(() => void server.close());
  await new Promise<void>((resolve) => server.listen(at('early.sock'), resolve));
  const late = inPause(socket, marker);
  if (late.startsWith('mv')) mkdirSync(marker);
  else renameSync(at('early.sock'), socket);
  putProgram(at('bin/sleep'), `#!/bin/sh\necho pause >>${at('called')}\n${late}\n`);
  expect(run('start-copy.sh', user, at('one'), at('two'))).toEqual({ status: 0, stderr: '' });
  expect(called()).toEqual([`--quiet enable ${unit}`, `restart ${unit}`, 'pause', 'files guard']);
});
