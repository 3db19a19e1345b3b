/** How far the data of a server go, as PostgreSQL's own programs tell: `relais recover` compares nodes by it. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';

const installed = '/usr/lib/postgresql';
const version = existsSync(installed)
  ? readdirSync(installed).find((each) => existsSync(`${installed}/${each}/bin/initdb`))
  : undefined;
const programs = `${installed}/${version}/bin`;
const canRun = version !== undefined && process.getuid?.() === 0 && spawnSync('python3', ['--version']).status === 0;

let folder: string;

/** PostgreSQL refuses to run as root. */
const asPostgres = (program: string, ...words: readonly string[]): string => {
  const { status, stdout, stderr } = spawnSync(
    'runuser',
    ['-u', 'postgres', '--', `${programs}/${program}`, ...words],
    {
      cwd: folder,
      encoding: 'utf8',
    },
  );
  if (status !== 0) throw new Error(`${program}: ${stdout}${stderr}`);
  return stdout;
};
const sql = (text: string): string => asPostgres('psql', '-h', folder, '-XAtqc', text, 'postgres');
const start = (): string => asPostgres('pg_ctl', '-D', 'data', '-l', 'log', '-w', 'start');

const position = (): readonly [timeline: number, write: number] => {
  const code = `import json
from relais.postgresql import position
position.server_setting = lambda name: {"BIN_DIR": "${programs}"}[name]
print(json.dumps(position.write_position("${folder}/data")))`;
  const { stdout, stderr } = spawnSync('python3', ['-Bc', code], { cwd: folder, encoding: 'utf8' });
  if (stdout === '') throw new Error(stderr);
  return JSON.parse(stdout) as [number, number];
};

beforeAll(() => {
  if (!canRun) return;
  folder = mkdtempSync(path.join(tmpdir(), 'relais-position-'));
  spawnSync('chown', ['postgres', folder]);
  asPostgres('initdb', '-D', 'data', '--wal-segsize=1', '-A', 'trust', '--no-sync');
  // No port of this machine is used.
  const settings = `listen_addresses = ''\nunix_socket_directories = '${folder}'\nfsync = off\n`;
  writeFileSync(path.join(folder, 'data', 'postgresql.auto.conf'), settings);
  start();
});
afterAll(() => {
  if (!canRun) return;
  spawnSync('runuser', [
    '-u',
    'postgres',
    '--',
    `${programs}/pg_ctl`,
    '-D',
    `${folder}/data`,
    '-m',
    'immediate',
    'stop',
  ]);
  rmSync(folder, { recursive: true });
});

it.skipIf(!canRun)('knows the last commit, however much was written since the last checkpoint', () => {
  sql('CREATE TABLE rows (n int)');
  const first = position();
  expect(first[0]).toBe(1);
  // Three files of the log.
  sql('INSERT INTO rows SELECT generate_series(1, 40000)');
  const second = position();
  expect(second[1]).toBeGreaterThan(first[1] + 2 ** 21);
  sql('INSERT INTO rows VALUES (0)');
  const third = position();
  expect(third[1]).toBeGreaterThan(second[1]);
  // A power cut.
  asPostgres('pg_ctl', '-D', 'data', '-m', 'immediate', 'stop');
  expect(position()).toEqual(third);
  start();
  sql('CHECKPOINT; SELECT pg_switch_wal(); CHECKPOINT');
  expect(position()[1]).toBeGreaterThanOrEqual(third[1]);
});

it.skipIf(!canRun)('counts a promotion for more than any write before it', () => {
  const before = position();
  asPostgres('pg_ctl', '-D', 'data', '-m', 'fast', '-w', 'stop');
  writeFileSync(path.join(folder, 'data', 'standby.signal'), '');
  start();
  asPostgres('pg_ctl', '-D', 'data', '-w', 'promote');
  const after = position();
  expect(after[0]).toBe(before[0] + 1);
  sql('INSERT INTO rows VALUES (1)');
  expect(position()[1]).toBeGreaterThan(after[1]);
});
