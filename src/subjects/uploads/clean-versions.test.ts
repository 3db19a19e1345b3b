import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { hasPython } from '../../../test/support/python.ts';

const root = mkdtempSync(path.join(tmpdir(), 'relais-versions-'));
afterAll(() => rmSync(root, { recursive: true }));

it.skipIf(!hasPython)('deletes by the days that the machine has run, whatever the dates are', () => {
  const versions = path.join(root, 'versions');
  const old = path.join(versions, 'a', 'old~20011222-110900.txt');
  mkdirSync(path.dirname(old), { recursive: true });
  writeFileSync(old, 'deleted while the clock was 25 years behind');
  utimesSync(old, 0, 0);
  writeFileSync(
    path.join(root, 'user.xml'),
    `<configuration><folder><versioning type="simple"><param key="keepDays" val="2"/><fsPath>${versions}</fsPath></versioning></folder></configuration>`,
  );
  const days = Array.from({ length: 4 }, () => {
    const words = ['-Bm', 'relais', 'uploads.program', 'clean-versions', path.join(root, 'user.xml'), root];
    expect(spawnSync('python3', words, { encoding: 'utf8' })).toMatchObject({ status: 0, stderr: '' });
    return existsSync(old);
  });
  expect(days).toEqual([true, true, true, false]);
  expect(existsSync(path.dirname(old))).toBe(false);
});
