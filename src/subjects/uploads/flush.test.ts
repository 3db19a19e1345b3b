/** Which files are written to the disk, with the kernel's own events. That they then survive a power cut is tried on hosts. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../test/support/python.ts';

const top = mkdtempSync(path.join(tmpdir(), 'relais-flush-'));
afterAll(() => rmSync(top, { recursive: true }));

const python = startPython(
  `
import json, os, pathlib, sys, tempfile
sys.dont_write_bytecode = True
sys.path.insert(0, sys.argv[1])
from relais.system import inotify, writeback
from relais.uploads import checkpoint, flush, settings
`,
  path.join(import.meta.dirname, '../../node'),
  top,
);

/** Runs each step in a watched folder. @returns for each step what was synced (`*`: the whole disk), and what is unfinished */
const flushed = (...steps: readonly string[]): Promise<unknown> =>
  python(
    `
home = pathlib.Path(tempfile.mkdtemp(dir=sys.argv[2]))
(home / "uploads/old").mkdir(parents=True)
os.chdir(home / "uploads")
(home / "a.xml").write_text(f'<c><folder id="a" path="{home}/uploads"/></c>')
(home / "folders.json").write_text(json.dumps([{"path": f"{home}/uploads", "address": None, "except": ["cache", "/*.log"]}]))
watcher = flush.Watcher(settings.read_settings(home / "a.xml", home).folders[0])
watcher.flush()
synced, results = [], []
os.fsync = lambda descriptor: synced.append(os.path.relpath(os.readlink(f"/proc/self/fd/{descriptor}")))
writeback.sync_file_system = lambda _: synced.append("*")
def write(name): pathlib.Path(name).write_text("x")
for step in given:
    exec(step)
    watcher.flush()
    inodes = watcher.unfinished()
    results.append([sorted(synced), [name for name in os.listdir() if os.lstat(name).st_ino in inodes]])
    synced.clear()
print(json.dumps(results))`,
    steps,
  );

describe.skipIf(!hasPython)('the disk gets', () => {
  it('a new file with its folder, a changed file, a deletion, and then nothing', async () => {
    expect(await flushed('write("old/a")', 'write("old/a")', 'os.remove("old/a")', '')).toEqual([
      [['old', 'old/a'], []],
      [['old/a'], []],
      [['old'], []],
      [[], []],
    ]);
  });

  it('files in folders that are new or renamed', async () => {
    const steps = ['os.makedirs("a/b"); write("a/b/c")', 'os.rename("a", "z")', 'write("z/b/d")'];
    expect(await flushed(...steps)).toEqual([
      [['.', 'a', 'a/b', 'a/b/c'], []],
      [['.', 'z', 'z/b', 'z/b/c'], []],
      [['z/b', 'z/b/d'], []],
    ]);
  });

  it('a file that is still open, which counts as unfinished until it is closed', async () => {
    const steps = ['file = open("a", "w")', 'file.write("x"); file.flush()', 'file.close(); os.link("a", "old/b")'];
    expect(await flushed(...steps)).toEqual([
      [['.', 'a'], ['a']],
      [['a'], ['a']],
      [['a', 'old', 'old/b'], []],
    ]);
  });

  it('nothing for except:, and does not open a pipe or follow a link', async () => {
    const excepted = 'os.mkdir("old/cache"); write("old/cache/a"); write("a.log"); write(".syncthing.a.tmp")';
    expect(await flushed(excepted, 'os.mkfifo("old/pipe"); os.symlink("/etc/passwd", "old/link")')).toEqual([
      [[], []],
      [['old'], []],
    ]);
  });

  it('everything at once for very many files, and where the kernel allows no more watches', async () => {
    const full =
      'def full(*_): raise OSError(28, "No space")\ninotify.add_watch, flush.print = full, lambda *_, **__: 0';
    expect(await flushed('for n in range(600): write(f"old/{n}")', `${full}\nos.mkdir("new")`, '')).toEqual(
      Array(3).fill([['*'], []]),
    );
  });

  it('the files of a disk that is mounted later', async () => {
    const mount = 'os.rename("../uploads", "../before"); os.mkdir("../uploads"); os.chdir("../uploads")';
    expect(await flushed(mount, 'write("a")')).toEqual([
      [['*'], []],
      [['.', 'a'], []],
    ]);
  });
});

it.skipIf(!hasPython)('Syncthing is asked for finished and deleted files, not for open ones or databases', async () => {
  const asked = await python(
    `
import queue
from relais.clients import syncthing
from relais.uploads import announce
home = pathlib.Path(tempfile.mkdtemp(dir=sys.argv[2]))
os.chdir(home)
folder, asked = settings.Folder("a", home, "127.0.0.1", None), queue.Queue()
syncthing.Syncthing.ask = lambda *_, folder, sub: asked.put(sub)
pathlib.Path("deleted").touch()
watcher = flush.Watcher(folder)
watcher.flush()
os.remove("deleted")
pathlib.Path("closed").write_text("x")
pathlib.Path("shop").write_text("SQLite format 3\\0")
still_open = open("open", "w")
watcher.flush()
announce.Announcer(settings.Settings(home, home, home, (), ()), folder).add(watcher.take_finished())
names = asked.get(timeout=20)
while len(names) < 2: names += asked.get(timeout=20)
print(json.dumps(sorted(names)))`,
    null,
  );
  expect(asked).toEqual(['closed', 'deleted']);
});

it.skipIf(!hasPython)('a checkpoint is read as it was written, or as unknown if a power cut has torn it', async () => {
  const checkpoint = fc.tuple(
    fc.double({ min: 1, max: 4e9, noNaN: true }),
    fc.array(fc.maxSafeNat(), { maxLength: 150, size: 'max' }),
    fc.boolean(),
  );
  const cases = await fc.sample(fc.tuple(checkpoint, checkpoint, fc.nat(200)), { seed: 1, numRuns: 100 });
  const wrong = await python(
    `
state, wrong = pathlib.Path(tempfile.mkdtemp(dir=sys.argv[2])), []
os.fdatasync = os.fsync = lambda _: None
for *pair, torn_at in given:
    pair, texts = [checkpoint.Checkpoint(at, tuple(inodes), served) for at, inodes, served in pair], []
    for each in pair:
        checkpoint.write_checkpoint(state, "boot", each)
        texts.append((state / "flushed/boot").read_bytes())
        if checkpoint.read_checkpoint(state, "boot") != each or len(texts[-1]) != 4096: wrong.append(repr(each))
    (state / "flushed/boot").write_bytes(texts[1][:torn_at] + texts[0][torn_at:])
    if checkpoint.read_checkpoint(state, "boot") not in (*pair, checkpoint.UNKNOWN): wrong.append(torn_at)
print(json.dumps(wrong))`,
    cases,
  );
  expect(wrong).toEqual([]);
});
