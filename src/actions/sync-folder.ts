/** A new or renamed file survives a power cut only once its folder is on the disk, too: fsync(2). */
import { open } from 'node:fs/promises';
import { dirname } from 'node:path';

/** Does nothing on a file system that can't sync a folder, such as some shared folders of virtual machines. */
export const syncFolderOf = async (file: string): Promise<void> => {
  try {
    await using folder = await open(dirname(file), 'r');
    await folder.sync();
  } catch {
    // The file itself is written.
  }
};
