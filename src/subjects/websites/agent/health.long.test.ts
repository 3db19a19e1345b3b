import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { createServer, type Server } from 'node:http';
import { createServer as createSecured } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir, uptime } from 'node:os';
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { copyProgram } from '../../../../test/support/copied-program.ts';

let folder = '';
let program = '';
/** How much of the last ten seconds processes waited for a processor, in percent. */
const putPressure = (percent: number): void =>
  writeFileSync(path.join(folder, 'pressure'), `some avg10=${percent}.00 avg60=0.00 avg300=0.00 total=0\n`);
let server: Server;
const children: ChildProcess[] = [];
/** By path: the status of the answer; 0 for none. */
let answers: Record<string, number> = {};
let redirects: Record<string, string> = {};
let unanswered = 0;
let lateMs = 0;
const url = (page: string): string => `http://inform.test:${(server.address() as AddressInfo).port}${page}`;

let changes: (readonly [string, string])[] = [];
const install = (): void =>
  copyProgram(program, 'websites.health.main', [
    ['/proc/pressure/cpu', path.join(folder, 'pressure')],
    ['PROC = "/proc"', `PROC = "${folder}/proc"`],
    ...['/var/lib/corosync', '/run/php', '/run/apache2', '/etc/corosync'].map((each) => [each, folder] as const),
    ...changes,
  ]);

beforeEach(async () => {
  folder = mkdtempSync(path.join(tmpdir(), 'relais-health-'));
  program = path.join(folder, 'health');
  changes = [];
  install();
  putPressure(0);
  writeFileSync(path.join(folder, 'attrd_updater'), `#!/bin/sh\necho "$4" >>${folder}/ready\n`, { mode: 0o755 });
  writeFileSync(path.join(folder, 'crm_attribute'), `#!/bin/sh\ntail -n 1 ${folder}/ready\n`, { mode: 0o755 });
  writeFileSync(path.join(folder, 'logger'), `#!/bin/sh\necho "$3" >>${folder}/logged\n`, { mode: 0o755 });
  writeFileSync(path.join(folder, 'systemctl'), `#!/bin/sh\ncat ${folder}/jobs\n`, { mode: 0o755 });
  writeFileSync(path.join(folder, 'journalctl'), `#!/bin/sh\necho "$*" >${folder}/journal\n`, { mode: 0o755 });
  const curl = `#!/bin/sh\necho $$ >>${folder}/curls\nPATH=\${PATH#*:} exec curl "$@"\n`;
  writeFileSync(path.join(folder, 'curl'), curl, { mode: 0o755 });
  answers = {};
  redirects = {};
  lateMs = 0;
  server = createServer(({ url: page = '' }, response) => {
    const location = redirects[page];
    if (location !== undefined) {
      response.writeHead(301, { location }).end();
      return;
    }
    const status = answers[page] ?? 200;
    if (status === 0) {
      unanswered += 1;
      return;
    }
    response.statusCode = status;
    void setTimeout(lateMs).then(() => response.end('It works.\n'));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
});
afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
  // A killed program leaves its curl behind, which would ask for five more minutes.
  const end = 'for pid in $(cat curls); do ! grep -qs "$PWD" "/proc/$pid/cmdline" || kill "$pid"; done';
  spawnSync('sh', ['-c', end], { cwd: folder });
  server.closeAllConnections();
  server.close();
  // Its other children may still write there.
  rmSync(folder, { recursive: true, maxRetries: 5 });
});

const environment = (asks: Readonly<Record<string, string>>): NodeJS.ProcessEnv => ({
  PATH: `${folder}:${process.env.PATH ?? ''}`,
  HA_RSCTMP: folder,
  OCF_RESKEY_unit: 'apache2.service',
  OCF_RESKEY_ready: 'apache2-ready',
  OCF_RESKEY_timeout: '1',
  RELAIS_CROWDED: path.join(folder, 'crowded'),
  ...asks,
});

const look = async (asks: Readonly<Record<string, string>>): Promise<string> => {
  const child = spawn(program, ['look'], { env: environment(asks), stdio: ['ignore', 'pipe', 'inherit'] });
  const [output] = (await once(child.stdout, 'data')) as [Buffer];
  return output.toString().trim();
};

it.each([
  [404, 'well'],
  [500, 'errors'],
  [502, 'unavailable'],
  [503, 'unavailable'],
  [504, 'unavailable'],
  [0, 'silent'],
])('takes an answer of %i beside a good one for %s', async (status, found) => {
  answers = { '/sick': status };
  expect(await look({ OCF_RESKEY_pages: `${url('/')} ${url('/sick')}` })).toBe(found);
});

it('looks behind a redirect to https, unless another machine answers that', async () => {
  const [key, cert] = [path.join(folder, 'key'), path.join(folder, 'cert')];
  const made = ['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj', '/CN=x'];
  spawnSync('openssl', [...made, '-keyout', key, '-out', cert]);
  const secured = createSecured({ key: readFileSync(key), cert: readFileSync(cert) }, (_, response) =>
    response.writeHead(502).end(),
  ).listen(0, '127.0.0.1');
  await once(secured, 'listening');
  const { port } = secured.address() as AddressInfo;
  redirects = { '/': `https://inform.test:${port}/`, '/elsewhere': `https://login.test:${port}/` };
  const found = await look({ OCF_RESKEY_pages: `${url('/')} ${url('/well')}` });
  const elsewhere = await look({ OCF_RESKEY_pages: url('/elsewhere') });
  secured.closeAllConnections();
  secured.close();
  await once(secured, 'close');
  expect([found, elsewhere]).toEqual(['unavailable', 'well']);
  expect(await look({ OCF_RESKEY_pages: `${url('/')} ${url('/well')}` })).toBe('well');
});

it('holds a page against what is expected of it', async () => {
  const expecting = (words: string): Promise<string> =>
    look({ OCF_RESKEY_pages: url('/'), OCF_RESKEY_expected: words });
  expect(await expecting(`200 ${url('/')} It works`)).toBe('well');
  expect(await expecting(`any ${url('/')} It is broken`)).toBe('errors');
  expect(await expecting(`301 ${url('/')}`)).toBe('errors');
});

it('finds a port on which nobody listens silent', () => {
  const { stdout } = spawnSync(program, ['look'], {
    env: environment({ OCF_RESKEY_pages: 'http://inform.test:1/' }),
    encoding: 'utf8',
  });
  expect(stdout.trim()).toBe('silent');
});

const ready = (): readonly string[] =>
  existsSync(path.join(folder, 'ready')) ? readFileSync(path.join(folder, 'ready'), 'utf8').trim().split('\n') : [];
const state = (): string => readFileSync(path.join(folder, 'relais-apache2-ready'), 'utf8').trim();

const within = { timeout: 15_000, interval: 50 };

const untilRounds = async (count: number): Promise<void> => {
  const seen = path.join(folder, 'relais-apache2-ready.seen');
  const secondOf = (): number => Number(readFileSync(seen, 'utf8').trim().split(/\s+/)[0]);
  const from = secondOf();
  await vi.waitFor(() => expect(secondOf()).toBeGreaterThan(from + count), within);
};

/** A server in a process of its own, which can be stopped: it prints its port. */
const answering =
  "require('http').createServer((_, r) => r.end()).listen(0, '127.0.0.1', function () { console.log(this.address().port) })";

it('leads visitors away from a server that hangs, back when it answers again, and ends with its file', async () => {
  const hanging = spawn(process.execPath, ['-e', answering], { stdio: ['ignore', 'pipe', 'inherit'] });
  children.push(hanging);
  const [port] = (await once(hanging.stdout, 'data')) as [Buffer];
  const asks = { OCF_RESKEY_pages: `http://inform.test:${port.toString().trim()}/` };
  const watch = spawn(program, ['watch'], { env: environment(asks), stdio: 'inherit' });
  children.push(watch);
  const ended = once(watch, 'exit');
  await vi.waitFor(() => expect([ready(), state()]).toEqual([['1'], 'well']), within);
  hanging.kill('SIGSTOP');
  await vi.waitFor(() => expect([ready(), state()]).toEqual([['1', '0'], 'away']), within);
  // With a limit of one second, its page may time out just before the next probe is sent.
  const seen = path.join(folder, 'relais-apache2-ready.seen');
  await vi.waitFor(() => expect(readFileSync(seen, 'utf8')).toContain(' silent '), within);
  hanging.kill('SIGCONT');
  await vi.waitFor(() => expect([ready(), state()]).toEqual([['1', '0', '1'], 'well']), within);
  rmSync(path.join(folder, 'relais-apache2-ready.seen'));
  await ended;
});

it('continues with a new version of itself in the same file, and still ends with that', async () => {
  const watch = spawn(program, ['watch'], { env: environment({ OCF_RESKEY_pages: url('/') }), stdio: 'inherit' });
  children.push(watch);
  const ended = once(watch, 'exit');
  await vi.waitFor(() => expect(ready()).toEqual(['1']), within);
  const resultFile = path.join(folder, 'relais-apache2-ready.seen');
  const { ino } = statSync(resultFile);
  utimesSync(program, 0, 0);
  await vi.waitFor(() => expect(readFileSync(`/proc/${watch.pid}/cmdline`, 'utf8')).toContain(`watch\0${ino}`), within);
  answers = { '/': 500 };
  await vi.waitFor(() => expect(ready()).toEqual(['1', '0']), within);
  expect(statSync(resultFile).ino).toBe(ino);
  rmSync(resultFile);
  await ended;
});

it.each([
  ['asks for no visitors for a while', [], ['1', '0']],
  ['keeps the visitors that it has', ['relais-address-web-ip'], ['1']],
])('after a pause of the machine, a node %s', async (_, marks, reported) => {
  for (const name of marks) writeFileSync(path.join(folder, name), '');
  const watch = spawn(program, ['watch'], {
    env: environment({ OCF_RESKEY_pages: url('/') }),
    stdio: 'inherit',
  });
  children.push(watch);
  await vi.waitFor(() => expect(ready()).toEqual(['1']), within);
  await untilRounds(1);
  await setTimeout(400);
  watch.kill('SIGSTOP');
  await setTimeout(5500);
  watch.kill('SIGCONT');
  await untilRounds(2);
  expect(ready()).toEqual(reported);
});

it.each(['away', 'starting'])(
  'sends nobody here after "%s" while an address still moves away, because Pacemaker would give the move up',
  async (was) => {
    const state = path.join(folder, 'relais-apache2-ready');
    const sends = path.join(folder, 'relais-sends-web-ip');
    writeFileSync(state, `${was}\n`);
    writeFileSync(sends, '');
    const before = Date.now() / 1000 - 20;
    utimesSync(state, before, before);
    const watch = spawn(program, ['watch'], {
      env: environment({ OCF_RESKEY_pages: url('/') }),
      stdio: 'inherit',
    });
    children.push(watch);
    await setTimeout(4000);
    expect(ready()).toEqual([]);
    rmSync(sends);
    await vi.waitFor(() => expect(ready()).toEqual(['1']), { timeout: 15_000, interval: 50 });
  },
);

it.each([
  ['the server only waits for a processor', 'R', 0],
  ['its workers wait for programs on a busy machine', 'S', 95],
])('leaves visitors where they are while %s', async (_, letter, pressure) => {
  putPressure(pressure);
  const hanging = spawn(process.execPath, ['-e', answering], { stdio: ['ignore', 'pipe', 'inherit'] });
  children.push(hanging);
  const [port] = (await once(hanging.stdout, 'data')) as [Buffer];
  const thread = path.join(folder, 'proc/7/task/7');
  mkdirSync(thread, { recursive: true });
  writeFileSync(path.join(folder, 'proc/7/cgroup'), '0::/system.slice/apache2.service\n');
  writeFileSync(path.join(thread, 'stat'), `7 (apache2) ${letter} 1 7\n`);
  const asks = { OCF_RESKEY_pages: `http://inform.test:${port.toString().trim()}/` };
  const watch = spawn(program, ['watch'], { env: environment(asks), stdio: 'inherit' });
  children.push(watch);
  await vi.waitFor(() => expect(ready()).toEqual(['1']), within);
  hanging.kill('SIGSTOP');
  await untilRounds(4);
  expect(ready()).toEqual(['1']);
  writeFileSync(path.join(thread, 'stat'), '7 (apache2) T 1 7\n');
  await vi.waitFor(() => expect(ready()).toEqual(['1', '0']), within);
});

it('leaves visitors with a program that waits for its mirrored volume, and no longer', async () => {
  changes = [
    ['/run/relais-volumes', folder],
    ['/proc/self/mountinfo', `${folder}/mounts`],
    ['/sys/dev/block', folder],
  ];
  install();
  writeFileSync(`${folder}/mounts`, '9 1 147:0 / /srv/volumes/web rw - ext4 /dev/drbd0 rw,journal_async_commit\n');
  mkdirSync(`${folder}/147:0`);
  const writes = setInterval(() => {
    writeFileSync(`${folder}/stat`, `0 0 0 0 0 0 0 0 1 ${Date.now()} 0\n`);
    renameSync(`${folder}/stat`, `${folder}/147:0/stat`);
  }, 20);
  onTestFinished(() => clearInterval(writes));
  const waiting = spawn(process.execPath, ['-e', answering], { stdio: ['ignore', 'pipe', 'inherit'] });
  children.push(waiting);
  const [port] = (await once(waiting.stdout, 'data')) as [Buffer];
  const asks = { OCF_RESKEY_unit: 'notes.service', OCF_RESKEY_pages: `http://inform.test:${Number(port)}/` };
  children.push(spawn(program, ['watch'], { env: environment(asks), stdio: 'inherit' }));
  await vi.waitFor(() => expect(ready()).toEqual(['1']), within);
  waiting.kill('SIGSTOP');
  await untilRounds(7);
  expect(ready()).toEqual(['1']);
  clearInterval(writes);
  await vi.waitFor(() => expect(ready()).toEqual(['1', '0']), within);
});

/** After SIGUSR2 it accepts connections, but never gets to their requests, as one with a long queue of visitors. */
const overrun = `let isOverrun = false;
process.on('SIGUSR2', () => (isOverrun = true));
const pages = require('http').createServer((_, r) => r.end());
require('net').createServer({ allowHalfOpen: true, pauseOnConnect: true }, (socket) => {
  if (isOverrun) return void kept.push(socket);
  pages.emit('connection', socket);
  socket.resume();
}).listen(0, '127.0.0.1', function () { console.log(this.address().port) });
const kept = [];`;

it('leaves visitors with a server that is overrun, for as long as it accepts some of them', async () => {
  const slow = spawn(process.execPath, ['-e', overrun], { stdio: ['ignore', 'pipe', 'inherit'] });
  children.push(slow);
  const [port] = (await once(slow.stdout, 'data')) as [Buffer];
  const asks = { OCF_RESKEY_pages: `http://inform.test:${port.toString().trim()}/` };
  children.push(spawn(program, ['watch'], { env: environment(asks), stdio: 'inherit' }));
  await vi.waitFor(() => expect(ready()).toEqual(['1']), within);
  slow.kill('SIGUSR2');
  await untilRounds(5);
  expect(ready()).toEqual(['1']);
  slow.kill('SIGSTOP');
  await vi.waitFor(() => expect(ready()).toEqual(['1', '0']), within);
});

/** Gives its fourth page just after a sign that it is alive, and hangs from that moment on: it prints a line then. */
const hangsAfterPage = `
let [pages, waiting] = [0, undefined];
require('http').createServer((_, response) => {
  pages += 1;
  if (pages === 4) waiting = response;
  else response.end('ok');
}).on('connection', () => waiting && setTimeout(() => waiting.end('ok', () => setTimeout(() => {
  console.log('now');
  process.kill(process.pid, 'SIGSTOP');
}, 20)), 50)).listen(0, '127.0.0.1', function () { console.log(this.address().port) })`;

/** Takes one of the program's ways to notice a fault out of the test's time, so that only another one can. */
const delay = (was: string, now: string): void => {
  changes.push([was, now]);
  install();
};

/** Resolves when the server hangs. Its page may take ten minutes. */
const watchHanging = async (): Promise<void> => {
  const hanging = spawn(process.execPath, ['-e', hangsAfterPage], { stdio: ['ignore', 'pipe', 'inherit'] });
  children.push(hanging);
  const [port] = (await once(hanging.stdout, 'data')) as [Buffer];
  const hung = once(hanging.stdout, 'data');
  const asks = { OCF_RESKEY_pages: `http://inform.test:${port.toString().trim()}/`, OCF_RESKEY_timeout: '600' };
  children.push(spawn(program, ['watch'], { env: environment(asks), stdio: 'inherit' }));
  await hung;
};

it('notices that a server hangs without waiting for its page, though it has just given one', async () => {
  await watchHanging();
  await vi.waitFor(() => expect(ready()).toEqual(['1', '0']), within);
});

it('keeps its visitors while Apache starts new processes after a reload, but no longer', async () => {
  delay('(APACHE_PID_FILE)) < 3', '(APACHE_PID_FILE)) < 600');
  const pidFile = path.join(folder, 'apache2.pid');
  writeFileSync(pidFile, '7\n');
  await watchHanging();
  await untilRounds(3);
  expect(ready()).toEqual(['1']);
  utimesSync(pidFile, 0, 0);
  await vi.waitFor(() => expect(ready()).toEqual(['1', '0']), within);
});

it('gives a silent server time while its threads sleep, and none when they are all stopped', async () => {
  delay('alive_at + 1.9', 'alive_at + 600');
  mkdirSync(path.join(folder, 'proc/7/task/7'), { recursive: true });
  writeFileSync(path.join(folder, 'proc/7/cgroup'), '0::/system.slice/apache2.service\n');
  writeFileSync(path.join(folder, 'proc/7/task/7/stat'), '7 (apache2) S 1 7\n');
  await watchHanging();
  await untilRounds(2);
  expect(ready()).toEqual(['1']);
  writeFileSync(path.join(folder, 'proc/7/task/7/stat'), '7 (apache2) T 1 7\n');
  await vi.waitFor(() => expect(ready()).toEqual(['1', '0']), within);
});

it('acts on the first bad answer, and not at the end of its round', async () => {
  delay('began + 1 - now()', 'began + 600 - now()');
  children.push(spawn(program, ['watch'], { env: environment({ OCF_RESKEY_pages: url('/') }), stdio: 'inherit' }));
  await once(server, 'request');
  answers = { '/': 500 };
  await vi.waitFor(() => expect(ready()).toEqual(['0']), within);
});

it('leaves visitors where they are while their own crowd delays the page, but not for the crowd of another site', async () => {
  const crowd = (sites: string): void => {
    const later = Math.ceil(Number(readFileSync('/proc/uptime', 'utf8').split(' ')[0])) + 600;
    writeFileSync(path.join(folder, 'crowded'), `${later} ${sites} :php\n`);
  };
  const asks = { OCF_RESKEY_pages: url('/'), OCF_RESKEY_unit: 'nginx.service' };
  children.push(spawn(program, ['watch'], { env: environment(asks), stdio: 'inherit' }));
  await vi.waitFor(() => expect(ready()).toEqual(['1']), within);
  crowd('inform.test');
  answers = { '/': 0 };
  await untilRounds(3);
  expect(ready()).toEqual(['1']);
  crowd('other.test');
  await vi.waitFor(() => expect(ready()).toEqual(['1', '0']), within);
});

it('keeps its visitors while the pages of the other node have the same error, and sends them when they are good', async () => {
  const other = createServer((_, response) => response.writeHead(elsewhere).end());
  let elsewhere = 500;
  const { port } = server.address() as AddressInfo;
  other.listen(port, '127.0.0.9');
  await once(other, 'listening');
  const nodes = [
    ['n1', '127.0.0.1'],
    ['n2', '127.0.0.9'],
  ] // prettier
    .map(([name, address]) => `  node {\n    ring0_addr: ${address}\n    name: ${name}\n  }\n`);
  writeFileSync(path.join(folder, 'corosync.conf'), `nodelist {\n${nodes.join('')}}\n`);
  const values = ['n1', 'n2'].map((name) => `name="apache2-ready" host="${name}" value="1"`).join('\n');
  const attributes = `#!/bin/sh\n[ "$3" = --query ] || { [ "$1" = --private ] || echo "$4" >>${folder}/ready; exit; }\necho '${values}'\n`;
  writeFileSync(path.join(folder, 'attrd_updater'), attributes, { mode: 0o755 });
  writeFileSync(path.join(folder, 'relais-address-web-ip'), '\n');
  children.push(spawn(program, ['watch'], { env: environment({ OCF_RESKEY_pages: url('/') }), stdio: 'inherit' }));
  await vi.waitFor(() => expect(ready()).toEqual(['1']), within);
  answers = { '/': 500 };
  const seen = path.join(folder, 'relais-apache2-ready.seen');
  await vi.waitFor(() => expect(readFileSync(seen, 'utf8')).toContain(' errors '), within);
  expect(readFileSync(path.join(folder, 'relais-apache2-ready.answers'), 'utf8').replace(/(?<=bytes )\d+/, 'N')).toBe(
    `500 ${url('/')}\nbytes N ${url('/')}\n`,
  );
  await setTimeout(3000);
  expect(ready()).toEqual(['1']);
  elsewhere = 200;
  await vi.waitFor(() => expect(ready()).toEqual(['1', '0']), within);
  other.close();
});

it('takes 404 for an error only while the other node has the page', async () => {
  let elsewhere = 404;
  const other = createServer((_, response) => response.writeHead(elsewhere).end());
  await once(other.listen((server.address() as AddressInfo).port, '127.0.0.9'), 'listening');
  onTestFinished(() => void other.close());
  const nodes = ['1', '9'].map((last) => `node {\n ring0_addr: 127.0.0.${last}\n name: n${last}\n}\n`);
  writeFileSync(path.join(folder, 'corosync.conf'), nodes.join(''));
  const attributes = `[ "$3" = --query ] || { [ "$1" = --private ] || echo "$4" >>${folder}/ready; exit; }; echo 'host="n9" value="1"'`;
  writeFileSync(path.join(folder, 'attrd_updater'), `#!/bin/sh\n${attributes}\n`);
  const pages = { OCF_RESKEY_pages: url('/') };
  answers = { '/': 404 };
  expect(await look(pages)).toBe('well');
  elsewhere = 200;
  expect(await look(pages)).toBe('errors');
  expect(await look({ ...pages, OCF_RESKEY_expected: `404 ${url('/')}` })).toBe('well');
  answers = {};
  writeFileSync(path.join(folder, 'relais-address-web-ip'), '\n');
  children.push(spawn(program, ['watch'], { env: environment(pages), stdio: 'inherit' }));
  await vi.waitFor(() => expect(ready()).toEqual(['1']), within);
  answers = { '/': 403 };
  await vi.waitFor(() => expect(ready()).toEqual(['1', '0']), within);
  await vi.waitFor(() => expect(readFileSync(path.join(folder, 'logged'), 'utf8')).toContain('HTTP 403'), within);
});

it('asks for no visitors while curl brings no answer, and sends them away when it hangs', async () => {
  const curl = path.join(folder, 'curl');
  const real = readFileSync(curl, 'utf8');
  writeFileSync(curl, '#!/bin/sh\nexec sleep 10\n');
  writeFileSync(path.join(folder, 'relais-apache2-ready'), 'starting\n');
  children.push(spawn(program, ['watch'], { env: environment({ OCF_RESKEY_pages: url('/') }), stdio: 'inherit' }));
  const seen = path.join(folder, 'relais-apache2-ready.seen');
  await vi.waitFor(() => expect(readFileSync(seen, 'utf8')).toContain(' unknown '), within);
  expect(ready()).toEqual([]);
  writeFileSync(curl, real);
  await vi.waitFor(() => expect(ready()).toEqual(['1']), within);
  writeFileSync(curl, '#!/bin/sh\nexec sleep 10\n');
  process.kill(Number(readFileSync(path.join(folder, 'curls'), 'utf8').trim().split('\n').at(-1)), 'SIGSTOP');
  await vi.waitFor(() => expect(ready()).toEqual(['1', '0']), within);
}, 40_000);

/** Resolves when a node that has the address is ready. The other node's workers were blocked so long ago. */
const watchServing = async (blockedAgoS = 3600): Promise<void> => {
  const attributes = `#!/bin/sh
case "$*" in
  *relais-blocked\\ --query*) echo 'name="relais-blocked" host="n2" value="${Math.round(Date.now() / 1000) - blockedAgoS}"' ;;
  *-ready\\ --update*) echo "$4" >>${folder}/ready ;;
esac
`;
  writeFileSync(path.join(folder, 'attrd_updater'), attributes);
  writeFileSync(path.join(folder, 'relais-address-web-ip'), '\n');
  children.push(spawn(program, ['watch'], { env: environment({ OCF_RESKEY_pages: url('/') }), stdio: 'inherit' }));
  await vi.waitFor(() => expect(ready()).toEqual(['1']), within);
};

it('keeps its visitors if Apache leaves one connection waiting, and answers a new one', async () => {
  await watchServing();
  answers = { '/': 0 };
  await once(server, 'request');
  answers = {};
  await untilRounds(5);
  expect(ready()).toEqual(['1']);
});

it('keeps its visitors through a restart of PHP, but not when PHP is stopped', async () => {
  await watchServing();
  writeFileSync(path.join(folder, 'jobs'), '71 php8.4-fpm.service restart running\n');
  answers = { '/': 502 };
  await untilRounds(2);
  answers = {};
  writeFileSync(path.join(folder, 'php8.4-fpm.pid'), '7');
  writeFileSync(path.join(folder, 'jobs'), '');
  await untilRounds(4);
  expect(ready()).toEqual(['1']);
  writeFileSync(path.join(folder, 'jobs'), '72 php8.4-fpm.service stop running\n');
  answers = { '/': 502 };
  await vi.waitFor(() => expect(ready()).toEqual(['1', '0']), within);
});

it.each([
  ['tries the other node', 'inform.test', 3600, ['1', '0']],
  ['does not send the visitors back to where that has just happened', 'inform.test', 60, ['1']],
  ['still acts on the fault of another program', 'other.test', 60, ['1', '0']],
])("when scripts hold all of PHP's workers, a node %s", async (_, site, agoS, reported) => {
  await watchServing(agoS);
  writeFileSync(path.join(folder, 'blocked'), `${Math.ceil(uptime()) + 600} ${site}\n`);
  answers = { '/': 0 };
  const seen = path.join(folder, 'relais-apache2-ready.seen');
  await vi.waitFor(() => expect(readFileSync(seen, 'utf8')).toContain(' unavailable '), within);
  await untilRounds(1);
  expect(ready()).toEqual(reported);
});

it('takes a page that hangs for trouble behind the server, and one that is late on a busy machine for healthy', async () => {
  answers = { '/sick': 0 };
  const asks = { OCF_RESKEY_pages: `${url('/')} ${url('/sick')}` };
  writeFileSync(path.join(folder, 'relais-apache2-ready'), 'well\n');
  const watch = spawn(program, ['watch'], { env: environment(asks), stdio: 'inherit' });
  children.push(watch);
  const ended = once(watch, 'exit');
  const seen = path.join(folder, 'relais-apache2-ready.seen');
  await vi.waitFor(() => expect(readFileSync(seen, 'utf8')).toContain(' unavailable '), { timeout: 15_000 });
  answers = {};
  await vi.waitFor(() => expect(readFileSync(seen, 'utf8')).toContain(' well '), { timeout: 15_000 });
  putPressure(95);
  answers = { '/sick': 0 };
  unanswered = 0;
  // The first one was given up seconds before the second is asked for.
  await vi.waitFor(() => expect(unanswered).toBe(2), { timeout: 15_000 });
  expect(readFileSync(seen, 'utf8')).toContain(' well ');
  putPressure(0);
  await vi.waitFor(() => expect(readFileSync(seen, 'utf8')).toContain(' unavailable '), { timeout: 15_000 });
  rmSync(seen);
  await ended;
});

it('leaves visitors on a busy machine for as long as its late page comes, and names a page that does not', async () => {
  delay('began_at) < 30', 'began_at) < 9');
  delay('max(self.limit_s, 20)', '5');
  putPressure(95);
  children.push(spawn(program, ['watch'], { env: environment({ OCF_RESKEY_pages: url('/') }), stdio: 'inherit' }));
  await vi.waitFor(() => expect(ready()).toEqual(['1']), within);
  lateMs = 1500;
  await untilRounds(6);
  await untilRounds(6);
  expect(ready()).toEqual(['1']);
  answers = { '/': 0 };
  const logged = (): string => readFileSync(path.join(folder, 'logged'), 'utf8');
  await vi.waitFor(() => expect(logged()).toContain(`${url('/')}: no answer`), { timeout: 30_000 });
  expect(ready()).toEqual(['1', '0']);
}, 90_000);

it('leads visitors away from a server that has ended, on a busy machine, too', async () => {
  const ending = spawn(process.execPath, ['-e', answering], { stdio: ['ignore', 'pipe', 'inherit'] });
  children.push(ending);
  const [port] = (await once(ending.stdout, 'data')) as [Buffer];
  putPressure(95);
  const asks = { OCF_RESKEY_pages: `http://inform.test:${port.toString().trim()}/` };
  children.push(spawn(program, ['watch'], { env: environment(asks), stdio: 'inherit' }));
  const seen = path.join(folder, 'relais-apache2-ready.seen');
  await vi.waitFor(() => expect(ready()).toEqual(['1']), within);
  const secondOf = (): number => Number(readFileSync(seen, 'utf8').trim().split(/\s+/)[0]);
  const endedAt = secondOf();
  ending.kill('SIGKILL');
  await vi.waitFor(() => expect(ready()).toEqual(['1', '0']), within);
  expect(secondOf()).toBeLessThan(endedAt + 8);
});

it.each([
  ['lacks it', 'exit 6'],
  ['has an older value', 'echo 0'],
])('puts its node attribute back soon after nodes have lost each other, if the CIB %s', async (_, answer) => {
  writeFileSync(path.join(folder, 'crm_attribute'), `#!/bin/sh\n${answer}\n`, { mode: 0o755 });
  writeFileSync(path.join(folder, 'attrd_updater'), `#!/bin/sh\necho "$1 $4" >>${folder}/ready\n`, { mode: 0o755 });
  children.push(spawn(program, ['watch'], { env: environment({ OCF_RESKEY_pages: url('/') }), stdio: 'inherit' }));
  await vi.waitFor(() => expect(ready()).toEqual(['--name 1']), within);
  writeFileSync(path.join(folder, 'ringid_1'), '');
  await vi.waitFor(() => expect(ready()).toEqual(['--name 1', '--name 1', '--refresh']), within);
});

it('has the journal written to the disk when nodes have lost each other, before this one is switched off', async () => {
  children.push(spawn(program, ['watch'], { env: environment({ OCF_RESKEY_pages: url('/') }), stdio: 'inherit' }));
  await vi.waitFor(() => expect(ready()).toEqual(['1']), within);
  expect(existsSync(path.join(folder, 'journal'))).toBe(false);
  writeFileSync(path.join(folder, 'ringid_1'), '');
  await vi.waitFor(() => expect(readFileSync(path.join(folder, 'journal'), 'utf8')).toBe('--sync\n'), within);
});

it('has systemd start pacemakerd again where one of its daemons is missing while the controller runs', async () => {
  const pacemakerd = spawn('sleep', ['60']);
  children.push(pacemakerd);
  const process = (pid: number, name: string): void => {
    mkdirSync(path.join(folder, `proc/${pid}`), { recursive: true });
    writeFileSync(path.join(folder, `proc/${pid}/comm`), `${name}\n`);
  };
  process(4, 'pacemaker-fence');
  process(pacemakerd.pid ?? 0, 'pacemakerd');
  children.push(spawn(program, ['watch'], { env: environment({ OCF_RESKEY_pages: url('/') }), stdio: 'inherit' }));
  await setTimeout(6000);
  expect(pacemakerd.signalCode).toBe(null);
  process(3, 'pacemaker-contr');
  await vi.waitFor(() => expect(pacemakerd.signalCode).toBe('SIGKILL'), { timeout: 15_000, interval: 100 });
});

it('takes a DNS server for healthy that answers, and not one that hangs or is not there', async () => {
  const dns = createSocket('udp4');
  await new Promise<void>((resolve) => dns.bind(0, '127.0.0.1', resolve));
  const { port } = dns.address();
  // That function alone, with this port for 53.
  const ask = `from relais.websites.health.server import answers_names; exit(not answers_names(${port}, 1))`;
  const answersNames = async (): Promise<number> => {
    const child = spawn('python3', ['-c', ask]);
    return ((await once(child, 'exit')) as [number])[0];
  };
  expect(await answersNames()).toBe(1);
  const asked = once(dns, 'message') as Promise<[Buffer]>;
  dns.on('message', (question, { port: from }) => dns.send(question, from, '127.0.0.1'));
  expect(await answersNames()).toBe(0);
  expect((await asked)[0].toString('latin1')).toContain('\u0007version\u0004bind\0\0\u0010\0\u0003');
  dns.close();
});
