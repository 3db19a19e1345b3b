/** A mirrored volume between two nodes of the rig, and what its writer has logged. */
import assert from 'node:assert/strict';
import { type Node, waitUntil } from './rig.ts';

export interface Volume {
  readonly minor: number;
  readonly primary: Node;
  readonly spare: Node;
  readonly sizeMb: number;
  /** Further options of drbd.conf(5), by section. */
  readonly net?: string;
  readonly disk?: string;
}

export const healthy = 'Connected Primary/Secondary UpToDate/UpToDate';

/** Leaves it mounted on the primary. */
export const createVolume = async (volume: Volume): Promise<void> => {
  const { minor, primary, spare, sizeMb } = volume;
  const start = `create_files ${minor} ${sizeMb}; ${configure(volume)}
    drbdadm -- --force create-md r${minor}; drbdadm up r${minor}`;
  await Promise.all([primary.run(start), spare.run(start)]);
  await waitForState(primary, minor, 'Connected');
  await primary.run(`drbdadm -- --clear-bitmap new-current-uuid r${minor}; drbdadm primary r${minor}
    mkfs.ext4 -q -T default -b 4096 -J size=32 -E nodiscard /dev/drbd${minor}; mount_volume ${minor}`);
};

/** Returns the command that builds the stack below DRBD. */
export const configure = ({ minor, primary, spare, net = '', disk = '' }: Volume): string =>
  `configure ${minor} ${primary.id} ${spare.id} '${net}' '${disk}'`;

/** @param part of what `state` in volume.sh prints. @returns the seconds that it took */
export const waitForState = (node: Node, minor: number, part: string, timeoutMs?: number): Promise<number> =>
  waitUntil(`${node.kernel} is ${part}`, async () => (await node.run(`state ${minor}`)).includes(part), timeoutMs);

/** Unmounts the volume. @throws unless both copies are equal, and the file system is intact */
export const verify = async ({ minor, primary }: Pick<Volume, 'minor' | 'primary'>): Promise<void> => {
  await waitForState(primary, minor, healthy);
  await primary.run(`if mountpoint -q /media/${minor}; then umount /media/${minor}; fi; drbdadm verify r${minor}`);
  const isDone = async () => (await primary.run('dmesg')).includes(`drbd${minor}: Online verify done`);
  await waitUntil('the copies are compared', isDone, 900_000);
  assert.equal(await primary.run(`out_of_sync_kb ${minor}`), '0');
  await primary.run(`e2fsck -fn /dev/drbd${minor}`);
};

export interface Write {
  readonly isAcknowledged: boolean;
  readonly file: string;
  readonly ms: number;
  /** DRBD's state just after it. */
  readonly state: string;
}

/** Returns the log of `write_files`. */
export const readWrites = async (node: Node): Promise<readonly Write[]> =>
  [...(await node.run('touch /run/writes; cat /run/writes')).matchAll(/^(\w+) (\w+) (\d+) (.*)$/gm)].map(
    ([, result, file = '', ms, state = '']) => ({ isAcknowledged: result === 'ok', file, ms: Number(ms), state }),
  );

export const longestSeconds = (writes: readonly Write[]): number => Math.max(...writes.map(({ ms }) => ms)) / 1000;
