/** What Debian 12's Patroni gets corrected: with stand-ins for its classes, and a store that compares as etcd does. */
import { expect, it } from 'vitest';
import { hasPython, startPython } from '../../../../test/support/python.ts';

const prepare = `
import sys, types
from types import SimpleNamespace as Value

class Retry:
    deadline, stoptime = 8, float("inf")
    copy = lambda self: self
    __call__ = lambda self, work, *words, retry=None: work(*words)

class Etcd3:
    _update_leader = None
    _retry, leader_path, _name = Retry(), "leader", "one"
    def _do_refresh_lease(self, force): self._lease = self.granted
    def _run_and_handle_exceptions(self, work, *words, retry): return retry(work, *words)

class PatroniEtcd3Client:
    watchers = 0
    def __init__(self, store): self.store = store
    def _restart_watcher(self): self.watchers += 1
    def txn(self, compare, success, retry=None):
        if self.store.get(compare["key"], {}).get("value") != compare["value"]: return {}
        self.store[compare["key"]] = success["request_put"]
        return {"succeeded": True}

class Ha:
    is_synchronous_mode = lambda self: True
    def process_sync_replication(self): self.dcs.asked.append("as before")

class ConfigHandler:
    _synchronous_standby_names = None
    def __init__(self, server): self._postgresql, self._server_parameters = server, {}
    def write_postgresql_conf(self, configuration=None): self.written = dict(self._server_parameters)

def module(name, **parts):
    sys.modules[name] = types.ModuleType(name)
    sys.modules[name].__dict__.update(parts)

module("patroni")
module("patroni.dcs", catch_return_false_exception=lambda work: work)
module("patroni.dcs.etcd3", Etcd3=Etcd3, Etcd3Error=Exception, PatroniEtcd3Client=PatroniEtcd3Client, base64_encode=str)
module("patroni.ha", Ha=Ha)
module("patroni.postgresql")
module("patroni.postgresql.config", ConfigHandler=ConfigHandler)
module("patroni.postgresql.sync", parse_sync_standby_names=lambda names: {"members": names.split()})
from relais.postgresql.patroni import debian_12
debian_12.correct_lock()
debian_12.correct_synchronous_mode()
`;

const python = startPython(prepare);

it.skipIf(!hasPython)('a node that was frozen does not take the lock from the one that has taken over', async () => {
  const cases = [
    { name: 'its own lease goes on', holder: 'one', granted: 'old', expected: [true, 'one', 'old', 0] },
    { name: 'a new lease of its own', holder: 'one', granted: 'new', expected: [true, 'one', 'new', 0] },
    { name: 'another one leads', holder: 'two', granted: 'new', expected: [false, 'two', 'old', 1] },
  ];
  const seen = await python(
    `found = []
for case in given:
    node = Etcd3()
    node.granted, node.cluster = case["granted"], Value(leader=Value(session="old"))
    node._client = PatroniEtcd3Client({"leader": {"value": case["holder"], "lease": "old"}})
    done = node._update_leader()
    lock = node._client.store["leader"]
    found.append([done, lock["value"], lock["lease"], node._client.watchers])
print(json.dumps(found))`,
    cases,
  );
  expect(seen).toEqual(cases.map(({ expected }) => expected));
});

it.skipIf(!hasPython)('a server that runs on while Patroni starts goes on waiting for the other node', async () => {
  const seen = await python(
    `found = []
for state, role, names in given:
    cursor = Value(fetchone=lambda: [names])
    handler = ConfigHandler(Value(state=state, role=role, query=lambda text: cursor))
    handler.write_postgresql_conf()
    found.append(handler.written)
    # Later ones are what Patroni itself decides.
    handler._server_parameters, handler._synchronous_standby_names = {}, None
    handler.write_postgresql_conf()
    found.append(handler.written)
print(json.dumps(found))`,
    [
      ['running', 'master', '"lan-slave"'],
      ['running', 'master', ''],
      ['stopped', 'master', 'two'],
      ['running', 'replica', 'two'],
    ],
  );
  expect(seen).toEqual([{ synchronous_standby_names: '"lan-slave"' }, {}, {}, {}, {}, {}, {}, {}]);
});

it.skipIf(!hasPython)('the store and the server agree on the nodes for which commits wait', async () => {
  const seen = await python(
    `found = []
for leader, complete, names, connected in given:
    node = Ha()
    asked = []
    node.cluster = Value(sync=Value(leader=leader, is_empty=leader is None, members=complete, index=7))
    node.state_handler = Value(name="one", synchronous_standby_names=lambda: names,
        pg_stat_replication=lambda: [{"application_name": name} for name in connected],
        sync_handler=Value(set_synchronous_standby_names=lambda names: asked.append(["waits for", *names])))
    node.dcs = Value(asked=asked, write_sync_state=lambda *words, index: asked.append([*words, index]))
    node.process_sync_replication()
    found += asked
print(json.dumps(found))`,
    [
      ['one', ['two'], '', []],
      [null, [], 'two', []],
      ['one', ['two'], 'two', []],
      ['one', [], '', []],
      ['one', [], 'two', ['two']],
      ['one', [], 'two', []],
    ],
  );
  expect(seen).toEqual([['one', null, 7], ['one', null, 7], 'as before', 'as before', 'as before', ['waits for']]);
});
