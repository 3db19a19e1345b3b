/** Repositories of the real git, as a takeover may find them. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { startPython } from '../../../test/support/python.ts';

const root = mkdtempSync(path.join(tmpdir(), 'relais-repositories-'));
afterAll(() => rmSync(root, { recursive: true }));

const python = startPython(
  `
import math, os, random, shutil, subprocess, sys, tempfile
from pathlib import Path
sys.dont_write_bytecode = True
sys.path.insert(0, sys.argv[1])
from relais.uploads import repositories
from relais.uploads.aside import keep_as_version
from relais.uploads.boot import Boot
from relais.uploads.git_objects import Objects, is_whole_object
from relais.uploads.settings import Settings
os.fsync = repositories.print = lambda *_, **__: None

def git(*words, text=None):
    options = ["-c", "core.logAllRefUpdates=true", "-c", "core.fsync=none"]
    return subprocess.run(["git", *options, *words], input=text, capture_output=True, env={"PATH": os.environ["PATH"]})
def tip(name="main"): return git("rev-parse", "-q", "--verify", name).stdout.decode().strip()
def loose(name): return Path("objects", (found := tip(name))[:2], found[2:])
def begin(*options):
    global settings
    state = Path(tempfile.mkdtemp(dir=sys.argv[2]))
    settings = Settings(state, state, state, (), ())
    git("init", "--bare", "--template=", "-b", "main", *options, state / "r.git")
    os.chdir(state / "r.git")
def push(*texts):
    head, parent = "commit refs/heads/main\\ncommitter a <a@a.test> 1 +0000\\ndata 0\\n", tip() and f"from {tip()}\\n"
    files = lambda text: f"M 160000 {'1' * WIDTH} module\\nM 644 inline a/b\\ndata {len(text)}\\n{text}\\n"
    assert git("fast-import", text="".join(head + parent + files(text) for text in texts).encode()).returncode == 0
    return tip()
def as_version(*names):
    for name in names: keep_as_version(settings, Path(name).absolute(), os.lstat(name))
def repair(): return list(repositories.repair_repositories(settings, [Path.cwd()], math.inf))
def is_sound(): return (done := git("fsck", "--no-dangling")).returncode == 0 and b"bad" not in done.stderr
WIDTH, repositories.MAX_EACH_S = 40, math.inf
`,
  path.join(import.meta.dirname, '../../node'),
  root,
);

it.each([
  ['its commit', 'loose("main").unlink()', 1],
  ['a tree', 'loose("main:a").unlink()', 1],
  ['a file of the push before', 'loose("main~:a/b").unlink()', 0],
  ['its commit, where refs are packed', 'git("pack-refs", "--all"); loose("main").unlink()', 1],
  ['its commit, which a cache names', 'git("commit-graph", "write", "--reachable"); loose("main").unlink()', 1],
  ['all earlier values', 'shutil.rmtree("logs"); loose("main").unlink()', 3],
  [
    'its commit and a log',
    'git("update-ref", "HEAD", tips[1]); as_version("refs/heads/main"); git("update-ref", "HEAD", tips[2]); shutil.rmtree("logs"); loose("main").unlink()',
    1,
  ],
  ['its content', 'os.truncate("refs/heads/main", 0)', 2],
  [
    'the end of an object',
    'f = loose("main:a/b"); f.chmod(0o644); os.truncate(f, 9); repositories.current_boot = lambda: Boot("", math.inf)',
    1,
  ],
  ['the pack that replaced its objects', 'as_version(*Path().glob("objects/??/*"))', 2],
  ['the pack that replaced its pack', 'git("repack", "-adq"); as_version(*Path().glob("objects/pack/*"))', 2],
])('a branch that lacks %s gets its last whole state', async (_, damage, wanted) => {
  const run = `
begin()
tips = [push("1"), push("2"), push("3"), ""]
exec(given)
before = is_sound()
repair()
print(json.dumps([before, is_sound(), tips.index(tip())]))`;
  expect(await python(run, damage)).toEqual([false, true, wanted]);
});

it('accepts a push after locks, a conflict copy and a temporary file have arrived', async () => {
  const run = `
begin()
first = push("1")
for name in ["HEAD.lock", "refs/heads/main.lock", "refs/heads/main.sync-conflict-20270101-120000-AAAAAAA", loose("main").with_name(".syncthing.1.tmp")]:
    Path(name).write_text(first + "\\n")
print(json.dumps([repair(), push("2") != first, is_sound(), git("branch").stdout.decode()]))`;
  expect(await python(run, [])).toEqual([[], true, true, '* main\n']);
});

it('sends a new object at once, although git links it into place', async () => {
  const run = `
from relais.system import writeback
from relais.uploads import flush, settings as configured
writeback.sync_file_system = lambda _: None
begin()
watcher = flush.Watcher(configured.Folder("", Path.cwd(), None, None))
watcher.flush()
push("1")
watcher.flush()
print(json.dumps(str(loose("main")) in watcher.take_finished()))`;
  expect(await python(run, [])).toBe(true);
});

it('an object of the last second before a power cut stays if its checksum is right', async () => {
  const run = `
from relais.uploads import catch_up, record, settings as configured
begin()
push("1")
files = [loose("main"), loose("main:a")]
files[1].chmod(0o644)
os.truncate(files[1], 9)
catch_up.Syncthing.announced = lambda *_: None
doubts = record.FolderRecord("", suspects={str(file): file.stat().st_ctime_ns for file in files})
for file in files:
    catch_up.CatchUp(settings, {}, [])._settle_name(configured.Folder("", Path.cwd(), None, None), doubts, str(file))
print(json.dumps([file.exists() for file in files]))`;
  expect(await python(run, [])).toEqual([true, false]);
});

it.each([
  ['nobody has pushed', '', [true, 0]],
  ['somebody has pushed', 'push("3")', [false, 1]],
])('the last push returns with its objects, or is named: %s meanwhile', async (_, meanwhile, wanted) => {
  const run = `
begin()
push("1")
last, file = push("2"), loose("main:a/b")
file.rename("../away")
(rewound,) = repair()
assert not repositories.advance(rewound)
exec(given)
os.rename("../away", file)
assert repositories.advance(rewound) and is_sound()
print(json.dumps([tip() == last, len(list(settings.state.glob("kept/branches.*")))]))`;
  expect(await python(run, meanwhile)).toEqual(wanted);
});

it.each([
  ['has its objects elsewhere', 'Path("objects/info/alternates").write_text("/data/other")'],
  ['has a pack that cannot be read', '[Path("objects/pack/a." + each).write_text("?") for each in ("idx", "pack")]'],
  ['takes too long', 'repositories.MAX_EACH_S = -1'],
])('changes no ref of a repository that %s', async (_, change) => {
  expect(
    await python('begin(); push("1"); loose("main").unlink(); exec(given); print(json.dumps(repair()))', change),
  ).toEqual([]);
});

it.each([
  [1, 'sha1', 'true'],
  [2, 'sha1', 'false'],
  [3, 'sha256', 'true'],
])('reads each object of a random history so that it has its name: seed %i, %s, offsets %s', async (...given) => {
  const run = `
import hashlib
random.seed(given[0])
WIDTH = 2 * hashlib.new(given[1]).digest_size
begin("--object-format=" + given[1])
texts = [random.randbytes(40_000).hex()]
for _ in range(11):
    at = random.randrange(len(texts[-1]))
    texts.append(texts[-1][:at] + random.randbytes(random.randrange(1, 200)).hex() + texts[-1][at + random.randrange(300):])
push(*texts)
git("-c", "repack.useDeltaBaseOffset=" + given[2], "repack", "-adq")
push("loose")
objects, right = Objects(Path.cwd(), 0, math.inf), 0
for name in git("cat-file", "--batch-all-objects", "--batch-check=%(objectname)").stdout.decode().split():
    kind, content = objects.read(name)
    right += hashlib.new(given[1], b"%s %d\\0%s" % (kind, len(content), content)).hexdigest() == name
print(json.dumps([right, objects.is_complete(tip()), all(map(is_whole_object, [loose("main"), *Path().glob("objects/pack/*.pack")]))]))`;
  expect(await python(run, given)).toEqual([52, true, true]);
});
