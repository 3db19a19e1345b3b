/** The statements for a stack's database, in a real PostgreSQL in a temporary folder. */
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

const [bin] = globSync('/usr/lib/postgresql/*/bin/initdb').map((each) => path.dirname(each));
const asServer = process.getuid?.() === 0 ? ['runuser', '-u', 'postgres', '--'] : [];

describe.skipIf(bin === undefined)('the PostgreSQL database of a stack', () => {
  let folder = '';
  const server = (program: string, ...words: readonly string[]): void =>
    void execFileSync('env', [...asServer, `${bin}/${program}`, '-D', `${folder}/data`, ...words], { cwd: '/' });
  const options = () => ['-l', `${folder}/log`, '-o', `-k ${folder} -c listen_addresses= -c fsync=off`];
  const psql = (input: string, user = 'postgres', database = 'postgres') => {
    const words = ['-XAtq', '-v', 'ON_ERROR_STOP=1', '-h', folder, '-U', user, database];
    return spawnSync(`${bin}/psql`, words, { input, encoding: 'utf8' });
  };
  const sql = (...given: Parameters<typeof psql>): void => expect(psql(...given).stderr).toBe('');
  const print = 'import sys; from relais.compose.servers.accounts import *; print(for_postgresql(*sys.argv[1:]))';
  const statements = (user: string, database: string): string =>
    execFileSync('python3', ['-c', print, user, 'secret', database], { encoding: 'utf8' });
  const admitted = (database: string, ...users: readonly string[]) =>
    users.filter((user) => psql('CREATE TEMP TABLE a ()', user, database).status === 0);

  beforeAll(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'relais-accounts-'));
    chmodSync(folder, 0o777);
    server('initdb', '--no-sync', '--auth=trust', '--username=postgres');
    server('pg_ctl', 'start', ...options());
    sql(`CREATE ROLE reports LOGIN; ${statements('wiki', 'wiki')}${statements('blog', 'blog')}`);
  }, 120_000);
  afterAll(() => {
    server('pg_ctl', 'stop', '--mode=immediate');
    rmSync(folder, { recursive: true });
  });

  it('is closed to other stacks, also to later ones', () => {
    expect(admitted('wiki', 'wiki', 'blog', 'reports')).toEqual(['wiki', 'reports']);
    expect(admitted('blog', 'wiki', 'blog', 'reports')).toEqual(['blog', 'reports']);
  });

  it('stays open to those that have rights in it, also through a group', () => {
    sql(`CREATE ROLE shop LOGIN; CREATE DATABASE "my-shop" OWNER shop; CREATE ROLE readers ROLE blog;
      CREATE ROLE crm LOGIN; CREATE DATABASE crm OWNER crm`);
    sql('CREATE TABLE orders (); GRANT SELECT ON orders TO crm, readers', 'shop', 'my-shop');
    sql(statements('shop', 'my-shop'));
    expect(admitted('my-shop', 'shop', 'crm', 'blog', 'wiki')).toEqual(['shop', 'crm', 'blog']);
  });

  it('keeps the grants of an admin, and admits a new account of the stack', () => {
    sql(`GRANT ALL ON DATABASE blog TO PUBLIC; ${statements('blog', 'blog')}${statements('wiki2', 'wiki')}`);
    expect([admitted('blog', 'wiki'), admitted('wiki', 'wiki2', 'blog')]).toEqual([['wiki'], ['wiki2']]);
  });

  it('stays open if it is the one in which all accounts create databases', () => {
    sql(statements('postgres', 'postgres'));
    expect(admitted('postgres', 'wiki')).toEqual(['wiki']);
  });

  it('is refused by a standby', () => {
    execFileSync('touch', [`${folder}/data/standby.signal`]);
    server('pg_ctl', 'restart', ...options());
    for (const each of ['crm', 'wiki'])
      expect(psql(statements(each, each)).stderr).toContain('ALTER ROLE in a read-only transaction');
  });
});
