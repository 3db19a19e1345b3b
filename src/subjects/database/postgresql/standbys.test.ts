/** What run-patroni changes in every Patroni, with stand-ins for its classes. faults-in-work has the real one. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../../test/support/python.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-standbys-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** The Patroni of the node `two`. */
const prepare = `
import base64, os, sys, tempfile
from types import SimpleNamespace as Value
from relais.postgresql.patroni import reach, rewind, standbys
done, stored, now = [], {}, [100.0]
standbys.time = Value(monotonic=lambda: now[0])
reach.socket = Value(create_connection=lambda *words, **named: open(os.devnull if one.is_up else "/none"))
one = Value(name="one", tags={}, data={}, is_running=True, is_up=True, conn_url="postgres://192.0.2.11:5432")

class Names:
    def set_synchronous_standby_names(self, names): server.config._server_parameters["synchronous_standby_names"] = names
class Server:
    name, role, sysid, connected = "two", "replica", "77", []
    config, sync_handler = Value(_server_parameters={}), Names()
    def is_primary(self): return self.role == "primary"
    def start(self): pass
    def checkpoint(self): pass
    def replayed_location(self): return 0x1_0000_00A0
    def pg_stat_replication(self): return [{"application_name": name, "flush_lsn": 1, "sync_state": "sync"} for name in self.connected]
class Store:
    _client = Value(put=stored.__setitem__, range=lambda key: {"kvs": [{"value": base64.b64encode(text.encode())} for text in stored.values()]})
    def client_path(self, name): return name
    def retry(self, work, *words): return work(*words)
    def write_sync_state(self, leader, names): ha.cluster.sync = Value(leader=leader, sync_standby=",".join(names or []))
class Ha:
    is_synchronous_mode, is_paused, is_healthiest_node = lambda self: True, lambda self: False, lambda self: True
    restart = get_effective_tags = lambda self: {}
    def _handle_rewind_or_reinitialize(self): return "rewinds"
    def process_unhealthy_cluster(self):
        self.cluster.failover = None
        self.enforce_primary_role()
    def enforce_primary_role(self):
        self.process_sync_replication() if server.role == "primary" else self.promote()
    def promote(self):
        self.go_alone()
        server.role = "primary"
    def process_sync_replication(self): server.connected or self.go_alone()
    def go_alone(self):
        self.dcs.write_sync_state("two", None)
        server.sync_handler.set_synchronous_standby_names([])
class Rewind:
    def _check_timeline_and_lsn(self, leader): done.append(leader.is_up)
    def pg_rewind(self, is_success): return done.append(rewind.is_half_rewound()) or is_success

ha, server = Ha(), Server()
ha.state_handler, ha.dcs = server, Store()
ha.cluster = Value(members=[one], failover=Value(leader="one"), sync=Value(leader="one", sync_standby="two"))
standbys.keep_standbys(Ha, Server)
standbys.refuse_stale_primaries(Ha)
rewind.guard_rewinds(Ha, Rewind)
def promote():
    server.wal_dir = tempfile.mkdtemp(dir=sys.argv[1])
    os.mkdir(server.wal_dir + "/archive_status")
    open(server.wal_dir + "/000000010000000100000000", "w").close()
    ha.process_unhealthy_cluster()
def look(seconds=2):
    now[0] += seconds
    ha.enforce_primary_role()
def waits():
    names = server.config._server_parameters["synchronous_standby_names"]
    assert ",".join(names) == ha.cluster.sync.sync_standby
    return bool(names)
`;

const python = startPython(prepare, folder);
const run = (code: string, result: string): Promise<unknown> => python(`${code}\nprint(json.dumps(${result}))`, null);

describe.skipIf(!hasPython)('commits of a new primary', () => {
  const restarts = 'promote(); server.connected = ["one"]; look(); server.connected = []';
  it.each([
    ['after a switchover', 'promote()'],
    ['while the former primary starts', 'promote(); look(); look(20)'],
    [
      'after its own crash',
      'ha.cluster.failover, ha.cluster.sync = None, Value(leader="two", sync_standby="one"); promote()',
    ],
    ['after its own restart', `${restarts}; server.start(); look(100)`],
    ['while the standby restarts', `${restarts}; one.tags = {"restarting": True}; look(); one.tags = {}; look()`],
  ])('wait for the other node %s', async (_, code) => {
    expect(await run(code, 'waits()')).toBe(true);
  });

  it.each([
    ['that was the primary, and has crashed', 'ha.cluster.failover = None; promote()'],
    ['that the arbiter has given up', 'ha.cluster.sync = Value(leader="two", sync_standby=None); promote()'],
    ['whose data are newer than those here', 'ha.cluster.sync.sync_standby = None; promote()'],
    ['that does not answer', 'promote(); one.is_up = False; look()'],
    ['that shuts down', 'promote(); one.tags = {"nosync": True}; look()'],
    ['whose server does not start', 'promote(); one.data = {"state": "start failed"}; look()'],
    ['that has not connected for half a minute', 'promote(); look(); look(31)'],
    ['whose server has crashed', `${restarts}; look()`],
  ])('do not wait for a node %s', async (_, code) => {
    expect(await run(code, 'waits()')).toBe(false);
  });
});

describe.skipIf(!hasPython)('the timeline of a new primary', () => {
  const histories =
    '{name: open(f"{server.wal_dir}/{name}").read() for name in os.listdir(server.wal_dir) if "." in name}';
  it('is noted at the arbiter', async () => {
    expect(await run('promote()', `[stored, ${histories}]`)).toEqual([{ timeline: '77 2' }, {}]);
  });

  it('follows the one that a lost primary has noted', async () => {
    expect(await run('stored["timeline"] = "77 2"; promote()', `[stored, ${histories}]`)).toEqual([
      { timeline: '77 3' },
      { '00000002.history': '1\t1/A0\tbegun by a node that was lost\n' },
    ]);
  });

  it('ignores the note of an earlier version of PostgreSQL', async () => {
    expect(await run('stored["timeline"] = "76 9"; promote()', histories)).toEqual({});
  });
});

it.skipIf(!hasPython)('a server that still accepts writes takes a free lock only if it has every write', async () => {
  const code = `server.role = "primary"
for ha.cluster.sync in [Value(leader=name, sync_standby=None) for name in ("two", None, "one", "(nobody)")]:
    done.append(ha.is_healthiest_node())`;
  expect(await run(code, 'done')).toEqual([true, true, false, false]);
});

describe.skipIf(!hasPython)('pg_rewind', () => {
  const mark = 'rewind.REWINDING = tempfile.mkdtemp(dir=sys.argv[1]) + "/rewinding"';
  it('waits until the node can no longer be promoted', async () => {
    const code = `${mark}
ha.cluster.leader, ha._rewind = one, Value(rewind_or_reinitialize_needed_and_possible=lambda leader: True)
for ha.cluster.sync.sync_standby in ("two", None):
    done.append([ha._handle_rewind_or_reinitialize() == "rewinds", ha.get_effective_tags()])`;
    expect(await run(code, 'done')).toEqual([
      [false, { nosync: true }],
      [true, {}],
    ]);
  });

  it('does not wait for a primary whose machine is lost', async () => {
    expect(await run('for one.is_up in (False, True): Rewind()._check_timeline_and_lsn(one)', 'done')).toEqual([true]);
  });

  it('does not run again on data that it has left half done', async () => {
    const results = '[[Rewind().pg_rewind(each), rewind.is_half_rewound()] for each in (True, False, True)], done';
    expect(await run(mark, `[${results}, ha.get_effective_tags()]`)).toEqual([
      [
        [true, false],
        [false, true],
        [false, true],
      ],
      [false, false],
      { nosync: true },
    ]);
  });
});
