/** A full volume, a full disk, a full COW file, and discards. */
import assert from 'node:assert/strict';
import { attempt, countHandlerCalls, note, startWriting, stopWriting, type Trial } from './pair.ts';
import { createVolume, healthy, type Volume, verify } from './volume.ts';

const writeMb = (count: number): string =>
  `dd if=/dev/urandom of=/media/0/large bs=1M count=${count} conv=fsync status=none`;

const volumeFull: Trial = async (volume) => {
  await createVolume(volume);
  assert.match(await attempt(volume.primary, writeMb(volume.sizeMb)), /No space left/);
  await volume.primary.run('fill /media/0; sync /media/0');
  await volume.primary.run(`rm /media/0/large; sync /media/0; ${writeMb(10)}`);
  await verify(volume);
};

/** Writes single blocks far enough apart that each splits an unwritten extent of data.img. */
const scatter = `fallocate -l 400M /media/0/scattered
  perl -e 'open F, "+<", shift or die; sysseek F, $_ * 81920, 0 and syswrite F, "x" x 4096 or die for 0..4999' /media/0/scattered
  sync -f /media/0`;

const overwrite = `rm /media/0/scattered; sync /media/0; ${writeMb(400)}`;

const room =
  'echo "$(stat -f -c %f /srv) free blocks, $(filefrag -e /srv/0/data.img | grep -c unwritten) unwritten extents"';

const diskFull: Trial = async (volume) => {
  const nodes = [volume.primary, volume.spare];
  for (const node of nodes) await node.run('touch /run/no-discard');
  await createVolume(volume);
  await volume.primary.run('wait_for_lazy_init');
  for (const node of nodes) note(`node${node.id}, full`, await node.run(`fill /srv; ${room}`));
  await volume.primary.run(scatter);
  for (const node of nodes) {
    note(`node${node.id}, after 5,000 scattered blocks`, await node.run(room));
    assert.match(await attempt(node, 'fallocate -l 1M /srv/0/cow.img'), /No space left/);
  }
  await volume.primary.run(overwrite);
  await verify(volume);
};

/** No fstrim runs. */
const diskFullWithDiscard: Trial = async (volume) => {
  const { primary, spare } = volume;
  await createVolume(volume);
  await primary.run('wait_for_lazy_init');
  for (const node of [primary, spare]) await node.run('fill /srv');
  await primary.run(scatter);
  for (const node of [primary, spare]) await node.run('fill /srv');
  assert.match(await attempt(primary, `${overwrite}; state 0`), /Diskless\/Diskless/);
};

/** ext4 keeps up to 4,096 blocks for extent trees. A volume of this size can't use them up, so the trial takes them away. */
const diskFullWithoutReserve: Trial = async (volume) => {
  const { primary, spare } = volume;
  for (const node of [primary, spare]) await node.run('touch /run/no-discard');
  await createVolume(volume);
  await primary.run('wait_for_lazy_init');
  note('full', await spare.run(`echo 0 >/sys/fs/ext4/dm-0/reserved_clusters; fill /srv; ${room}`));
  await primary.run(`${scatter}; ${overwrite}`);
  await attempt(primary, 'state 0');
  await countHandlerCalls(primary);
};

const cowFull: Trial = async (volume) => {
  const nodes = [volume.primary, volume.spare];
  await startWriting(volume);
  await volume.primary.run(`${writeMb(8)}; sync -f /media/0`);
  // The journal's replay alone may write 32 MB into the COW file.
  for (const node of nodes) await node.run('take_snapshot 0 40 suspend-first; cat /media/snapshot0/file1');
  await volume.primary.run(writeMb(60));
  for (const node of nodes) {
    assert.match(await attempt(node, 'dmsetup status snapshot0'), /Invalid/);
    await attempt(node, 'cat /media/snapshot0/file1');
    assert.match(await attempt(node, 'cat /media/snapshot0/large >/dev/null'), /Input\/output error/);
    await node.run('umount /media/snapshot0; drop_snapshot 0');
  }
  assert((await stopWriting(volume.primary)).every(({ isAcknowledged, state }) => isAcknowledged && state === healthy));
  await verify(volume);
};

/** @returns the MB of data.img that are allocated, on the primary and on the spare */
const measureFiles = async ({ primary, spare }: Volume, title: string): Promise<readonly number[]> => {
  const sizes = await Promise.all([primary, spare].map((node) => node.run('stat -c %b /srv/0/data.img')));
  const allocatedMb = sizes.map((blocks) => Math.floor(Number(blocks) / 2048));
  note(`allocated MB ${title}`, allocatedMb.join(' and '));
  return allocatedMb;
};

/** Discards are turned off on these nodes. */
const trim = async (volume: Volume, roles: readonly ('primary' | 'spare')[]): Promise<readonly number[]> => {
  for (const role of roles) await volume[role].run('touch /run/no-discard');
  await createVolume(volume);
  await measureFiles(volume, 'after mkfs');
  await volume.primary.run('wait_for_lazy_init');
  await measureFiles(volume, "after ext4's lazy initialisation");
  await attempt(volume.primary, 'fstrim -v /media/0');
  return await measureFiles(volume, 'after fstrim');
};

const discard: Trial = async (volume) => {
  assert((await trim(volume, [])).every((size) => size < volume.sizeMb / 2));
  await volume.spare.run('fill /srv');
  assert.match(await attempt(volume.primary, `${writeMb(100)}; state 0`), /UpToDate\/Diskless/);
  await countHandlerCalls(volume.primary);
};

const discardOffOnSpare: Trial = async (volume) => {
  const [onPrimary = 0, onSpare = 0] = await trim(volume, ['spare']);
  assert(onPrimary < volume.sizeMb && onSpare >= volume.sizeMb);
};

const discardOff: Trial = async (volume) => {
  await trim(volume, ['primary', 'spare']);
  // On a device, a hole is a request to write zeroes that may free the blocks.
  await volume.primary.run('umount /media/0; fallocate --punch-hole -o 400M -l 50M /dev/drbd0');
  assert((await measureFiles(volume, 'after writing zeroes')).every((size) => size >= volume.sizeMb));
  await verify(volume);
};

/** The steps of src/node/relais/volume/, while a program writes. */
const growth: Trial = async (volume) => {
  const { primary, spare, sizeMb } = volume;
  for (const node of [primary, spare]) await node.run('touch /run/no-discard');
  await startWriting(volume);
  const measureMb = async (): Promise<number> =>
    Number(await primary.run('df -BM --output=size /media/0 | tr -dc 0-9'));
  const beforeMb = await measureMb();
  const grow = `fallocate -l ${sizeMb + 100}M /srv/0/data.img; losetup --set-capacity /run/data0; load_usual_table 0`;
  for (const node of [primary, spare]) await node.run(grow);
  await primary.run('drbdsetup resize 0 --assume-clean; resize2fs /dev/drbd0; wait_for_lazy_init');
  assert((await measureMb()) > beforeMb + 80);
  assert((await stopWriting(primary)).every(({ isAcknowledged }) => isAcknowledged));
  assert((await measureFiles(volume, 'afterwards')).every((size) => size >= sizeMb + 100));
  await verify(volume);
};

export const diskSpace: Readonly<Record<string, Trial>> = {
  'volume-full': volumeFull,
  'disk-full': diskFull,
  'disk-full-without-reserve': diskFullWithoutReserve,
  'disk-full-with-discard': diskFullWithDiscard,
  'cow-full': cowFull,
  growth,
  discard,
  'discard-off-on-spare': discardOffOnSpare,
  'discard-off': discardOff,
};
