import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';

const head = `import json, os, random, socket, tempfile, time
from relais_visitors import sockets, unserved, watches
from relais_visitors.counts import Counts
from relais_visitors.history import History
from relais_visitors.logs import Log, read_line
from relais_visitors.programs import read_workers
from relais_visitors.queues import Queue
def nginx(status=200, method="GET", to="unix:/run/php/php-fpm.sock", took="0.020", refusal="-", path=""):
    total = "0.000" if took == "-" else took
    return f"n\\ta.test\\t{status}\\t{method}\\t{to}\\t{'-' if status == 499 else took}\\t{total}\\t{refusal}\\t{path}".encode()
def apache(status=200, by="proxy:unix:/run/php/php-fpm.sock|fcgi://localhost", ms=20, sizes="2 -", refusal="-"):
    return f"a\\ta.test\\t{status}\\tGET\\t{by}\\t{ms}\\t{sizes}\\t{refusal}\\t-".encode()
picture = nginx(to="-", took="-")
`;

/** @returns the value of `result` */
const python = (text: string): unknown => {
  const options = { cwd: import.meta.dirname, encoding: 'utf8' } as const;
  const { stdout, stderr } = spawnSync('python3', ['-B', '-c', `${head}${text}\nprint(json.dumps(result))`], options);
  expect(stderr).toBe('');
  return JSON.parse(stdout);
};

it('tells from a line of the log what the visitor got', () => {
  const cases = {
    picture: 'files served',
    'nginx(404)': 'pages served',
    'nginx(500, "POST")': 'forms errors',
    'nginx(499, took="0.4")': 'pages served',
    'nginx(499, took="9.0")': 'pages abandoned',
    'nginx(took="12.0")': 'pages late',
    'nginx(503, to="-", took="-", refusal="full")': 'pages refused',
    'nginx(503, to="-", took="-")': 'files served',
    'apache(by="-")': 'files served',
    'apache(503, "proxy-server")': 'pages errors',
    'apache(503, "-", refusal="full")': 'pages refused',
    'apache(ms=60000)': 'pages late',
    'apache(ms=60000, sizes="90000000 -")': 'pages served',
    'apache(101, "proxy-server", ms=60000)': 'pages served',
  };
  const lines = Object.keys(cases).join(', ');
  expect(python(`result = [f"{it.kind} {it.outcome}" for it in map(read_line, [${lines}])]`)).toEqual(
    Object.values(cases),
  );
});

it('counts each line once, however the log is written, torn and rotated', () => {
  const trial = `chance, result = random.Random(5), []
for _ in range(40):
    with tempfile.TemporaryDirectory() as folder:
        path = f"{folder}/log"
        file = open(path, "ab", buffering=0)
        file.write(picture + b"\\n")
        log, written, seen = Log(path), 0, 0
        def take():
            return sum(count for _, count in log.take())
        for turn in range(30):
            junk = chance.choice([b"", b"", chance.randbytes(40), nginx(took="nan"), nginx(took="inf"), picture[:9]])
            count = chance.randrange(50)
            text = junk + b"\\n" + (picture + b"\\n") * count
            cut = chance.randrange(len(text))
            is_rotated = chance.random() < 0.2
            if is_rotated:
                os.rename(path, f"{path}.{turn}")
                open(path, "w").close()
            for part in text[:cut], text[cut:]:
                file.write(part)
                seen += take()
            if is_rotated:
                file = open(path, "ab", buffering=0)
                file.write(b"\\n")
                take()
            written += count
        result.append(seen - written)`;
  expect(new Set(python(trial) as number[])).toEqual(new Set([0]));
});

/** @param lines a Python list of lines with their counts, for the second `at` */
const troublesAfter = (seconds: number, lines: string): unknown =>
  python(`counts = Counts()
for at in range(100, 100 + ${seconds}):
    counts.add(at, [(read_line(line), count) for line, count in (${lines})])
result = [[each[key] for key in ("kind", "what", "failed", "requests", "path")] for each in counts.troubles(at)]`);

it('finds orders that all fail among a thousand pictures and pages that are served', () => {
  const lines = '[(picture, 1000), (nginx(), 50), (nginx(500, "POST", path="/order.php"), 1)]';
  expect(troublesAfter(8, lines)).toEqual([['forms', 'errors', 8, 8, '/order.php']]);
  expect(troublesAfter(8, '[(nginx(499, "POST", took="10.0"), 1)]')).toEqual([['forms', 'waits', 8, 8, '']]);
});

it.each([
  ['three orders that fail in 20 minutes', '200: 500, 800: 500, 1400: 500', 1],
  ["the same, and a robot's form that is turned away", '200: 500, 800: 500, 1400: 500, 1500: 403', 1],
  ['the same, and then one that is accepted', '200: 500, 800: 500, 1400: 500, 1500: 302', 0],
  ['one that is accepted between them', '200: 500, 300: 200, 800: 500, 1400: 500', 0],
  ['a visitor who clicks three times', '1996: 500, 1997: 500, 1998: 500', 0],
  ['a short outage long ago', '200: 500, 210: 500, 220: 500', 0],
])('judges a quiet shop with %s', (_, forms, count) => {
  const lines = `[(nginx(), 1), *((nginx(status, "POST", path="/order.php"), 1) for when, status in {${forms}}.items() if when == at)]`;
  expect(troublesAfter(1900, lines)).toEqual(Array(count).fill(['forms', 'errors', 3, 3, '/order.php']));
});

it.each([
  ['a scanner', '[(nginx(404), 200), (nginx(500), 2), (nginx(404, to="-", took="-"), 500)]'],
  ['a restart of three seconds', '[(nginx(502), 100)] if at > 116 else [(nginx(), 100)]'],
  ['errors that are over', '[(nginx(500), 9)] if at < 116 else [(nginx(), 9)]'],
  ['errors after which nobody came', '[(nginx(500), 9)] if at < 108 else []'],
  ['a chat whose requests wait on purpose', '[(nginx(to="127.0.0.1:3000", took="30.0"), 9)]'],
])('finds no trouble in %s', (_, lines) => {
  expect(troublesAfter(20, lines)).toEqual([]);
});

it('keeps a line for each minute with requests, a day of them, and none that a power cut has torn', () => {
  const trial = `with tempfile.NamedTemporaryFile("w+") as file:
    file.write("".join(f"{60 * n} 1 0 0 0 0 0\\n" for n in range(1440)) + "86400 1")
    file.flush()
    history = History(file.name)
    history.add(120_001, [(read_line(nginx()), 9), (read_line(nginx(took="1.234")), 2), (read_line(nginx(502)), 1)])
    history.add(120_061, [])
    history.add(120_121, [])
    lines = open(file.name).read().splitlines()
    result = [len(lines), *lines[-2:]]`;
  expect(python(trial)).toEqual([1440, '86340 1 0 0 0 0 0', '120000 12 1 0 0 0 1200']);
});

it('keeps the seconds in which visitors got no page, in two files of a limited size', () => {
  const trial = `with tempfile.TemporaryDirectory() as folder:
    kept, unserved.MOST_BYTES = unserved.Unserved(f"{folder}/unserved"), 100
    for at, line in (7.1, nginx(502)), (7.5, nginx(503, refusal="full")), (7.9, nginx(500)), (8, nginx()), (9, nginx()):
        kept.add(at, [(read_line(line), 2)])
    result = [open(kept.path).read()]
    for at in range(10, 80):
        kept.add(at, [(read_line(nginx(502)), 1)])
    result += [os.path.getsize(f"{folder}/{name}") // 100 for name in sorted(os.listdir(folder))]`;
  expect(python(trial)).toEqual(['7 4 2\n', 0, 1]);
});

/** A program that answers so many requests a second, in their order. Both are Python expressions of `now`. */
const crowd = (arriving: string, capacity: string) =>
  python(`queue, waiting, waits, refused, due, can = Queue(1), [], [], 0, 0, 0
for tick in range(1, 1400):
    now = tick / 20
    due, can = due % 1 + (${arriving}) / 20, can % 1 + (${capacity}) / 20
    if queue.is_full:
        refused += int(due)
    else:
        waiting += [now] * int(due)
    served, waiting = waiting[: int(can)], waiting[int(can) :]
    waits += [now - at for at in served]
    queue.note_answers(now, len(served))
    queue.look(now, len(waiting), now if waiting else None)
    if waiting:
        last = now
result = {"served": len(waits), "refused": refused, "longestS": max(waits), "lastS": last}`) as Record<
    'served' | 'refused' | 'longestS' | 'lastS',
    number
  >;

it.each([5, 75, 300])('keeps a program for %i requests a second at work in a rush, and nobody waits in vain', (can) => {
  const { served, longestS, lastS } = crowd(`${5 * can} if now < 60 else 0`, String(can));
  expect(served).toBeGreaterThanOrEqual(60 * can);
  expect(longestS).toBeLessThan(7);
  expect(lastS).toBeLessThan(64);
});

it.each([
  ['a burst of 300 visitors', '6000 if now == 9 else 20', '400'],
  ['a stop of 2 s on a busy site', '100', '0 if 9 < now < 11 else 300'],
  ['a stop of 4 s on a quiet site', '5', '0 if 9 < now < 13 else 300'],
])('refuses nobody in %s', (_, arriving, capacity) => {
  expect(crowd(arriving, capacity).refused).toBe(0);
});

it('refuses visitors while a program answers nothing, and takes them again afterwards', () => {
  const { served, refused } = crowd('2', '0 if 10 < now < 40 else 50');
  expect([served > 85, refused > 45]).toEqual([true, true]);
});

it('counts the waiting requests as the kernel has them', () => {
  const trial = `with tempfile.TemporaryDirectory() as folder:
    php = socket.socket(socket.AF_UNIX)
    php.bind(f"{folder}/sock")
    php.listen(9)
    visitors = [socket.socket(socket.AF_UNIX) for _ in range(3)]
    for each in visitors:
        each.connect(f"{folder}/sock")
    program = socket.create_server(("127.0.0.1", 0))
    port = program.getsockname()[1]
    asked = [socket.create_connection(("127.0.0.1", port)) for _ in range(5)]
    for each in asked:
        each.send(b"GET")
    answered = program.accept()[0]
    answered.send(b"ok")
    asked[0].recv(2)
    result = [sockets.unix_queue(f"{folder}/sock"), sockets.unix_queue("/none"), sockets.accept_queue((port,))]
    result.append(sockets.unanswered(port))`;
  expect(python(trial)).toEqual([3, 0, 4, [4, 0]]);
});

it.each([
  ['wait for a stack that starts', 'held', 3600, 40, 0, false],
  ['are in its waiting room', 'held', 3600, 40, 99, false],
  ['are about to try again after its start', '', 10, 40, 0, false],
  ["would take Apache's threads from its other sites", 'held', 10, 110, 0, true],
  ['get no answer after its start', '', 10, 40, 99, true],
  ['find a running program with a short backlog', '', 3600, 40, 0, true],
])('refuses further visitors or not, after 10 s in which others %s', (_, mark, ageS, count, backlog, isFull) => {
  const trial = `with tempfile.TemporaryDirectory() as folder:
    program = socket.create_server(("127.0.0.1", 0), backlog=${backlog})
    port = program.getsockname()[1]
    watches.HELD = folder + "/{port}"
    with open(f"{folder}/{port}", "w") as file:
        file.write("${mark}")
    os.utime(file.name, (0, time.time() - ${ageS}))
    asked = [socket.socket() for _ in range(${count})]
    for each in asked:
        each.setblocking(False)
        each.connect_ex(("127.0.0.1", port))
    watch = watches.ProgramWatch({"name": str(port), "sites": ["a.test"], "page": f"http://127.0.0.1:{port}/"}, (1,))
    for tick in range(40):
        watch.look(100 + tick / 4)
    result = watch.queue.is_full`;
  expect(python(trial)).toBe(isFull);
});

it("names the script that holds PHP's workers, and nothing that a visitor sent", () => {
  const worker = (state: string, seconds: number, script: string): string =>
    `{"pid":7,"state":"${state}","start time":1,"start since":2,"requests":3,"request duration":${seconds}000000,"request method":"GET","request uri":"/a.php?secret="x","content length":0,"user":"-","script":"${script}","last request cpu":0.00,"last request memory":0}`;
  const workers = [worker('Running', 19, '\\/srv\\/mail.php'), worker('Idle', 99, '/srv/old.php')];
  const more = [worker('Running', 0, '/srv/index.php'), worker('Running', 1, '/srv/index.php')];
  const answer = JSON.stringify(`{"pool":"www", "processes":[${[...workers, ...more].join()}]}`);
  expect(python(`result = read_workers(${answer}.encode())`)).toEqual({
    all: 4,
    script: '/srv/mail.php',
    inScript: 1,
    longestS: 19,
  });
});
