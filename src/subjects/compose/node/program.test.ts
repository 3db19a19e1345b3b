/** The rules of the program `stack` that need no podman. */
import { mkdirSync, mkdtempSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../../test/support/python.ts';

const root = mkdtempSync(path.join(tmpdir(), 'relais-stack-'));
afterAll(() => rmSync(root, { recursive: true }));

const python = startPython(`import subprocess, threading, time
from relais.compose import stack, unit
from relais.compose.container import Container, Made
from relais.compose.images import *
from relais.compose.stack import Stack
from relais.compose.versions import checks
from relais.compose.versions.checks import *
from relais.compose.versions.new_version import with_those_before
from relais.compose.volumes import folder_inside
`);

/** Returns the value, or the message of the failure. */
const attempt = (expression: string, given: unknown, before = '') =>
  python(
    `${before}\ntry:\n    print(json.dumps(${expression}))\nexcept Failed as why:\n    print(json.dumps(str(why)))`,
    given,
  );

describe.skipIf(!hasPython)('a container', () => {
  it.each([
    ['s6-overlay', { Entrypoint: ['/init'] }, [], true],
    ['a script in front of it', { Entrypoint: ['/start.sh'], Env: ['S6_VERBOSITY=1'] }, [], true],
    [
      'the same with another entry point',
      { Entrypoint: ['/init'], Env: ['S6_VERBOSITY=1'] },
      ['--entrypoint=["sh"]'],
      false,
    ],
    ['an ordinary program', { Entrypoint: null, Cmd: ['/app/init'] }, [], false],
  ])('has its own init or not: %s', async (_, config, options, wanted) => {
    expect(await attempt('has_own_init(*given, [])', [config, options])).toBe(wanted);
  });

  it.each([
    ['its data folder', {}, 'is MongoDB, whose files in /data would be damaged'],
    ['more options', { command: ['--auth'] }, 'is MongoDB'],
    ['PGDATA', { command: ['postgres'], environment: { PGDATA: '/files/pg' } }, 'is PostgreSQL, whose files in /files'],
    ['a client', { command: ['mongodump'] }, null],
    ['only another folder', { mounts: [{ kind: 'copied', to: '/files', isReadOnly: false }] }, null],
    ['a cache', { mounts: [{ kind: 'cache', to: '/data', isReadOnly: false }] }, null],
  ])('is refused if its image is a database whose files are copied: %s', async (_, own, wanted) => {
    const image = {
      Entrypoint: ['docker-entrypoint.sh'],
      Cmd: ['mongod'],
      Env: ['A=b=c'],
      Volumes: { '/data/db': {} },
    };
    const mounts = ['/files', '/data'].map((to) => ({ kind: 'copied', to, isReadOnly: false }));
    const facts = { name: 'db', command: [], options: [], environment: {}, mounts, ...own };
    expect(await attempt('check_server_files(*given)', [image, facts])).toEqual(
      wanted && expect.stringContaining(wanted),
    );
  });

  it.each([
    ['', '0:0'],
    ['node', '1000:100'],
    ['1000', '1000:100'],
    ['4711', '4711:0'],
    ['node:staff', '1000:50'],
    ['5:6', '5:6'],
  ])('knows the numbers of the user “%s”', async (user, wanted) => {
    const [users, groups] = [['root:x:0:0', 'node:x:1000:100'], ['staff:x:50:']].map((lines) =>
      lines.map((line) => line.split(':')),
    );
    expect(await attempt('numbers_of(*given)', [user, users, groups])).toBe(wanted);
  });

  it('is created again if its folder was replaced, or its process has ended, since it was prepared', async () => {
    const steps = await attempt(
      'steps',
      path.join(root, 'replaced'),
      `os.mkdir(given)
each, waiting = Container(Stack("web"), {"name": "app", "mounts": [{"kind": "node", "from": given}]}), subprocess.Popen("cat", stdin=subprocess.PIPE)
each.made = Made(waiting.pid, os.pidfd_open(waiting.pid), "", each.mounted())
steps = [each.is_made()]
os.rename(given, given + ".old"); os.mkdir(given); steps.append(each.is_made())
os.rename(given + ".old", given); steps.append(each.is_made())
waiting.communicate(); steps.append(each.is_made())`,
    );
    expect(steps).toEqual([true, false, true, false]);
  });

  it('gets a folder inside its volume, but never one that a link there points to', async () => {
    const volume = path.join(root, 'volume');
    mkdirSync(volume, { mode: 0o750 });
    symlinkSync(root, path.join(volume, 'link'));
    expect(await attempt('folder_inside(*given)', [volume, 'a/b'])).toBe(`${volume}/a/b`);
    expect(statSync(`${volume}/a/b`).mode).toBe(statSync(volume).mode);
    expect(await attempt('folder_inside(*given)', [volume, 'link/x'])).toContain('is no folder, or a link');
  });
});

describe.skipIf(!hasPython)('a new version', () => {
  const mount = (kind: string, from: string) => ({ kind, from, to: '/media' });
  const [media, uploads, cache] = [mount('copied', 'media'), mount('copied', 'uploads'), mount('cache', 'media')];
  const [inMedia, inUploads] = ['/srv/volumes/web/media', '/srv/volumes/web/uploads'];
  const inCache = '/var/cache/relais-stacks/web/media';

  it.each([
    ['keeps its volume', [media], [media], [inMedia], null],
    ['has renamed it', [media], [uploads], [inMedia], `mv -T ${inMedia} ${inUploads}`],
    ['has renamed it, and the admin has moved the files', [media], [uploads], [inUploads], null],
    ['has none any more', [media], [], [inMedia], `mv -T ${inMedia} ${inMedia}.old`],
    ['copies what was a cache', [cache], [media], [inCache], `cp -aT ${inCache} ${inMedia}`],
    ['does without its cache', [cache], [], [inCache], null],
  ])('is refused only if it would miss files: it %s', async (_, before, after, filled, remedy) => {
    const result = await attempt(
      'check_volumes(Stack("web"), Stack("web", is_trial=True))',
      { before, after, filled },
      `stack.read_json = lambda file, _: {"containers": [{"name": "app", "mounts": given["after" if "next" in file else "before"]}]}
checks.has_files, stack.is_stopped = given["filled"].__contains__, lambda _: False`,
    );
    expect(result).toEqual(remedy && expect.stringContaining(remedy));
  });

  it.each([
    ['takes the place of a stack with files', ['new'], ['/srv/volumes/old/media'], 'name: old'],
    ['comes next to it', ['old', 'new'], ['/srv/volumes/old/media'], null],
    ['takes the place of an empty one', ['new'], [], null],
    ['has got its files', ['new'], ['/srv/volumes/old/media', '/srv/volumes/new/media'], null],
  ])('of a new stack is refused only if it may be a renamed one: it %s', async (_, inFile, filled, remedy) => {
    const result = await attempt(
      'check_renamed(Stack("new", is_trial=True), given["inFile"])',
      { inFile, filled, mounts: [media] },
      `stack.read_json = lambda *_: {"site": "new.test", "containers": [{"name": "app", "mounts": given["mounts"]}]}
checks.has_files, stack.glob.glob = given["filled"].__contains__, lambda _: ["/old.json", "/old.next.json", "/new.next.json"]`,
    );
    expect(result).toEqual(remedy && expect.stringContaining(remedy));
  });

  it('is refused if files of other users would no longer be copied', async () => {
    const check = (found: string) =>
      attempt(
        'check_owners(Stack("web"), Stack("web", is_trial=True))',
        found,
        `stack.read_json = lambda file, _: {"owner": 33, "keepsOwners": "next" not in file, "containers": [{"name": "app", "writes": True}]}
checks.find, os.path.isdir = lambda *_: given.encode(), lambda _: True`,
      );
    expect(await check('/srv/volumes/web/key')).toContain('writes-as: { app: any }');
    expect(await check('')).toBeNull();
  });

  it.each([
    [false, ['gunicorn', '--workers', '3', '--worker-class', 'gevent'], {}],
    [false, ['/app/worker', 'worker.py', 'worker:app'], { worker: '1', MAIL: 'worker@shop.test', A: 'worker=2' }],
    [false, [], { URL: 'http://worker.shop.test/worker', KIND: 'my_worker' }],
    [true, [], { URL: 'http://worker/render' }],
    [true, [], { URL: 'amqp://me:secret@worker:5672' }],
    [true, [], { SEARCH: 'worker' }],
    [true, [], { HOSTS: 'one\nworker,two' }],
    [true, ['serve', '--backend=worker:9000'], {}],
  ])(
    'is tried with another container only if it names that host: %s for %j %j',
    async (isTried, command, environment) => {
      const containers = [
        { name: 'app', names: ['app'], after: {}, command, environment },
        { name: 'worker', names: ['worker'], after: {}, command: [], environment: {} },
      ];
      const tried = await attempt(
        'with_those_before(Stack("web"), ["app"])',
        { containers },
        'stack.read_json = lambda *_: given',
      );
      expect(tried).toEqual(isTried ? ['app', 'worker'] : ['app']);
    },
  );

  it('is refused if it would get an empty database', async () => {
    const accounts = ['shop', 'store'].map((database) => ({ engine: 'postgresql', database }));
    const check = (names: string) =>
      attempt('check_database(*given[:2])', [...accounts, names], 'checks.run = lambda *_: given[2]');
    expect(await check('postgres\nshop')).toContain('would get the empty store');
    expect(await check('shop\nstore')).toBeNull();
  });

  it('is tried with the password that the running one needs', async () => {
    const account = { user: 'shop', password: 'shop', database: 'shop' };
    const environment = {
      URL: 'postgres://shop:shop@db/shop',
      DB_PASSWORD: 'shop',
      DB_USER: 'shop',
      DSN: 'user=shop password=shop',
    };
    const facts = {
      account,
      containers: [{ environment }],
      files: { secret: 'shop\n', settings: 'user: shop\npass: "shop"\n' },
    };
    expect(await attempt('keep_password(*given) or given[1]', [{ ...account, password: 'o/d' }, facts])).toEqual({
      account: { ...account, password: 'o/d' },
      containers: [
        {
          environment: {
            URL: 'postgres://shop:o%2Fd@db/shop',
            DB_PASSWORD: 'o/d',
            DB_USER: 'shop',
            DSN: 'user=shop password=o/d',
          },
        },
      ],
      files: { secret: 'o/d', settings: 'user: shop\npass: "o/d"\n' },
    });
  });
});

describe.skipIf(!hasPython)('a stack that starts and stops slowly', () => {
  it.each([
    ['leaves with the address', true, /^held (room ){2,}released held$/],
    ['restarts', false, /^held (room ){2,}released held( room)+$/],
  ])('has waiting rooms, but none while visitors are released: it %s', async (_, hasLeft, wanted) => {
    const happened = await python(
      `from unittest import mock
from relais.compose.network import waiting
happened, rooms = [], threading.Semaphore(0)
own = mock.Mock(service="shop", facts={"containers": [{"ports": [{"published": 61000}]}]})
own.is_in_docker, own.status_of_page, own.ending.is_set = lambda: False, lambda: 200, lambda: False
own.hold = lambda is_held: happened.append("held" if is_held else "released")
own.start = lambda names: rooms.acquire(timeout=10) and rooms.acquire(timeout=10)
own.containers, own.stop = {}, lambda: given or rooms.acquire(timeout=10)
own.waiting_room = lambda: Stack.waiting_room(own)
def open_room(*where):
    rooms.release()
    time.sleep(0.05)
    happened.append("room")
others = {"follower_of": lambda _: mock.Mock(has_left=given), "begin_again": mock.DEFAULT, "signal": mock.DEFAULT}
others |= {"keep_rules": mock.DEFAULT, "watch_page": mock.DEFAULT}
with mock.patch.multiple(unit, Stack=lambda name: own, **others):
    with mock.patch.multiple(waiting, open_room=open_room, FIRST_ROOM_S=0, NEXT_ROOM_S=0):
        unit.keep_running("shop")
print(json.dumps(" ".join(happened)))`,
      hasLeft,
    );
    expect(happened).toMatch(wanted);
  });
});
