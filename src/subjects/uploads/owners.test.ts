/** The owners of files go from the node with the containers to the other one. Real folders and events; a copy takes the place of Syncthing. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../test/support/python.ts';

const top = mkdtempSync(path.join(tmpdir(), 'relais-owners-'));
afterAll(() => rmSync(top, { recursive: true }));

const python = startPython(
  `
import contextlib, json, os, pathlib, shutil, sys, tempfile
sys.dont_write_bytecode = True
sys.path.insert(0, sys.argv[1])
from relais.system import writeback
from relais.uploads import disk, flush, owner_list, owners, settings
writeback.sync_file_system = os.fsync = lambda _: None

class Node:
    def __init__(self, name):
        self.name, self.home = name, pathlib.Path(tempfile.mkdtemp(dir=sys.argv[2]))
        self.top = self.home / "app"
        (self.top / ".stfolder").mkdir(parents=True)
        (self.home / "a.xml").write_text(f'<c><folder id="a" path="{self.top}"/></c>')
        self.settings = settings.read_settings(self.home / "a.xml", self.home)
        self.start()
    def start(self):
        self.watcher = flush.Watcher(self.settings.folders[0])
        self.owners = owners.Owners(self.settings, self.settings.folders[0], self.name)
    def has_containers(self, has):
        (self.home / "run/app").mkdir(parents=True, exist_ok=True) if has else shutil.rmtree(self.home / "run")
        self.round()
    def round(self):
        owners.STACKS = self.home / "run"
        self.watcher.flush()
        self.owners.keep(*self.watcher.take_changed())
    def found(self):
        return {name: owner_list.owner_in(each.stat(follow_symlinks=False)) for name, each in disk.walk(self.settings.folders[0])}
    def make(self, name, user):
        (self.top / name).parent.mkdir(parents=True, exist_ok=True)
        (self.top / name).touch()
        os.chown(self.top / name, user, user)
    def send_files(self, to):
        own = self.found()
        for name in sorted(to.found(), reverse=True):
            if name not in own or (self.top / name).is_dir() != (to.top / name).is_dir():
                shutil.rmtree(to.top / name) if (to.top / name).is_dir() else (to.top / name).unlink()
        for name in sorted(own.keys() - to.found().keys()):
            to.fetch(name, (self.top / name).is_dir())
        to.round()
    def fetch(self, name, is_folder=False):
        draft = (self.top / name).with_name(".syncthing.x.tmp")
        os.setegid(owner_list.FETCHED)
        (self.top / name).mkdir() if is_folder else (draft.touch(), draft.rename(self.top / name))
        os.setegid(0)
    def send_list(self, to, of=None):
        file = f"databases/{of or self.name}/owners"
        disk.make_folders((to.home / file).parent)
        disk.replace_text(to.home / file, (self.home / file).read_text())
        to.round()
    def send(self, to):
        self.round()
        self.send_files(to)
        self.send_list(to)
`,
  path.join(import.meta.dirname, '../../node'),
  top,
);

const afterSteps = (steps: string, given: unknown = null) =>
  python(
    `a, b = Node("a"), Node("b")\na.has_containers(True)\nb.round()\n${steps}\nprint(json.dumps([a.found(), b.found()]))`,
    given,
  ) as Promise<readonly Record<string, string>[]>;

const randomSteps = `
owner_list.MANY = 2
lead, other = a, b
for act, name, second, user in given:
    path = lead.top / name
    with contextlib.suppress(OSError):
        if act == "make": lead.make(name, user)
        if act == "chown": os.chown(path, user, user)
        if act == "chown -R": [os.chown(each, user, user) for each in (path, *path.rglob("*"))]
        if act == "remove": shutil.rmtree(path) if path.is_dir() else path.unlink()
        if act == "rename": path.rename(lead.top / second)
    if act == "round": lead.round()
    if act == "files": lead.send_files(other)
    if act == "list": lead.send_list(other)
    if act == "restart": (lead, other)[user % 2].start()
    if act == "move":
        wanted = lead.found()
        lead.has_containers(False)
        lead.send(other)
        lead, other = other, lead
        lead.has_containers(True)
        lead.send(other)
        assert lead.found() == wanted, (lead.found(), wanted)
wanted = lead.found()
lead.send(other)
assert lead.found() == wanted`;

describe.skipIf(!hasPython || process.getuid?.() !== 0)('the owners of files', () => {
  it('are the same on both nodes, whatever programs do, and whether files or list arrive first', async () => {
    const name = fc
      .array(fc.constantFrom('x', 'y', 'é z'), { minLength: 1, maxLength: 3 })
      .map((parts) => parts.join('/'));
    const acts = [
      'make',
      'make',
      'make',
      'chown',
      'chown -R',
      'remove',
      'rename',
      'round',
      'round',
      'files',
      'list',
      'restart',
      'move',
    ];
    const step = fc.tuple(fc.constantFrom(...acts), name, name, fc.constantFrom(0, 33, 1000));
    await fc.assert(
      fc.property(fc.array(step, { minLength: 10, maxLength: 40, size: 'max' }), async (steps) => {
        const [one, other] = await afterSteps(randomSteps, steps);
        expect(other).toEqual(one);
      }),
      { seed: 52, numRuns: Math.ceil(40 * Number(process.env.RELAIS_FUZZ ?? 1)) },
    );
  });

  it('take a few bytes where a folder of root has many files of one user', async () => {
    const steps = `for n in range(500): a.make(f"media/{n}", 33); a.round()
assert (a.home / "databases/a/owners").stat().st_size < 100\na.send(b)`;
    expect((await afterSteps(steps))[1]).toMatchObject({ media: '0:0', 'media/0': '33:33', 'media/499': '33:33' });
  });

  it('stay as an admin sets them while the containers are stopped', async () => {
    const steps = 'a.send(b); a.has_containers(False); a.start(); a.round(); a.make("copied", 7); a.send(b)';
    expect(await afterSteps(steps)).toEqual([{ copied: '7:7' }, { copied: '7:7' }]);
  });

  it('are not taken from a new machine that gets the list of its predecessor', async () => {
    const steps =
      'a.make("key", 7); a.send(b); a = Node("a"); b.send_files(a); b.send_list(a, of="a"); a.has_containers(True); a.send(b)';
    expect(await afterSteps(steps)).toEqual([{ key: '7:7' }, { key: '7:7' }]);
  });

  it('are those of the node that keeps the containers after a split', async () => {
    const steps = `a.make("key", 7); a.send(b); b.has_containers(True); b.make("key", 8); b.has_containers(False)
b.send_list(a); a.send(b)`;
    expect(await afterSteps(steps)).toEqual([{ key: '7:7' }, { key: '7:7' }]);
  });

  it.each([
    ['runs', ''],
    ['restarts', 'a.start()'],
  ])('are not learnt from what the node with the containers fetches while the program %s', async (_, restart) => {
    const steps = `a.make("d/key", 7); a.make("d/x", 33); os.chown(a.top / "d", 33, 33); a.send(b)
a.fetch("d/key"); a.fetch("d/late", True); a.fetch("d/late/y")\n${restart}\na.send(b)`;
    const wanted = { d: '33:33', 'd/key': '7:7', 'd/x': '33:33', 'd/late': '33:33', 'd/late/y': '33:33' };
    expect(await afterSteps(steps)).toEqual([wanted, wanted]);
  });

  it('are those of the restored files where there is no list yet', async () => {
    const steps = `a = Node("a"); a.make("d/x", 33); os.chown(a.top / "d", 33, 33); a.round(); a.fetch("d/late", True); a.round()
a.has_containers(True); a.send(b)`;
    const wanted = { d: '33:33', 'd/x': '33:33', 'd/late': '33:33' };
    expect(await afterSteps(steps)).toEqual([wanted, wanted]);
  });
});
