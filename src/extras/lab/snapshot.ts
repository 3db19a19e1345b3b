/** Replaces the disk of a lab host: by its snapshot, or by that of a bare machine. */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { openEngine } from './choose-engine.ts';
import { cutCables } from './cut-cable.ts';
import { needForDisks } from './disks/choose-disks.ts';
import { copyDisk, fileOf, loopDeviceOf, moveDisk, unmountDisk } from './disks/own-disk.ts';
import type { LabEngine } from './engine.ts';
import { ensureImage } from './image.ts';
import { isVm, type Lab, LabError, type LabHost } from './lab.ts';
import { lockPower } from './lab-lock.ts';
import { awaitLogin, hostOfLab } from './log-in.ts';
import { makeHost } from './make-host.ts';
import { cutPower, givePower } from './power.ts';
import { giveSecondKernel, needsSecondKernel } from './second-kernel/second-kernel.ts';
import { copyVmDisk } from './vm/make-vm.ts';

/**
 * Saves the host's disk, in place of its earlier snapshot. Like a provider's snapshot, that of a running host lacks what the host has not
 * synced. The host continues, and loses nothing.
 * @returns for how many milliseconds the host was frozen for the copy
 * @throws LabError lab/no-such-host, lab/no-own-disk
 */
export const snapshotHost = async (lab: Lab, hostName: string, signal?: AbortSignal): Promise<number> => {
  const host = hostOfLab(lab, hostName);
  const disk = ownDiskOf(host);
  const engine = await openEngine(lab.engine);
  const unfinished = `${snapshotOf(disk)}.new`;
  let frozenMs = 0;
  await withoutPowerOn(lab, host, async () => {
    const state = (await engine.listHosts()).find(({ container }) => container === host.container)?.state;
    if (isVm(host)) {
      const copy = (): Promise<void> => copyVmDisk(disk, snapshotOf(disk));
      if (state === 'running') frozenMs = await whileFrozen(engine, host, copy);
      else await copy();
      return;
    }
    // After a clean shutdown, the last writes are still in memory.
    if (state !== 'running' && state !== 'frozen') await unmountDisk(disk);
    if (state === 'running') frozenMs = await copyWhileRunning(engine, host, disk, unfinished, signal);
    else await copyWhenStill(disk, unfinished, signal);
    await moveDisk(unfinished, snapshotOf(disk));
  });
  return frozenMs;
};

/** Freezes the host only if it writes too often, because the other nodes may notice that. @returns for how long */
const copyWhileRunning = async (
  engine: LabEngine,
  host: LabHost,
  disk: string,
  to: string,
  signal?: AbortSignal,
): Promise<number> => {
  for (let tries = 0; tries < 2; tries += 1) if (await copyAtOneMoment(disk, to)) return 0;
  return await whileFrozen(engine, host, () => copyWhenStill(disk, to, signal));
};

/** @returns for how many milliseconds */
const whileFrozen = async (engine: LabEngine, host: LabHost, work: () => Promise<void>): Promise<number> => {
  const beganMs = performance.now();
  await engine.freezeHost(host.container);
  try {
    await work();
  } finally {
    await engine.thawHost(host.container);
  }
  return performance.now() - beganMs;
};

/** The kernel continues to write for a frozen host, but has finished after 35 s. */
const copyWhenStill = async (disk: string, to: string, signal?: AbortSignal): Promise<void> => {
  while (!(await copyAtOneMoment(disk, to))) signal?.throwIfAborted();
};

/** @returns false if the disk has changed during the copy, which is then worthless */
const copyAtOneMoment = async (disk: string, to: string): Promise<boolean> => {
  const before = await writesTo(disk);
  await copyDisk(disk, to);
  const after = await writesTo(disk);
  return after.underWay === 0 && after.finished === before.finished;
};

/** Counts writes and discards: Documentation/block/stat.rst of Linux. */
const writesTo = async (disk: string): Promise<{ readonly finished: number; readonly underWay: number }> => {
  const device = await loopDeviceOf(disk);
  if (device === undefined) return { finished: 0, underWay: 0 };
  const numbers = async (name: string): Promise<readonly number[]> =>
    (await readFile(`/sys/block/${device}/${name}`, 'utf8')).trim().split(/\s+/).map(Number);
  // In this order, a write that ends in between is in one of the two.
  const [, underWay = 0] = await numbers('inflight');
  const { 6: written = 0, 13: discarded = 0 } = await numbers('stat');
  return { finished: written + discarded, underWay };
};

/**
 * Cuts the power, restores the disk of the snapshot, and boots. Returns when the host accepts logins, unless its cable is cut. The snapshot
 * stays.
 * @throws LabError lab/no-such-host, lab/no-own-disk, lab/no-snapshot
 */
export const revertHost = async (lab: Lab, hostName: string, signal?: AbortSignal): Promise<void> => {
  const host = hostOfLab(lab, hostName);
  const disk = ownDiskOf(host);
  if (!existsSync(fileOf(snapshotOf(disk)))) {
    throw new LabError('lab/no-snapshot', {
      message: `${host.name} has no snapshot.`,
      remedy: `Take one first: relais lab snapshot ${host.name}`,
    });
  }
  await replaceDisk(lab, host, signal, async () => {
    if (isVm(host)) return await copyVmDisk(snapshotOf(disk), disk);
    await unmountDisk(disk);
    await copyDisk(snapshotOf(disk), disk);
  });
};

/**
 * Cuts the power, and boots a new machine from the lab's image in its place, with the same name, addresses and ssh keys. Returns when it
 * accepts logins, unless its cable is cut. A snapshot stays.
 * @throws LabError lab/no-such-host
 */
export const reinstallHost = async (
  lab: Lab,
  hostName: string,
  signal?: AbortSignal,
  debian = lab.debian,
): Promise<void> => {
  const host = hostOfLab(lab, hostName);
  const engine = await openEngine(lab.engine);
  const isKept = debian === lab.debian && (await engine.imageExists(lab.image));
  const image = isKept ? lab.image : await ensureImage(engine, debian, [], () => {}, signal);
  await replaceDisk(lab, host, signal, async () => {
    await engine.removeHost(host.container);
    await makeHost(engine, { ...lab, image, debian }, host);
  });
};

const replaceDisk = async (
  lab: Lab,
  host: LabHost,
  signal: AbortSignal | undefined,
  replace: () => Promise<void>,
): Promise<void> => {
  const engine = await openEngine(lab.engine);
  await withoutPowerOn(lab, host, async () => {
    await cutPower(engine, lab, host);
    await replace();
  });
  await givePower(engine, lab, host);
  if ((await cutCables(lab)).has(host.links[0]?.outside ?? '')) return;
  await awaitLogin(lab, host, 60_000, signal);
  if (needsSecondKernel(lab, host)) await giveSecondKernel(engine, host, signal);
};

/** A BMC or a provider may want to power on the host during that time. */
const withoutPowerOn = async (lab: Lab, host: LabHost, work: () => Promise<void>): Promise<void> => {
  const lock = await lockPower(lab.name, host.name);
  try {
    await work();
  } finally {
    await lock.release();
  }
};

export const snapshotOf = (disk: string): string => join(disk, 'snapshot');

const ownDiskOf = ({ name, disk, vm }: LabHost): string => {
  if (vm !== undefined) return vm.folder;
  if (disk !== undefined) return disk;
  throw new LabError('lab/no-own-disk', {
    message: `${name} does not have its own disk, so it can't have a snapshot.`,
    remedy: `For snapshots, ${needForDisks}.`,
  });
};
