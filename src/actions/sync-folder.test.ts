import { expect, it } from 'vitest';
import { syncFolderOf } from './sync-folder.ts';

// Linux answers fsync of /proc with EINVAL.
it.runIf(process.platform === 'linux')('passes over a file system that has no sync', async () => {
  await expect(syncFolderOf('/proc/version')).resolves.toBeUndefined();
});

it('reports any other error', async () => {
  await expect(syncFolderOf('/no such folder/file')).rejects.toMatchObject({ code: 'ENOENT' });
});
