/** A program keeps an LMDB open, and its node is cut off and then loses its power. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { adminOf, patiently } from '../../../test/real/admin.ts';
import { labForTests } from '../../../test/support/lab-for-tests.ts';
import { realHostsImpossible } from '../../extras/lab/choose-engine.ts';
import { cutCable, healCable } from '../../extras/lab/cut-cable.ts';
import { powerOff, powerOn, waitForLogin } from '../../extras/lab/power.ts';

const impossible = await realHostsImpossible();
const folder = mkdtempSync(path.join(tmpdir(), 'relais-stores-'));
const store = '/srv/notes/lm/data.mdb';
const patience = patiently(120_000);

/** `/put/KEY` stores a key. After `/busy`, this process writes all the time. */
const program = `import http.server, lmdb, os, threading, time
store = lmdb.open("${path.dirname(store)}", map_size=1 << 28)
def put(key):
    with store.begin(write=True) as change: change.put(key.encode(), os.urandom(3000))
def keep_busy():
    while True: put("busy"); time.sleep(0.15)
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path.startswith("/put/"): put(self.path[5:])
        if self.path == "/busy": threading.Thread(target=keep_busy, daemon=True).start()
        self.send_response(200); self.end_headers()
http.server.HTTPServer(("127.0.0.1", 3000), Page).serve_forever()
`;
const askPage = 'import sys, urllib.request as r; r.build_opener(r.ProxyHandler({})).open(sys.argv[1], timeout=10)';
const listKeys = `import lmdb, sys
print(*(key.decode() for key, _ in lmdb.open(sys.argv[1], subdir=False, readonly=True, lock=False).begin().cursor()))`;

describe.skipIf(impossible !== undefined)('an unprotected store', () => {
  const { lab } = labForTests({ name: 'stores', nodes: ['one', 'two', 'arbiter'], hosts: 'uploads' });
  const { relais, status, serving, on } = adminOf(lab, () => folder);
  const ask = (node: string, page: string) => on(node, 'python3 -c "$1" "$2"', askPage, `http://127.0.0.1:3000${page}`);
  const keysOf = (node: string, file = store) => on(node, `python3 -c "$1" ${file}`, listKeys);

  beforeAll(async () => {
    const [one, two, arbiter] = lab().hosts;
    mkdirSync(path.join(folder, 'app'));
    writeFileSync(path.join(folder, 'app', 'app.py'), program);
    writeFileSync(
      path.join(folder, 'notes.service'),
      '[Service]\nUser=www-data\nExecStart=/usr/bin/python3 /srv/relais/notes/current/app.py\n[Install]\nWantedBy=multi-user.target\n',
    );
    writeFileSync(
      path.join(folder, 'relais.yaml'),
      `cluster: stores
nodes: { one: ${one?.address}, two: ${two?.address} }
arbiter: ${arbiter?.address}
fencing: none
accept: [asynchronous-files:web]
services:
  web:
    address: ${one?.address.replace(/\d+$/, '100')}/24
    sync: [{ folder: /srv/notes, stores: { /lm/data.mdb: unprotected } }]
    apache: { sites: { notes.test: { proxy: "http://127.0.0.1:3000" } } }
  notes:
    unit: { name: notes, file: ./notes.service, folder: ./app, packages: [python3-lmdb] }
    once: yes
    expect: http://127.0.0.1:3000/health
`,
    );
    await relais('apply', '--yes', '--output', 'plain');
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it('stays under its program when the failed node returns, whose copy is kept and named', async () => {
    const failed = await serving();
    const next = failed === 'one' ? 'two' : 'one';
    await ask(failed, '/put/before');
    await vi.waitFor(async () => {
      expect(await keysOf(next)).toBe('before');
      await on(next, 'grep -q LMDB /var/lib/relais-files/www-data/stores.json');
    }, patience);
    await ask(failed, '/busy');
    await cutCable(lab(), failed);
    await vi.waitFor(() => ask(next, '/health'), patience);
    const identify = () => on(next, `stat -c '%i %w' ${store}`);
    const inUse = await identify();
    await powerOff(lab(), failed);
    await healCable(lab(), failed);
    await powerOn(lab(), failed);
    await waitForLogin(lab(), failed, 120_000);
    await vi.waitFor(async () => {
      const { findings } = await status();
      expect(findings.map(({ message }) => message).join('\n')).toContain(`${store} may lack the last entries`);
      expect(await on(failed, `cksum ${store}`)).toBe(await on(next, `cksum ${store}`));
    }, patience);
    expect(await identify()).toBe(inUse);

    await ask(next, '/put/after');
    await relais('move', 'web', failed, '--yes');
    await vi.waitFor(() => ask(failed, '/put/moved'), patience);
    expect(await on(next, 'find /srv/notes -name "*sync-conflict*" -o -name .stversions')).toBe('');
    await relais('leave', '--keep', failed, '--yes');
    expect(await keysOf(failed)).toMatch(/^after before (busy )?moved$/);
    expect(await keysOf(failed, '/srv/notes/.stversions/*/lm/data.mdb')).toBe('before busy');
  });
});
