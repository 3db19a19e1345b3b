/**
 * Caches Debian packages for lab hosts, so that apt finds them in /var/cache/apt/archives. Each host has its own folder, because apt locks
 * it. The files in it are hard links to one pool.
 */
import { link, mkdir, readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheFolder } from '../../actions/user-folders.ts';
import type { DebianRelease } from './lab.ts';

/** Folder in which apt looks for downloaded packages. */
export const archivesPath = '/var/cache/apt/archives';

/** A larger pool is deleted. */
const poolLimitBytes = 2 ** 30;

/** Prepares the folder to mount in a host, with all packages of the pool. */
export const openArchives = async (release: DebianRelease, container: string): Promise<string> => {
  const pool = poolOf(release);
  const folder = archivesOf(release, container);
  await mkdir(pool, { recursive: true });
  await mkdir(folder, { recursive: true });
  await linkAll(pool, folder);
  return folder;
};

/** Saves the packages that the host has downloaded, and removes its folder. */
export const closeArchives = async (release: DebianRelease, container: string): Promise<void> => {
  const pool = poolOf(release);
  const folder = archivesOf(release, container);
  if ((await sizeOf(pool)) > poolLimitBytes) await rm(pool, { recursive: true, force: true });
  await mkdir(pool, { recursive: true });
  await linkAll(folder, pool);
  await rm(folder, { recursive: true, force: true });
};

export const removeDebCache = (): Promise<void> => rm(debsFolder(), { recursive: true, force: true });

const debsFolder = (): string => cacheFolder('debs', process.env);

const poolOf = (release: DebianRelease): string => join(debsFolder(), `debian-${release}`, 'pool');

const archivesOf = (release: DebianRelease, container: string): string =>
  join(debsFolder(), `debian-${release}`, 'hosts', container);

/** Ignores existing files, because two hosts may have the same package. */
const linkAll = async (from: string, to: string): Promise<void> => {
  const names = await readdir(from).catch(() => []);
  const debs = names.filter((name) => name.endsWith('.deb'));
  await Promise.all(debs.map((name) => link(join(from, name), join(to, name)).catch(() => {})));
};

const sizeOf = async (folder: string): Promise<number> => {
  const names = await readdir(folder).catch(() => []);
  const sizes = await Promise.all(names.map((name) => stat(join(folder, name)).then((one) => one.size)));
  return sizes.reduce((sum, size) => sum + size, 0);
};
