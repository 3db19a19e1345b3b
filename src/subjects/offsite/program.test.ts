/** The rules of the program `offsite` that need neither a database nor a store. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../test/support/python.ts';

const root = mkdtempSync(path.join(tmpdir(), 'relais-offsite-'));
afterAll(() => rmSync(root, { recursive: true }));

const python = startPython(
  `import json, os, sys
os.environ.update(RELAIS_ROOT=sys.argv[1], TZ="UTC")
sys.path.insert(0, sys.argv[2])
sys.dont_write_bytecode = True
import random, shutil, struct, threading, time
from contextlib import suppress
from unittest.mock import Mock, patch
from relais.offsite import files, restic, verify
from relais.offsite.about import ABOUT
from relais.offsite.binlog import *
from relais.offsite.chain import is_continued
from relais.offsite.clean import needless
from relais.offsite.disk import write_record
from relais.offsite.engine import Drop
from relais.offsite.folders import excepted, look_at_files
from relais.system.patterns import matcher
from relais.offsite.mariadb import MariaDB
from relais.offsite.moment import last_accident
from relais.offsite.postgresql import WAL, PostgreSQL
from relais.offsite.snapshots import SITE_FILE, refuse_other_site
from relais.offsite.state import PROGRAMS, ROOT, SETTINGS
from relais.offsite.times import join_spans
from relais.offsite.wal import find_drops, parse_record
`,
  root,
  path.join(import.meta.dirname, '../../node'),
);
const value = (expression: string, given: unknown = null) => python(`print(json.dumps(${expression}))`, given);

describe.skipIf(!hasPython)('a store that refuses the login', () => {
  const refusal = 'keeper@store.test: Permission denied (publickey).';
  const fatal = 'Fatal: unable to open repository at sftp:store:all: unable to start the sftp session, error: EOF';

  it.each([
    ['passes on', `subprocess ssh: ${refusal}\n${fatal}`, 'exit 9'],
    ['loses', fatal, `echo '${refusal}' >&2; exit 255`],
  ])('is named where restic %s the words of ssh', async (_, ofRestic, ssh) => {
    const output = await python(
      `restic_ends = lambda *_, **__: ["sh", "-c", 'echo "$0" >&2; exit 1', given[0]]
restic.ACCESS.store = {"kind": "sftp"}
with patch.multiple(restic, restic_words=restic_ends, ssh_words=lambda: ["sh", "-c", given[1]]):
    try:
        restic.restic("all", "snapshots")
    except Refused as error:
        print(json.dumps(str(error)))`,
      [ofRestic, ssh],
    );
    expect(output).toContain('The store does not accept the key of the nodes.');
  });
});

describe.skipIf(!hasPython)('a test of the database that has failed', () => {
  it.each([
    ['is repeated after a restart', ['joining', 'joining', 'standby'], 1, { rows: 7 }],
    ['is not repeated where the database runs', ['standby'], 1, 'failed'],
    ['is not repeated where the database stays off', ['stopped'], 1, 'failed'],
    ['is not repeated for ever', Array.from({ length: 9 }, () => ['joining', 'standby']).flat(), 4, 'failed'],
  ])('%s', async (_, roles, failures, wanted) => {
    const result = await python(
      `test = Mock(side_effect=[Refused("failed")] * given[1] + [{"rows": 7}])
engine = Mock(ask_role=Mock(side_effect=given[0]))
with patch.multiple(verify, verify_database=test), patch("time.sleep"):
    try:
        print(json.dumps(verify.verify_database_between_restarts(engine)))
    except Refused as error:
        print(json.dumps(str(error)))`,
      [roles, failures],
    );
    expect(result).toEqual(wanted);
  });
});

describe.skipIf(!hasPython)('the test of the files', () => {
  const whole = { about: { format: 1, count: 7 }, hasFile: true };

  it.each([
    ['reads the snapshot that a restore would take', whole, { files: 7, read: ['new'] }],
    ['fails if a restore would have to take an older one', { hasFile: true }, /would pass over .* does not describe/],
    ['fails without relais.yaml', { ...whole, hasFile: false }, /have no relais\.yaml/],
  ])('%s', async (_, newest, wanted) => {
    const result = await python(
      `read = []
def fetch(snapshot, old):
    shutil.rmtree(old, ignore_errors=True)
    write_record(old + ABOUT, given[snapshot].get("about"))
    if given[snapshot]["hasFile"]:
        write_record(f"{old}{ROOT}/var/lib/relais/history/1/relais.yaml", {})
listed = [{"id": name, "kind": "files", "era": era, "at": 9} for name, era in (("old", 1), ("new", 1), ("by hand", 0))]
with patch.multiple(
    verify, SETTINGS={"addresses": ["192.0.2.1"]}, send_all_files=id, era_by_hand=id, list_snapshots=lambda _: listed,
    fetch_machine=fetch, restic_words=lambda *words, **_: words[2], pipe=lambda name, _: read.append(name),
):
    try:
        print(json.dumps({"files": verify.verify_files(), "read": read}))
    except Refused as error:
        print(json.dumps(str(error)))`,
      { old: whole, new: newest },
    );
    expect(result).toEqual(wanted instanceof RegExp ? expect.stringMatching(wanted) : wanted);
  });
});

describe.skipIf(!hasPython)('MariaDB’s log', () => {
  it.each([
    ['DROP TABLE `orders` /* generated by server */', ['shop.orders']],
    ['DROP TABLE IF EXISTS `a``b`,`other`.`/*c` /* generated by server */', ['shop.a`b', 'other./*c']],
    ['/* by app */ truncate  table\n blog . posts', ['blog.posts']],
    ['TRUNCATE tables_old', ['shop.tables_old']],
    ['/*!40000 DROP DATABASE IF EXISTS `blog`*/', ['blog']],
    ['CREATE OR REPLACE TABLE orders (id INT)', ['shop.orders']],
    ['DROP /*!40005 TEMPORARY */ TABLE IF EXISTS `t`', []],
    ["CREATE TABLE notes (a INT COMMENT 'DROP TABLE orders')", []],
    ['DROP VIEW orders', []],
  ])('has %s delete %j', async (statement, names) => {
    expect(await value('dropped_by("shop", given)', statement)).toEqual(names);
  });

  it.each([
    ['', '', []],
    ['shop', '', ['blog', 'wiki']],
    ['', 'mysql,wiki', ['wiki']],
    ['shop,blog', 'blog', ['wiki']],
  ])('with binlog_do_db=%s and binlog_ignore_db=%s lacks %j', async (only, ignored, names) => {
    const found = await python(
      `engine = MariaDB()
databases = [[name] for name in ("blog", "mysql", "shop", "sys", "wiki")]
engine.rows = lambda text, limit_s: databases if "DATABASES" in text else [["relais-log.000001", "4", *given]]
print(json.dumps(engine.not_logged()))`,
      [only, ignored],
    );
    expect(found).toEqual(names);
  });

  it('ends with a whole transaction wherever a file is cut, and stops before the first one of a second', async () => {
    const wrong = await python(
      `random.seed(37)
event = lambda at, kind, body: EVENT_HEAD.pack(at, kind, 1, 23 + len(body), 0, 0) + body + b"sum!"
query = lambda at, text: event(at, QUERY_EVENT, struct.pack("<IIBHH", 0, 0, 4, 0, 2) + b"..shop\\0" + text)
text, ends = b"\\xfebin", [4]
for at in range(100, 112):
    kind = at % 3
    text += event(at, GTID_EVENT, bytes(12) + bytes([kind == 0]) + bytes(6))
    rows = b"".join(event(at, 23, random.randbytes(random.randrange(30))) for _ in range(random.randrange(1, 3)))
    text += [query(at, b"DROP TABLE t"), rows + event(at, XID_EVENT, bytes(8)), rows + query(at, b"COMMIT")][kind]
    ends.append(len(text))
file, wrong = f"{ROOT}/log.000001", []
for size in range(4, len(text) + 1):
    with open(file, "wb") as out:
        out.write(text[:size])
    wrong += [size] if whole_transactions_end(file) != max(end for end in ends if end <= size) else []
stops = [MariaDB().stop_at_time({"offset": 4}, [file], at) for at in range(100, 113)]
wrong += [] if [stop and stop["offset"] for stop in stops] == [*ends[:-1], None] else [stops]
print(json.dumps(wrong))`,
      null,
    );
    expect(wrong).toEqual([]);
  });
});

describe.skipIf(!hasPython)('PostgreSQL’s log', () => {
  const line = (text: string) =>
    `rmgr: Transaction len (rec/tot): 34/ 34, tx: 7, lsn: 0/03000148, prev 0/03000110, desc: ${text}`;

  it('names the tables and files that a commit deletes', async () => {
    const text =
      'COMMIT 2026-12-25 21:00:00.5 UTC; rels: base/5/16390 base/5/16391; dropped stats: 2/5/16384; inval msgs: catcache 7';
    expect(await value('parse_record(given)', line(text))).toEqual({
      ...{ stop: '0/03000148', at: Date.UTC(2026, 11, 25, 21) / 1000 + 0.5 },
      ...{ files: ['5/16390', '5/16391'], tables: ['5/16384'] },
    });
    expect(await value('parse_record(given)', line('ABORT 2026-12-25 21:00:00.5 UTC; rels: base/5/1'))).toBeNull();
  });

  it.each([
    ['a DROP TABLE', ['5/10'], ['5/10'], ['DROP TABLE shop.orders']],
    ['a TRUNCATE', ['5/10'], [], ['TRUNCATE shop.orders']],
    ['a TRUNCATE next to a temporary table', ['5/10', '5/77'], ['5/77'], ['TRUNCATE shop.orders']],
    ['both', ['5/10', '5/20'], ['5/20'], ['DROP TABLE shop.notes', 'TRUNCATE shop.orders']],
    ['a VACUUM FULL', ['5/10'], ['5/30'], []],
  ])('reads %s', async (_, files, tables, statements) => {
    const found = await python(
      `names = {"table 5/10": "orders", "file 5/10": "orders", "file 5/30": "orders", "table 5/20": "notes", "file 5/20": "notes"}
known = {key: [f"shop.{name}", 0] for key, name in names.items()}
print(json.dumps([each.statement for each in find_drops([{"stop": "0/1", "at": 1, **given}], known)]))`,
      { files, tables },
    );
    expect(found).toEqual(statements);
  });

  const continues = (names: readonly string[], end: number) =>
    python(
      `shutil.rmtree(WAL, ignore_errors=True)
os.makedirs(WAL)
for name in given[0]:
    with open(f"{WAL}/{int(name[0]):08X}{int(name[2]):016X}{name[3:]}", "w") as file:
        file.truncate(1 << 24)
with open(f"{WAL}/00000002.history", "w") as file:
    file.write("1\\t0/5000100\\tno recovery target specified\\n")
print(json.dumps(is_continued(PostgreSQL(), {"timeline": 1, "end": given[1]})))`,
      [names, end],
    );

  it('continues a backup through a takeover, and not over a hole or from a history that was given up', async () => {
    const all = ['1-3', '1-4', '1-5.partial', '2-5', '2-6.partial'];
    expect(await continues(all, 0x3000100)).toBe(true);
    expect(await continues(all, 0x2000100)).toBe(false);
    expect(await continues(all.toSpliced(1, 1), 0x3000100)).toBe(false);
    expect(await continues(all, 0x5000200)).toBe(false);
  });
});

describe.skipIf(!hasPython)('moments', () => {
  it('are joined where they touch, and else have a gap', async () => {
    const sources = [
      [50, 60],
      [0, 20],
      [10, 30],
      [31, 35],
      [70, 69],
    ];
    expect(await value('join_spans(given)', sources)).toEqual([
      [0, 35],
      [50, 60],
    ]);
  });

  it('before a drop are before the first of several, and not before one of a restore', async () => {
    const drops = [
      [100, 'shop.orders'],
      [1000, 'shop.carts'],
      [1030, 'shop.orders'],
      [1040, 'shop2.orders'],
      [2000, 'shop_before_20261222_143000'],
      [2001, 'relais_restored_1'],
    ].map(([at, name]) => [at, {}, [name], '']);
    const times = (what: string) =>
      value('[each.at for each in last_accident(map(Drop._make, given[0]), given[1])]', [drops, what]);
    expect(await times('shop')).toEqual([1000, 1030]);
    expect(await times('shop.orders')).toEqual([1030]);
    expect(await times('all')).toEqual([1000, 1030, 1040]);
    expect(await times('shop.order')).toEqual([]);
  });
});

describe.skipIf(!hasPython)('cleaning up', () => {
  /** A snapshot every 20 minutes and a base a day; from `jumpDay` on the clock is a year ahead. @returns days that can be restored */
  const daysLeft = (jumpDay: number) =>
    python(
      `log, everything = [], []
for turn in range(20 * 72):
    day = turn // 72
    at = turn * 1200 + (365 * 86400 if day >= given else 0)
    of = {"node": "two", "era": 1, "at": at, "base": f"two/{day}", "day": day}
    log.append({**of, "kind": "log", "id": f"log {turn}"})
    everything.append({**of, "kind": "files", "id": f"files {turn}"})
    everything += [{**of, "kind": "base", "era": 0, "id": f"base {day}"}] if turn % 72 == 0 else []
gone = {each for ids in needless(log, everything, 7) for each in ids}
is_whole = lambda day: not {f"base {day}", f"log {day * 72 + 71}", f"files {day * 72 + 71}"} & gone
print(json.dumps([[day for day in range(20) if is_whole(day)], len(log) + len(everything) - len(gone)]))`,
      jumpDay,
    );

  it('does not let the snapshots of one database take the place of those of the other', async () => {
    const gone = await python(
      `of = lambda kind, at: {"kind": kind, "id": f"{kind} {at}", "node": "two", "era": 1, "at": at, "base": f"{kind[3:]}/1"}
log = [of("log-mariadb", 1), *(of("log", at) for at in range(2, 14))]
bases = [{**of("base", 0), "base": "/1"}, {**of("base-mariadb", 0), "base": "-mariadb/1"}]
print(json.dumps(needless(log, bases, 7)))`,
      null,
    );
    expect(gone).toEqual([['log 2', 'log 3'], []]);
  });

  it.each([99, 19])(
    'keeps the last days whole and one snapshot an hour, with a clock that jumps on day %i',
    async (day) => {
      expect(await daysLeft(day)).toEqual([[12, 13, 14, 15, 16, 17, 18, 19], 8 * (2 * 24 + 1) + 2 * 6]);
    },
  );
});

describe.skipIf(!hasPython)('a folder that has lost its files', () => {
  it('names the last snapshot that has them, until it has a file again or is no longer sent', async () => {
    const emptied = await python(
      `SETTINGS.update(addresses=["192.0.2.10"], folders=[{"path": f"/srv/{name}", "kind": "also"} for name in "abc"])
last, found = {}, []
for at, filled in enumerate(given):
    SETTINGS["folders"] = SETTINGS["folders"][: 1 if at == 4 else 3]
    last = files.filled_and_emptied({f"/srv/{name}/2026" for name in filled}, f"snap-{at - 1}", last)
    found.append(last["emptied"])
print(json.dumps(found))`,
      ['ab', 'b', '', 'a', 'a'],
    );
    expect(emptied).toEqual([
      {},
      { '/srv/a': 'snap-0' },
      { '/srv/a': 'snap-0', '/srv/b': 'snap-1' },
      { '/srv/b': 'snap-1' },
      {},
    ]);
  });

  it.each([
    [[9, 9, 9], 'c'],
    [[9, 9, 0], 'b'],
    [[9, 4, 0], 'a'],
    [[0, 0, 0], ''],
  ])('with %j files in the last snapshots takes "%s"', async (counts, id) => {
    const found = await python(
      `listed = lambda *words, **_: '{"name":"n","type":"file"}\\n' * given["abc".index(words[4])]
with patch.multiple(files, restic=listed, list_snapshots=lambda _: [{"id": id, "kind": "files", "era": 1} for id in "abc"]):
    print(json.dumps(files.fullest_snapshot("/opt")))`,
      counts,
    );
    expect(found).toBe(id);
  });

  it('keeps that snapshot past its days', async () => {
    const files = Array.from({ length: 30 }, (_, day) => ({
      ...{ kind: 'files', node: 'one', era: 1, at: day * 86_400, id: `snapsh${String(day).padStart(2, '0')}-long` },
      ...(day > 3 && { keeps: 'snapsh03' }),
    }));
    const [, gone] = (await value('needless([], given, 14)', files)) as string[][];
    expect(gone?.slice(2, 4)).toEqual(['snapsh02-long', 'snapsh04-long']);
  });
});

it.skipIf(!hasPython)('leaves out what sync: leaves out, also below a folder with signs of patterns', async () => {
  const paths = [
    '/a[1]/cache',
    '/a[1]/x/cache',
    '/a[1]/x/b.log',
    '/a[1]/tmp',
    '/a[1]/x/tmp',
    '/a[1]/cached',
    '/a1/cache',
  ];
  const folder = { path: '/a[1]', kind: 'copied', except: ['cache', '*.log', '/tmp'] };
  expect(await value('list(filter(matcher(excepted(given[0])), given[1]))', [folder, paths])).toEqual(
    paths.slice(0, 4),
  );
});

it.skipIf(!hasPython)('does not count the modules of relais among the files of a single server', async () => {
  const count = await python(
    `for path in (f"{PROGRAMS}/python/version/relais/a.py", f"{ROOT}/usr/local/bin/tool"):
    write_record(path, 1)
SETTINGS.update(folders=[{"path": f"{ROOT}/usr/local", "kind": "if there"}])
print(json.dumps(look_at_files().file_count))`,
    null,
  );
  expect(count).toBe(1);
});

it.skipIf(!hasPython || process.getuid?.() !== 0)('opens no SQLite database in a deployed folder', async () => {
  const opened = await python(
    `for place in "versions/a1", "live":
    os.makedirs(f"{ROOT}/srv/relais/shop.test/{place}")
    with open(f"{ROOT}/srv/relais/shop.test/{place}/data", "wb") as file:
        file.write(b"SQLite format 3\\0".ljust(512))
SETTINGS.update(engine=None, folders=[{"path": f"{ROOT}/srv/relais", "kind": "if there"}])
print(json.dumps([path.removeprefix(ROOT) for path in look_at_files().databases]))`,
    null,
  );
  expect(opened).toEqual(['/srv/relais/shop.test/live/data']);
});

it.skipIf(!hasPython).each([
  ['a1', 'other machines sent'],
  ['b2', 'was restored on other machines'],
  ['b2\n1', null],
])('sends as %j into the store of a site that was restored once, unless: %s', async (id, refusal) => {
  const output = await python(
    `os.makedirs(os.path.dirname(SITE_FILE), exist_ok=True)
with open(SITE_FILE, "w") as file:
    file.write(given + "\\n")
restic.ACCESS.store["name"] = "sftp://backup@192.0.2.50/shop"
try:
    print(json.dumps(refuse_other_site([{"site": "b2", "restores": count, "at": 0} for count in (0, 1)])))
except Refused as why:
    print(json.dumps(str(why)))`,
    id,
  );
  expect(output).toEqual(refusal && expect.stringContaining(refusal));
});

it.skipIf(!hasPython).each([
  [['ready', 'ready'], 1],
  [['ready', 'stopped', 'ready'], 0],
])(
  'deletes a copy of the log that stays away a minute each while the server is %j: %i times',
  async (states, count) => {
    const purged = await python(
      `engine, purged, now = PostgreSQL(), [], 1
engine.received, engine.purge, time.monotonic = lambda: None, purged.append, lambda: now
for each in given:
    def refuse_unless_ready():
        if each != "ready":
            raise Refused(each)
    engine.refuse_unless_ready, now = refuse_unless_ready, now + 60
    with suppress(Refused):
        engine.refuse_unless_logging()
print(json.dumps(len(purged)))`,
      states,
    );
    expect(purged).toBe(count);
  },
);

it.skipIf(!hasPython)('deletes it, too, if two jobs look at the same time', async () => {
  const purged = await python(
    `engine, purged, now = PostgreSQL(), [], 1
engine.received, engine.purge, time.monotonic = lambda: None, purged.append, lambda: now
def look():
    with suppress(Refused):
        engine.refuse_unless_logging()
for now in (1, 31, 61):
    # The second job begins while the first one waits for the server, and ends after it.
    waiting, first_done = threading.Event(), threading.Event()
    second = threading.Thread(target=look)
    def refuse_unless_ready():
        if threading.current_thread() is second:
            waiting.set()
            first_done.wait()
        else:
            second.start()
            waiting.wait()
    engine.refuse_unless_ready = refuse_unless_ready
    look()
    first_done.set()
    second.join()
print(json.dumps(len(purged)))`,
    [],
  );
  expect(purged).toBe(1);
});
