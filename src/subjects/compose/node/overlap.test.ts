/** The reasons against two versions at a time. test/real/compose/overlap.real.test.ts has the deploy itself. */
import { describe, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../../test/support/python.ts';

const python = startPython(
  `import socket, sqlite3, sys, tempfile, threading
from pathlib import Path
from unittest import mock
from relais.compose.versions import overlap
`,
);

const obstacleAfter = (change: string) =>
  python(
    `with tempfile.TemporaryDirectory() as top:
    os.makedirs(top + "/volume/in"); os.chdir(top + "/volume/in")
    mount = {"kind": "copied", "isReadOnly": False}
    app = mock.Mock(pid=1, completed=threading.Event(), facts={"mounts": [mount]}, path_of=lambda _: top + "/volume")
    old = mock.Mock(facts={"account": "a"}, containers={app.name: app}, ending=threading.Event())
    new = mock.Mock(facts={"account": "a", "page": "/new"})
    overlap.is_serving, own = lambda _: True, overlap.Overlap(old, None)
    ${change}
    print(json.dumps(own.find_obstacle(new, [app]).removeprefix(top)))`,
    null,
  );

const sqlite = (file: string): string => `sqlite3.connect("${file}").execute("CREATE TABLE a (b)")`;

describe.skipIf(!hasPython)('a new version with overlap', () => {
  it.each([
    ['/volume/in/shop is a file of SQLite', sqlite('shop')],
    ['/volume/in/a is a file of bbolt', 'Path("a").write_bytes((bytes(16) + bytes.fromhex("edda0ced")).ljust(8192))'],
    ['/volume/in/MANIFEST-000004 is a file of LevelDB or RocksDB', 'Path("MANIFEST-000004").touch()'],
    ['/volume/in/fpm is a socket', 'socket.socket(socket.AF_UNIX).bind("fpm")'],
    ['its database login has changed', 'new.facts["account"] = "b"'],
    ['its port or its unit has changed', 'own.unit = "another"'],
    ['the old version is not healthy', 'overlap.is_serving = lambda _: False'],
    ['the old version is not healthy', 'app.pid = 0'],
  ])('needs a restart because %s', async (why, change) => {
    expect(await obstacleAfter(change)).toBe(why);
  });

  it.each([
    ['other files', 'Path("a.db").write_bytes(bytes(4096)); os.mkfifo("pipe")'],
    ['a database that it only reads', `${sqlite('shop')}; mount["isReadOnly"] = True`],
    ['links that leave its volume', `${sqlite('../../a')}; os.symlink(top, "up"); os.symlink(top + "/a", "a")`],
    ['a socket of the node', 'socket.socket(socket.AF_UNIX).bind("log"); mount["kind"] = "node"'],
    ['a migration that has completed', 'app.pid = 0; app.completed.set()'],
  ])('starts next to the old one with %s', async (_, change) => {
    expect(await obstacleAfter(change)).toBe('');
  });
});
