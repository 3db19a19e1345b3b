/** A node that was off until the others had removed the log that it needs. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { loadProgram } from '../../../../test/support/postgresql-program.ts';
import { hasPython, startPython } from '../../../../test/support/python.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-catch-up-'));
const prepare = `${loadProgram(folder)}
database.BLOCKED = sys.argv[1] + "/blocked"
database.data_folder = lambda: sys.argv[1]
database.server_setting = lambda name: "/usr/lib/postgresql/17/bin"
database.time.sleep = lambda seconds: None
database.note = lambda text: None
cluster = database.Cluster()
def answers(known):
    """Of a server, by the first of these words that the question has."""
    return lambda text, *words, **options: next(lines for part, lines in known if part in text)
`;

beforeAll(() => {
  const nodes = { one: '192.0.2.11', two: '192.0.2.12' };
  writeFileSync(path.join(folder, 'settings.json'), JSON.stringify({ cluster: 'shop', node: 'two', nodes }));
  mkdirSync(path.join(folder, 'pg_wal'));
});
afterAll(() => rmSync(folder, { recursive: true }));

const python = startPython(prepare, folder);

it.skipIf(!hasPython)('lacks log only where the other node’s begins after the end of its data', async () => {
  const mb16 = 16 * 2 ** 20;
  const lacks = await python(
    `found = []
for end, oldest, receivers in given:
    known = [["wal_segment_size", ["16777216"]], ["pg_ls_waldir", [oldest]], ["pg_wal_lsn_diff", [str(end)]], ["pg_stat_wal_receiver", [receivers]]]
    database.rows = answers(known)
    found.append(database.lacks_log())
print(json.dumps(found))`,
    [
      [4 * mb16 + 100, '0000000000000009', '0'],
      // The very file that it needs is there.
      [9 * mb16, '0000000000000009', '0'],
      [4 * mb16 + 100, '0000000000000009', '1'],
      // 256 files are 4 GB.
      [300 * mb16, '0000000100000030', '0'],
      [300 * mb16, '000000010000002C', '0'],
    ],
  );
  expect(lacks).toEqual([true, false, false, true, false]);
});

it.skipIf(!hasPython)('a server that was rewound can’t start where a file of its log is nowhere', async () => {
  const stuck = await python(
    `found = []
database.read_output = lambda *words, **options: "Latest checkpoint's REDO WAL file:    000000010000000000000040\\n"
for files, oldest in given:
    database.os.listdir = lambda folder: files
    database.rows = answers([["wal_segment_size", ["16777216"]], ["pg_ls_waldir", [oldest]]])
    found.append(database.can_not_start())
print(json.dumps(found))`,
    [
      [['000000010000000000000040', '000000010000000000000041', '00000002000000000000005D'], '0000000000000077'],
      [['000000010000000000000040', '000000010000000000000041'], '0000000000000042'],
    ],
  );
  expect(stuck).toEqual([true, false]);
});

it.skipIf(!hasPython)(
  'looks at what a copy would replace: rows of its own are kept, and no copy begins without room',
  async () => {
    const history = '1\t0/5000000\tno recovery target specified';
    const done = await python(
      `found = []
for position, free in given["cases"]:
    did = []
    database.write_position = lambda folder: position
    database.free_mb, database.folder_mb = lambda: free, lambda folder: 500
    database.rows = answers([["pg_database_size", ["1048576000"]], ["pg_drop", []], ["pg_control_checkpoint", ["2"]], ["history", [given["history"]]]])
    database.run_or_exit = lambda *words, **options: did.append(" ".join(words[1:]))
    database.set_aside = lambda folder: did.append("set aside")
    cluster.patroni = lambda method, path, *words, **options: did.append(path) or (200, "")
    database.copy_again(cluster, "one", "")
    found.append(did)
found.append(open(database.BLOCKED).read())
print(json.dumps(found))`,
      {
        history,
        cases: [
          [[1, 0x4000000], 5000],
          [[1, 0x6000000], 5000],
          [[3, 0x4000000], 5000],
          [[1, 0x4000000], 1000],
        ],
      },
    );
    const kept = ['stop patroni.service', 'set aside', 'start patroni.service'];
    expect(done).toEqual([
      ['/reinitialize'],
      kept,
      // A timeline that the other node does not know.
      kept,
      [],
      'there is no room for it: 2000 MB are needed, and 1500 MB are free',
    ]);
  },
);
