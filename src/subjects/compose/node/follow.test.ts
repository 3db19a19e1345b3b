import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../../test/support/python.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-follow-'));
afterAll(() => rmSync(folder, { recursive: true }));

const python = startPython(
  `import json, os, sys, threading, time
sys.dont_write_bytecode = True
sys.path.insert(0, sys.argv[1])
from relais_stacks.follow import Follower, is_local
`,
  import.meta.dirname,
);

describe.skipIf(!hasPython)('a stack behind a site', () => {
  it('tells the addresses of its node from others', async () => {
    const found = await python('print(json.dumps([is_local(ip) for ip in given]))', [
      '127.0.0.1',
      '192.0.2.77',
      '2001:db8::77',
    ]);
    expect(found).toEqual([true, false, false]);
  });

  it('ends when its address is about to leave, and begins again only without that mark', async () => {
    const steps = await python(
      `def follower():
    return Follower(given, "shop", "127.0.0.1", threading.Event())
first = follower()
steps = [first.await_address(), os.path.exists(first.own_mark)]
open(first.leaving_mark, "w").close()
steps += [first.ending.wait(20), first.has_left, follower().is_staying()]
os.utime(first.leaving_mark, (0, time.time() - 1000))
print(json.dumps([*steps, follower().is_staying()]))`,
      folder,
    );
    expect(steps).toEqual([true, true, true, true, false, true]);
  });

  it('stays away only as long as PostgreSQL is handed over', async () => {
    const steps = await python(
      `sys.path.insert(0, given[1])
from relais_postgresql import move
move.STACKS = given[0]
followers = [Follower(given[0], "shop", ip, threading.Event()) for ip in ("127.0.0.2", "127.0.0.3")]
with move.stacks_stopped(["127.0.0.2"]):
    during = [each.is_staying() for each in followers]
print(json.dumps([during, [each.is_staying() for each in followers]]))`,
      [folder, path.join(import.meta.dirname, '../../database/postgresql/node')],
    );
    expect(steps).toEqual([
      [false, true],
      [true, true],
    ]);
  });
});
