import { expect, it } from 'vitest';
import { python } from '../../../test/support/visitors-program.ts';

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
  ['only gets errors', '[nginx(502, to="127.0.0.1:3000")]', [['pages', 'errors', 5, 5, '']]],
  ['is always abandoned', '[nginx(499, to="127.0.0.1:3000", took="30.0"), picture]', [['pages', 'waits', 5, 5, '']]],
  ['has a broken page among others', '[nginx(500 if at % 240 else 404)]', []],
  ['has visitors who click on at once', '[nginx(499, took="0.2")]', []],
])('judges a site with one request a minute that %s', (_, lines, troubles) => {
  expect(troublesAfter(600, `[(line, 1) for line in ${lines} if at % 60 == 0]`)).toEqual(troubles);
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

it('keeps a line for each minute with requests or the address, a week of them, and none that a power cut has torn', () => {
  const trial = `with tempfile.NamedTemporaryFile("w+") as file:
    file.write("".join(f"{60 * n} 1 0 0 0 0 0\\n" for n in range(-9000, 1440)) + "86400 1")
    file.flush()
    history = History(file.name, lambda *_: None)
    history.add(120_001, [(read_line(nginx()), 9), (read_line(nginx(took="1.234")), 2), (read_line(nginx(502)), 1)], 59.7)
    history.add(120_061, [], 0)
    history.add(120_121, [], 0)
    lines = open(file.name).read().splitlines()
    result = [len(lines), *lines[-2:]]`;
  expect(python(trial)).toEqual([10_080, '86340 1 0 0 0 0 0', '120000 12 1 0 0 0 1200 60']);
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
