import path from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { canRunValkey, installValkey, tellStory } from '../../../../test/support/valkey-nodes.ts';

const twoServers = `import json, os, shutil, socket, subprocess, sys
sys.path.insert(0, ${JSON.stringify(path.resolve(import.meta.dirname, '../../../node'))})
sys.path.append("/usr/lib/python3/dist-packages")
from relais.compose.docker.keys import KeyServer, copy_keys
from relais.compose.retry import keep_trying
from relais.compose.servers.valkey import why_no_writes
from relais.system.process import Failed
servers = []
def start(*options):
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    words = ["--bind", "127.0.0.1", "--port", str(port), "--save", "", "--requirepass", "a b", *options]
    program = shutil.which("valkey-server") or "redis-server"
    servers.append(subprocess.Popen([program, *words], stdout=subprocess.DEVNULL, cwd=os.environ["TEST_FOLDER"]))
    keep_trying(20, lambda: KeyServer("127.0.0.1", port, "a b"))
    return KeyServer("127.0.0.1", port, "a b")
def fill(server):
    many = [b"%d" % each for each in range(2500)]
    for command in (
        ("SET", b"\\x00\\r\\n\\xff", b"\\r\\n"), ("SET", "session", "", "PX", 900_000), ("RPUSH", "queue", *many),
        ("SADD", "set", *many), ("HSET", "hash", *many), ("ZADD", "scores", "1.5", "a", "-inf", "b"),
        ("XADD", "events", "5-1", "what", "job"), ("SELECT", 3), *(("SET", each, each) for each in many),
    ):
        server.ask(*command)
def content(server):
    server.ask("SELECT", 0)
    asked = (("GET", b"\\x00\\r\\n\\xff"), ("LRANGE", "queue", 0, -1), ("SORT", "set"), ("XRANGE", "events", "-", "+"))
    asked += (("HMGET", "hash", "0", "2498"), ("ZRANGE", "scores", 0, -1, "WITHSCORES"), ("PTTL", "queue"), ("DBSIZE",))
    return [server.ask_all(asked), 0 < server.ask("PTTL", "session") <= 900_000, server.ask("SELECT", 3), server.ask("DBSIZE")]
`;

const withServers = (options: string, text: string) =>
  tellStory(`${twoServers}
try:
    source, target = start(), start(${options})
    fill(source)
${text.replaceAll(/^/gm, '    ')}
finally:
    for each in servers:
        each.kill()`);

/** As a server does with a value of a later version. */
const refusesRestore = '"--rename-command", "RESTORE", ""';

describe.skipIf(!canRunValkey)('the copy of keys between real servers', () => {
  beforeAll(installValkey, 300_000);

  it('is asked before a start, which learns why Valkey accepts no writes', async () => {
    const ask = `own, copy = source.connection.port, target.connection.port
target.ask("REPLICAOF", "127.0.0.1", own)
answers = [why_no_writes("127.0.0.1", *each) for each in ((own, "a b"), (copy, "a b"), (own, "wrong"), (own, ""))]
servers[0].kill(); servers[0].wait()
print(json.dumps([*answers, why_no_writes("127.0.0.1", own, "a b")]))`;
    expect(await withServers('', ask)).toEqual([
      ...['', 'it is a copy of that on another node'],
      ...['WRONGPASS', 'NOAUTH', 'Connection refused'].map((each) => expect.stringContaining(each)),
    ]);
  });

  it.each([
    ['of the same version', ''],
    ['of different versions', refusesRestore],
  ])('%s replaces all keys, and keeps the history of its target', async (_, options) => {
    const copy = `target.ask_all([("SET", "old", 1), ("SELECT", 15), ("SET", "relais", "own")])
source.ask_all([("SELECT", 15), ("SET", "relais", "other")])
count = copy_keys(source, target)
print(json.dumps([count, content(source) == content(target), target.ask_all([("SELECT", 15), ("GET", "relais")])[1].decode()]))`;
    expect(await withServers(options, copy)).toEqual([2507, true, 'own']);
  });

  it('fails for a stream whose readers it would lose', async () => {
    const copy = `source.ask_all([("SELECT", 0), ("XGROUP", "CREATE", "events", "workers", "0")])
try:
    print(copy_keys(source, target))
except Failed as why:
    print(json.dumps(str(why)))`;
    expect(await withServers(refusesRestore, copy)).toContain("b'events' is a stream");
  });
});
