/** The real rule on simulated nodes. Visitors write after each event, and a node that serves has to have all of it. */
import path from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../test/support/python.ts';

const python = startPython(
  `
import json, sys
sys.dont_write_bytecode = True
sys.path.insert(0, sys.argv[1])
from relais.current.rule import Disk, Keeper, Peer, Sight
from relais.current.store import Record, Stored

class Arbiter:
    def __init__(self): self.record, self.revision, self.generations, self.is_up = None, 0, {}, True
    def read(self, node):
        if not self.is_up: raise OSError("silent")
        return Stored(self.record, self.revision, self.generations.get(node, 0))
    def replace(self, before, record):
        if before.revision != self.revision: return False
        self.record, self.revision = record, self.revision + 1
        return True
    def note_generation(self, node, generation): self.generations[node] = generation

class Cluster:
    def __init__(self, names, has_record):
        self.names, self.store = frozenset(names), Arbiter() if has_record else None
        self.disks = {name: Disk(Record(0, self.names, False), 0) for name in names}
        self.data, self.written = {name: set() for name in names}, set()
        self.running, self.cut, self.snapshots, self.changed = {}, set(), {}, set()
        self.now, self.holder, self.votes, self.copies, self.chosen = 0, None, len(names) == 2, True, None
        self.lagging = frozenset()
        for name in names: self.start(name, "")
    def start(self, name, why):
        save = lambda disk: self.disks.update({name: disk})
        self.running.setdefault(name, Keeper(name, self.names, self.store, self.disks[name], save, why))
    def settle(self):
        members = frozenset(self.running) - self.cut
        has_quorum = len(members) + self.votes >= 2
        if self.holder not in members or not has_quorum: self.holder = min(members) if members and has_quorum else None
        for _ in range(8):
            self.now += 1
            for name, keeper in sorted(self.running.items()):
                seen = members if name in members else frozenset([name])
                peers = {
                    each: Peer(other.disk.record, other.why, each == self.holder, other.is_caught_up,
                               bool(self.copies and keeper.why and self.data[name] >= self.data[each]))
                    for each, other in self.running.items() if each in seen - {name}
                }
                keeper.arbiter = self.store if name in members or not self.store else SILENT
                keeper.look(Sight(self.now, self.now, seen, has_quorum and name in members, name == self.holder, peers,
                                  name in self.changed, self.lagging, name == self.chosen))
                self.changed.discard(name)
            self.chosen = None
            everything = set().union(*(self.data[name] for name in members))
            for name in members:
                if (self.copies or not self.running[name].why) and self.data[name] != everything:
                    self.data[name] = set(everything)
                    self.changed.add(name)
    def visit(self):
        self.settle()
        if self.holder is None or self.running[self.holder].why: return "refused"
        if not self.data[self.holder] >= self.written: return "old"
        self.written.add(self.now), self.data[self.holder].add(self.now), self.changed.add(self.holder)
        self.settle()
        return self.holder
    def do(self, verb, name=None):
        if verb == "off": self.running.pop(name, None)
        if verb == "on": self.start(name, "boot")
        if verb == "cut": self.cut.add(name)
        if verb == "heal": self.cut.discard(name)
        if verb == "snapshot": self.snapshots[name] = self.disks[name], set(self.data[name])
        if verb == "revert" and name in self.snapshots and name not in self.running:
            self.disks[name], self.data[name] = self.snapshots[name][0], set(self.snapshots[name][1])
            self.written &= set().union(*self.data.values())
        if verb == "copies": self.copies = name == "work"
        if verb == "lags": self.lagging = frozenset([name])
        if verb == "recover": self.chosen, self.written = name, set(self.data[name])
        if verb == "arbiter": self.votes = name != "off" and len(self.names) == 2
        if verb in ("arbiter", "etcd") and self.store:
            if name == "new": self.store.__init__()
            self.store.is_up = name != "off"

SILENT = Arbiter()
SILENT.is_up = False
`,
  path.join(import.meta.dirname, '../../node'),
);

type Kind = 'an arbiter' | 'ssh: none' | 'three nodes';

/** Events of one step happen at the same moment. @returns for each step, the node that serves, `refused` or `old` */
const play = (kind: Kind, steps: readonly string[]) =>
  python(
    `cluster = Cluster(given["nodes"], given["hasRecord"])
cluster.visit()
print(json.dumps([[cluster.do(*event.split()) for event in step.split(", ")] and cluster.visit() for step in given["steps"]]))`,
    { nodes: kind === 'three nodes' ? ['a', 'b', 'c'] : ['a', 'b'], hasRecord: kind === 'an arbiter', steps },
  ) as Promise<readonly string[]>;

describe.skipIf(!hasPython)('the record of current nodes', () => {
  it('lets a running server keep its visitors until its first apply has started Corosync', async () => {
    const program = `keeper = Cluster("ab", True).running["a"]
def why_at(now, members): return keeper.look(Sight(now, now, frozenset(members), False, False, {})) or keeper.why
print(json.dumps([why_at(0, ""), why_at(60, ""), why_at(61, "a"), why_at(70, "a")]))`;
    expect(await python(program, {})).toEqual(['', '', '', 'quorum']);
  });

  it.each<[string, Kind, Readonly<Record<string, string>>]>([
    ['a survivor goes on, also after its reboot', 'an arbiter', { 'off a': 'b', 'off b, on b': 'b' }],
    ['a node that was off waits', 'an arbiter', { 'off a': 'b', 'off b, on a': 'refused', 'on b': 'a' }],
    ['a node that was cut off waits', 'an arbiter', { 'cut b': 'a', 'off a, heal b': 'refused', 'recover b': 'b' }],
    [
      'a node that has not caught up waits',
      'an arbiter',
      { 'off b': 'a', 'copies hang, on b': 'a', 'off a': 'refused' },
    ],
    ['a member that lags waits', 'an arbiter', { 'copies hang, lags b': 'a', 'off a': 'refused' }],
    ['any node returns from a power cut of all', 'an arbiter', { 'off a, off b': 'refused', 'on b': 'b' }],
    ['a snapshot waits', 'an arbiter', { 'snapshot b': 'a', 'off a, off b, revert b, on b': 'refused', 'on a': 'b' }],
    ['nothing needs the arbiter alone', 'an arbiter', { 'arbiter off': 'a', 'off a': 'refused', 'on a': 'a' }],
    ['a node does not go on unrecorded', 'an arbiter', { 'etcd off': 'a', 'off b': 'refused', 'etcd on': 'a' }],
    [
      'nor before the other one has caught up',
      'an arbiter',
      { 'arbiter off, copies hang, off b': 'refused', 'on b': 'refused', 'copies work': 'a' },
    ],
    ['an empty record makes nobody current', 'an arbiter', { 'off b': 'a', 'off a, arbiter new, on b': 'refused' }],
    ['a new arbiter learns the record', 'an arbiter', { 'arbiter new': 'a', wait: 'a', 'off a, off b, on b': 'b' }],
    ['a survivor needs no record', 'ssh: none', { 'off a': 'b', 'off b, on b': 'b' }],
    ['a node that boots alone waits', 'ssh: none', { 'off a, off b, on b': 'refused', 'recover b': 'b' }],
    ['a majority knows', 'three nodes', { 'off c': 'a', 'off a, off b, on b, on c': 'b' }],
    [
      'a node that missed data while it waited for its comparison goes on waiting',
      'three nodes',
      { 'off c': 'a', 'copies hang, off b': 'refused', 'on b': 'a', 'off a': 'refused', 'on c': 'refused' },
    ],
  ])('%s, with %s', async (_, kind, steps) => {
    expect(await play(kind, Object.keys(steps))).toEqual(Object.values(steps));
  });

  it.each<Kind>(['an arbiter', 'ssh: none', 'three nodes'])(
    'gives no old data after any faults, and serves when all is back, with %s',
    async (kind) => {
      const nodes = kind === 'three nodes' ? ['a', 'b', 'c'] : ['a', 'b'];
      const ofNodes = ['off', 'on', 'cut', 'heal'].flatMap((verb) => nodes.map((node) => `${verb} ${node}`));
      const others = ['arbiter off', 'arbiter on', 'arbiter new', 'etcd off', 'etcd on', 'copies hang', 'copies work'];
      const step = fc.array(fc.constantFrom(...ofNodes, ...others), { minLength: 1, maxLength: 3 });
      const repair = [...nodes.map((node) => `on ${node}, heal ${node}`), 'arbiter on, copies work'].join(', ');
      await fc.assert(
        fc.property(fc.array(step, { minLength: 3, maxLength: 12 }), async (steps) => {
          const served = await play(kind, [...steps.map((events) => events.join(', ')), repair]);
          expect(served).not.toContain('old');
          expect(nodes).toContain(served.at(-1));
        }),
      );
    },
  );
});
