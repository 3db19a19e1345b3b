import { expect, it } from 'vitest';
import { python } from '../../../test/support/visitors-program.ts';

/** A program that answers so many requests a second, in their order. Only answers within 10 s count as served. All are Python expressions of `now`. */
const crowd = (arriving: string, capacity: string, connections = '[1] * len(waiting)') =>
  python(`queue, waiting, waits, refused, due, can = Queue(1, lambda: ${connections}), [], [], 0, 0, 0
for tick in range(1, 1400):
    now = tick / 20
    due, can = due % 1 + (${arriving}) / 20, can % 1 + (${capacity}) / 20
    if queue.is_full:
        refused += int(due)
    else:
        waiting += [now] * int(due)
    served, waiting = waiting[: int(can)], waiting[int(can) :]
    served = [at for at in served if now - at <= 10]
    waits += [now - at for at in served]
    queue.note_answers(now, len(served))
    queue.look(now, len(waiting), now if waiting else None)
    if waiting:
        last = now
result = {"served": len(waits), "refused": refused, "longestS": max(waits), "lastS": last}`) as Record<
    'served' | 'refused' | 'longestS' | 'lastS',
    number
  >;

it.each([20, 75, 300])(
  'keeps a program for %i requests a second at work in a traffic spike, and nobody waits in vain',
  (can) => {
    const { served, longestS, lastS } = crowd(`${5 * can} if now < 60 else 0`, String(can));
    expect(served).toBeGreaterThanOrEqual(60 * can);
    expect(longestS).toBeLessThan(7);
    expect(lastS).toBeLessThan(64);
  },
);

it('serves three quarters of the capacity in a traffic spike on a slow page', () => {
  expect(crowd('25', '5').served).toBeGreaterThan(0.75 * 70 * 5);
});

it('lets no new burst in when workers become free together, and the queue is empty for a moment', () => {
  expect(crowd('185', '240 * (tick % 20 == 0)').served).toBeGreaterThan(0.9 * 70 * 12);
});

it('lets one browser wait for all its pictures, however long that takes, but not for any number at once', () => {
  expect(crowd('40 if len(waiting) < 128 else 0', '4', '[1]').refused).toBe(0);
  expect(crowd('40', '4', '[1]').refused).toBeGreaterThan(0);
});

it('waits for the burst of one address on a slow machine, but refuses a crowd behind one proxy', () => {
  const screens = '800 if now in (9, 12, 15) else 0';
  expect(crowd(screens, '4', '[len(waiting), 3]').refused).toBe(0);
  expect(crowd(screens, '4').refused).toBeGreaterThan(0);
  expect(crowd('185', '37', '[len(waiting)]').served).toBeGreaterThan(0.9 * 70 * 37);
});

it.each([
  ['a gallery with a connection for each picture', '800 if now in (9, 10.5, 12) else 0', '10'],
  ['a burst of 300 visitors', '6000 if now == 9 else 20', '400'],
  ['a stop of 2 s on a busy site', '100', '0 if 9 < now < 11 else 300'],
  ['a stop of 4 s on a quiet site', '5', '0 if 9 < now < 13 else 300'],
])('refuses nobody in %s', (_, arriving, capacity) => {
  expect(crowd(arriving, capacity).refused).toBe(0);
});

it('refuses visitors while a program answers nothing, and takes them again afterwards', () => {
  const { served, refused } = crowd('2', '0 if 10 < now < 40 else 50');
  expect([served > 75, refused > 45]).toEqual([true, true]);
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
    result = [sockets.unix_queue(f"{folder}/sock", 0), sockets.unix_queue("/none", 0), sockets.accept_queue((port,))]
    result += [len(sockets.unanswered(port)), sockets.active_connections((port,), 60), sockets.active_connections((port,), 0)]`;
  expect(python(trial)).toEqual([3, 0, 4, 4, [5], []]);
});

it.each(['AF_INET', 'AF_INET6'])('counts all trusted proxies as one client, at a listener for %s', (family) => {
  const trial = `from ipaddress import ip_network
is_dual = socket.${family} == socket.AF_INET6
server = socket.create_server(("::ffff:127.0.0.1" if is_dual else "127.0.0.1", 0), family=socket.${family}, dualstack_ipv6=is_dual)
port = server.getsockname()[1]
clients = [socket.create_connection(("127.0.0.1", port), source_address=(f"127.0.{at}", 0)) for at in ("7.1", "7.2", "8.1", "9.1")]
for each in clients:
    each.send(b"GET")
proxies = [ip_network(each) for each in ("2001:db8::/32", "127.0.7.0/24", "127.0.8.1/32")]
result = [sorted(sockets.active_connections((port,), 60, each)) for each in ([], proxies)]`;
  expect(python(trial)).toEqual([
    [1, 1, 1, 1],
    [1, 3],
  ]);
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
    watches.held_port = lambda port: f"{folder}/{port}"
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

it('does not take WebSockets, or long polls that the health page has overtaken, for a queue', () => {
  const trial = `program = socket.create_server(("127.0.0.1", 0))
port = program.getsockname()[1]
websocket, poll = (socket.create_connection(("127.0.0.1", port)) for _ in range(2))
accepted = program.accept()[0]
accepted.send(b"101")
websocket.recv(3)
while len(sockets.unanswered(port)) < 2:
    websocket.send(b"pong")
    accepted.recv(4)
result = []
for front_ports in (), (80,):
    watch = watches.ProgramWatch({"name": str(port), "sites": ["a.test"], "page": "http://127.0.0.1/"}, front_ports)
    result.append(watch.count_waiting(100)[0])
    watch.page.ask = lambda: 200
    watch.page.repeat(100, 1)
    watch.page.thread.join()
    result.append(watch.count_waiting(100)[0])`;
  expect(python(trial)).toEqual([1, 0, 2, 0]);
});

it.each([
  ['answers', 1, true],
  ['hangs', 0, false],
])('blames the visitors or not for the queue of a PHP without a status socket that %s', (_, answers, isCrowded) => {
  const trial = `sockets.unix_queue = lambda *_: 5
watch = watches.PhpWatch({"name": "php", "sites": ["a.test"], "page": ""}, ())
watch.status.ask, result = lambda: None, False
for tick in range(12):
    watch.queue.note_answers(100 + tick / 4, 1 if tick < 2 else ${answers})
    watch.look(100 + tick / 4)
    result |= watch.is_crowded`;
  expect(python(trial)).toBe(isCrowded);
});

it('refuses requests for a stack that starts when all such stacks together hold too many threads', () => {
  const trial = `result = []
for own, others in (60, 0), (60, 60), (0, 120):
    watch = watches.ProgramWatch({"name": "1", "sites": ["a.test"], "page": "http://127.0.0.1:1/"}, (80,))
    watch.count_waiting, watch.since_start_s, watch.held_by_others = lambda _: (own, 0), lambda: 0, others
    watch.look(100)
    result.append(watch.queue.is_full)`;
  expect(python(trial)).toEqual([false, true, false]);
});
