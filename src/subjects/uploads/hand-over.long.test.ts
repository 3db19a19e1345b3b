/** What programs write is on the other nodes before the address is: the program `hand-over`, beside a Syncthing and commands that only write down what is asked. */
import { spawn } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { tmpdir, userInfo } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { copyProgram } from '../../../test/support/copied-program.ts';
import { putProgram } from '../../../test/support/put-program.ts';

const user = userInfo().username;
const snapshots = `relais-files/${user}/databases/two`;
let folder = '';
const at = (name: string): string => path.join(folder, name);
let syncthing: Server;
/** How many files the other node lacks at each look, the last number from then on; undefined where it is not connected. */
let missing: number[] | undefined;
/** The errors of the folder, and those that it has after a scan of its subfolder `ü`. */
let errors: Record<'now' | 'afterScan', readonly { readonly path: string; readonly error: string }[]>;

const listAt = (address: string): void =>
  writeFileSync(at('list'), JSON.stringify([{ service: 'web', address, path: at('data') }]));

beforeEach(async () => {
  folder = mkdtempSync(path.join(tmpdir(), 'relais-hand-over-'));
  for (const name of ['bin', 'data', snapshots]) mkdirSync(at(name), { recursive: true });
  writeFileSync(at(`${snapshots}/list`), 'a database');
  writeFileSync(at('log'), '');
  // The address is this machine's.
  listAt('127.0.0.1');
  const tools = {
    databases: `echo "databases $1" >>${at('log')}`,
    setpriv: 'shift 6; exec "$@"',
    systemctl: `cat ${at('system')} 2>/dev/null`,
    crm_node: `cat ${at('members')} 2>/dev/null`,
  };
  for (const [name, text] of Object.entries(tools)) putProgram(at(`bin/${name}`), `#!/bin/sh\n${text}\n`);
  copyProgram(at('program'), 'uploads.hand_over.program', [
    ['/etc/relais/files/folders.json', at('list')],
    ['{paths.PROGRAMS}/databases', at('bin/databases')],
    ['/etc/relais/moves', folder],
    ['"/var/lib/', `"${folder}/`],
    ['"/run/', `"${folder}/`],
    ['CONNECT_S = 90', 'CONNECT_S = 3'],
  ]);
  missing = [0];
  errors = { now: [], afterScan: [] };
  syncthing = createServer(({ method, url = '' }, response) => {
    const asked = url.replace(/^\/rest\//, '').replace(/\?.*/, '');
    if (method === 'POST')
      appendFileSync(
        at('log'),
        `scan ${decodeURIComponent(/folder=([^&]*)/.exec(url)?.[1] ?? '').replace(folder, '')}\n`,
      );
    if (url.endsWith('&sub=%C3%BC')) errors.now = errors.afterScan;
    const own = url.includes('relais-databases') ? [] : errors.now;
    const lacks = asked !== 'db/completion' ? 0 : (((missing ?? []).length > 1 ? missing?.shift() : missing?.[0]) ?? 0);
    const answers: Readonly<Record<string, unknown>> = {
      'config/devices': [{ deviceID: 'B', name: 'two' }],
      'system/connections': { connections: { B: { connected: missing !== undefined } } },
      'db/completion': { needItems: lacks, needDeletes: 0, needBytes: lacks * 1000 },
      'db/status': { errors: own.length },
      'folder/errors': { errors: own },
    };
    response.end(JSON.stringify(answers[asked] ?? {}));
  });
  await new Promise<void>((resolve) => syncthing.listen(at(`relais-files/${user}/api.sock`), resolve));
});
afterEach(() => {
  syncthing.close();
  rmSync(folder, { recursive: true });
});

/** @returns what happened, in its order, and what it printed */
const handOver = async (...words: readonly string[]) => {
  writeFileSync(at('log'), '');
  const env = { PATH: `${at('bin')}:${process.env.PATH}`, OCF_RESKEY_ip: '127.0.0.1', RELAIS_MOVE_TO: 'two' };
  const child = spawn(at('program'), words, { env });
  let said = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text: Buffer) => (said += text));
  await new Promise((resolve) => child.on('close', resolve));
  return { done: readFileSync(at('log'), 'utf8').trimEnd().split('\n'), said };
};

const goesOver = ['scan relais-databases', 'scan /data'];

it('most goes over while visitors are served; then they wait for the rest, and late requests go over after them', async () => {
  missing = [500, 3, 0, 0, 2, 0, 1, 0];
  expect((await handOver('send')).done).toEqual(['databases take', ...goesOver]);
  writeFileSync(at('data/a.png'), '');
  expect((await handOver('leave')).done).toEqual(['databases last', ...goesOver]);
  expect(missing).toEqual([0]);
  expect((await handOver('left')).done).toEqual(['databases left', ...goesOver]);
  expect(existsSync(at('relais-left-127.0.0.1'))).toBe(true);
  // Pacemaker also stops what does not run.
  expect((await handOver('left')).done).toEqual(['']);
});

it('visitors do not wait for a second scan of a folder in which nothing was written', async () => {
  await handOver('send');
  expect((await handOver('leave')).done).toEqual(['databases last', 'scan relais-databases']);
});

it('an urgent move still looks for new databases, and sends the files once', async () => {
  missing = [500, 3, 0, 0, 7];
  expect((await handOver('leave')).done).toEqual(['databases take', 'databases last', ...goesOver]);
  expect(missing).toEqual([7]);
});

const nextIsBehind = { 'relais-current/state': '{"behind": ["two"]}' };

it.each<[string, Record<string, string>, boolean]>([
  ['this node has refused them', { 'relais-behind/files': 'outdated' }, false],
  ['the next node refuses them', nextIsBehind, false],
  ['a program would start on old files', { ...nextIsBehind, '127.0.0.1.json': '{"kind":"exclusive"}' }, true],
  ['this node shuts down', { ...nextIsBehind, system: 'stopping' }, true],
  ['both nodes are current', { 'relais-current/state': '{"behind": []}' }, true],
])('visitors wait for slow files only if that helps: %s', async (_, files, waits) => {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(at(name)), { recursive: true });
    writeFileSync(at(name), text);
  }
  missing = [...Array.from({ length: 40 }, () => 5), 0];
  await handOver('leave');
  expect(missing.length === 1).toBe(waits);
});

it('a part leaves the folders of other parts alone', async () => {
  expect((await handOver('leave', at('other'))).done).toEqual(['']);
  expect((await handOver('leave', at('data'))).done).toContain('databases last');
});

it('takes the last snapshots though Syncthing does not answer', async () => {
  syncthing.close();
  expect(await handOver('leave')).toEqual({ done: ['databases take', 'databases last'], said: '' });
});

it('visitors do not wait for the files to reach a node that the cluster has lost', async () => {
  writeFileSync(at('members'), 'one\n');
  missing = [5];
  expect((await handOver('leave')).done).toContain('databases last');
});

it('the newest databases are in place before visitors come', async () => {
  expect((await handOver('arrive')).done).toEqual(['databases place']);
});

it('visitors do not wait for databases where no node lists one', async () => {
  writeFileSync(at(`${snapshots}/list`), '');
  expect((await handOver('leave')).done).toEqual(['databases take', ...goesOver]);
  expect((await handOver('arrive')).done).toEqual(['']);
});

it('relais waits before a planned move until the others have all, or learns why they can not', async () => {
  missing = [500, 0];
  expect((await handOver('prepare', 'web')).said).toBe('waiting 500 500000 two\ncomplete\n');
  missing = undefined;
  expect((await handOver('prepare', 'web')).said).toMatch(/^refused no other node is connected by TCP port 22000/);
  expect((await handOver('prepare', 'other')).said).toBe('complete\n');
});

it('waits for a node that has booted, and is not connected yet', async () => {
  missing = undefined;
  syncthing.on('request', ({ url }) => {
    if (url?.includes('system/connections')) missing = [0];
  });
  expect((await handOver('prepare', 'web')).said).toBe('complete\n');
});

const latin1 = [{ path: 'ü/gr\ufffdn.png', error: 'scan: item is not in UTF8 encoding' }];

it('a name that can not be copied keeps visitors on its node, until the file is gone', async () => {
  errors = { now: latin1, afterScan: latin1 };
  expect((await handOver('prepare', 'web')).said).toMatch(/^refused .*\/data\/ü\/gr\ufffdn.png needs another name/);
  errors.afterScan = [];
  expect((await handOver('prepare', 'web')).said).toBe('complete\n');
});

it('such a name does not keep visitors away from its node, as other errors do', async () => {
  listAt('192.0.2.1');
  errors = { now: latin1, afterScan: latin1 };
  expect((await handOver('prepare', 'web')).said).toBe('complete\n');
  errors.now = [...latin1, { path: 'ä.png', error: 'syncing: no space left on device' }];
  expect((await handOver('prepare', 'web')).said).toMatch(/^refused .* such as ä.png: syncing: no space/);
});
