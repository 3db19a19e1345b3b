/** When an answer may leave, with real servers of Valkey or Redis. */
import { beforeAll, describe, it } from 'vitest';
import { canRunValkey, installValkey, tellStory } from '../../../test/support/valkey-nodes.ts';

const start = `import itertools
from contextlib import closing
from relais.answers.valkey import Valkey

def asking(node):
    settings = dict(title="", host=node.own[0], port=node.own[1], ports=node.ports, passwords=f"{node.folder}/passwords")
    return Valkey(node.name, settings)

def confirmed(valkey, awaited, attempts=300):
    with closing(valkey.follow(set(awaited))) as confirmations:
        for each in itertools.islice(confirmations, attempts):
            if each >= set(awaited):
                break
    return "".join(sorted(each))

def arrives(valkey, writer, copy, count):
    with writer.connect(writer.name) as there, copy.connect(copy.name) as here:
        def has_arrived(value):
            there.ask("SET", "late-0", value)
            return confirmed(valkey, "ab") == "ab" and here.ask("GET", "late-0") == value
        # One of these commands is as long as the question of WAIT.
        return sum(has_arrived("x" * (number % 20)) for number in range(count))
`;

const stories: readonly (readonly [title: string, story: string, end: object])[] = [
  [
    'waits for each write, with a password, and asks no replica if nothing was written',
    `a, b = cluster(settings="requirepass secret")
valkey = asking(a)
a.ask("CONFIG", "SET", "repl-ping-replica-period", 3600)
arrived = arrives(valkey, a, b, 200)
b.signal(signal.SIGSTOP)
idle = confirmed(valkey, "ab", 1)
a.ask("SET", "late-0", "x" * 6)
stalled = confirmed(valkey, "ab", 3), confirmed(valkey, "ab", 3)
b.signal(signal.SIGCONT)
report(arrived=arrived, idle=idle, stalled=stalled, resumed=confirmed(valkey, "ab"))`,
    { arrived: 200, idle: 'ab', stalled: ['a', 'a'], resumed: 'ab' },
  ],
  [
    'follows the writes to another node, and confirms nothing on a node that has stopped them',
    `a, b = cluster()
valkey = asking(a)
confirmed(valkey, "ab"); move(a, b); settle()
arrived = arrives(valkey, b, a, 50)
a.power_off(); b.ask("SET", "late-0", 1); roles.left(b)
report(arrived=arrived, stopped=confirmed(asking(b), "ab", 3))`,
    { arrived: 50, stopped: '' },
  ],
  [
    'tells the replicas of three nodes apart',
    `a, b, c = cluster("abc")
valkey = asking(a)
b.signal(signal.SIGSTOP); a.ask("SET", "late-0", 1)
seen = confirmed(valkey, "ac"), confirmed(valkey, "ab", 3)
b.signal(signal.SIGCONT)
report(seen=seen)`,
    { seen: ['ac', 'ac'] },
  ],
];

describe.skipIf(!canRunValkey)('answers and Valkey', { timeout: 180_000 }, () => {
  beforeAll(installValkey, 900_000);
  it.concurrent.for(stories)('%s', async ([, story, end], { expect }) => {
    expect(await tellStory(`${start}\n${story}`)).toMatchObject(end);
  });
});
