/**
 * sample-stores.tar.gz has stores as their libraries wrote them: bleve, its bbolt file and goleveldb by Gitea 1.25; LevelDB, RocksDB, LMDB and Lucene by
 * the packages of Debian 12.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { startPython } from '../../../test/support/python.ts';

const root = mkdtempSync(path.join(tmpdir(), 'relais-stores-'));
afterAll(() => rmSync(root, { recursive: true }));

const python = startPython(
  `
import fcntl, os, shutil, subprocess, sys, tempfile, time
from pathlib import Path
sys.dont_write_bytecode = True
from relais.uploads import store_copies, store_watch, takeover
from relais.uploads.boot import Boot
from relais.uploads.flush import Watcher
from relais.uploads.settings import Folder, Settings
from relais.uploads.store_notes import StoreNote, read_own, write_own
os.fsync = store_copies.print = lambda *_, **__: None
INDEX, QUEUE = "gitea/indexers/issues.bleve", "gitea/queues/common"

class Node:
    def __init__(self, name, **answers):
        self.name, self.state = name, Path(tempfile.mkdtemp(dir=sys.argv[2]))
        self.top = self.state / "data"
        self.folder = Folder("/data", self.top, "127.0.0.1", None, answers)
        self.folder.marker.mkdir(parents=True)
        self.settings = Settings(self.state, self.state, self.state / "none", (self.folder,), ("AAAAAAA-B",), ("one", "two"))
        self.watch = store_watch.StoreWatch(self.settings, self.folder, Boot("boot", 0), name)
        self.takeover = takeover.Takeover(self.settings, self.folder, name)
    def unpack(self):
        subprocess.run(["tar", "xf", sys.argv[1] + "/sample-stores.tar.gz", "-C", self.top], check=True)
        return self
    def write(self, *names):
        for name in names:
            (self.top / name).parent.mkdir(parents=True, exist_ok=True)
            (self.top / name).write_text("x" * 8192)
    def tell(self, other): shutil.copytree(self.state / "databases" / self.name, other.state / "databases" / self.name, dirs_exist_ok=True)
    def kept(self): return sorted(each.name for each in self.top.glob(".stfolder/kept/*/*/*"))
`,
  import.meta.dirname,
  root,
);

it('recognises stores by their content when they appear, and reports those that nothing protects', async () => {
  const run = `
from relais.system import writeback
writeback.sync_file_system = lambda _: None
one = Node("one")
watcher = Watcher(one.folder)
watcher.flush()
one.watch.step()
assert not (one.state / "stores.json").exists()
one.unpack().write("a/CURRENT", "a/MANIFEST-1", "b/index_meta.json", "c/segments_1", "d/data.mdb", "e/HEAD", "e/objects/x")
shutil.copytree(one.top / INDEX, one.top / "orders")
watcher.flush()
one.watch.add(watcher.take_seen())
one.watch.step()
from relais.uploads import copies
from relais.uploads.troubles import list_store_troubles as report
copies.read_note = lambda _: json.loads((one.state / "stores.json").read_text())
print(json.dumps([{each["names"][0]: each["said"] for each in report("u", ["/data"], [])}, read_own(one.settings, one.folder).rebuilt]))`;
  expect(await python(run, [])).toEqual([
    {
      'bolt.db': 'bbolt',
      level: 'LevelDB',
      'lightning/data.mdb': 'LMDB',
      lucene: 'Lucene',
      orders: 'bleve',
      rocks: 'RocksDB',
    },
    ['gitea/indexers/issues.bleve', 'gitea/queues/common'],
  ]);
});

const [leaves, all] = ['one.takeover.leave()', ['common', 'issues.bleve', 'lucene']];

it.each([
  ['a power cut', '', all],
  ['a planned move', leaves, []],
  ['a move that left a file behind', `${leaves}; one.write(INDEX + "/store/2.zap"); ${leaves}`, ['issues.bleve']],
  ['a move whose deletion did not arrive', `${leaves}; two.write(QUEUE + "/1.log")`, ['common']],
  ['a move while the program wrote', `f = open(one.top / QUEUE / "LOCK"); fcntl.flock(f, 2); ${leaves}`, ['common']],
  ['the first start beside a running program', 'f = open(two.top / QUEUE / "LOCK"); fcntl.flock(f, 2)', all.slice(1)],
  ['a restart of the address', 'two.watch.step(); two.takeover.leave()', []],
  ['another answer in relais.yaml', 'two.folder.answers[QUEUE] = "unprotected"', all.slice(1)],
  [
    'a note with names outside',
    '(two.top / "l").symlink_to(one.top); write_own(one.settings, one.folder, "one", StoreNote(rebuilt=["", "..", "l/level", ".stfolder", str(one.top)]))',
    [],
  ],
])('sets aside only what may be half, and is rebuilt, after %s', async (_, before, wanted) => {
  const run = `
one, two = (Node(name, lucene="rebuilt").unpack() for name in ("one", "two"))
one.watch.step()
exec(given)
one.tell(two)
two.takeover.arrive()
print(json.dumps(two.kept()))`;
  expect(await python(run, before)).toEqual(wanted);
});

it.each([
  ['a power cut', '', ['bolt.db', 'level', 'lightning/data.mdb', 'lucene', 'rocks']],
  ['a planned move', `one.write("lightning/lock.mdb"); ${leaves}`, []],
  ['a move that left a file behind', `one.write("level/9.log"); ${leaves}`, ['level']],
])('shields the stores that nothing rebuilds after %s', async (_, before, wanted) => {
  const run = `
one, two = (Node(name, level="unprotected").unpack() for name in ("one", "two"))
one.watch.step(); exec(given); one.tell(two); two.takeover.arrive()
print(json.dumps([name for name in read_own(two.settings, two.folder).claimed if (two.top / name).exists()]))`;
  expect(await python(run, before)).toEqual(wanted);
});

it.each(['level', ''])('names a copy of /%s with entries of its own, and uses it if no other arrives', async (name) => {
  const run = `
from relais.uploads.store_report import report_stores
one, two = (Node(name).unpack() for name in ("one", "two"))
def named(): return [each["names"][0] for each in report_stores(one.top, {}, [], lambda file: json.loads(file.read_text())) if "names" in each]
for node in (one, two): (node.top / given / "CURRENT").write_text("MANIFEST-2\\n")
last = one.top / given / "9.log"
last.touch(); one.watch.step(); one.tell(two); two.takeover.arrive(); two.tell(one)
takeover.Syncthing.ask = Folder.has_visitors = lambda *_, **__: None
one.takeover.follow(); one.watch.step()
seen = [named(), last.exists()]
takeover.Syncthing.restart_folder = lambda *_: None
one.takeover.arrive()
print(json.dumps([*seen, last.exists(), (one.top / "bolt.db").exists(), named()]))`;
  expect(await python(run, name)).toEqual([[name], false, true, true, []]);
});

it('a move right after the return of a node waits until the stores are copied again', async () => {
  const run = `
one, two = (Node(name).unpack() for name in ("one", "two"))
two.watch.step(); two.takeover.arrive()
takeover.Syncthing.ask = Folder.has_visitors = lambda *_, **__: None
time.sleep = lambda _: (two.tell(one), one.takeover.follow(), one.tell(two))
os.environ["RELAIS_MOVE_TO"] = "one"
two.takeover.leave()
print(json.dumps(read_own(two.settings, two.folder).claimed))`;
  expect(await python(run, [])).toEqual([]);
});

it('keeps the last three copies of a store', async () => {
  const run = `
one = Node("one", index="rebuilt")
one.watch.step()
for turn in range(5):
    one.write(f"index/{turn}")
    one.takeover.arrive()
print(json.dumps(sorted(each.name for each in one.top.glob(".stfolder/kept/*/*/index/*"))))`;
  expect(await python(run, [])).toEqual(['2', '3', '4']);
});

it('takes conflict copies and temporary files away from programs, and leaves what only looks like them', async () => {
  const conflict = '.sync-conflict-20270101-120000-';
  const [inStore, plain] = [`level/CURRENT${conflict}AAAAAAA`, `a${conflict}AAAAAAA.png`];
  const staying = [`b${conflict}CCCCCCC.png`, 'composer.lock'];
  const names = [inStore, plain, 'level/.syncthing.1.log.tmp', '.syncthing.film.tmp', ...staying];
  const run = `
one, seen, now = Node("one").unpack(), [], time.time()
one.write(*given)
for later_s, needed in ((0, 1), (200, 1), (220, 0)):
    time.time = time.monotonic = lambda: now + later_s
    store_watch.Syncthing.ask = lambda *_, **__: {"needTotalItems": needed}
    one.watch.step()
    seen.append([name for name in given if (one.top / name).exists()])
print(json.dumps([*seen, len(list(one.state.glob("kept/conflicts.kept-*/**/*AAAAAAA*")))]))`;
  expect(await python(run, names)).toEqual([names.slice(1), names.slice(3), staying, 2]);
});
