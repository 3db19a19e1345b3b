/**
 * Prepares an image once for all hosts with their own disk: `usr`, which they share, and a disk with the rest, which each host gets a copy
 * of. The rest is a tenth of the image or less, so a host is ready at once.
 */
import { existsSync } from 'node:fs';
import { mkdir, readdir, rename, rm, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Report } from '../../../progress/progress.ts';
import { reported } from '../image.ts';
import { labsFolder } from '../lab-folder.ts';
import { lockImage } from '../lab-lock.ts';
import { askTool, runTool } from '../tool.ts';
import { fileOf, listLabsWithDisks } from './own-disk.ts';

/** A sparse file: it takes only the space of its content. */
const diskSize = '64G';

/** Not a cache: hosts need it as long as they exist. */
const preparedFolder = (): string => join(dirname(labsFolder()), 'lab-images');

/** @param image the tag of one of podman's images. @returns the folder. @throws LabError */
export const prepareImage = async (image: string, report: Report, signal?: AbortSignal): Promise<string> => {
  const id = (await runTool(['podman', 'image', 'inspect', '--format', '{{.Id}}', image])).trim().slice(0, 12);
  const folder = join(preparedFolder(), id);
  if (existsSync(folder)) return folder;
  await reported(report, 'Prepare the image for the disks of hosts', async () => {
    const lock = await lockImage(id);
    try {
      if (!existsSync(folder)) await prepare(id, folder, signal);
    } finally {
      await lock.release();
    }
  });
  return folder;
};

const copyImage = `content=$(podman image mount "$1") || exit
trap 'podman image unmount "$1" >/dev/null' EXIT
trap 'exit 130' INT
cp --archive --reflink=auto "$content/." "$2"`;

const prepare = async (id: string, folder: string, signal?: AbortSignal): Promise<void> => {
  const unfinished = `${folder}.new`;
  await rm(unfinished, { recursive: true, force: true });
  await mkdir(contentOf(unfinished), { recursive: true, mode: 0o700 });
  const root = join(contentOf(unfinished), 'root');
  await runTool(['sh', '-c', copyImage, 'relais', id, root], { timeoutMs: 900_000, signal });
  await rename(join(root, 'usr'), join(unfinished, 'usr'));
  await formatDisk(unfinished, diskSize);
  await symlink(folder, join(unfinished, 'prepared'));
  await runTool(['sync', '--file-system', unfinished], { timeoutMs: 900_000 });
  await rename(unfinished, folder);
};

const contentOf = (folder: string): string => join(folder, 'content');

/** Makes the disk in a folder, and moves the folder's `content` to it. @throws LabError */
export const formatDisk = async (folder: string, size: string): Promise<void> => {
  const content = contentOf(folder);
  // The mode of usr-changes becomes that of /usr, whatever the umask is.
  await runTool(['install', '-d', ...['root/usr', 'usr-changes', 'usr-work'].map((name) => join(content, name))]);
  const lazy = ['-E', 'lazy_itable_init=1,lazy_journal_init=1,nodiscard'];
  await runTool(['mkfs.ext4', '-q', ...lazy, '-d', content, fileOf(folder), size], { timeoutMs: 300_000 });
  await rm(content, { recursive: true });
};

/** No effect while a lab has disks, because its hosts would lose their /usr. */
export const removePreparedImages = async (): Promise<void> => {
  if ((await listLabsWithDisks()).length > 0) return;
  // A relais that was killed while it prepared an image has left that mounted.
  for (const name of await readdir(preparedFolder()).catch(() => [])) {
    if (name.endsWith('.new')) await askTool(['podman', 'image', 'unmount', name.replace('.new', '')]);
  }
  await rm(preparedFolder(), { recursive: true, force: true });
};
