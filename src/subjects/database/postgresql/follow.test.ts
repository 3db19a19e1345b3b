/** The database follows an address that can't come to it, and a planned move does not wait for Patroni's sleep. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { loadProgram } from '../../../../test/support/postgresql-program.ts';
import { hasPython, startPython } from '../../../../test/support/python.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-follow-'));

const prepare = `${loadProgram(folder)}
import time
database.data_folder = lambda: sys.argv[1]
database.note = lambda text: None
cluster = database.Cluster()
`;

beforeAll(() => {
  const nodes = { one: '192.0.2.11', two: '192.0.2.12' };
  const settings = { cluster: 'shop', node: 'two', nodes, addresses: ['a', 'b'] };
  writeFileSync(path.join(folder, 'settings.json'), JSON.stringify(settings));
});
afterAll(() => rmSync(folder, { recursive: true }));

const python = startPython(prepare, folder);

/** The watcher of two, a turn a second. A turn is the state and the addresses that are here. Returns when it takes over. */
const takesOverAt = (turns: readonly (readonly [string, string, number])[], options: object = {}): Promise<unknown> =>
  python(
    `turns, options = given
started, now = [], 0
database.time.monotonic = lambda: now
database.start = lambda *words, **more: started.append(f"{now} {' '.join(words[1:])}")
database.read_output = lambda *words, **more: "active"
database.set_attribute = lambda name, value: True
database.attributes = lambda name: {"one": options.get("attribute", "1"), "two": "0"}
database.has_room = lambda: options.get("hasRoom", True)
database.is_settled = lambda: options.get("isSettled", True)
database.find_present = lambda addresses: False
cluster.leads = lambda node: node == "one"
cluster.ask = lambda path: {"pause": options.get("isPaused")}
watcher = database.Watcher(cluster)
for state, held, seconds in turns:
    database.look = lambda cluster: {"state": state}
    database.find_held = lambda addresses: frozenset(held)
    for second in range(seconds):
        watcher.turn()
        now += 1
print(json.dumps(started))`,
    [turns, options],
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
  ])('does not while %s', async (_, options) => {
    expect(await takesOverAt([['standby', 'ab', 10]], options)).toEqual([]);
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

/** The watcher of two, which accepts writes and has the address. Returns when it hands over. */
const leavesAt = (options: object, seconds = 100): Promise<unknown> =>
  python(
    `import tempfile
options, seconds = given
started, now, written = [], 0, None
run = tempfile.mkdtemp(dir=sys.argv[1])
from relais.system import locks
database.start_failed_services = lambda: None
locks.APPLY_LOCK, database.server_state = f"{run}/relais/lock", lambda server: f"{run}/relais-{server}"
def write(name, text):
    os.makedirs(os.path.dirname(f"{run}/{name}"), exist_ok=True)
    with open(f"{run}/{name}", "w") as file: file.write(text)
if options.get("isApplied"): write("relais/lock", f"{os.getpid()} apply")
values = {"nginx-ready": {"one": "1", "two": "0"}, "database-ready": {"one": "0", "two": "1"}, **options.get("values", {})}
database.time.monotonic = lambda: now
database.start = lambda *words, **more: started.append(f"{now} {' '.join(words[1:])}")
database.read_output = lambda *words, **more: "active"
database.set_attribute = lambda name, value: True
database.attributes = lambda name: values.get(name, {})
database.has_room = lambda: True
database.look = lambda cluster: {"state": "ready"}
database.find_held = lambda addresses: frozenset("ab")
cluster.others_complete = lambda: options.get("complete", ["one"])
cluster.ask = lambda path: {"pause": options.get("isPaused")}
watcher = database.Watcher(cluster)
watcher.causes.found = options.get("causes", {})
for now in range(seconds):
    code = 200 if now in options.get("answersAt", []) else options.get("code", 502)
    if code != written: write("relais-nginx-ready.answers", f"200 http://a.test/\\n{code} http://b.test/\\nbytes 502 http://a.test/\\n")
    written = code
    watcher.turn()
print(json.dumps(started))`,
    [options, seconds],
  );

describe.skipIf(!hasPython)('a node that accepts writes, and has lost the program of a site', () => {
  it('hands them over after 20 s, and once in ten minutes', async () => {
    expect(await leavesAt({}, 700)).toEqual(['20 hand-over one', '620 hand-over one']);
  });

  it.each([
    ['the program is back in time', { answersAt: [19, 38, 57, 76, 95] }],
    ['the program is only slow', { code: 0 }],
    ['the page has an error of its own', { code: 500 }],
    ['statements wait for a lock', { causes: { locks: [] } }],
    ['the other node is no better', { values: { 'nginx-ready': { one: '0', two: '0' } } }],
    ['the health check blames a traffic spike', { values: { 'nginx-ready': { one: '1', two: '1' } } }],
    ['the other node has no MariaDB', { values: { 'database-mariadb-ready': { one: '0', two: '1' } } }],
    ['the other node lacks writes', { complete: [] }],
    ['an apply is at work', { isApplied: true }],
    ['Patroni is paused', { isPaused: true }],
  ])('keeps them if %s', async (_, options) => {
    expect(await leavesAt(options)).toEqual([]);
  });
});

describe.skipIf(!hasPython)('a planned move', () => {
  it('ends the work and writes the buffers before visitors wait, and hands the address on last', async () => {
    const happened = await python(
      `happened, pid_file = [], sys.argv[1] + "/postmaster.pid"
open(pid_file, "w").close()
with open(sys.argv[1] + "/wait", "w") as file:
    file.write('#!/bin/sh\\ntouch "$0.held"; shift 2; "$@"; rm "$0.held"\\n')
os.chmod(file.name, 0o755)
database.WAIT = file.name
def happens(what): happened.append(what + (", held" if os.path.exists(file.name + ".held") else ""))
database.WORK_PAUSED, database.WORK = sys.argv[1] + "/rests", sys.argv[1] + "/work"
with open(database.WORK, "w") as work:
    work.write(f'#!/bin/sh\\nflock -sn "{database.WORK_PAUSED}-$2" true || [ -e "{file.name}.held" ] || touch "$0.ended"\\n')
os.chmod(database.WORK, 0o755)
def patroni(*words, **options):
    time.sleep(0.05)
    happens("stop")
    os.remove(pid_file)
    happens("lock to one")
    return 200, ""
cluster.patroni, cluster.leads, cluster.others_complete = patroni, lambda node="two": node == "two", lambda: ["one"]
database.Cluster = lambda: cluster
database.rows = lambda text, *words, **options: happens(text + (" without work" if os.path.exists(database.WORK + ".ended") else ""))
database.runs = lambda cluster, node: True
database.address_for_writes = lambda: "192.0.2.11" if any("lock" in each for each in happened) else ""
database.set_attribute = lambda name, value: happens(f"{name} {value}")
database.find_present = lambda addresses: not any("database-ready" in each for each in happened)
relais.postgresql.hand_over.print = relais.postgresql.move.print = lambda *words, **options: None
database.hand_over("one")
happens("end")
print(json.dumps(happened))`,
      null,
    );
    expect(happened).toEqual([
      ...['CHECKPOINT without work', 'CHECKPOINT without work'],
      ...['stop, held', 'lock to one, held', 'database-ready 0, held', 'end'],
    ]);
  });
});
