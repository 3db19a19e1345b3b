/** The rules of the program `restore` that need neither a database nor a store. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../../test/support/python.ts';
import { offsiteText } from '../../../subjects/offsite/node-files.ts';
import { restoreText } from '../restore-program.ts';

const root = mkdtempSync(path.join(tmpdir(), 'relais-restore-'));
writeFileSync(path.join(root, 'offsite.py'), offsiteText);
writeFileSync(path.join(root, 'restore.py'), restoreText);
afterAll(() => rmSync(root, { recursive: true }));

const python = startPython(
  `import os, sys, time
os.environ.update(RELAIS_ROOT=sys.argv[1], TZ="UTC")
time.tzset()
sys.path.insert(0, sys.argv[1])
import restore
from restore import *
`,
  root,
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
    return [{"parts": {"data": "part"}, "about": {"dataBytes": 1}}]
restore.all_snapshots, restore.state = lambda: given["snapshots"], lambda: given["state"]
restore.fetch_old, restore.opened_log = fetch, lambda snapshot: fetch(snapshot["id"])
restore.about = lambda: {"format": 1, "settings": {"engine": "mariadb"}}
try:
    found = find({"ownFiles": "/none", "hasDatabase": False, **given["order"]})
    print(json.dumps([found["files"]["id"], found["database"]["id"], *(each["why"] for each in found["passed"])]))
except Refused as why:
    print(json.dumps(str(why)))`,
      { snapshots: [all, log], errors: {}, state: { done: [] }, order: {}, ...given },
    );

  it('takes the last ones of the last sender, whatever the clocks say', async () => {
    expect(await find({})).toEqual(['f3', 'l3']);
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

  it('continues with those of its first run, although the new nodes have sent newer ones', async () => {
    const state = { done: ['settings'], files: all[2], database: { id: 'l2', to: null } };
    expect(await find({ state, order: { hasDatabase: true } })).toEqual(['f2', 'l2']);
  });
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

describe.skipIf(!hasPython)('settings of the database server', () => {
  it('get the new addresses, also where two nodes exchange theirs', async () => {
    const change = 'print(json.dumps(with_addresses(given[0])(given[1])))';
    const addresses = { '192.0.2.1': '192.0.2.2', '192.0.2.2': '192.0.2.1', '2001:db8::1': '2001:db8::9' };
    expect(await python(change, [addresses, '192.0.2.1,192.0.2.2:5432 192.0.2.11 2001:db8::1/128 2001:db8::1:5'])).toBe(
      '192.0.2.2,192.0.2.1:5432 192.0.2.11 2001:db8::9/128 2001:db8::1:5',
    );
  });
});
