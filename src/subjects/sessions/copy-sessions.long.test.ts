/** Two copies of the program beside each other, each with a folder of PHP's sessions. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  unlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-sessions-'));
const ports = { one: 21_971, two: 21_972 } as const;
type Node = keyof typeof ports;
const running = new Map<Node, ChildProcess>();
const patience = { timeout: 30_000, interval: 20 };

const fileOn = (node: Node, name: string): string => path.join(folder, node, 'sessions', `sess_${name}`);
const contentOn = (node: Node, name: string): string | undefined =>
  existsSync(fileOn(node, name)) ? readFileSync(fileOn(node, name), 'utf8') : undefined;
/** As PHP does: it opens, writes and closes the file. */
const write = (node: Node, name: string, content: string): void => writeFileSync(fileOn(node, name), content);
const arrives = (node: Node, name: string, content: string | undefined): Promise<void> =>
  vi.waitFor(() => expect(contentOn(node, name)).toBe(content), patience);

/** Addresses of visitors: this machine has the first. */
const addresses = { serves: ['127.0.0.1'], waits: [] };

/** Both nodes are on this machine, so each has its own files, and its own port. */
const program = `import asyncio, sys
from relais.sessions import service
own, other_port = sys.argv[1:]
service.SETTINGS, service.STATE = f"{own}/sessions.json", f"{own}/state"
service.KEY, service.CERTIFICATE = f"{own}/../node.key", f"{own}/../node.pem"
service.REMOVALS, service.LAST_SEEN = f"{own}/disk/removed", f"{own}/disk/last-seen"
connect = asyncio.open_connection
asyncio.open_connection = lambda address, _, **options: connect(address, int(other_port), **options)
service.main()`;

const start = (node: Node, role: keyof typeof addresses = 'waits'): void => {
  const own = path.join(folder, node);
  const other = node === 'one' ? 'two' : 'one';
  mkdirSync(path.join(own, 'sessions'), { recursive: true });
  const settings = {
    folder: path.join(own, 'sessions'),
    port: ports[node],
    nodes: { [other]: ['127.0.0.1'] },
    addresses: addresses[role],
  };
  writeFileSync(path.join(own, 'sessions.json'), JSON.stringify(settings));
  mkdirSync(path.join(own, 'disk'), { recursive: true });
  rmSync(path.join(own, 'state'), { force: true });
  running.set(node, spawn('python3', ['-Bc', program, own, String(ports[other])], { stdio: 'inherit' }));
};
/** By default as a power cut does it. */
const stop = async (node: Node, signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> => {
  const child = running.get(node);
  const ended = new Promise((resolve) => child?.once('exit', resolve));
  child?.kill(signal);
  await ended;
};
const areConnected = (): Promise<void> =>
  vi.waitFor(() => {
    for (const node of ['one', 'two']) {
      expect(readFileSync(path.join(folder, node, 'state'), 'utf8')).toContain('"why": ""');
    }
  }, patience);

beforeAll(async () => {
  const makeKey = readFileSync(path.join(import.meta.dirname, '../node-key/make-key.sh'), 'utf8');
  expect(spawnSync('sh', ['-c', makeKey, 'sh', folder]).status).toBe(0);
  start('one');
  start('two');
  await areConnected();
});
afterAll(async () => {
  await Promise.all([stop('one'), stop('two')]);
  rmSync(folder, { recursive: true });
});

it('a session is on the other node as soon as a page has changed it, whichever node served that', async () => {
  write('one', 'anna', 'basket|i:1;');
  await arrives('two', 'anna', 'basket|i:1;');
  write('two', 'anna', 'basket|i:2;');
  await arrives('one', 'anna', 'basket|i:2;');
});

/** Plays PHP, and the program that holds its answers. The last argument is the process of the other node. */
const answering = `import itertools, json, os, signal, sys
from contextlib import closing
from pathlib import Path
from relais.answers.sessions import Sessions
top, other = Path(sys.argv[1]), int(sys.argv[2])
sessions, nodes = Sessions("one", f"{top}/one/sessions", f"{top}/one/state.socket"), {"one", "two"}
here, there = (top / node / "sessions/sess_held" for node in ("one", "two"))

def is_confirmed(tenths):
    with closing(sessions.follow(nodes)) as confirmations:
        return any(each >= nodes for each in itertools.islice(confirmations, tenths))

def has_arrived(text):
    here.write_text(text)
    return is_confirmed(300) and there.read_text() == text

seen = {"arrived": sum(has_arrived(f"basket|i:{count};") for count in range(200))}
os.kill(other, signal.SIGSTOP)
try:
    seen["without a change"] = is_confirmed(1)
    here.write_text("late")
    seen["stalled"] = [is_confirmed(3), is_confirmed(3)]
finally:
    os.kill(other, signal.SIGCONT)
seen["resumed"] = is_confirmed(300) and there.read_text()
here.write_text("late")
here.unlink()
seen["after a logout"] = is_confirmed(300) and there.exists()
print(json.dumps(seen))`;

it('an answer may leave when the other node has the session, and no sooner', () => {
  const { stdout, stderr } = spawnSync('python3', ['-Bc', answering, folder, String(running.get('two')?.pid)]);
  expect(String(stderr)).toBe('');
  expect(JSON.parse(String(stdout))).toEqual({
    ...{ arrived: 200, 'without a change': true },
    ...{ stalled: [false, false], resumed: 'late', 'after a logout': false },
  });
});

it('pages that follow each other fast never get an older session back', async () => {
  for (let count = 1; count <= 300; count++) {
    expect(contentOn('one', 'fast') ?? String(count - 1)).toBe(String(count - 1));
    write('one', 'fast', String(count));
    if (count % 10 === 0) await new Promise((resolve) => setTimeout(resolve, 5));
  }
  await arrives('two', 'fast', '300');
  expect(contentOn('one', 'fast')).toBe('300');
});

it('a logout counts on all nodes, and the clean-up of one node only there', async () => {
  write('one', 'old', 'x');
  write('one', 'left', 'x');
  await arrives('two', 'old', 'x');
  await arrives('two', 'left', 'x');
  // PHP closes a session just before it deletes it.
  write('one', 'left', 'x');
  unlinkSync(fileOn('one', 'left'));
  await arrives('two', 'left', undefined);
  await new Promise((resolve) => setTimeout(resolve, 1100));
  unlinkSync(fileOn('one', 'old'));
  write('one', 'later', 'x');
  await arrives('two', 'later', 'x');
  expect(contentOn('two', 'old')).toBe('x');
});

it('a node that was away gets all sessions, and those of before do not replace newer ones', async () => {
  write('one', 'both', 'before');
  await arrives('two', 'both', 'before');
  await stop('two');
  write('one', 'both', 'newer');
  write('one', 'new', 'x');
  utimesSync(fileOn('two', 'both'), new Date(0), new Date(0));
  start('two');
  await arrives('two', 'both', 'newer');
  await arrives('two', 'new', 'x');
  expect(contentOn('one', 'both')).toBe('newer');
});

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** Both have compared their sessions, and all that followed from it has arrived. */
const areSettled = async (): Promise<void> => {
  await areConnected();
  for (const [from, to] of [
    ['one', 'two'],
    ['two', 'one'],
  ] as const) {
    const name = `mark${process.hrtime.bigint()}`;
    write(from, name, 'x');
    await arrives(to, name, 'x');
  }
};

const onBoth = (name: string): readonly (string | undefined)[] => [contentOn('one', name), contentOn('two', name)];

const share = async (sessions: Readonly<Record<string, string>>): Promise<void> => {
  for (const [name, content] of Object.entries(sessions)) write('one', name, content);
  for (const [name, content] of Object.entries(sessions)) await arrives('two', name, content);
};

const logOut = (node: Node, name: string): void => {
  write(node, name, contentOn(node, name) ?? '');
  unlinkSync(fileOn(node, name));
};

/** As a power cut leaves a file: its time has reached the disk, and its content has not. */
const damage = (node: Node, name: string, content: string): void => {
  const { mtimeNs } = statSync(fileOn(node, name), { bigint: true });
  write(node, name, content);
  const time = `@${mtimeNs / 10n ** 9n}.${String(mtimeNs % 10n ** 9n).padStart(9, '0')}`;
  expect(spawnSync('touch', ['-d', time, fileOn(node, name)]).status).toBe(0);
};

/** Returns the way back to the present disk of a node. */
const snapshotOf = (node: Node): (() => void) => {
  const copy = mkdtempSync(path.join(folder, 'snapshot-'));
  expect(
    spawnSync('cp', ['-a', ...['sessions', 'disk'].map((each) => path.join(folder, node, each)), copy]).status,
  ).toBe(0);
  return () => {
    for (const each of ['sessions', 'disk']) rmSync(path.join(folder, node, each), { recursive: true });
    expect(spawnSync('cp', ['-a', `${copy}/.`, path.join(folder, node)]).status).toBe(0);
  };
};

it('sessions that a power cut has damaged are replaced, also on the node with the visitors', async () => {
  await share({ empty: 'user|i:1;', zeros: 'user|i:2;', stale: 'user|i:3;', later: 'user|i:4;' });
  await stop('two');
  damage('two', 'empty', '');
  damage('two', 'zeros', 'user\0\0\0\0\0');
  damage('two', 'stale', 'user|i:0;');
  write('two', 'later', '');
  write('two', 'onlyHere', 'user|i:5;');
  start('two', 'serves');
  await areSettled();
  const wanted = ['empty', 'zeros', 'stale', 'later', 'onlyHere'];
  expect(wanted.map(onBoth)).toEqual(wanted.map((_, at) => [`user|i:${at + 1};`, `user|i:${at + 1};`]));
});

it('after a power cut of both, each gets what only the other has whole', async () => {
  await share({ first: 'user|i:1;', second: 'user|i:2;' });
  await Promise.all([stop('one'), stop('two')]);
  damage('one', 'first', '');
  damage('two', 'second', '');
  start('one', 'serves');
  start('two');
  await areSettled();
  expect([...onBoth('first'), ...onBoth('second')]).toEqual(['user|i:1;', 'user|i:1;', 'user|i:2;', 'user|i:2;']);
});

it('a logout while the other node is off stays, also if both start again and it is used there', async () => {
  await share({ gone: 'user|i:1;', emptied: 'user|i:2;', again: 'user|i:3;', used: 'user|i:4;' });
  await stop('two');
  for (const name of ['gone', 'again', 'used']) logOut('one', name);
  write('one', 'emptied', '');
  await pause(100);
  write('one', 'again', 'user|i:9;');
  await pause(2000);
  await stop('one');
  write('two', 'used', 'user|i:4;');
  start('two', 'serves');
  start('one');
  await areSettled();
  // The other node deletes its copy of an emptied session, and may get the empty file. Neither has a login.
  expect(onBoth('emptied').map((content) => content ?? '')).toEqual(['', '']);
  expect(['gone', 'again', 'used'].map(onBoth)).toEqual([
    [undefined, undefined],
    ['user|i:9;', 'user|i:9;'],
    [undefined, undefined],
  ]);
});

it.each([
  ['serves', [undefined, '']],
  ['waits', ['user|i:1;', 'user|i:2;']],
] as const)('sessions that end during a restart of the program on a node that %s are then %j', async (role, wanted) => {
  const [ended, emptied, stays] = [`ended-${role}`, `emptied-${role}`, `stays-${role}`];
  await stop('one');
  start('one', role);
  await share({ [ended]: 'user|i:1;', [emptied]: 'user|i:2;', [stays]: 'user|i:3;' });
  await stop('one', 'SIGTERM');
  logOut('one', ended);
  write('one', emptied, '');
  start('one', role);
  await areSettled();
  expect(onBoth(ended)).toEqual([wanted[0], wanted[0]]);
  expect(onBoth(emptied).map((content) => content ?? '')).toEqual([wanted[1], wanted[1]]);
  expect(onBoth(stays)).toEqual(['user|i:3;', 'user|i:3;']);
});

it('a node that goes back to a snapshot brings nothing old, even if it has the visitors at once', async () => {
  await share({ basket: 'items|i:1;', ended: 'x', expired: 'x' });
  await pause(1100);
  const goBack = snapshotOf('two');
  await share({ basket: 'items|i:2;', since: 'x' });
  logOut('one', 'ended');
  for (const node of ['one', 'two'] as const) unlinkSync(fileOn(node, 'expired'));
  await arrives('two', 'ended', undefined);
  await stop('two');
  goBack();
  start('two', 'serves');
  await areSettled();
  expect(['basket', 'since', 'ended', 'expired'].map(onBoth)).toEqual([
    ['items|i:2;', 'items|i:2;'],
    ['x', 'x'],
    [undefined, undefined],
    [undefined, undefined],
  ]);
});

it('a session of last week does not come back, though its removal is forgotten', async () => {
  await Promise.all([stop('one'), stop('two')]);
  const lastWeek = new Date(Date.now() - 7 * 86_400_000);
  for (const node of ['one', 'two'] as const) {
    write(node, 'lastWeek', 'x');
    utimesSync(fileOn(node, 'lastWeek'), lastWeek, lastWeek);
  }
  start('one');
  await vi.waitFor(() => expect(existsSync(path.join(folder, 'one', 'state'))).toBe(true), patience);
  unlinkSync(fileOn('one', 'lastWeek'));
  await pause(2000);
  await stop('one');
  start('one');
  start('two');
  await areSettled();
  expect(onBoth('lastWeek')).toEqual([undefined, undefined]);
});

it('a node whose disk is not mounted, or whose clean-up took all, ends nothing and gets all', async () => {
  await share({ stays: 'x', cleaned: 'x' });
  await pause(1100);
  unlinkSync(fileOn('two', 'cleaned'));
  await pause(500);
  await stop('two');
  rmSync(path.join(folder, 'two', 'sessions'), { recursive: true });
  start('two');
  await areSettled();
  expect([...onBoth('stays'), ...onBoth('cleaned')]).toEqual(['x', 'x', 'x', 'x']);
});
