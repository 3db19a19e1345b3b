/** The database follows an address that can't come to it, and a planned move does not wait for Patroni's sleep. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { writeProgramOfNodes } from '../../../../test/support/postgresql-program.ts';
import { hasPython, startPython } from '../../../../test/support/python.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-follow-'));

const prepare = `
import importlib.util, json, os, sys, threading, time
spec = importlib.util.spec_from_file_location("database", sys.argv[1] + "/database.py")
database = importlib.util.module_from_spec(spec)
spec.loader.exec_module(database)
database.SETTINGS = sys.argv[1] + "/settings.json"
database.data_folder = lambda: sys.argv[1]
database.note = lambda text: None
cluster = database.Cluster()
`;

beforeAll(() => {
  writeProgramOfNodes(folder);
  const nodes = { one: '192.0.2.11', two: '192.0.2.12' };
  const settings = { cluster: 'shop', node: 'two', nodes, addresses: ['a', 'b'] };
  writeFileSync(path.join(folder, 'settings.json'), JSON.stringify(settings));
});
afterAll(() => rmSync(folder, { recursive: true }));

const python = startPython(prepare, folder);

/** The watcher of two, a turn a second. A turn is the state and the addresses that are here. Returns when it takes over. */
const takesOverAt = (turns: readonly (readonly [string, string, number])[], wishes: object = {}): Promise<unknown> =>
  python(
    `turns, wishes = given
started, now = [], 0
database.time.monotonic = lambda: now
database.subprocess.Popen = lambda words, **more: started.append(f"{now} {' '.join(words[1:])}")
database.output = lambda *words, **more: "active"
database.set_attribute = lambda name, value: True
database.attributes = lambda name: {"one": wishes.get("attribute", "1"), "two": "0"}
database.has_room = lambda: wishes.get("hasRoom", True)
database.is_settled = lambda: wishes.get("isSettled", True)
database.serves = lambda cluster: False
cluster.leads = lambda node: node == "one"
cluster.ask = lambda path: {"pause": wishes.get("isPaused")}
watcher = database.Watcher(cluster)
for state, held, seconds in turns:
    database.look = lambda cluster: {"state": state}
    database.find_held = lambda addresses: frozenset(held)
    for second in range(seconds):
        watcher.turn()
        now += 1
print(json.dumps(started))`,
    [turns, wishes],
  );

describe.skipIf(!hasPython)('a standby that visitors come to', () => {
  it('takes over the writes after 3 s, and tries again every 30 s', async () => {
    expect(await takesOverAt([['standby', 'ab', 40]])).toEqual(['3 switch-over one two', '33 switch-over one two']);
  });

  it('does not for an address that passes by, or while it lacks writes', async () => {
    const passing = [
      ['standby', 'ab', 3],
      ['standby', '', 1],
    ] as const;
    expect(await takesOverAt([...passing, ...passing, ['behind', 'ab', 10]])).toEqual([]);
  });

  it.each([
    ['Pacemaker is still at work', { isSettled: false }],
    ['Pacemaker does not know yet where writes are accepted', { attribute: '0' }],
    ['Patroni is paused', { isPaused: true }],
    ['its disk is full', { hasRoom: false }],
  ])('does not while %s', async (_, wishes) => {
    expect(await takesOverAt([['standby', 'ab', 10]], wishes)).toEqual([]);
  });

  it('takes the writes back if no address has followed them', async () => {
    const turns = [
      ['ready', 'ab', 1],
      ['standby', 'ab', 5],
    ] as const;
    expect(await takesOverAt(turns)).toEqual(['4 switch-over one two']);
  });

  it('takes them for one of two addresses that arrives, but not back for one that stayed behind', async () => {
    expect(await takesOverAt([['standby', 'a', 5]])).toEqual(['3 switch-over one two']);
    const turns = [
      ['ready', 'b', 1],
      ['standby', 'b', 100],
    ] as const;
    expect(await takesOverAt(turns)).toEqual([]);
  });
});

describe.skipIf(!hasPython)('a planned move', () => {
  it('writes the buffers before visitors wait, hands the lock on once the server has stopped, and the address last', async () => {
    const happened = await python(
      `happened, pid_file = [], sys.argv[1] + "/postmaster.pid"
open(pid_file, "w").close()
with open(sys.argv[1] + "/wait", "w") as file:
    file.write('#!/bin/sh\\ntouch "$0.held"; shift 2; "$@"; rm "$0.held"\\n')
os.chmod(file.name, 0o755)
sys.modules["relais_postgresql.move"].WAIT = file.name
def happens(what): happened.append(what + (", held" if os.path.exists(file.name + ".held") else ""))
def patroni(*words, **wishes):
    time.sleep(0.05)
    happens("stop")
    os.remove(pid_file)
    time.sleep(5)
    happens("Patroni releases the lock")
    return 200, ""
cluster.patroni, cluster.leads, cluster.others_complete = patroni, lambda node="two": node == "two", lambda: ["one"]
database.Cluster = lambda: cluster
database.rows = lambda text, *words, **wishes: happens(text)
database.hand_lock = lambda cluster, former, to: happens(f"lock to {to}")
database.address_for_writes = lambda: "192.0.2.11" if any("lock" in each for each in happened) else ""
database.set_attribute = lambda name, value: happens(f"{name} {value}")
database.serves = lambda cluster: not any("database-ready" in each for each in happened)
database.print = sys.modules["relais_postgresql.move"].print = lambda *words, **wishes: None
database.hand_over("one")
happens("end")
print(json.dumps(happened))`,
      null,
    );
    expect(happened).toEqual(['CHECKPOINT', 'stop, held', 'lock to one, held', 'database-ready 0, held', 'end']);
  });
});
