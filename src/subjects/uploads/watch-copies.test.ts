import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../test/support/python.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-watch-copies-'));
afterAll(() => rmSync(folder, { recursive: true }));

const python = startPython(
  `
import os, pwd, sys, time
sys.dont_write_bytecode = True
from relais.clients.syncthing import Syncthing
from relais.system import process
from relais.uploads import alerts, changes, copies, guard, troubles as report
folder = sys.argv[1]
def copy_only(path, user="www-data"): copies.list_copies = lambda: [copies.Copy(user, [path], {})]
`,
  folder,
);

/** With answers as Syncthing gives them. A look: who holds the address, the seconds since the last one, whether a file was written. */
const looks = `
clock, events = time.time(), []
time.time = lambda: clock
def ask(self, method, what, **query):
    if what == "system/status": return {"startTime": "2020-01-01T00:00:00Z", "myID": "ME"}
    if what == "events/disk": return [each for each in events if each["id"] > query["since"]]
    return {"globalDeleted": 0, "globalFiles": 1, "globalTotalItems": 1}
Syncthing.ask = ask
copy_only(folder)
record, found = {}, []
for held, seconds, writes, *by in given:
    clock += seconds
    changes.read_restore_times = lambda _, at=clock: (at - 5, at) if by == ["relais"] else (0, 0)
    copies.left_at = lambda _, at=clock: at - 4 if by == ["visitors"] else 0
    copies.has_visitors = lambda _: held
    if writes:
        name = f"{len(events)}.png"
        open(os.path.join(folder, name), "w").close()
        events.append({"id": len(events) + 1, "type": "LocalChangeDetected", "data": {"folder": folder, "path": name, "action": "modified"}})
        if by == ["another node"]: events.append({**events[-1], "id": len(events) + 1, "type": "RemoteChangeDetected"})
        mode = 0o40755 if by == ["a folder"] else 0o100644
        os.lstat = lambda path, at=clock - writes: type("Stat", (), {"st_ctime": at, "st_mode": mode})
    changes.note_changes(record)
    found.append("written" in record["folders"][folder])
print(json.dumps(found))
`;

const noted = (
  ...of: readonly (readonly [
    held: boolean,
    seconds: number,
    writtenSecondsAgo: number,
    by?: 'relais' | 'visitors' | 'a folder' | 'another node',
  ])[]
): Promise<unknown> => python(looks, of);

it.skipIf(!hasPython)(
  'an upload that is found late, after the address has left, is not taken for a stray writer',
  async () => {
    // The last look with the address, the move, then an upload of before the move.
    expect(await noted([true, 30, 0], [false, 30, 0], [false, 30, 50])).toEqual([false, false, false]);
  },
);

it.skipIf(!hasPython)('a program that writes where no visitors are is reported until they come', async () => {
  expect(await noted([true, 30, 0], [false, 30, 0], [false, 90, 1], [false, 30, 0], [true, 30, 0])).toEqual([
    ...[false, false, true, true, false],
  ]);
});

it.skipIf(!hasPython)('nor is an upload of visitors who came and left between two looks', async () => {
  expect(await noted([false, 90, 0], [false, 30, 10, 'visitors'], [false, 90, 2])).toEqual([false, false, true]);
});

it.skipIf(!hasPython)('nor is a file that another node has replaced since', async () => {
  expect(await noted([false, 90, 0], [false, 30, 2, 'another node'], [false, 30, 2])).toEqual([false, false, true]);
});

it.skipIf(!hasPython)('nor is a folder, into which Syncthing brings files', async () => {
  expect(await noted([false, 90, 0], [false, 30, 2, 'a folder'], [false, 30, 2])).toEqual([false, false, true]);
});

it.skipIf(!hasPython)('a file that relais has just restored is not taken for a stray writer', async () => {
  expect(await noted([false, 90, 0], [false, 30, 2, 'relais'], [false, 30, 2])).toEqual([false, false, true]);
});

it.skipIf(!hasPython)('Syncthing looks through each folder once more after its first look', async () => {
  const scans = `
scans, state = [], ""
def ask(self, method, what, **query):
    if method == "POST":
        scans.append(state)
        raise TimeoutError()
    if what == "system/status": return {"startTime": start, "myID": "ME"}
    if what == "events/disk": return []
    return {"globalDeleted": 0, "globalFiles": 1, "state": state.split()[0]}
Syncthing.ask = ask
copy_only(folder)
copies.has_visitors = lambda _: True
record = {}
for start, state in given: changes.note_changes(record)
print(json.dumps(scans))
`;
  const [first, later] = ['2020-01-01T00:00:00Z', '2020-01-02T00:00:00Z'];
  const given = [
    ...[
      [first, 'scanning'],
      [first, 'idle 1'],
      [first, 'idle 2'],
    ],
    ...[
      [later, 'idle 3'],
      ['2999-01-01T00:00:00Z', 'idle 4'],
    ],
  ];
  expect(await python(scans, given)).toEqual(['idle 1', 'idle 3']);
});

it.skipIf(!hasPython)(
  'a folder from a backup is not copied, because what it lacks would be deleted on all nodes',
  async () => {
    const look = `
known = {}
copy_only(folder, pwd.getpwuid(os.getuid()).pw_name)
copies.read_note, guard.write_file = lambda path: dict(known), lambda path, text: known.update(json.loads(text))
found = []
for marker in given:
    os.makedirs(f"{folder}/.stfolder", exist_ok=True)
    copies.identify_marker = lambda _: marker
    guard.guard()
    found.append(os.path.exists(f"{folder}/.stfolder"))
print(json.dumps(found))`;
    expect(await python(look, ['inode 1', 'inode 1', 'inode 2'])).toEqual([true, true, false]);
  },
);

it.skipIf(!hasPython)('a node lacks files if it lacked the same one at the last look, or lacks many', async () => {
  const stuck = `
def ask(self, method, what, **query): return {"files": [{"name": name} for name in now] or None}
Syncthing.ask = ask
found = []
for before, now in given: found.append(report.is_stuck(Syncthing(""), folder, "TWO", before))
print(json.dumps(found))`;
  const many = Array.from({ length: 100 }, (_, at) => `${at}.png`);
  const looks = [
    [['a'], ['b']],
    [['a'], []],
    [null, many],
    [['a'], ['b', 'a']],
    [['a'], many],
  ];
  expect(await python(stuck, looks)).toEqual([false, false, false, true, true]);
});

it.skipIf(!hasPython)('people are told once of what lasts, and again only after it was gone', async () => {
  const tell = `
told, record = [], {}
copies.list_members = lambda: [alerts.HERE]
os.access = lambda *_: True
start = process.start
process.start = lambda *words: told.append(words[-1]) or start("true")
for troubles in given:
    alerts.send_alerts(troubles, record)
print(json.dumps(told))`;
  const stopped = [{ kind: 'stopped', folders: ['/srv/data'] }];
  expect(await python(tell, [stopped, [], stopped])).toEqual([]);
  const alert = expect.stringMatching(/does not copy \/srv\/data: .* relais status$/);
  expect(await python(tell, [stopped, stopped, stopped, [], stopped, stopped])).toEqual([alert, alert]);
});

it.skipIf(!hasPython)('an upload that Syncthing was not told of is sent by the next look, and reported', async () => {
  const late = `
folder = os.path.join(folder, "late")
os.mkdir(folder)
for name in ("late.png", "known.png", "left-out.db"): open(os.path.join(folder, name), "w").close()
now = time.time()
time.time = lambda: now + 60
known, scanned = {"known.png"}, []
def ask(self, method, what, **query):
    if what == "db/scan":
        scanned.extend(sorted(query["sub"])); known.add("late.png"); return
    if query["file"] not in known: return None
    return {"local": {"modified": "2100-01-01T00:00:00.123456789+01:00"}}
Syncthing.ask = ask
print(json.dumps([changes.find_late(Syncthing(""), folder), scanned]))
`;
  expect(await python(late, [])).toEqual([['late.png'], ['late.png', 'left-out.db']]);
});

it.skipIf(!hasPython)('files that are copied late are reported when it happens again within an hour', async () => {
  const text = `
noted, found = {}, []
for seconds in given:
    changes.note_late(noted, ["a.png"], 1000000 + seconds)
    found.append(noted["late"]["again"])
print(json.dumps(found))
`;
  expect(await python(text, [0, 60, 120, 7200])).toEqual([false, true, true, false]);
});

it.skipIf(!hasPython)('files do not count as late while Syncthing waits for a download from a lost node', async () => {
  const text = `
def ask(self, method, what, **query):
    if what == "system/status": return {"startTime": "2999-01-01T00:00:00Z", "myID": "ME"}
    return [] if what == "events/disk" else {"globalDeleted": 0, "globalFiles": 1, "state": state}
Syncthing.ask = ask
copy_only(folder)
copies.has_visitors = lambda _: True
found = []
changes.find_late, changes.note_late = lambda *_: ["a.png"], lambda *_: found.append(state)
for state in given: changes.note_changes({})
print(json.dumps(found))
`;
  expect(await python(text, ['sync-preparing', 'syncing', 'scanning', 'idle'])).toEqual(['scanning', 'idle']);
});

it.skipIf(!hasPython)('a connection may be missing for a minute after a node has started', async () => {
  const text = `
clock, record, found = 1000000, {}, []
time.time = lambda: clock
for there, seconds in given:
    clock += seconds
    copies.list_members = lambda: there
    trouble = {"kind": "unconnected", "folders": [folder], "peer": "two"}
    alerts.mark_passing([trouble], record)
    alerts.note_since(record, [trouble])
    found.append(trouble.get("passing", False))
print(json.dumps(found))
`;
  const [alone, both] = [['one'], ['one', 'two']];
  const given = [
    ...[
      [alone, 0],
      [alone, 90],
      [both, 30],
    ],
    ...[
      [both, 30],
      [both, 30],
    ],
  ];
  expect(await python(text, given)).toEqual([true, true, true, true, false]);
});

it.skipIf(!hasPython).each([
  ['activating', true],
  ['active', true],
  ['failed', false],
])('Syncthing that does not answer may be starting: %s', async (state, passing) => {
  const text = `
process.attempt = lambda *_: process.Result(0, f"ActiveState={given}\\n".encode(), b"")
trouble = {"kind": "stopped", "user": "www-data", "folders": [folder]}
alerts.mark_passing([trouble], {})
print(json.dumps(trouble.get("passing", False)))
`;
  expect(await python(text, state)).toBe(passing);
});

it.skipIf(!hasPython)('files that only a lost node has may come back with it for five minutes', async () => {
  const text = `
clock, record, found = 1000000, {}, []
time.time, copies.list_members = lambda: clock, lambda: [alerts.HERE]
for seconds in given:
    clock += seconds
    trouble = {"kind": "missing", "folders": [folder], "peers": ["two"], "count": seconds}
    alerts.mark_passing([trouble], record)
    alerts.note_since(record, [trouble])
    found.append(trouble.get("passing", False))
print(json.dumps(found))
`;
  expect(await python(text, [0, 200, 200])).toEqual([true, true, false]);
});

/** @param looks Syncthing's numbers of files and of deleted names, 30 s apart */
const deletedAfter = (...looks: readonly (readonly [files: number, deleted: number])[]): Promise<unknown> =>
  python(
    `noted = {"counts": [[1000000, 0]]}
for look, (files, deleted) in enumerate(given):
    changes.note_deletions(noted, {"globalFiles": files, "globalDeleted": deleted}, 1000000 + 30 * look)
print(json.dumps(noted.get("deleted")))`,
    looks,
  );

it.skipIf(!hasPython)('many deleted files are reported, but not a folder that was renamed', async () => {
  expect(await deletedAfter([1500, 0], [1501, 183], [1500, 1501], [1500, 1501])).toBeNull();
  expect(await deletedAfter([1500, 0], [1500, 0], [900, 600], [3, 1501])).toEqual({ at: 1_000_030, count: 1497 });
  expect(await deletedAfter([0, 0], [400, 0], [0, 400])).toEqual({ at: 1_000_030, count: 400 });
});

it.skipIf(!hasPython)('Syncthing scans the folder of a name in Latin-1 again once that file is gone', async () => {
  const text = `
top, scans = os.path.join(folder, "gone"), []
os.makedirs(f"{top}/d")
open(os.fsencode(top) + b"/d/gr\\xfcn.png", "w").close()
def ask(self, method, what, **query):
    if what == "db/scan": return scans[-1].append(query["sub"])
    if what == "system/status": return {"startTime": "2020-01-01T00:00:00Z", "myID": "ME"}
    if what == "events/disk": return []
    if what == "folder/errors": return {"errors": [{"path": given, "error": "scan: item is not in UTF8 encoding"}]}
    return {"globalDeleted": 0, "globalFiles": 1, "errors": 1}
Syncthing.ask = ask
copy_only(top)
copies.has_visitors = lambda _: False
scans.append([]); changes.note_changes({})
os.remove(os.fsencode(top) + b"/d/gr\\xfcn.png")
scans.append([]); changes.note_changes({})
print(json.dumps(scans))
`;
  expect(await python(text, 'd/gr\ufffdn.png')).toEqual([[], [['d']]]);
});
