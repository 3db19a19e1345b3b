/** The nightly backup of a server that has left its cluster, with a database and a disk that are only pretended. */
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeEach, expect, it } from 'vitest';

const root = mkdtempSync(path.join(tmpdir(), 'relais-dump-'));
afterAll(() => rmSync(root, { recursive: true }));
const at = (...names: readonly string[]): string => path.join(root, ...names);
const { PATH: search } = process.env;
const canRun = spawnSync('zstd', ['--version']).status === 0;

const program = readFileSync(path.join(import.meta.dirname, 'dump-databases.sh'), 'utf8').replaceAll(
  '/etc/site/',
  `${root}/`,
);

const write = (name: string, text: string): void => {
  writeFileSync(at(name), text);
  chmodSync(at(name), 0o755);
};

beforeEach(() => {
  rmSync(root, { recursive: true });
  mkdirSync(at('backups'), { recursive: true });
  write('settings', `engine mariadb\nkeep 3\nfolder ${at('backups')}\n`);
  // Each megabyte of the file takes a gigabyte of the disk.
  write('df', `#!/bin/sh\necho Avail; echo $((5000 - $(du -sm ${at('backups')} | cut -f 1) * 1000))\n`);
  write('mariadb-dump', '#!/bin/sh\necho "CREATE DATABASE shop;"\n');
});

const run = () => {
  const { status, stderr } = spawnSync('sh', ['-c', program, '/usr/local/lib/site/settings'], {
    encoding: 'utf8',
    env: { ...process.env, PATH: `${root}:${search}` },
  });
  return { status, stderr };
};
const files = (): readonly string[] => readdirSync(at('backups')).toSorted();

it.skipIf(!canRun)('ends a dump before the disk is full, and leaves nothing of it', () => {
  write('mariadb-dump', '#!/bin/sh\nhead -c 30000000 /dev/urandom; sleep 2; head -c 30000000 /dev/urandom\n');
  const { status, stderr } = run();
  expect(status).toBe(1);
  expect(stderr).toContain('less than 1 GB');
  expect(files()).toEqual([]);
});

it.skipIf(!canRun)('leaves nothing of a dump that failed', () => {
  write('mariadb-dump', '#!/bin/sh\necho half; exit 2\n');
  expect(run().status).toBe(1);
  expect(files()).toEqual([]);
});

it.skipIf(!canRun)('keeps the newest ones however old the clock takes them for', () => {
  for (const day of [1, 2, 3, 4, 5]) {
    write(`backups/databases-2026-12-0${day}-0430.sql.zst`, 'x');
    utimesSync(at('backups', `databases-2026-12-0${day}-0430.sql.zst`), 0, 0);
  }
  expect(run()).toEqual({ status: 0, stderr: '' });
  expect(files().slice(0, 2)).toEqual(['databases-2026-12-04-0430.sql.zst', 'databases-2026-12-05-0430.sql.zst']);
  expect(files().length).toBe(3);
});
