/** Needs of a server on another machine, asked of a real one. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';

const installed = '/usr/lib/postgresql';
const version = existsSync(installed)
  ? readdirSync(installed).find((each) => existsSync(`${installed}/${each}/bin/initdb`))
  : undefined;
const canRun = version !== undefined && process.getuid?.() === 0;
const program = path.join(import.meta.dirname, 'needs.sh');

let folder: string;
const asPostgres = (name: string, ...words: readonly string[]): void => {
  const { status, stdout, stderr } = spawnSync(
    'runuser',
    ['-u', 'postgres', '--', `${installed}/${version}/bin/${name}`, ...words],
    { cwd: folder, encoding: 'utf8' },
  );
  if (status !== 0) throw new Error(`${name}: ${stdout}${stderr}`);
};
const sql = (database: string, text: string): void => asPostgres('psql', '-h', folder, '-XAtqc', text, database);
const needs = (input: string, ...words: readonly string[]) => {
  const { status, stdout } = spawnSync('sh', [program, ...words], { encoding: 'utf8', input });
  return { status, lines: stdout.split('\n').filter((line) => line !== '') };
};

beforeAll(() => {
  if (!canRun) return;
  folder = mkdtempSync(path.join(tmpdir(), 'relais-needs-'));
  spawnSync('chown', ['postgres', folder]);
  asPostgres('initdb', '-D', 'data', '--locale=C.UTF-8', '-A', 'trust', '--no-sync');
  // No port of this machine is used.
  const settings = `listen_addresses = ''
unix_socket_directories = '${folder}'
fsync = off
autovacuum = off
archive_mode = on
archive_command = 'test ! -f ${folder}/%f && pgbackrest archive-push %p'
`;
  writeFileSync(path.join(folder, 'data', 'postgresql.auto.conf'), settings);
  asPostgres('pg_ctl', '-D', 'data', '-l', 'log', '-w', 'start');
});
afterAll(() => {
  if (!canRun) return;
  asPostgres('pg_ctl', '-D', 'data', '-m', 'immediate', 'stop');
  rmSync(folder, { recursive: true });
});

it.skipIf(!canRun)('names what each database uses of its machine, and what is not there', () => {
  sql('postgres', `CREATE DATABASE "it's"`);
  sql("it's", 'CREATE UNLOGGED TABLE sessions (id int)');
  sql("it's", "CREATE UNLOGGED TABLE cache (); COMMENT ON TABLE cache IS 'relais: local'");
  sql(
    "it's",
    `CREATE TEXT SEARCH DICTIONARY english_own (TEMPLATE = snowball, LANGUAGE = english, STOPWORDS = english)`,
  );
  // A function of a library that every server has, as an extension makes them.
  sql("it's", `CREATE FUNCTION own() RETURNS trigger AS '$libdir/plpgsql', 'plpgsql_call_handler' LANGUAGE c`);
  const { status, lines } = needs('', 'list', `host=${folder} user=postgres`);
  expect(status).toBe(0);
  expect(lines).toEqual([
    'dictionary english.stop',
    'library plpgsql',
    'locale C.UTF-8',
    `path ${folder}`,
    'program pgbackrest',
    'program test',
    ...[`unguarded "it's"`, 'unguarded postgres', 'unguarded template1'],
    `unlogged "it's" public.sessions`,
  ]);
  const packages = needs(`${lines.join('\n')}\n`, 'packages', `${version}`).lines;
  expect(packages).toContain(`library plpgsql postgresql-${version}`);
  const others = ['library vector', 'locale de_XX.UTF-8', 'locale POSIX'];
  expect(needs(`${[...packages, ...others].join('\n')}\n`, 'missing', `${version}`).lines).toEqual([
    'program pgbackrest',
    'library vector',
    'locale de_XX.UTF-8',
  ]);
});

it.skipIf(!canRun)('asks the databases again after a change or a reload, and only then', () => {
  const text = `import subprocess, sys
from relais.postgresql.needs import STAMP, Needs
def sql(text): return subprocess.check_output(["psql", "-XAtqc", text, sys.argv[1]], text=True).splitlines()
needs = Needs(lambda server: sql(STAMP), lambda server: step)
for step in ("SELECT 1", "SELECT 2", "CREATE TABLE own ()", "SELECT 3", "SELECT pg_reload_conf(), pg_sleep(1)"):
    sql(step)
    print(needs.of("here"))`;
  const { stdout } = spawnSync('python3', ['-B', '-c', text, `host=${folder} user=postgres`]);
  expect(String(stdout).trim().split('\n')).toEqual([
    ...['SELECT 1', 'SELECT 1', 'CREATE TABLE own ()', 'CREATE TABLE own ()'],
    'SELECT pg_reload_conf(), pg_sleep(1)',
  ]);
});

it('fails where no server answers: that is not the same as no needs', () => {
  expect(needs('', 'list', 'host=/nowhere user=postgres')).toEqual({ status: 2, lines: [] });
});

const ask = (database: string, ...words: readonly string[]): string =>
  spawnSync('runuser', ['-u', 'postgres', '--', ...words, '-h', folder, database], { cwd: folder, encoding: 'utf8' })
    .stdout;

const makeLogged = () =>
  spawnSync('python3', ['-Bc', 'from relais.postgresql.unlogged import make_logged; make_logged()'], {
    env: { ...process.env, PGHOST: folder },
    encoding: 'utf8',
  });

const unloggedIn = (database: string): string =>
  ask(database, 'psql', '-XAtc', "SELECT relname FROM pg_class WHERE relpersistence = 'u' AND relkind <> 'i'").trim();

it.skipIf(!canRun)('makes unlogged tables logged, except local ones, and new ones at once, unseen by dumps', () => {
  sql("it's", 'CREATE UNLOGGED TABLE items (cart int); CREATE UNLOGGED TABLE "a ""cart" (id serial PRIMARY KEY)');
  sql("it's", 'ALTER TABLE items ADD FOREIGN KEY (cart) REFERENCES "a ""cart"; CREATE UNLOGGED SEQUENCE numbers');
  expect(makeLogged()).toMatchObject({ status: 0, stderr: '' });
  expect(unloggedIn("it's")).toBe('cache');
  expect(needs('', 'list', `host=${folder} user=postgres`).lines.join()).not.toMatch(/unlogged|unguarded/);
  sql('postgres', 'CREATE ROLE shop');
  sql('postgres', 'CREATE DATABASE shop OWNER shop TEMPLATE template0');
  sql(
    'shop',
    `SET ROLE shop; CREATE UNLOGGED TABLE carts (id serial); CREATE UNLOGGED TABLE copied AS SELECT 1;
    ALTER TABLE carts SET UNLOGGED;
    CREATE TABLE hits (); COMMENT ON TABLE hits IS 'relais: local'; ALTER TABLE hits SET UNLOGGED`,
  );
  expect(unloggedIn('shop')).toBe('hits');
  expect(ask('shop', 'pg_dump', '--clean')).toMatch(/^(?!.*relais_logged).*CREATE TABLE public.carts/s);
  expect(ask('postgres', 'psql', '-XAtc', 'SELECT datname FROM pg_database WHERE NOT datallowconn')).toBe(
    'template0\n',
  );
});

it.skipIf(!canRun)('names the reason for which a table stays unlogged', () => {
  sql('shop', 'ALTER TABLE hits ADD id int PRIMARY KEY; ALTER EVENT TRIGGER relais_logged DISABLE');
  sql('shop', 'CREATE UNLOGGED TABLE visits (hit int REFERENCES hits)');
  expect(makeLogged().stderr).toMatch(/shop: .*"visits" to logged because it references unlogged table "hits"/);
});

it.skipIf(!canRun)('closes a database of an earlier relais to its neighbours, and to nobody else', () => {
  for (const role of ['blog', 'neighbour', 'partner', 'reader']) sql('postgres', `CREATE ROLE ${role} LOGIN`);
  for (const role of ['blog', 'neighbour', 'partner']) sql('postgres', `CREATE DATABASE ${role} OWNER ${role}`);
  sql('postgres', 'CREATE DATABASE drafts OWNER blog');
  sql('blog', 'CREATE TABLE posts (); GRANT SELECT ON posts TO partner');
  writeFileSync(path.join(folder, 'made'), 'blog\ngone\n');
  const code = `from relais.postgresql import named_databases as named
named.MADE = "${folder}/made"
named.keep_neighbours_out()`;
  const env = { ...process.env, PGHOST: folder };
  expect(spawnSync('python3', ['-Bc', code], { env, encoding: 'utf8' })).toMatchObject({ status: 0, stderr: '' });
  const admitted = `SELECT rolname FROM pg_roles WHERE rolcanlogin AND has_database_privilege(oid, 'blog', 'CONNECT')
    AND has_database_privilege(oid, 'blog', 'TEMPORARY') ORDER BY 1`;
  expect(ask('postgres', 'psql', '-XAtc', admitted)).toBe('blog\npartner\npostgres\nreader\n');
  expect(ask('blog', 'psql', '-U', 'neighbour', '-XAtc', 'SELECT 1')).toBe('');
  expect(ask('drafts', 'psql', '-U', 'neighbour', '-XAtc', 'SELECT 1')).toBe('1\n');
});
