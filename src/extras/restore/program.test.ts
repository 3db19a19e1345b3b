/** The rules of the program `restore` that need neither a database nor a store. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../test/support/python.ts';
import { ofRelais } from './restore-program.ts';

const root = mkdtempSync(path.join(tmpdir(), 'relais-restore-'));
afterAll(() => rmSync(root, { recursive: true }));

const python = startPython(
  `import json, os, sys
os.environ.update(RELAIS_ROOT=sys.argv[1], TZ="UTC")
sys.path.insert(0, sys.argv[2])
sys.dont_write_bytecode = True
import filecmp, glob, sqlite3, time
from contextlib import closing, suppress
from unittest.mock import Mock
time.tzset()
from relais.offsite.disk import read_existing as read_text, write_record
from relais.offsite.programs import Refused
from relais.offsite.restore import accounts, database, files, find, obstacles, progress
from relais.offsite.restore.accounts import old_entries
from relais.offsite.restore.moves import BEFORE, make_room, move_into
from relais.offsite.restore.old_files import overwrite as write_text, with_addresses
from relais.offsite.restore.old_machine import OLD
from relais.offsite.restore.units import units_at_boot
from relais.offsite.state import ROOT
from relais.system.process import succeeds
os.makedirs(progress.HERE)
`,
  root,
  path.join(import.meta.dirname, '../../node'),
);

describe.skipIf(!hasPython)('the choice of the snapshots', () => {
  const snapshot = (kind: string, id: string, era: number, at: number, more = {}) => ({
    ...{ kind, id, era, at, site: 'a', since: 100, base: 'one/1', ...more },
  });
  const base = snapshot('base', 'part', 0, 90);
  // The clock of the first sender was ahead.
  const all = [
    base,
    snapshot('files', 'ahead', 1, 9000),
    snapshot('files', 'f2', 2, 200),
    snapshot('files', 'f3', 2, 300),
  ];
  const log = [snapshot('log', 'spare', 0, 400), snapshot('log', 'l2', 2, 210), snapshot('log', 'l3', 2, 310)];

  /** `errors`: what restic says when it fetches a snapshot. */
  const find = (given: object) =>
    python(
      `def fetch(id):
    if id in given["errors"]:
        raise Refused(given["errors"][id])
    return Mock(chain={"parts": {"data": "part"}, "about": {"dataBytes": 1}})
find.all_snapshots = lambda: given["snapshots"]
find.read_progress = progress.read_progress = lambda: given["state"]
find.fetch_old, find.open_log = fetch, lambda _, snapshot: fetch(snapshot)
find.read_about = database.read_about = lambda: {"format": 1, "settings": {"engine": "mariadb", **given["settings"]}}
try:
    found = find.find({"ownFiles": [], "hasDatabase": False, **given["order"]})
    second = [found["secondDatabase"] and found["secondDatabase"]["id"]] if "secondDatabase" in found else []
    print(json.dumps([found["files"]["id"], found["database"]["id"], *second, *(each["why"] for each in found["passed"])]))
except Refused as why:
    print(json.dumps(str(why)))`,
      { snapshots: [all, log], errors: {}, state: { done: [] }, order: {}, settings: {}, ...given },
    );

  it('takes the last ones of the last sender, whatever the clocks say', async () => {
    expect(await find({})).toEqual(['f3', 'l3']);
  });

  it('takes for each of two databases its own log and base, and names one that has none', async () => {
    const settings = { secondEngine: 'postgresql' };
    const [ownBase, ownLog] = [
      snapshot('base-postgresql', 'part2', 0, 95, { base: 'one/7' }),
      snapshot('log-postgresql', 'p3', 2, 320, { base: 'one/7' }),
    ];
    expect(
      await find({
        settings,
        snapshots: [
          [...all, ownBase],
          [...log, ownLog],
        ],
      }),
    ).toEqual(['f3', 'l3', 'p3']);
    expect(await find({ settings })).toEqual(['f3', 'l3', null]);
  });

  it('takes those of a sender that has not noticed that another one sent for a moment', async () => {
    const short = snapshot('log', 'short', 3, 250);
    expect(await find({ snapshots: [all, [...log, short]] })).toEqual(['f3', 'l3']);
  });

  it('takes the next ones where the newest are damaged, and says so', async () => {
    expect(await find({ errors: { f3: 'no tree', l3: 'no pack' } })).toEqual(['f2', 'l2', 'no tree', 'no pack']);
    const orphan = snapshot('log', 'l4', 3, 320, { base: 'two/1' });
    expect(await find({ snapshots: [all, [...log, orphan]] })).toEqual([
      'f3',
      'l3',
      'Its nightly backup is not there.',
    ]);
  });

  it('takes no older one because the store is away for a moment', async () => {
    expect(await find({ errors: { l3: 'The store does not answer.' } })).toBe('The store does not answer.');
  });

  it('refuses a site whose database never reached the store', async () => {
    expect(await find({ snapshots: [all, []] })).toMatch(/no backup of the database/);
  });

  it('takes the files from before a moment, and a log that reaches it', async () => {
    expect(await find({ order: { to: '@250' } })).toEqual(['f2', 'l3']);
    expect(await find({ order: { to: '@500' } })).toMatch(/every moment from 1970-01-01 00:01:40 UTC to .* 00:06:40/);
    expect(await find({ order: { to: '@150' } })).toMatch(/has nothing of/);
  });

  it('takes newer files in a rehearsal whose snapshot the running site has deleted', async () => {
    const begun = (id: string) => ({ run: 'rehearsal-1', done: ['settings'], files: snapshot('files', id, 2, 200) });
    expect(await find({ state: begun('f2') })).toEqual(['f2', 'l3']);
    expect(await find({ state: begun('deleted') })).toEqual(['f3', 'l3']);
  });

  it('continues with those of its first run, although the new nodes have sent newer ones', async () => {
    const state = { done: ['settings'], files: all[2], database: { id: 'l2', to: null } };
    expect(await find({ state, order: { hasDatabase: true } })).toEqual(['f2', 'l2']);
  });
});

it.skipIf(!hasPython)("enables the admin's units, also one whose name begins with relais", async () => {
  const units = await python(
    `top = f"{OLD}/etc/systemd/system/multi-user.target.wants"
os.makedirs(top, exist_ok=True)
for name in ("relais-colis", "relais-offsite", "networking", "shop"):
    write_text(f"{top}/{name}.service", "")
print(json.dumps(units_at_boot(given)))`,
    ofRelais,
  );
  expect(units).toEqual(['relais-colis.service', 'shop.service']);
});

describe.skipIf(!hasPython)('data on the new machine', () => {
  it('are set aside, and never replaced, also by a second run', async () => {
    const kept = await python(
      `top = f"{ROOT}/srv/uploads"
for text in ("first", "second"):
    for folder in (f"{top}/disk", f"{top}/.relais-restore/disk"):
        os.makedirs(folder, exist_ok=True)
    write_text(f"{top}/disk/a", text)
    write_text(f"{top}/.relais-restore/disk/a", "backup")
    make_room(top)
    move_into(f"{top}/.relais-restore", top)
print(json.dumps([read_text(each) for each in (f"{top}/disk/a", *sorted(glob.glob(f"{BEFORE}{top}/disk/*")))]))`,
      null,
    );
    expect(kept).toEqual(['backup', 'first', 'second']);
  });
});

describe.skipIf(!hasPython)('the folders of a backup', () => {
  /** The store is the folder `store`, which `old` fills with the files of a machine. `fetch` runs the commands files and inspect. */
  const withStore = `top = f"{ROOT}/{given['name']}"
os.makedirs(f"{ROOT}/var/lib", exist_ok=True)
write_record(progress.STATE, {"done": [], "files": {"id": "one"}})
folders = [{"path": f"{top}/{name}", "kind": "also"} for name in given["folders"]]
databases, lines = {}, []
def old(name, text):
    os.makedirs(os.path.dirname(f"{ROOT}/store{top}/{name}"), exist_ok=True)
    write_text(f"{ROOT}/store{top}/{name}", text)
def old_database(name):
    copy = f"{ROOT}/{given['name']}-{len(databases)}.db"
    with closing(sqlite3.connect(copy)) as database:
        database.executescript("CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT); INSERT INTO t VALUES (5)")
    databases[f"{top}/{name}"] = {"copy": copy, "uid": os.getuid(), "gid": os.getgid(), "mode": 0o640}
    return copy
def from_store(*words, reads):
    path = words[-1].removeprefix("--include=")
    succeeds("sh", "-c", 'cd "$1" && cp -a --parents ".$2" "$3"', "sh", f"{ROOT}/store", path, words[-2])
files.restic, files.report, progress.save_to_disk = from_store, lines.append, lambda *_: None
files.read_about = accounts.read_about = lambda: {"settings": {"folders": folders}, "sqlite": databases}
files.restic_words = lambda *words, reads: ["cat", words[-1]]
def fetch():
    files.restore_files({"isFirst": True})
    return obstacles.inspect({"folders": folders, "old": [], "places": []})["filled"]
def last_number(name):
    with closing(sqlite3.connect(f"{top}/{name}")) as database:
        return database.execute("SELECT seq FROM sqlite_sequence").fetchone()[0]
`;

  it('are not in the way of a second run, also where one is inside of another', async () => {
    const found = await python(
      `${withStore}old("site/uploads/a", "picture")
print(json.dumps([fetch(), read_text(f"{top}/site/uploads/a")]))`,
      { name: 'nested', folders: ['site/uploads', 'site'] },
    );
    expect(found).toEqual([[], 'picture']);
  });

  it('leave the database alone, although a snapshot of an earlier version has its live files', async () => {
    const found = await python(
      `${withStore}old("srv/site/a", "page")
old("srv/mysql/ibdata1", "raw copy")
os.makedirs(f"{top}/srv/mysql")
write_text(f"{top}/srv/mysql/ibdata1", "restored")
files.live_folders = obstacles.live_folders = lambda: [f"{top}/srv/mysql"]
before = obstacles.inspect({"folders": folders, "old": [], "places": []})["filled"]
print(json.dumps([before, fetch(), read_text(f"{top}/srv/mysql/ibdata1"), read_text(f"{top}/srv/site/a")]))`,
      { name: 'live', folders: ['srv'] },
    );
    expect(found).toEqual([[], [], 'restored', 'page']);
  });

  it('may be single files, also where a run is cut off before their last step', async () => {
    const found = await python(
      `${withStore}old("key", "secret")
old_database("members.db")
note = files.note_done
def cut_off(part, *more):
    note(part, *more)
    files.note_done = note
    raise Refused("cut off")
files.note_done = cut_off
with suppress(Refused):
    fetch()
print(json.dumps([fetch(), sorted(os.listdir(top)), read_text(f"{top}/key"), last_number("members.db")]))`,
      { name: 'single', folders: ['key', 'members.db'] },
    );
    expect(found).toEqual([[], ['key', 'members.db'], 'secret', 10_005]);
  });

  it.skipIf(process.getuid?.() !== 0)('get their owners by name, except for the volumes of containers', async () => {
    const found = await python(
      `${withStore}os.makedirs(f"{OLD}/etc", exist_ok=True)
write_text(f"{OLD}/etc/passwd", "nobody:x:4711:0:::\\ncompose-web:x:4711:0:::\\ncompose-blog:x:4712:0:::\\n")
for name, uid in (("site/a", 4711), ("volumes/web/a", 4711), ("volumes/blog/a", 4712)):
    old(name, "text")
    os.chown(f"{ROOT}/store{top}/{name}", uid, 0)
fetch()
owners = [os.stat(f"{top}/{name}/a").st_uid for name in ("site", "volumes/web", "volumes/blog")]
print(json.dumps([owners, [each[0] for each in old_entries("passwd").values()]]))`,
      { name: 'srv', folders: ['site', 'volumes/web', 'volumes'] },
    );
    expect(found).toEqual([[65_534, 4711, 4712], ['nobody']]);
  });

  it('come back with a damaged SQLite file as it is, which is named', async () => {
    const found = await python(
      `${withStore}old("data/a", "picture")
damaged = old_database("data/old.db")
old_database("data/good.db")
with open(damaged, "r+b") as file:
    file.seek(-4096, os.SEEK_END)
    file.write(bytes(4096))
fetch()
is_same = filecmp.cmp(damaged, f"{top}/data/old.db", shallow=False)
print(json.dumps([is_same, read_text(f"{top}/data/a"), last_number("data/good.db"), lines[1:]]))`,
      { name: 'damaged', folders: ['data'] },
    );
    expect(found).toEqual([true, 'picture', 10_005, [expect.stringMatching(/damaged\/data\/old.db .*malformed/)]]);
  });
});

describe.skipIf(!hasPython)('settings of the database server', () => {
  it('get the new addresses, also where two nodes exchange theirs', async () => {
    const change = 'print(json.dumps(with_addresses(given[0])(given[1])))';
    const addresses = { '192.0.2.1': '192.0.2.2', '192.0.2.2': '192.0.2.1', '2001:db8::1': '2001:db8::9' };
    expect(await python(change, [addresses, '192.0.2.1,192.0.2.2:5432 192.0.2.11 2001:db8::1/128 2001:db8::1:5'])).toBe(
      '192.0.2.2,192.0.2.1:5432 192.0.2.11 2001:db8::9/128 2001:db8::1:5',
    );
  });
});
