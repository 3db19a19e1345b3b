/** Locks, used-up connections and kills, as a node finds them in a real PostgreSQL: src/node/relais/postgresql/watch/causes.py. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../../test/support/python.ts';

const installed = '/usr/lib/postgresql';
const version = existsSync(installed)
  ? readdirSync(installed).find((each) => existsSync(`${installed}/${each}/bin/initdb`))
  : undefined;
const canRun = version !== undefined && process.getuid?.() === 0 && hasPython;
const folder = mkdtempSync(path.join(tmpdir(), 'relais-causes-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** PostgreSQL refuses to run as root. */
const asPostgres = (program: string, ...words: readonly string[]): void => {
  const all = ['-u', 'postgres', '--', `${installed}/${version}/bin/${program}`, ...words];
  const { status, stdout, stderr } = spawnSync('runuser', all, { cwd: folder, encoding: 'utf8' });
  if (status !== 0) throw new Error(`${program}: ${stdout}${stderr}`);
};

/** A second of waiting stands for ten. `begin` leaves a connection in its transaction, `wait` one that waits. */
const prepare = `
import sys, time
sys.path.append("/usr/lib/python3/dist-packages")
from relais.clients import postgresql as session
from relais.postgresql.watch import locks
session.SOCKET, locks.PATIENCE_S = sys.argv[1] + "/.s.PGSQL.5432", 1
from relais.postgresql.watch import causes
from relais.clients import slow_statements
slow_statements.keep_record = lambda record: None
def connect(program="shop"):
    opened = session.Session()
    opened.send(f"SET application_name = '{program}'; SET statement_timeout = 0")
    opened.read_rows()
    kept.append(opened)
    return opened
kept = []
def wait(text, program="shop"):
    opened = connect(program)
    opened.pid = opened.ask("SELECT pg_backend_pid() AS pid")[0]["pid"]
    opened.send(text)
    until(lambda: admin.ask(f"SELECT 1 FROM pg_stat_activity WHERE pid = {opened.pid} AND wait_event_type = 'Lock'"))
    return opened
def begin(text, program="shop"):
    opened = connect(program)
    opened.pid = opened.ask("SELECT pg_backend_pid() AS pid")[0]["pid"]
    opened.send(f"BEGIN; {text}")
    opened.read_rows()
    return opened
def until(is_done):
    limit = time.monotonic() + 20
    while not is_done():
        assert time.monotonic() < limit, "it did not happen"
        time.sleep(0.05)
def look():
    looking.look()
    return looking.found
def start():
    global admin, looking, hang_ups
    hang_ups = []
    admin, looking = session.Session(), causes.Causes(lambda: hang_ups.append(1))
    others = "FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()"
    until(lambda: not admin.ask(f"SELECT pg_terminate_backend(pid) {others}"))
`;

describe.skipIf(!canRun)('a node that looks at its PostgreSQL', () => {
  const python = startPython(prepare, folder);
  const run = (code: string): Promise<unknown> => python(`start()\n${code}`, null);

  beforeAll(() => {
    spawnSync('chown', ['postgres', folder]);
    asPostgres('initdb', '-D', 'data', '--wal-segsize=1', '-A', 'trust', '--no-sync');
    // No port of this machine is used.
    const settings = `listen_addresses = ''\nunix_socket_directories = '${folder}'\nfsync = off\nmax_connections = 20\n`;
    writeFileSync(path.join(folder, 'data', 'postgresql.auto.conf'), settings);
    asPostgres('pg_ctl', '-D', 'data', '-l', 'log', '-w', 'start');
    const tables = ['orders', 'carts'].map((name) => `CREATE TABLE ${name} AS SELECT 1 AS id, 'x' AS card`);
    asPostgres('psql', '-h', folder, '-Xqc', tables.join(';'), 'postgres');
  }, 60_000);
  afterAll(() => asPostgres('pg_ctl', '-D', 'data', '-m', 'immediate', 'stop'));

  it('starts psql for a question only after a refusal', async () => {
    const answers = await run(`queries = ("SHOW archive_mode", "SELECT 1 WHERE false", "SELECT 1 / 0")
print(json.dumps([session.ask_once(query, lambda _: ["psql"]) for query in queries]))`);
    expect(answers).toEqual([['off'], [], ['psql']]);
  });

  it('waits for a frozen server no longer than its limit, at the login and for an answer', async () => {
    const errors = await run(`import signal
session.LIMIT_S, errors = 0.2, []
own = session.Session()
with open(sys.argv[1] + "/data/postmaster.pid") as file:
    pids = [int(file.readline()), own.connection.get_backend_pid()]
for pid in pids: os.kill(pid, signal.SIGSTOP)
try:
    for ask in (lambda: own.ask("SELECT 1"), lambda: session.ask_once("SELECT 1", lambda _: ["psql"])):
        try: ask()
        except TimeoutError as error: errors.append(str(error))
finally:
    for pid in pids: os.kill(pid, signal.SIGCONT)
print(json.dumps(errors))`);
    expect(errors).toEqual(['no answer for 0.2 s', 'no answer for 0.2 s']);
  });

  it('knows the SQLSTATE of a refused login and of a refused question', async () => {
    const codes = await run(`codes = []
for ask in (lambda: session.Session("none"), lambda: session.Session().ask("SELECT 1 / 0")):
    try: ask()
    except session.Refused as error: codes.append(error.code)
print(json.dumps(codes))`);
    expect(codes).toEqual(['3D000', '22012']);
  });

  it('names the open transaction behind which ALTER TABLE and all writers wait, until it ends', async () => {
    const [pid, alone, found, after] = (await run(`holder = begin("SELECT 1 FROM orders WHERE false")
wait("ALTER TABLE orders ALTER card SET DEFAULT 'y'")
until(look)
alone = look()
writer = wait("INSERT INTO orders VALUES (2, 'secret')")
until(lambda: look()["locks"][0]["holdsUpRows"])
found = look()
admin.ask(f"SELECT pg_terminate_backend({holder.pid})")
writer.read_rows()
print(json.dumps([holder.pid, alone, found, look()]))`)) as readonly unknown[];
    expect(alone).toMatchObject({ locks: [{ pid, waiting: 1, holdsUpRows: false }] });
    expect(found).toMatchObject({
      locks: [{ pid, account: 'postgres', database: 'postgres', isIdle: true, table: 'orders', waiting: 2 }],
    });
    expect(JSON.stringify(found)).not.toContain('secret');
    expect(after).toEqual({});
  });

  it('records a lock and the statement that waits for it, without its values', async () => {
    const record = await run(`begin("LOCK carts")
wait("UPDATE carts SET id = 4711, card = 'secret'")
until(lambda: look() and looking.slow.record["statements"])
print(json.dumps(looking.slow.record))`);
    expect(record).toMatchObject({
      locks: [{ table: 'carts', waiting: 1 }],
      statements: [{ database: 'postgres', text: 'UPDATE carts SET id = ?, card = …', waitsForLock: true }],
    });
  });

  it('names the lock of a row, but no advisory lock, and none of a backup or of relais', async () => {
    const [pid, found] = (await run(`begin("SELECT pg_advisory_lock(1)")
wait("SELECT pg_advisory_lock(1)")
begin("LOCK orders IN ACCESS SHARE MODE", "pg_dump")
begin("LOCK orders IN ACCESS SHARE MODE", "relais")
wait("TRUNCATE orders")
holder = begin("UPDATE carts SET card = 'a'")
wait("UPDATE carts SET card = 'b'")
until(look)
print(json.dumps([holder.pid, look()]))`)) as readonly unknown[];
    expect(found).toMatchObject({ locks: [{ pid, table: 'carts', waiting: 1, holdsUpRows: true }] });
  });

  it('notices once that the server has ended its connections, but not that an answer is late', async () => {
    const counts = await run(`look()
overview, causes.OVERVIEW = causes.OVERVIEW, "SELECT pg_sleep(4)"
look()
causes.OVERVIEW = overview
look()
counts = [len(hang_ups)]
admin.ask("SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE application_name = 'relais' AND pid <> pg_backend_pid()")
for turn in range(2):
    look()
    counts.append(len(hang_ups))
print(json.dumps(counts))`);
    expect(counts).toEqual([0, 1, 1]);
  });

  it('names who has all connections although none is free, but not at the first look', async () => {
    const looks = await run(`look()
try:
    while True: connect()
except session.Refused:
    pass
looks = [look() for turn in range(3)]
for each in kept: each.close()
until(lambda: not look())
print(json.dumps([looks[0], looks[2]]))`);
    expect(JSON.stringify(looks)).toMatch(/^\[\{\},/);
    expect(looks).toMatchObject([{}, { connections: { allowed: 20, refusesAdmin: true, users: [{ count: 19 }] } }]);
  });

  it('blames the memory for a lost server only if the kernel has just killed something', async () => {
    const found = await run(`found = []
for kills_before, kills_after in ((0, 0), (1, 1), (1, 2)):
    causes.count_memory_kills = lambda: kills_before
    for turn in range(3): look()
    causes.count_memory_kills = lambda: kills_after
    admin.ask(f"SELECT pg_terminate_backend({looking.session.ask('SELECT pg_backend_pid() AS pid')[0]['pid']}, 5000)")
    found.append("killedForMemory" in look())
print(json.dumps(found))`);
    expect(found).toEqual([false, false, true]);
  });
});
