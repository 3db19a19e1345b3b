/** A new or renamed file survives a power cut only once its folder is on the disk, too: fsync(2). */
import { open } from 'node:fs/promises';
import { dirname } from 'node:path';

/** Some shared folders of virtual machines can't be synced, and neither can a folder that may be written and not read. */
const notSupported: ReadonlySet<string | undefined> = new Set(['EINVAL', 'ENOTSUP', 'ENOSYS', 'EACCES', 'EPERM']);

/** Does nothing where the folder can't be synced. @throws Error for any other failure, such as one of the disk */
export const syncFolderOf = async (file: string): Promise<void> => {
  try {
    await using folder = await open(dirname(file), 'r');
    await folder.sync();
  } catch (error) {
    if (!notSupported.has((error as NodeJS.ErrnoException).code)) throw error;
  }
};
