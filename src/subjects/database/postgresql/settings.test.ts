/** Settings of one machine, which all nodes have from the first apply on. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { loadProgram } from '../../../../test/support/postgresql-program.ts';
import { hasPython, startPython } from '../../../../test/support/python.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-settings-'));
const prepare = `${loadProgram(folder)}
database.FORMER = sys.argv[1]
cluster = database.Cluster()
`;
const ours = {
  parameters: { wal_log_hints: 'on' },
  pg_hba: ['local all postgres peer map=relais-local # relais'],
  pg_ident: ['relais-local root postgres', 'relais two postgres'],
};

beforeAll(() => {
  writeFileSync(path.join(folder, 'pg_ident.conf'), '# MAPNAME\nstaff anna shop\nrelais root postgres\n');
  const settings = { cluster: 'shop', node: 'two', nodes: { one: '192.0.2.11', two: '192.0.2.12' } };
  writeFileSync(path.join(folder, 'settings.json'), JSON.stringify({ ...settings, shared: { postgresql: ours } }));
});
afterAll(() => rmSync(folder, { recursive: true }));

const python = startPython(prepare, folder);

it.skipIf(!hasPython)('shares the archive of the log with its command, or neither', async () => {
  const shared = await python(
    `class Server:
    def sql(self, text): return "\\n".join(json.dumps({name: value}) for name, value in self.settings.items())
found = []
for settings in given:
    server = Server()
    server.settings = settings
    found.append(database.own_settings(server))
print(json.dumps(found))`,
    [
      { archive_mode: 'on', archive_command: 'pgbackrest archive-push %p', restore_command: 'x', work_mem: '8MB' },
      { archive_mode: 'on', listen_addresses: '*' },
      { archive_mode: 'on', archive_library: 'basic_archive' },
    ],
  );
  expect(shared).toEqual([
    { archive_mode: 'on', archive_command: 'pgbackrest archive-push %p', work_mem: '8MB' },
    { archive_mode: 'off' },
    { archive_mode: 'on', archive_library: 'basic_archive' },
  ]);
});

it.skipIf(!hasPython)(
  'puts right what an earlier version shared: half of an archive, and no names of accounts',
  async () => {
    const now = { postgresql: { parameters: { archive_mode: 'on' }, pg_hba: ['local all shop peer map=staff'] } };
    const settled = await python(
      `found = []
for reply in given["commands"]:
    database.rows = lambda text, server, reply=reply: [reply] if "192.0.2.11" in server else [""]
    found.append(database.settings_now(cluster, given["now"])["postgresql"])
print(json.dumps(found))`,
      { now, commands: ['cp %p /mnt/%f', '(disabled)'] },
    );
    const lines = {
      pg_hba: [...ours.pg_hba, 'local all shop peer map=staff'],
      pg_ident: [...ours.pg_ident, 'staff anna shop'],
    };
    expect(settled).toEqual([
      { ...lines, parameters: { archive_mode: 'on', archive_command: 'cp %p /mnt/%f', wal_log_hints: 'on' } },
      { ...lines, parameters: { archive_mode: 'off', wal_log_hints: 'on' } },
    ]);
  },
);

it.skipIf(!hasPython)('listens for other machines only where a line of the admin lets them in', async () => {
  const usual = ['local all all peer', 'host all all 127.0.0.1/32 scram-sha-256', 'host all all ::1/128 scram-sha-256'];
  const heard = await python(
    `print(json.dumps([database.listen(cluster, {"postgresql": {"pg_hba": lines}}) for lines in given]))`,
    [
      [...usual, 'hostssl all postgres 192.0.2.11/32 cert map=relais # relais'],
      [...usual, 'host all all 10.0.0.0/8 reject'],
      [...usual, 'hostssl shop shop 10.0.0.5/32 scram-sha-256'],
    ],
  );
  expect(heard).toEqual(['localhost,192.0.2.12:5432', 'localhost,192.0.2.12:5432', '*:5432']);
});
