/**
 * Gives a lab host its own ext4 disk, so that a power cut loses what the host has not synced. Killing a container does not: the
 * kernel keeps its page cache.
 *
 * A disk is a folder with `disk.img`, the link `prepared` to the prepared image that it began as, and the mount point `mounted`. The file
 * system has the host's `root`, and the changes to /usr, whose unchanged files all hosts share.
 */
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, readlink, realpath, rename, rm, rmdir, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { LabError } from '../lab.ts';
import { labsFolder } from '../lab-folder.ts';
import { checkedHostName, checkedLabName, isLabName } from '../lab-names.ts';
import { askTool, runTool } from '../tool.ts';
import { endWriteBack } from './write-back.ts';

/** Not in the lab's own folder: whoever deletes that would delete the files of running hosts. */
const disksFolder = (): string => join(dirname(labsFolder()), 'lab-disks');

/** @throws LabError lab/bad-name */
export const disksOfLab = (lab: string): string => join(disksFolder(), checkedLabName(lab));

/** @throws LabError lab/bad-name */
export const diskOf = (lab: string, host: string): string => join(disksOfLab(lab), checkedHostName(host));

export const fileOf = (disk: string): string => join(disk, 'disk.img');

/** The host's /, while the disk is mounted. */
export const rootOf = (disk: string): string => join(mountPointOf(disk), 'root');

const mountPointOf = (disk: string): string => join(disk, 'mounted');

/** Replaces the content of a disk that is not mounted. @param from another disk, or a prepared image */
export const copyDisk = async (from: string, to: string): Promise<void> => {
  const copy = join(to, 'copy');
  await rm(copy, { recursive: true, force: true });
  await mkdir(copy, { recursive: true, mode: 0o700 });
  await runTool(['cp', '--reflink=auto', fileOf(from), fileOf(copy)], { timeoutMs: 1_800_000 });
  await symlink(await readlink(join(from, 'prepared')), join(copy, 'prepared'));
  await moveDisk(copy, to);
};

/** Like `copyDisk`, and removes `from`. */
export const moveDisk = async (from: string, to: string): Promise<void> => {
  await mkdir(to, { recursive: true, mode: 0o700 });
  await rename(join(from, 'prepared'), join(to, 'prepared'));
  await rename(fileOf(from), fileOf(to));
  await rmdir(from);
};

/** Relative paths, because the options of an overlay can't have every character. `discard` gives deleted files' space back. */
const mountBoth = `cd "$1" && mkdir -p mounted && mount -t ext4 -o "loop,noinit_itable,discard,barrier=$2" disk.img mounted &&
mount -t overlay -o lowerdir=prepared/usr,upperdir=mounted/usr-changes,workdir=mounted/usr-work overlay mounted/root/usr`;

/** Without barriers, an fsync ends when this machine has the data in its memory, where a power cut of the host can't take them. */
const barriers = (): string => (process.env.RELAIS_LAB_FLUSH === 'no' ? '0' : '1');

/** Mounts the disk again, which replays its journal after a power cut. @throws LabError */
export const mountDisk = async (disk: string): Promise<void> => {
  const mount = ['sh', '-c', mountBoth, 'relais', disk, barriers()];
  for (let tries = 1; ; tries += 1) {
    await unmountDisk(disk);
    if (tries === 3) return void (await runTool(mount));
    if ((await askTool(mount)).exitCode === 0) return;
    await addLoopNodes();
  }
};

/** The kernel adds loop devices as needed, but a /dev that is not its own, as in a container, does not show them. */
const addLoopNodes = async (): Promise<void> => {
  for (const name of await listLoopDevices()) {
    if (existsSync(`/dev/${name}`)) continue;
    const numbers = (await readFile(`/sys/block/${name}/dev`, 'utf8').catch(() => '')).trim().split(':');
    await askTool(['mknod', '-m', '0600', `/dev/${name}`, 'b', ...numbers]);
  }
};

const unmountLimitMs = 120_000;

/**
 * Writes what is still in memory, unless the power was cut. Waits until the loop device is gone: while a dying process holds it, a new mount
 * would get the same, stopped file system. @throws LabError lab/disk-busy
 */
export const unmountDisk = async (disk: string): Promise<void> => {
  await endWriteBack(disk);
  const until = performance.now() + unmountLimitMs;
  for (let pauseMs = 10; ; pauseMs = Math.min(2 * pauseMs, 500)) {
    if (existsSync(mountPointOf(disk))) await askTool(['umount', '--lazy', mountPointOf(disk)]);
    // Each mount namespace that began during that time has a copy of the mount. Removing the mount point ends these, too.
    const isGone = await rmdir(mountPointOf(disk)).then(
      () => true,
      (error: NodeJS.ErrnoException) => error.code === 'ENOENT',
    );
    if (isGone && (await loopDeviceOf(disk)) === undefined) return;
    if (performance.now() > until) {
      throw new LabError('lab/disk-busy', {
        message: `The disk ${fileOf(disk)} is still in use.`,
        remedy: `End the programs that have files open below ${mountPointOf(disk)}, then type the same command again.`,
      });
    }
    await sleep(pauseMs);
  }
};

/** Such as loop3; undefined if the disk has none. */
export const loopDeviceOf = async (disk: string): Promise<string | undefined> => {
  const file = fileOf(await realpath(disk).catch(() => disk));
  for (const name of await listLoopDevices()) {
    const backing = await readFile(`/sys/block/${name}/loop/backing_file`, 'utf8').catch(() => '');
    if (backing === `${file}\n` || backing === `${file} (deleted)\n`) return name;
  }
  return undefined;
};

const listLoopDevices = async (): Promise<readonly string[]> =>
  (await readdir('/sys/block').catch(() => [])).filter((name) => /^loop\d+$/.test(name));

/** Removes the disk with its snapshot. @throws LabError lab/disk-busy */
export const removeDisk = async (disk: string): Promise<void> => {
  await unmountDisk(disk);
  await rm(disk, { recursive: true, force: true });
};

/** Removes all disks of a lab, even without its lab.json. @throws LabError lab/disk-busy */
export const removeDisks = async (lab: string): Promise<void> => {
  const names = await readdir(disksOfLab(lab)).catch(() => []);
  await Promise.all(names.map((name) => removeDisk(join(disksOfLab(lab), name))));
  for (const folder of [disksOfLab(lab), disksFolder()]) await rmdir(folder).catch(() => {});
};

export const listLabsWithDisks = async (): Promise<readonly string[]> =>
  (await readdir(disksFolder()).catch(() => [])).filter(isLabName);
