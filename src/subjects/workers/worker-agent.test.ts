/** The agent itself, with a systemd and a cluster that are files of the test. */
import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { workerAgent, workersFolder } from './worker-agent.ts';

let folder: string;
const at = (name: string): string => path.join(folder, name);

const tools = {
  systemctl: `case $* in
  is-active*) cat state 2>/dev/null || echo inactive ;;
  list-jobs*) cat jobs 2>/dev/null ;;
  *' stop '*) [ -e deaf ] || rm state ;;
  kill*) rm state; echo kill >>done ;;
  --no-block*) echo active >state; echo "$2" >>done ;;
esac`,
  attrd_updater: `case $* in *--update*) echo "value=\\"$5\\"" >attribute ;; *) cat attribute 2>/dev/null ;; esac`,
  'systemd-run': 'echo "$7" >>notices',
  // The time in which an apply watches a new version.
  sleep: '[ "$1" != 5 ] || [ ! -e broken ] || SERVICE_RESULT=exit-code EXIT_STATUS=255 ./worker ended',
  ...{ crm_node: 'echo 0', crm_resource: '', journalctl: 'echo traceback', notify: '' },
};

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'relais-workers-'));
  const made = folder;
  onTestFinished(() => rmSync(made, { recursive: true }));
  const text = workerAgent
    .replace(workersFolder, at('run'))
    .replaceAll('/usr/local/lib/relais', folder)
    .replaceAll('/run/relais-work-', at('work-'))
    .replace('/run/relais-behind', at('behind'));
  writeFileSync(at('worker'), text, { mode: 0o755 });
  for (const [name, body] of Object.entries(tools)) writeFileSync(at(name), `#!/bin/sh\n${body}\n`, { mode: 0o755 });
  bring('1');
  call('start');
});

const variables = (): Readonly<Record<string, string>> => {
  const parameters = { unit: 'queue.service', title: 'queue of web', reads: at('current'), address: '192.0.2.9' };
  const env = Object.fromEntries(Object.entries(parameters).map(([name, value]) => [`OCF_RESKEY_${name}`, value]));
  return { PATH: `${folder}:${process.env.PATH}`, OCF_RESKEY_CRM_meta_interval: '10000', ...env };
};

const call = (action: string, more: Readonly<Record<string, string>> = {}): number | null =>
  spawnSync(at('worker'), [action], { cwd: folder, env: { ...variables(), ...more } }).status;

const bring = (version: string): void => {
  rmSync(at('current'), { force: true });
  symlinkSync(version, at('current'));
};

const fail = () => call('ended', { SERVICE_RESULT: 'exit-code', EXIT_STATUS: '255' });

const linesOf = (name: string): readonly string[] =>
  existsSync(at(name)) ? readFileSync(at(name), 'utf8').trim().split('\n') : [];

it('restarts the worker for a new version, and for nothing else', () => {
  call('monitor');
  bring('2');
  expect([call('monitor'), call('prove'), linesOf('done')]).toEqual([0, 0, ['start', 'restart']]);
});

it('does not start the worker on a node that may lack data', () => {
  call('stop');
  mkdirSync(at('behind'));
  writeFileSync(at('behind/files'), '');
  expect([call('start'), call('monitor'), linesOf('done')]).toEqual([0, 0, ['start']]);
  rmSync(at('behind/files'));
  call('monitor');
  expect(linesOf('done')).toEqual(['start', 'start']);
});

it('keeps failures from Pacemaker, and sends one notice when they begin and one when they are over', () => {
  for (const _ of [1, 2, 3]) fail();
  expect([call('monitor'), linesOf('run/queue.service.failed')]).toEqual([0, ['3 255']]);
  for (const name of ['failed', 'told']) utimesSync(at(`run/queue.service.${name}`), 0, 0);
  call('monitor');
  expect(linesOf('run/queue.service.failed')).toEqual([]);
  expect(linesOf('notices')).toEqual([
    expect.stringMatching(/failed on .* \(255\)/),
    expect.stringMatching(/works again/),
  ]);
});

it('takes no end for a failure that was asked for', () => {
  writeFileSync(at('jobs'), '7 queue.service restart running\n');
  fail();
  expect(linesOf('run/queue.service.failed')).toEqual([]);
});

it.each([
  [0, 1],
  [2, 0],
])('judges a broken version after %i failures of the one before: exit code %i', (failures, exitCode) => {
  for (let count = 0; count < failures; count++) fail();
  call('excuse');
  bring('2');
  writeFileSync(at('broken'), '');
  expect(call('prove')).toBe(exitCode);
});

it('kills a worker that does not end, when visitors wait for the address', () => {
  writeFileSync(at('deaf'), '');
  expect([call('stop'), linesOf('done')]).toEqual([0, ['start', 'kill']]);
  expect(call('monitor', { OCF_RESKEY_CRM_meta_interval: '0' })).toBe(7);
});

it('ends the worker before a database leaves its address, and starts it again if the address stays', () => {
  const whileLocked = (address: string): readonly string[] => {
    const script = `./worker rest ${address} && ./worker monitor`;
    const { status } = spawnSync('flock', [`work-rests-${address}`, '-c', script], { cwd: folder, env: variables() });
    expect(status).toBe(0);
    return linesOf('state');
  };
  expect([whileLocked('192.0.2.90'), linesOf('done')]).toEqual([['active'], ['start']]);
  expect(whileLocked('192.0.2.9')).toEqual([]);
  expect([call('monitor'), linesOf('state')]).toEqual([0, ['active']]);
});

it('kills no worker for a move that was interrupted', () => {
  writeFileSync(at('deaf'), '');
  const { status } = spawnSync(at('worker'), ['rest', '192.0.2.9'], { cwd: folder, env: variables() });
  expect([status, linesOf('done')]).toEqual([0, ['start']]);
});
