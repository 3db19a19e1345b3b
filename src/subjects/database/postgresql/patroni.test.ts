import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { loadProgram } from '../../../../test/support/postgresql-program.ts';
import { hasPython, startPython } from '../../../../test/support/python.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-patroni-'));

/** The node's program, with answers as Patroni 4.0 and etcd 3.5 give them. */
const prepare = `${loadProgram(folder)}
cluster = database.Cluster()
database.has_room = lambda: True
database.check_generation = lambda *words: None
database.data_folder = lambda: sys.argv[1]
database.read_output = lambda *words, **options: "active\\n"
`;

const settings = {
  cluster: 'shop',
  node: 'two',
  nodes: { one: '192.0.2.11', two: '192.0.2.12' },
  arbiter: { address: '192.0.2.30', port: 24000 },
  addresses: ['192.0.2.20'],
};

beforeAll(() => {
  writeFileSync(path.join(folder, 'settings.json'), JSON.stringify(settings));
});
afterAll(() => rmSync(folder, { recursive: true }));

const python = startPython(prepare, folder);

it.skipIf(!hasPython)('knows by what Patroni answers whether this node accepts writes', async () => {
  const answers: readonly (readonly [number, object | undefined, string])[] = [
    [200, { state: 'running', role: 'primary' }, 'ready'],
    // Debian 12.
    [200, { state: 'running', role: 'master' }, 'ready'],
    [200, { state: 'running', role: 'replica' }, 'promoting'],
    [503, { state: 'running', role: 'replica', sync_standby: true }, 'standby'],
    [503, { state: 'running', role: 'replica' }, 'behind'],
    [503, { state: 'running', role: 'replica', sync_standby: true, cluster_unlocked: true }, 'waiting'],
    [503, { state: 'creating replica', role: 'replica' }, 'copying'],
    [503, { state: 'starting', role: 'replica' }, 'starting'],
    [0, undefined, 'silent'],
  ];
  const seen = await python(
    `found = []
for status, reply, _ in given:
    def patroni(*words, **options):
        if not status: raise OSError("no answer")
        return status, json.dumps(reply)
    cluster.patroni = patroni
    found.append(database.look(cluster)["state"])
print(json.dumps(found))`,
    answers,
  );
  expect(seen).toEqual(answers.map(([, , state]) => state));
});

it.skipIf(!hasPython)('leaves a full disk only for a node that has room', async () => {
  const started = await python(
    `found = []
database.start = lambda *words, **options: found.append(words[1])
for room in given:
    database.attributes = lambda name: {"one": room, "two": "0"}
    database.Watcher(cluster).leave_full()
    found.append(room)
print(json.dumps(found))`,
    ['0', '1'],
  );
  expect(started).toEqual(['0', 'hand-over', '1']);
});

it.skipIf(!hasPython)('fetches the database to the address from a node that stays outside of the cluster', async () => {
  const started = await python(
    `found = []
database.start = lambda *words, **options: found.append(" ".join(words[1:]))
other = database.Cluster()
other.leads = lambda node: node == "one"
database.find_present = lambda addresses: True
for members, is_paused in given:
    database.attributes = lambda name: dict.fromkeys(members.split(), "0")
    other.ask = lambda path: {"pause": is_paused}
    watcher = database.Watcher(other)
    for turn in range(2):
        found.append(turn)
        watcher.fetch_leader()
print(json.dumps(found))`,
    [
      ['one two', false],
      // Pacemaker does not answer.
      ['', false],
      ['two', true],
      ['two', false],
    ],
  );
  expect(started).toEqual([0, 1, 0, 1, 0, 1, 0, 1, 'switch-over one two']);
});

it.skipIf(!hasPython)(
  'goes on reporting a server that runs on while Patroni, which hung, is started again',
  async () => {
    const seen = await python(
      `database.answers = lambda limit: True
database.is_busy = lambda: False
database.set_attribute = lambda name, value: True
watcher = database.Watcher(cluster)
found = []
for state in given:
    database.look = lambda cluster: {"state": state}
    watcher.turn()
    found.append(watcher.current["state"])
print(json.dumps(found))`,
      ['ready', 'silent', 'silent', 'silent', 'stopped', 'starting', 'ready'],
    );
    expect(seen).toEqual(['ready', 'ready', 'ready', 'ready', 'ready', 'ready', 'ready']);
  },
);

it.skipIf(!hasPython)('reports a new state at once', async () => {
  const seen = await python(
    `import threading, time
written = []
database.set_attribute = lambda name, value: True
database.report = lambda cluster, seen, overview: seen
database.write_file = lambda path, text, **options: written.append(json.loads(text)["state"])
watcher = database.Watcher(cluster)
threading.Thread(target=database.keep_report, args=(cluster, watcher), daemon=True).start()
began = time.monotonic()
for state in given:
    database.look = lambda cluster: {"state": state}
    watcher.turn()
    while written[-1:] != [state] and time.monotonic() - began < 20: time.sleep(0.01)
print(json.dumps([written, time.monotonic() - began < 5]))`,
    ['standby', 'behind', 'standby'],
  );
  expect(seen).toEqual([['standby', 'behind', 'standby'], true]);
});

it.skipIf(!hasPython)('measures for how long no node accepted writes while the other one takes over', async () => {
  const reply = await python(
    `since = 0
def sleep(seconds):
    global since
    since += seconds
database.time.monotonic = lambda: since
database.time.sleep = sleep
def address():
    return "192.0.2.11" if since < 0.3 else "" if since < 0.8 else "192.0.2.12"
database.address_for_writes = address
database.find_present = lambda addresses: False
cluster.patroni = lambda *words, **options: (200, "Successfully switched over")
lines = []
relais.postgresql.hand_over.print = lambda text, **options: lines.append(text)
database.switch_over(cluster, "one", given)
print(json.dumps(lines))`,
    'two',
  );
  const [, seconds] = /^no writes for ([\d.]+) s$/.exec(String(reply)) ?? [];
  expect(Number(seconds)).toBeGreaterThan(0.3);
  expect(Number(seconds)).toBeLessThan(3);
});

it.skipIf(!hasPython)('reports its state on a node that has no data yet', async () => {
  const seen = await python(
    `def missing(): raise FileNotFoundError("patroni.env")
database.data_folder = missing
cluster.ask = lambda path: {}
database.find_present = lambda addresses: False
def store(*words): raise ConnectionRefusedError()
cluster.store = store
print(json.dumps(database.report(cluster, given, database.Overview())))`,
    { state: 'stopped' },
  );
  expect(seen).toMatchObject({ state: 'stopped', arbiter: 'stopped' });
});

it.skipIf(!hasPython)('keeps what only a node had that was given up, and nothing else', async () => {
  const cases: readonly (readonly [string, boolean, string | null, readonly [number, number], boolean])[] = [
    ['it wrote on alone', true, '[5, 100]', [5, 200], true],
    ['it has no more than the others', true, '[5, 100]', [5, 100], false],
    ['it had taken over from the others', true, '[5, 100]', [6, 50], true],
    ['the others took over from it', true, '[6, 50]', [5, 100], false],
    ['it followed, and has no more', false, '[5, 100]', [5, 100], false],
    ['it followed, and the other one went back to a snapshot', false, '[5, 100]', [5, 200], true],
    ['it went back to a snapshot that could not be read', true, '[5, 100]', [0, 0], true],
    ['nobody gave it up', true, null, [5, 200], false],
  ];
  const kept = await python(
    `kept, removed = [], []
for _, was_primary, mark, position, _ in given:
    folder = database.data_folder()
    open(folder + "/PG_VERSION", "w").close()
    if not was_primary: open(folder + "/standby.signal", "w").close()
    database.Cluster.stored = lambda self, name: mark
    database.Cluster.remove = lambda self, name: removed.append(name)
    database.write_position = lambda folder: position
    moved = []
    database.set_aside = moved.append
    database.keep()
    kept.append(bool(moved))
    if not was_primary: os.remove(folder + "/standby.signal")
print(json.dumps([kept, len(removed)]))`,
    cases,
  );
  // It counts once: otherwise a node that has followed since, and taken over, would give up its data at its next start.
  const marked = cases.filter(([, , mark]) => mark !== null);
  expect(kept).toEqual([cases.map(([, , , , expected]) => expected), marked.length]);
});

it.skipIf(!hasPython)('gives up only nodes that do not answer when one goes on alone', async () => {
  const marked = (await python(
    `marked = []
database.Cluster.put = lambda self, name, value: marked.append([name, value])
database.Cluster.ask = lambda self, path, node=None: {"state": "running"} if node in given else {}
database.Cluster.stored = lambda self, name: "7"
database.write_position = lambda folder: (5, 100)
database.run_or_exit = lambda *words, **options: ""
database.wait_until = lambda *words: None
database.alone()
others = [node for node in database.Cluster().nodes if node != database.Cluster().own]
print(json.dumps([marked, others]))`,
    [],
  )) as readonly [readonly (readonly string[])[], readonly string[]];
  expect(marked[0]).toEqual(marked[1].map((node) => [`kept/${node}`, '[5, 100]']));
  expect(marked[1].length).toBeGreaterThan(0);
});

it.skipIf(!hasPython)('forgets why the server did not start, as soon as it has another state', async () => {
  const reports = await python(
    `database.CLOSER = sys.argv[1] + "/closer.json"
database.write_file(database.CLOSER, json.dumps({"refuses": "FATAL", "lacks": [], "since": 100}))
print(json.dumps([database.read_closer_look(since) for since in (100, 130)]))`,
    null,
  );
  expect(reports).toEqual([{ refuses: 'FATAL', lacks: [] }, { lacks: [] }]);
});
