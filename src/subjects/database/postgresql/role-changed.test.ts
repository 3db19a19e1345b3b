import { spawnSync } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, readSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';

const run = mkdtempSync(path.join(tmpdir(), 'relais-role-changed-'));
afterAll(() => rmSync(run, { recursive: true }));

const notify = (folder: string): number | null =>
  spawnSync('sh', [path.join(import.meta.dirname, 'role-changed.sh')], {
    env: { PATH: process.env.PATH, RELAIS_DATABASE_RUN: folder },
  }).status;

it('a promotion never fails or waits for its notice', () => {
  spawnSync('mkfifo', [path.join(run, 'role')]);
  expect([notify('/nowhere'), notify(run)]).toEqual([0, 0]);
  const pipe = openSync(path.join(run, 'role'), constants.O_RDWR | constants.O_NONBLOCK);
  notify(run);
  const buffer = Buffer.alloc(100);
  const said = buffer.toString('utf8', 0, readSync(pipe, buffer));
  closeSync(pipe);
  expect(said).toBe('changed\n');
});
