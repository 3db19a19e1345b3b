/** Moments after a boot that are too short to meet on purpose with the real Syncthing. Its stand-ins do what it did on a busy host. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../test/support/python.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-catch-up-'));
afterAll(() => rmSync(folder, { recursive: true }));

const python = startPython(
  `
import sys, time
from pathlib import Path
sys.dont_write_bytecode = True
sys.path.insert(0, sys.argv[1])
from relais.uploads import catch_up, offline
from relais.uploads.record import FolderRecord
from relais.uploads.settings import Folder, Settings
from relais.clients.syncthing import Announced
top, time.sleep = Path(sys.argv[2]), lambda _: None
`,
  path.join(import.meta.dirname, '../../node'),
  folder,
);

it.skipIf(!hasPython)(
  'waits for the index of a folder that Syncthing has not added yet, and for no other error',
  async () => {
    const read = `
class Syncthing:
    def list_all(self, folder):
        if given: raise OSError(given.pop(0))
        return {"a.png": 1}
try: print(json.dumps(offline.read_index(Syncthing(), "/uploads")))
except OSError as error: print(json.dumps(str(error)))`;
    expect(await python(read, ['no such folder', 'no such folder'])).toEqual({ 'a.png': 1 });
    expect(await python(read, ['connection reset'])).toBe('connection reset');
  },
);

it.skipIf(!hasPython)(
  'a held file that the other node changes before its release leaves no conflict copy',
  async () => {
    const run = `
uploads = top / "uploads"
(uploads / ".stfolder").mkdir(parents=True)
(uploads / "a.png").write_text("old")
class Syncthing:
    def __init__(self, socket): pass
    def ask(self, method, what, **query): return {"myID": "ONE", "needTotalItems": 0}
    def scan(self, folder): pass
    def list_needed(self, folder): return []
    def announced(self, folder, name): return Announced("file", 3, (uploads / "a.png").stat().st_mtime, {})
    def start_fetching(self, folders):
        (uploads / "a.png").rename(uploads / "a.sync-conflict-20261226-181711-TWO.png")
        (uploads / "a.png").write_text("new")
        (uploads / "a.sync-conflict-20261226-181712-TWO.png").write_text("changed here, too")
catch_up.Syncthing = Syncthing
folder = Folder("/uploads", uploads, None, None)
record = FolderRecord("boot", holds_all=True, is_learning=True)
catch_up.CatchUp(Settings(top, top, top, (folder,), ("ONE",)), {folder.id: record}, [folder]).run()
print(json.dumps([sorted(file.read_text() for file in files) for files in (uploads.glob("a.*"), top.rglob("a~*"))]))`;
    expect(await python(run, [])).toEqual([['changed here, too', 'new'], ['old']]);
  },
);
