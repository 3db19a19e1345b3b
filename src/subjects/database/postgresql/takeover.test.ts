import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { loadProgram } from '../../../../test/support/postgresql-program.ts';
import { hasPython, startPython } from '../../../../test/support/python.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-takeover-'));

/** The program of the node `two`, with an etcd in which `one` leads and `two` has every write. */
const prepare = `${loadProgram(folder)}
import base64
cluster = database.Cluster()
done, keys, meanwhile = [], {}, {}
database.note = lambda text: None
database.set_attribute = lambda name, value: done.append(f"{name}={value}") or True
database.kill_server = lambda: done.append("kill")
database.wake_patroni = lambda cluster, node: done.append(f"wake {node}")
def put(name, value, lease="0"):
    if value is None: return keys.pop(cluster.key(name))
    text = value if isinstance(value, str) else json.dumps(value)
    revision = 1 + max([0, *(int(each["mod_revision"]) for each in keys.values())])
    key = cluster.key(name)
    keys[key] = {"key": key, "value": database.encoded(text), "mod_revision": str(revision), "lease": lease}
def store(what, body):
    if what == "range":
        return {"kvs": [dict(each) for key, each in keys.items() if "range_end" in body or key == body["key"]]}
    for name, value in meanwhile.items(): put(name, value)
    fields = {"VALUE": "value", "MOD": "mod_revision", "CREATE": "create_revision"}
    if any(keys.get(each["key"], {"create_revision": "0"}).get(fields[each["target"]]) != each[fields[each["target"]]] for each in body["compare"]):
        return {}
    for each in (each["request_put"] for each in body["success"]):
        name, value = (base64.b64decode(each[field]).decode() for field in ("key", "value"))
        done.append(f"{name} {value} {each.get('lease', 'for ever')}")
    return {"succeeded": True}
cluster.store = store
put("leader", "one", "11")
put("sync", {"leader": "one", "sync_standby": "two"})
put("config", {"synchronous_mode": True})
put("members/one", {"state": "running"}, "11")
put("members/two", {"state": "running"}, "22")
watcher = database.Watcher(cluster)
`;

beforeAll(() => {
  const settings = { cluster: 'shop', node: 'two', nodes: { one: '192.0.2.11', two: '192.0.2.12' }, addresses: [] };
  writeFileSync(path.join(folder, 'settings.json'), JSON.stringify(settings));
});
afterAll(() => rmSync(folder, { recursive: true }));

const python = startPython(prepare);

const taken = ['/relais/shop/leader two 22', '/relais/shop/sync {"leader":"two","sync_standby":null} for ever'];

describe.skipIf(!hasPython)('the lock of another node', () => {
  const take = (before: object, meanwhile: object = {}): Promise<unknown> =>
    python(
      `for name, value in given[0].items(): put(name, value)
meanwhile.update(given[1])
print(json.dumps([database.hand_lock(cluster, "one", "two"), *done]))`,
      [before, meanwhile],
    );
  const alone = { sync: { leader: 'one', sync_standby: null } };

  it('is taken with the lease of this node, and before the note of who has every write', async () => {
    expect(await take({})).toEqual(['handed', ...taken]);
  });

  it.each([
    ['it went on alone', alone],
    ['it waits for a node with a similar name', { sync: { leader: 'one', sync_standby: 'two2' } }],
    ['commits do not wait', { config: { synchronous_mode: false } }],
    ['commits wait for any of several nodes', { config: { synchronous_mode: 'quorum' } }],
    ['Patroni is paused', { config: { synchronous_mode: true, pause: true } }],
    ['this server does not run', { 'members/two': { state: 'creating replica' } }],
    ['the admin keeps this node from taking over', { 'members/two': { state: 'running', tags: { nofailover: true } } }],
  ])('stays where %s', async (_, before) => {
    expect(await take(before)).toEqual(['not ready']);
  });

  it.each([
    ['it goes on alone', alone],
    ['a third node takes over', { leader: 'three' }],
  ])('stays where %s between the look and the transaction', async (_, meanwhile) => {
    expect(await take({}, meanwhile)).toEqual(['not ready']);
  });

  it.each([
    ['it has the lock, but was not promoted yet', { sync: { leader: 'two', sync_standby: 'one' } }],
    ['it has not got the lock yet', { leader: null, sync: { leader: 'two', sync_standby: 'one' } }],
  ])('is taken back in a switchover where %s', async (_, before) => {
    expect(await take(before)).toEqual(['handed', ...taken]);
  });

  it('is not taken if it was free, and another node was quicker', async () => {
    expect(await take({ leader: null }, { leader: 'one' })).toEqual(['not ready']);
  });

  it('is not taken from a third node', async () => {
    expect(await take({ leader: 'three' })).toEqual(['not held']);
  });
});

describe.skipIf(!hasPython)('a node that Corosync has lost', () => {
  const crashed = '<node_state id="1" uname="one" expected="member"/><node_state uname="one2" expected="down"/>';
  const stopped = '<node_state id="1" uname="one" crmd="offline" expected="down"/>';
  const held = `<nvpair id="relais-maintenance-mode" name="maintenance-mode" value="true"/>${crashed}`;
  const replaced = [true, ...taken, 'database-ready=1'];

  it.each([
    ['is replaced, though it may run', crashed, true, replaced],
    ['is replaced after fencing', stopped, false, replaced],
    ['keeps the database if its cluster was stopped, as by relais leave', stopped, true, [true]],
    ['keeps the database in maintenance mode, in which the address stays there', held, true, [true]],
    ['is looked at again while Pacemaker does not answer here', '', true, [false]],
  ])('%s', async (_, cib, isRunning, expected) => {
    const code = `database.read_output = lambda *words, **options: given[0]
database.is_running = lambda address: given[1]
print(json.dumps([database.replace(cluster, watcher, "one"), *done]))`;
    expect(await python(code, [cib, isRunning])).toEqual(expected);
  });

  it.each([
    ['leaves the key sync, though it is not connected', 'two', [true, taken[1], 'wake two']],
    ['is looked at again while this node has the lock, but is not promoted yet', 'one', [false]],
  ])('as a standby %s', async (_, leader, expected) => {
    const code = `database.read_output, database.rows = lambda *words, **options: "<cib/>", lambda text: []
put("leader", "two")
put("sync", {"leader": given, "sync_standby": {"one": "two", "two": "one"}[given]})
print(json.dumps([database.replace(cluster, watcher, "one"), *done]))`;
    expect(await python(code, leader)).toEqual(expected);
  });

  it('counts only with quorum, after it was seen, and once for each loss that was settled', async () => {
    const views = [
      ['boot', true, [2]],
      ['joined', true, [1, 2]],
      ['no quorum', false, [2]],
      ['fails', true, [2]],
      ['again', true, [2]],
      ['settled', true, [2]],
      ['back', true, [1, 2]],
      ['lost twice', true, [2]],
    ];
    const code = `class Quorum:
    is_quorate, members = False, set()
    def wait(self, seconds):
        self.now, self.is_quorate, members = given.pop(0)
        self.members = set(members)
quorum = Quorum()
database.names_by_number = lambda: {1: "one"}
try:
    database.follow_members(quorum, lambda node: done.append(quorum.now) or quorum.now != "fails")
except IndexError:
    print(json.dumps(done))`;
    expect(await python(code, views)).toEqual(['fails', 'again', 'lost twice']);
  });
});

describe.skipIf(!hasPython)('the node attribute, 4 s after nodes have found each other', () => {
  it.each([
    ['is missing', '', ['database-ready=0', 'attrd_updater --refresh']],
    ['still says that this node accepts writes', '1\n', ['database-ready=0', 'attrd_updater --refresh']],
    ['is right', '0\n', ['database-ready=0']],
  ])('is sent again if the one in the CIB %s', async (_, inCib, expected) => {
    const code = `database.read_output = lambda *words: given if words[0] == "crm_attribute" else done.append(" ".join(words))
watcher.published, watcher.confirmed = 0, watcher.confirmed - 4
watcher.publish(0)
before = list(done)
database.read_membership = lambda: [-1]
watcher.publish(0)
print(json.dumps([before, done]))`;
    expect(await python(code, inCib)).toEqual([[], expected]);
  });
});

describe.skipIf(!hasPython)('a server that does not answer', () => {
  it.each([
    ['is stopped', 'T', 0.25],
    ['sleeps', 'S', 2.25],
    ['waits for a disk', 'D', 5.25],
    ['has once waited for a processor', 'SRS', 30.25],
  ])('and %s is frozen after its own time', async (_, states, seconds) => {
    const code = `database.knock = lambda asked: None
database.select.select = lambda read, write, errors, seconds: done.append(seconds) or [[]]
database.read_process_state = lambda: given[min(len(done), len(given)) - 1]
print(json.dumps([database.hangs(), sum(done)]))`;
    expect(await python(code, states)).toEqual([true, seconds]);
  });

  it('is not frozen if it has ended', async () => {
    expect(await python('database.SOCKET = given\nprint(json.dumps(database.hangs()))', `${folder}/none`)).toBe(false);
  });

  const handed = ['/relais/shop/leader one 11', '/relais/shop/sync {"leader":"one","sync_standby":null} for ever'];
  it.each([
    ['is killed after another node has the lock', 'two', 'one', [...handed, 'kill', 'database-ready=0']],
    ['gets more time if no other node has every write', 'two', null, []],
    ['is killed on a standby, for which all commits wait', 'one', 'two', ['kill', 'wake one']],
  ])('%s', async (_, leader, standby, expected) => {
    const code = `put("leader", given["leader"])
put("sync", given)
database.leave_frozen(cluster, watcher)
print(json.dumps(done))`;
    expect(await python(code, { leader, sync_standby: standby })).toEqual(expected);
  });
});
