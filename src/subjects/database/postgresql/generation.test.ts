/** A node whose disk went back to a snapshot is never promoted by itself. etcd is a dictionary here. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../../test/support/python.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-generation-'));
afterAll(() => rmSync(folder, { recursive: true }));
beforeEach(() => {
  rmSync(folder, { recursive: true });
  mkdirSync(folder);
  writeFileSync(path.join(folder, 'PG_VERSION'), '17\n');
});

const python = startPython(
  `import base64, json, os, sys
from relais.postgresql import generation as g
folder = sys.argv[1]
g.GENERATION, g.WENT_BACK, g.GENERATION_LOCK = (f"{folder}/{name}" for name in ("generation", "went-back", "lock"))
g.syslog.syslog = lambda *words: None

class Store:
    own, revision, meanwhile = "one", 0, None
    def __init__(self): self.keys = {}
    def key(self, name): return name
    def put(self, name, text):
        self.revision += 1
        self.keys[name] = {"value": g.encoded(text), "mod_revision": str(self.revision)}
    def remove(self, name): self.keys.pop(name, None)
    def all_stored(self): return dict(self.keys)
    def store(self, what, body):
        if self.meanwhile: self.meanwhile()
        if any(self.keys[each["key"]]["mod_revision"] != each["mod_revision"] for each in body["compare"]): return {}
        for each in body["success"]:
            if "request_put" in each:
                self.put(each["request_put"]["key"], base64.b64decode(each["request_put"]["value"]).decode())
            else: self.remove(each["request_delete_range"]["key"])
        return {"succeeded": True}

store = Store()
def lead(leader, standbys):
    store.put("leader", leader)
    store.put("sync", json.dumps({"leader": leader, "sync_standby": standbys}))
def count(): g.count(store, folder, lambda folder: (1, 100))
def boot(): g.check_generation(store, folder, lambda folder: (1, 100))
def go_back():
    count()
    snapshot = open(g.GENERATION).read()
    count()
    with open(g.GENERATION, "w") as file: file.write(snapshot)
def state(): return [g.read_value(store.keys, "leader"), g.complete(g.read_sync(store.keys)), g.read_fork()]
`,
  folder,
);

describe.skipIf(!hasPython)('at its start', () => {
  it.each([
    ['the primary gives way to its standby', 'one', 'two', ['', ['two'], [1, 100]]],
    ['the primary gives way to two standbys', 'one', 'two,three', ['', ['two', 'three'], [1, 100]]],
    ['a primary that was alone leaves nobody', 'one', null, ['', ['(nobody)'], [1, 100]]],
    ['a former primary only needs a copy', 'two', null, ['two', ['two'], [1, 100]]],
  ])('from a snapshot, %s', async (_, leader, standbys, state) => {
    expect(await python('lead(*given); go_back(); boot(); print(json.dumps(state()))', [leader, standbys])).toEqual(
      state,
    );
  });

  it('from a snapshot, a standby keeps its data, but does not count as complete', async () => {
    writeFileSync(path.join(folder, 'standby.signal'), '');
    const code = 'lead("two", "one"); go_back(); boot(); print(json.dumps(state()))';
    expect(await python(code, null)).toEqual(['two', ['two'], null]);
  });

  it.each([
    ['after an ordinary power cut', ''],
    ['if the power failed before etcd got the number', 'store.put("generation/one", "1")'],
    ['if the arbiter is new', 'store.remove("generation/one")'],
    ['on a new machine', 'os.remove(g.GENERATION)'],
  ])('nothing changes %s', async (_, event) => {
    const code = `lead("one", "two"); count(); count()\n${event}\nboot(); count(); boot(); print(json.dumps(state()))`;
    expect(await python(code, null)).toEqual(['one', ['one', 'two'], null]);
  });

  it('writes through no link that the user postgres has made', async () => {
    const code = `lead("one", "two")
os.symlink(f"{folder}/PG_VERSION", f"{g.GENERATION}.new")
count()
print(json.dumps(open(f"{folder}/PG_VERSION").read()))`;
    expect(await python(code, null)).toBe('17\n');
  });

  it('does not overwrite a takeover of the same moment, and tries again', async () => {
    const code = `lead("one", "two,three"); go_back()
store.meanwhile = lambda: lead("three", None)
try: boot()
except OSError:
    store.meanwhile = None
    boot()
    print(json.dumps(state()))
else: print("null")`;
    expect(await python(code, null)).toEqual(['three', ['three'], [1, 100]]);
  });
});

describe.skipIf(!hasPython)('while it runs', () => {
  it('needs its copy until relais recover has chosen it', async () => {
    const code = `lead("one", "two"); go_back(); count()
found = [state()]
for leader, standby in (("two", "one"), ("one", None)):
    lead(leader, standby); count()
    found.append(g.is_forked())
print(json.dumps(found))`;
    expect(await python(code, null)).toEqual([['', ['two'], [1, 100]], true, false]);
  });

  it('counts as given up until it has followed the node that went on', async () => {
    const code = `lead("two", "one"); store.put("kept/one", "[1, 100]")
found = []
for standby in ("unchanged", None, "one"):
    if standby != "unchanged": lead("two", standby)
    count()
    found.append("kept/one" in store.keys)
print(json.dumps(found))`;
    expect(await python(code, null)).toEqual([true, true, false]);
  });
});
