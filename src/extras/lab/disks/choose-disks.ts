/** Decides whether new hosts get their own disk. */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type EngineKind, type Lab, LabError, type LabHost } from '../lab.ts';
import { diskOf, disksOfLab, mountDisk, removeDisk } from './own-disk.ts';
import { formatDisk } from './prepared-image.ts';

/**
 * Gives a disk to the hosts that are new in the lab, if this machine can. The others stay as they are.
 * @param known the lab as it was before
 */
export const withDisks = async (lab: Lab, known: Lab | undefined): Promise<Lab> => {
  const old = known === undefined ? [] : [...known.hosts, known.client];
  const isNew = (host: LabHost): boolean => !old.includes(host) && host.vm === undefined;
  if (![...lab.hosts, lab.client].some(isNew) || !(await canHaveDisks(lab.name, lab.engine))) return lab;
  const withDisk = (host: LabHost): LabHost => (isNew(host) ? { ...host, disk: diskOf(lab.name, host.name) } : host);
  return { ...lab, hosts: lab.hosts.map(withDisk), client: withDisk(lab.client) };
};

/** Tries a small disk, because loop devices may exist and be forbidden. Docker can't start a container from a folder. */
const canHaveDisks = async (lab: string, engine: EngineKind): Promise<boolean> => {
  if (engine !== 'podman') return false;
  // No host has this name.
  const disk = join(disksOfLab(lab), '_trial');
  await removeDisk(disk);
  await mkdir(join(disk, 'prepared', 'usr'), { recursive: true, mode: 0o700 });
  try {
    await formatDisk(disk, '4M');
    await mountDisk(disk);
    return true;
  } catch (error) {
    if (error instanceof LabError) return false;
    throw error;
  } finally {
    await removeDisk(disk);
  }
};

/** One line on what a power cut of these hosts does not show; undefined if all have their own disk. */
export const limitOfPowerCuts = (hosts: readonly LabHost[]): string | undefined => {
  const names = hosts.filter(({ disk, vm }) => disk === undefined && vm === undefined).map(({ name }) => name);
  if (names.length === 0) return undefined;
  return `A power cut of ${names.join(', ')} keeps what was not synced, unlike a real one. To lose it, ${needForDisks}.`;
};

export const needForDisks = 'create the lab with podman, on a machine with loop devices and mkfs.ext4';
