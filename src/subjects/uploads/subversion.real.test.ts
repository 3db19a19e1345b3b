/** Repositories of the real Subversion, as a takeover may find them. Needs no lab, but installs Debian's package. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startPython } from '../../../test/support/python.ts';

const root = mkdtempSync(path.join(tmpdir(), 'relais-subversion-'));
afterAll(() => rmSync(root, { recursive: true }));
beforeAll(() => {
  execFileSync('sh', ['-c', 'command -v svnmucc || apt-get -qq install --no-install-recommends subversion']);
});

const python = startPython(
  `
import os, shutil, subprocess, sys, tempfile
from pathlib import Path
sys.dont_write_bytecode = True
from relais.uploads import subversion
from relais.uploads.boot import Boot
from relais.uploads.settings import Folder, Settings
from relais.uploads.store_watch import StoreWatch
from relais.uploads.takeover import Takeover
os.fsync = subversion.print = lambda *_, **__: None

def run(*words, text=""): return subprocess.run(words, input=text, text=True, capture_output=True)
def commit(text): return run("svnmucc", "-m", "", "--", "put", "-", f"file://{Path.cwd().parent}/{text}", text=text).returncode == 0
def newest(): return int(Path("current").read_text())
def is_sound(): return run("svnadmin", "verify", "..").returncode == 0
def watch(): StoreWatch(settings, folder, Boot("boot", 0), "one").step()
def take_over(): Takeover(settings, folder, "one").arrive()
def begin():
    global settings, folder
    state = Path(tempfile.mkdtemp(dir=sys.argv[2]))
    folder = Folder("/data", state / "data", "127.0.0.1", None, {})
    folder.marker.mkdir(parents=True)
    settings = Settings(state, state, state / "none", (folder,), (), ("one", "two"))
    run("svnadmin", "create", folder.path / "notes")
    os.chdir(folder.path / "notes/db")
    Path("format").write_text(Path("format").read_text().replace("1000", "4"))
    assert all(map(commit, "abc"))
    watch()
`,
  import.meta.dirname,
  root,
);

it.each([
  ['its last revision', 'os.remove("revs/0/3")', 2],
  ['the properties of an earlier one', 'os.remove("revprops/0/2")', 1],
  ['the content of a file', 'os.truncate("revs/0/3", 0)', 2],
  ['a revision that only its cache names', 'os.remove("revs/0/3"); Path("current").write_text("2\\n")', 2],
  ['the first revision after a pack', 'commit("d"); run("svnadmin", "pack", ".."); shutil.rmtree("revs/1")', 3],
])('a repository that lacks %s gets its last whole state, and accepts commits', async (_, damage, wanted) => {
  const run = `
begin(); exec(given); before = is_sound(); take_over()
print(json.dumps([before, newest(), is_sound() and commit("x") and commit("c") and is_sound()]))`;
  expect(await python(run, damage)).toEqual([false, wanted, true]);
});

it('sets nothing back for an old damage', async () => {
  const run = 'begin(); os.remove("revprops/0/2"); os.utime("revs/0/2", (1, 1)); take_over(); print(newest())';
  expect(await python(run, '')).toBe(3);
});

it.each([
  ['returns to the newest revision when its files arrive', 'os.rename("late", "revs/0/2")', 3],
  ['keeps a commit that was made before they arrive', 'commit("x")', 2],
])('%s', async (_, event, wanted) => {
  const run = `
begin(); os.rename("revs/0/2", "late"); take_over(); watch(); before = newest(); exec(given); watch()
print(json.dumps([before, newest(), is_sound()]))`;
  expect(await python(run, event)).toEqual([1, wanted, true]);
});

it('does not enter the rows of the cache that only a failed node has', async () => {
  const run = `
begin(); shutil.copy("rep-cache.db", "before"); commit("x")
done = run(sys.executable, sys.argv[1] + "/../sqlite/enter-rows.py", "offer", "rep-cache.db", "before")
print(json.dumps([done.returncode, done.stdout]))`;
  expect(await python(run, '')).toEqual([0, '']);
});
