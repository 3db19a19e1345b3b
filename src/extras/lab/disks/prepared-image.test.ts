import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { diskOf, removeDisks } from './own-disk.ts';
import { removePreparedImages } from './prepared-image.ts';

it('removes prepared images only when no lab has disks any more', async () => {
  const state = mkdtempSync(join(tmpdir(), 'relais-prepared-'));
  vi.stubEnv('XDG_STATE_HOME', state);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(state, { recursive: true });
  });
  const usr = join(state, 'relais/lab-images/0123456789ab/usr');
  for (const folder of [usr, diskOf('try', 'one')]) mkdirSync(folder, { recursive: true });
  await removePreparedImages();
  expect(existsSync(usr)).toBe(true);
  await removeDisks('try');
  await removePreparedImages();
  expect(readdirSync(join(state, 'relais'))).toEqual([]);
});
