/** A real server starts on files that a power cut or a disk has damaged. Before that, it has ten keys `old`. */
import { beforeAll, describe, expect, it } from 'vitest';
import { runs } from '../../../test/fuzz/runs.ts';
import { canRunValkey, installValkey, tellStory } from '../../../test/support/valkey-nodes.ts';

const whole = String.raw`*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n*3\r\n$3\r\nSET\r\n$5\r\nnew-0\r\n$1\r\n1\r\n`;
const overwrite = (end: string, at: number): string =>
  `with open(a.file("${end}"), "r+b") as file: file.seek(${at}); file.write(bytes(12))`;
const showing = (text: string): unknown => expect.stringContaining(text);

const damages: readonly (readonly [title: string, damage: string, keys: object, kept: object])[] = [
  ['zeros at the end, which are not kept', 'append(a.file("incr.aof"), bytes(149))', { old: 10 }, {}],
  [
    'half a write and zeros',
    String.raw`append(a.file("incr.aof"), b"${whole}*3\r\n$3\r\nSET\r\n$6\r\nhalf" + bytes(80))`,
    { old: 10, new: 1 },
    { 'last-seconds.aof': showing('half') },
  ],
  [
    'half a transaction and zeros',
    String.raw`append(a.file("incr.aof"), b"*1\r\n$5\r\nMULTI\r\n${whole}" + bytes(80))`,
    { old: 10 },
    { 'last-seconds.aof': showing('new-0') },
  ],
  [
    'zeros with many seconds of writes after them',
    `append(a.file("incr.aof"), bytes(80) + open(a.file("incr.aof"), "rb").read() * 8 + b"${whole}")`,
    { old: 10 },
    { 'unreadable.aof': showing('new-0') },
  ],
  ['an empty manifest', 'os.truncate(a.file("manifest"), 0)', { old: 10 }, {}],
  ['zeros in the manifest', overwrite('manifest', 5), { old: 10 }, {}],
  ['a damaged base', overwrite('base.rdb', 20), {}, { appendonlydir: showing('incr.aof') }],
  [
    'a missing base, from its last dump',
    'os.unlink(a.file("base.rdb")); os.rename(a.data + "/saved", a.data + "/dump.rdb")',
    { old: 10 },
    { appendonlydir: showing('incr.aof') },
  ],
];

describe.skipIf(!canRunValkey)('the start of Valkey', { timeout: 180_000 }, () => {
  beforeAll(installValkey, 900_000);

  it.concurrent.for(damages)('succeeds after %s', async ([, damage, keys, kept], { expect }) => {
    const story = `[a] = cluster("a")
a.ask("SAVE"); os.rename(a.data + "/dump.rdb", a.data + "/saved"); a.power_off()
${damage}
unrepaired = a.start_server()
a.start(); a.get_address(); a.write("later", 1); a.power_off(); a.start()
report(unrepaired=unrepaired)`;
    expect(await tellStory(story)).toEqual({ a: { keys: { ...keys, later: 1 }, kept }, unrepaired: false });
  });

  it.concurrent('changes no file after a start that failed for another reason', async ({ expect }) => {
    const story = `[a] = cluster("a")
a.power_off(); a.configure("no-such-setting yes")
repair(a, installed_name()); started = a.start_server()
a.configure(""); a.start()
report(started=started)`;
    expect(await tellStory(story)).toEqual({ a: { keys: { old: 10 }, kept: {} }, started: false });
  });

  it.concurrent('keeps each whole command of a file that is cut at any place', async ({ expect }) => {
    const story = String.raw`import io, random
from relais.valkey.repair import readable_length
random.seed(1)
wrong = []
for _ in range(${runs(500)}):
    text, ends = b"", [0]
    for _ in range(random.randrange(1, 5)):
        words = [bytes(random.choices(b"\0\r\n*$#1a", k=random.randrange(40))) for _ in range(random.randrange(1, 4))]
        text += b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words)
        ends.append(len(text))
    cut = random.randrange(len(text) + 1)
    if readable_length(io.BytesIO(text[:cut] + bytes(random.randrange(200)))) != max(e for e in ends if e <= cut):
        wrong.append(repr(text[:cut]))
report(wrong=wrong)`;
    expect(await tellStory(story)).toEqual({ wrong: [] });
  });

  it.concurrent('reads a password as the server does, however it is written', async ({ expect }) => {
    const story = String.raw`import random
from relais.valkey.server_settings import read_settings
random.seed(2)
[a] = cluster("a")
wrong, accepted = [], 0
for _ in range(${runs(25)}):
    quote = random.choice(["", '"', "'"])
    signs = ["a", "#", "é", "\\\\", "\\x41", "\\n"] + ([" ", "\\" + quote] if quote else [])
    line = "  RequirePass\t" + quote + "".join(random.choices(signs, k=5)) + "z" + quote
    with open(a.data + "/more.conf", "w") as file: file.write(line + "\n# requirepass other\n")
    a.configure(f"requirepass first\ninclude {a.data}/*.conf"); a.power_off()
    if a.start_server():
        accepted += 1
        if a.ask("CONFIG", "GET", "requirepass")[1] != read_settings(a.server_file)["requirepass"]: wrong.append(line)
a.power_off()
report(wrong=wrong, tried=accepted > 0)`;
    expect(await tellStory(story)).toEqual({ wrong: [], tried: true });
  });
});
