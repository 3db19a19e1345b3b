/** A full copy that was cut off is deleted before Patroni starts, and nothing else is. pg_basebackup is a script here. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { loadProgram } from '../../../../test/support/postgresql-program.ts';
import { hasPython, startPython } from '../../../../test/support/python.ts';

const root = mkdtempSync(path.join(tmpdir(), 'relais-copy-data-'));
afterAll(() => rmSync(root, { recursive: true }));
const [data, mark] = [path.join(root, 'data'), path.join(root, 'mark')];

const python = startPython(
  `${loadProgram(root)}
database.COPY_MARK, database.note, database.as_postgres = sys.argv[1], lambda text: None, lambda *words: words
`,
  mark,
);

/** @returns what is left in the folder */
const beforeStart = async (): Promise<readonly string[]> => {
  await python('database.discard_half_copy(given)\nprint("null")', data);
  return readdirSync(data).toSorted();
};

/** @param end what pg_basebackup does after its first file. @returns the exit code */
const copy = (end: string): number | null => {
  writeFileSync(path.join(root, 'pg_basebackup'), `#!/bin/sh\necho 17 >${data}/PG_VERSION\n${end}\n`, { mode: 0o755 });
  const env = { ...process.env, RELAIS_COPY_MARK: mark, RELAIS_POSTGRESQL_BIN: root };
  const words = ['--scope=shop', '--role=replica', `--datadir=${data}`, '--connstring=host=192.0.2.11 port=5432'];
  return spawnSync('sh', [path.join(import.meta.dirname, 'copy-data.sh'), ...words], { env }).status;
};

const cutOff = 'kill -KILL $PPID';

beforeEach(() => {
  for (const each of [data, mark]) rmSync(each, { recursive: true, force: true });
  mkdirSync(data);
});

describe.skipIf(!hasPython)('before Patroni starts', () => {
  it('half a copy is deleted, and a whole one stays', async () => {
    copy(cutOff);
    expect(await beforeStart()).toEqual([]);
    expect(copy('')).toBe(0);
    expect(await beforeStart()).toEqual(['PG_VERSION']);
  });

  it('data stay with which a server has run since', async () => {
    copy(cutOff);
    writeFileSync(path.join(data, 'postmaster.opts'), '');
    expect(await beforeStart()).toEqual(['PG_VERSION', 'postmaster.opts']);
    expect(existsSync(mark)).toBe(false);
  });

  it('data stay that an admin has put there after a copy failed, also through another copy', async () => {
    expect(copy(`rm ${data}/PG_VERSION; exit 1`)).toBe(1);
    writeFileSync(path.join(data, 'own'), '');
    expect(copy(cutOff)).toBe(1);
    expect(await beforeStart()).toEqual(['own']);
  });
});
