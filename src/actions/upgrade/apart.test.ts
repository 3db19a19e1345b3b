/** What a node in standby notes about the scripts of packages, which get copies of the databases. */
import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, test } from 'vitest';
import { programText } from '../../command/program-text.ts';
import type { Host } from '../../hosts/host.ts';
import { readChanges } from './upgrade-node.ts';

/** Servers with one database, tix. The program $fails fails on the copies. */
const tools = `answer() { [ "$1" != "$fails" ] || [ -z "$is_copy" ] || return 1; echo "$2"; }
setpriv() { shift 3; "$@"; }
env() { shift; "$@"; }
xargs() { :; }
unshare() { shift 8; is_copy=yes "$@"; }
mariadb() { answer mariadb tix; }
psql() { answer psql tix; }
mariadb_dump() { answer mariadb_dump "$(cat "$folder/rows" 2>/dev/null)"; }
pg_dump() { answer pg_dump "$(cat "$folder/rows" 2>/dev/null)"; }
pg_dumpall() { answer pg_dumpall roles; }
sync() { :; }
`;

const changesOf = async (engines: string, fails: string, scripts = ':') => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/relais-apart-`);
  const program = (name: `./${string}`): string =>
    tools +
    programText(new URL('../../plan/elements/', import.meta.url).href, name)
      .replaceAll(/\/var\/(tmp|lib)/g, folder.path)
      .replaceAll('mariadb-dump', 'mariadb_dump');
  const changes = `${folder.path}/changes`;
  const values = { engines, fails, changes, folder: folder.path, on_copies: program('./on-copies.sh') };
  execFileSync('sh', ['-c', `${program('./apart.sh')}\napart sh -c "$1"`, 'sh', scripts], {
    env: { PATH: process.env.PATH, ...values },
  });
  return await readChanges({ read: async () => readFileSync(changes) } as unknown as Host);
};

test.each(['mariadb', 'postgresql'])('only scripts that write change the data of %s', async (engine) => {
  expect(await changesOf(engine, '')).toEqual([]);
  expect(await changesOf(engine, '', 'echo 1 >"$folder/rows"')).toContainEqual({ kind: engine, name: 'tix' });
});

test.each([
  ['mariadb', 'mariadb'],
  ['mariadb', 'mariadb_dump'],
  ['postgresql', 'psql'],
  ['postgresql', 'pg_dump'],
  ['postgresql', 'pg_dumpall'],
])(
  'a failed dump counts as a change, although it fails before and after the scripts: %s, %s',
  async (engine, fails) => {
    expect(await changesOf(engine, fails)).toEqual([{ kind: 'unknown', name: '' }]);
  },
);
