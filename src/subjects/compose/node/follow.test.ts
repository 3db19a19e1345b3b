import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../../test/support/python.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-follow-'));
afterAll(() => rmSync(folder, { recursive: true }));

const python = startPython(
  `import json, os, sys, threading, time
from relais.compose.move.follow import Follower, is_local
`,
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

  it('does not begin while it is marked as elsewhere, and does not wait for the other stacks', async () => {
    const steps = await python(
      `shop, wiki = (Follower(given, name, "127.0.0.3", threading.Event()) for name in ("shop", "wiki"))
open(wiki.elsewhere_mark, "w").close()
print(json.dumps([shop.is_staying(), wiki.is_staying()]))`,
      folder,
    );
    expect(steps).toEqual([true, false]);
  });

  it('is released only when its containers have ended, and learns of that without polling', async () => {
    const steps = await python(
      `from relais.compose.move import follow, part
part.STACKS, part.STOP_S, follow.LOOK_S, steps = given, 3600, 3600, []
follower = Follower(given, "shop", "127.0.0.2", threading.Event())
follower.await_address()
def stop():
    follower.ending.wait()
    steps.append("containers end")
    os.unlink(follower.own_mark)
threading.Thread(target=stop).start()
part.release("127.0.0.2", "shop")
steps += ["released", follower.is_staying()]
part.finish("127.0.0.2", "shop")
print(json.dumps([*steps, follower.is_staying()]))`,
      folder,
    );
    expect(steps).toEqual(['containers end', 'released', false, true]);
  });
});
