/** Takeovers and returns, with real servers. Each story begins with ten keys `old` on all nodes, and the address on a. */
import { beforeAll, describe, it } from 'vitest';
import { canRunValkey, installValkey, tellStory } from '../../../test/support/valkey-nodes.ts';

const has = (keys: object, kept: object = {}) => ({ keys, kept });
const both = (keys: object) => ({ a: has(keys), b: has(keys) });

const stories: readonly (readonly [title: string, story: string, end: object])[] = [
  [
    'moves there and back with all writes, and with a password that has blanks and quotes',
    `a, b = cluster(settings='requirepass "two \\\\"words\\\\""')
a.ask("SET", "late-0", 1)
move(a, b); settle(); b.write("new", 3)
move(b, a); settle()
report(password=a.known_passwords(), programs=[a.programs_at, b.programs_at == a.own[1]])`,
    { ...both({ old: 10, late: 1, new: 3 }), password: ['two "words"'], programs: [null, true] },
  ],
  [
    'goes on while the password is changed on one node after the other, and names the node that differs',
    `a, b = cluster(settings="requirepass first")
b.configure("requirepass second"); b.power_off(); b.start(); b.look()
differs = b.state()["otherPassword"], b.watcher.is_ready
b.configure("requirepass first"); b.power_off(); b.start(); settle()
a.configure("requirepass second"); b.configure("requirepass second")
b.kill_server(); b.start(); settle(); a.write("new", 3)
a.kill_server(); a.start(); settle()
report(differs=differs)`,
    { ...both({ old: 10, new: 3 }), differs: [['a'], false] },
  ],
  [
    'sends visitors and programs away from a dead server, and takes the node back when it has the data',
    `a, b = cluster()
a.kill_server(); a.look(); look_until(lambda: not b.state()["copied"], b); b.look()
dead = a.watcher.is_ready, b.watcher.is_ready
a.is_serving = False; b.get_address(); b.write("new", 3); a.look()
programs = a.programs_at == b.own[1]
a.lose_data(); a.start(); a.look()
empty = a.watcher.is_ready
settle()
report(dead=dead, programs=programs, empty=empty)`,
    { ...both({ old: 10, new: 3 }), dead: [false, true], programs: true, empty: false },
  ],
  [
    'takes the last writes from the copy when a server is back before anybody has noticed',
    `a, b = cluster()
a.snapshot(); a.ask("SET", "late-0", 1); until(lambda: b.ask("GET", "late-0"))
a.kill_server(); a.revert(); a.start(); settle()
report()`,
    both({ old: 10, late: 1 }),
  ],
  ...(['lose_data', 'revert'] as const).map(
    (loss) =>
      [
        `does not let a copy connect to a server that took over without seeing it (${loss})`,
        `a, b = cluster()
a.snapshot(); a.write("new", 20)
b.signal(signal.SIGSTOP); a.power_off(); a.${loss}(); a.start(); a.get_address()
blind = a.accepts_writes()
b.signal(signal.SIGCONT)
until(lambda: "cmdstat_auth" in a.ask("INFO", "commandstats") or b.keys() != {"old": 10, "new": 20})
settle()
report(blind=blind)`,
        { ...both({ old: 10, new: 20 }), blind: true },
      ] as const,
  ),
  [
    'teaches a node that went back to a snapshot, also what was deleted since',
    `a, b = cluster()
a.snapshot(); a.ask("DEL", "old-0"); a.write("new", 3)
a.power_off(); b.get_address(); a.revert(); a.start(); settle()
report()`,
    both({ old: 9, new: 3 }),
  ],
  [
    'starts with the newest disk after all nodes were off, wherever the address goes',
    `a, b, c = cluster("abc")
a.power_off(); b.get_address(); settle(); b.power_off(); c.get_address(); c.write("new", 3); c.power_off()
a.start(); b.start(); c.start(); a.look(); b.look(); c.look()
ready = [node.watcher.is_ready for node in nodes]
a.get_address(); settle()
report(ready=ready)`,
    { ...both({ old: 10, new: 3 }), c: has({ old: 10, new: 3 }), ready: [false, false, true] },
  ],
  [
    'prefers the node with more when one with older data has served alone, and has restarted meanwhile',
    `a, b = cluster()
b.power_off(); a.write("missed", 100); let_pass(60, a); a.power_off()
b.start(); b.get_address(); b.write("alone", 3); let_pass(600, b)
b.power_off(); b.start(); b.get_address()
a.start(); settle()
report()`,
    { a: has({ old: 10, missed: 100 }), b: has({ old: 10, missed: 100 }, { 'dump.rdb': { old: 10, alone: 3 } }) },
  ],
  [
    'sets aside what only a returning node has when the other has got more since',
    `a, b = cluster()
b.power_off(); a.write("missed", 3); let_pass(60, a); a.power_off()
b.start(); b.get_address(); b.write("alone", 100); let_pass(600, b)
b.power_off(); b.start(); b.get_address()
a.start(); settle()
report()`,
    { a: has({ old: 10, alone: 100 }, { 'dump.rdb': { old: 10, missed: 3 } }), b: has({ old: 10, alone: 100 }) },
  ],
  [
    'keeps what visitors wrote after a takeover, and sets aside the last seconds of the node that failed',
    `a, b = cluster()
b.look(); a.ask("CLIENT", "KILL", "TYPE", "replica"); until(lambda: not b.state()["copied"])
a.write("last", 50); a.power_off()
b.get_address(); b.write("new", 1); a.start(); settle()
report(a={"keys": a.keys(), "kept": list(a.kept().values())})`,
    { a: has({ old: 10, new: 1 }, [{ old: 10, last: 50 }]), b: has({ old: 10, new: 1 }) },
  ],
  [
    'does not give up a week of writes for a node that took over for a moment before it',
    `a, b = cluster()
a.power_off(); b.get_address(); b.write("moment", 1); let_pass(10, b); b.power_off()
a.start(); a.get_address(); a.write("week", 30); let_pass(604800, a)
b.start(); settle()
report()`,
    { a: has({ old: 10, week: 30 }), b: has({ old: 10, week: 30 }, { 'dump.rdb': { old: 10, moment: 1 } }) },
  ],
  [
    'accepts no writes from the moment that the address begins to leave a node that is cut off',
    `a, b = cluster()
b.signal(signal.SIGSTOP); roles.leave(a); a.look(); a.look()
accepts = a.accepts_writes()
b.signal(signal.SIGCONT); a.is_serving = False; roles.left(a); b.get_address(); settle()
report(accepts=accepts)`,
    { ...both({ old: 10 }), accepts: false },
  ],
  [
    'accepts no writes without quorum, and again with it',
    `a, b = cluster()
a.is_cut_off = True; a.look(); a.look()
accepts = a.accepts_writes()
a.is_cut_off = False; settle()
report(accepts=accepts)`,
    { ...both({ old: 10 }), accepts: false },
  ],
  [
    'does not bring back what a program has flushed',
    `a, b = cluster()
b.power_off(); a.ask("FLUSHALL"); a.write("new", 1); b.start(); settle()
report()`,
    both({ new: 1 }),
  ],
  [
    'goes on with the data of version 0.1, and sets nothing aside',
    `a, b = cluster()
with a.connect("a") as own:
    own.ask("SELECT", 15); own.ask("DEL", "relais-history"); own.ask("SET", "relais", "0a1b2c3d 1000 5000")
until(lambda: b.history() == a.history()); b.power_off()
a.watcher = Watcher(a); a.look(); a.write("new", 3); a.power_off()
a.start(); b.start(); b.get_address(); settle()
report()`,
    both({ old: 10, new: 3 }),
  ],
  [
    'reports the memory that counts against maxmemory, and a limit that is raised while it runs',
    `a, b = cluster(settings="maxmemory 8mb\\nrequirepass word")
def look():
    memory = a.state()["memory"]
    return memory["usedBytes"] > 0.9 * memory["maxBytes"], memory["maxBytes"] >> 20, memory["policy"]
empty = look()
with suppress(OSError):
    while True: a.ask("RPUSH", "big-0", "x" * 50_000)
full = look()
a.ask("CONFIG", "SET", "maxmemory", "16mb"); a.write("new", 3)
report(looks=[empty, full, look()], password=a.state()["hasPassword"])`,
    {
      ...both({ old: 10, big: 1, new: 3 }),
      looks: [
        [false, 8, 'noeviction'],
        [true, 8, 'noeviction'],
        [false, 16, 'noeviction'],
      ],
      password: true,
    },
  ],
];

describe.skipIf(!canRunValkey)('Valkey on several nodes', { timeout: 180_000 }, () => {
  beforeAll(installValkey, 900_000);
  it.concurrent.for(stories)('%s', async ([, story, end], { expect }) => {
    expect(await tellStory(story)).toEqual(end);
  });
});
