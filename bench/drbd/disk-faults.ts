/** Disks that fail or hang, and a primary that its handler leaves frozen. */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import {
  attempt,
  bootAlone,
  countHandlerCalls,
  countLost,
  note,
  startWriting,
  stopWriting,
  type Trial,
  waitForWrites,
} from './pair.ts';
import { createVolume, healthy, longestSeconds, readWrites, type Volume, verify, waitForState } from './volume.ts';

/** @param device `disk` has the data and the metadata, `data0` only the data */
const failDisk = async (volume: Volume, role: 'primary' | 'spare', device: 'disk' | 'data0') => {
  await startWriting(volume);
  await volume[role].run(`break_device ${device}`);
  await waitForWrites(volume.primary, 20);
  const writes = await stopWriting(volume.primary);
  note('failed writes', writes.filter(({ isAcknowledged }) => !isAcknowledged).length);
  note('longest write, s', longestSeconds(writes));
  assert.match(await attempt(volume.primary, 'state 0'), /Diskless/);
  assert.equal((await countHandlerCalls(volume.primary)) + (await countHandlerCalls(volume.spare)), 0);
  return writes;
};

const spareFails: Trial = async (volume) => {
  const writes = await failDisk(volume, 'spare', 'disk');
  await attempt(volume.primary, 'drbdadm disconnect --force r0; sleep 2; state 0');
  await countHandlerCalls(volume.primary);
  await bootAlone(volume, volume.spare);
  assert.match(await attempt(volume.spare, 'echo 1 >/run/handler-exit; drbdadm primary r0'), /exit [1-9]/);
  await volume.spare.run('echo 4 >/run/handler-exit');
  assert((await countLost(volume.spare, writes)) > 0);
};

const spareDataFails: Trial = async (volume) => {
  const writes = await failDisk(volume, 'spare', 'data0');
  await bootAlone(volume, volume.spare);
  assert((await countLost(volume.spare, writes)) > 0);
};

/** Reads DRBD's state directly after the first fsync that the spare has missed. */
const writeAndLook = `perl -MIO::Handle -e 'open F, ">/media/0/file" and open S, "/proc/drbd" or die;
  syswrite F, "x" and F->sync or die; sysread S, $_, 4096; print join " ", /(ds:\\S+).*(oos:\\d)/s'`;

const spareFailsUnseen: Trial = async (volume) => {
  const { primary, spare } = volume;
  await createVolume(volume);
  await primary.run('wait_for_lazy_init');
  const states: string[] = [];
  for (let round = 0; round < 20; round++) {
    await primary.run('sync -f /media/0');
    await spare.run('break_device data0');
    states.push((await primary.run(writeAndLook)).replace(/oos:[1-9]/, 'oos above 0'));
    await waitForState(primary, 0, 'Diskless');
    await spare.run('load_usual_table 0; drbdadm attach r0');
    await waitForState(primary, 0, healthy);
  }
  for (const [state, some] of Map.groupBy(states, (each) => each)) note(state, some.length);
  await verify(volume);
};

const primaryFails: Trial = async (volume) => {
  const writes = await failDisk(volume, 'primary', 'disk');
  await bootAlone(volume, volume.primary);
  await bootAlone(volume, volume.spare);
  assert.equal(await countLost(volume.spare, writes), 0);
  await bootAlone(volume, volume.primary);
  assert((await countLost(volume.primary, writes)) > 0);
};

const hang = 'dmsetup suspend --nolockfs disk';

/** The writes go on without help. */
const spareHangs =
  (net: string): Trial =>
  async (volume) => {
    const { primary, spare } = volume;
    await startWriting({ ...volume, net });
    await spare.run(hang);
    await waitForWrites(primary, 10);
    note('longest write, s', longestSeconds(await readWrites(primary)));
    await pause(20_000);
    note('20 s later, longest of ten writes, s', longestSeconds(await waitForWrites(primary, 10)));
    assert.equal(await countHandlerCalls(primary), 1);
    for (const node of [primary, spare]) await attempt(node, 'state 0');
    await stopWriting(primary);
    await spare.run('dmsetup resume disk; sleep 2');
    note('in step after the disk is back, s', 2 + (await waitForState(primary, 0, healthy)));
    await verify(volume);
  };

/** Only reports, because the result depends on the request that hangs. */
const primaryTimesOut: Trial = async (volume) => {
  const { primary } = volume;
  await startWriting({ ...volume, disk: 'disk-timeout 50;' });
  const { length: logged } = await primary.readConsole();
  await primary.run(`${hang}; sleep 2`);
  const { length } = await readWrites(primary);
  await pause(30_000);
  note('writes in 30 s', (await readWrites(primary)).length - length);
  await attempt(primary, "state 0; in_background sh -c 'sleep 2; dmsetup resume disk'");
  await pause(10_000);
  note('panic', /Kernel panic.*/.exec((await primary.readConsole()).slice(logged))?.[0] ?? 'none');
};

/** The writes wait until the disk is back, or the primary disconnects. */
const diskHangsUnnoticed =
  (role: 'primary' | 'spare', options: Pick<Volume, 'net' | 'disk'>): Trial =>
  async (volume) => {
    const { primary } = volume;
    await startWriting({ ...volume, ...options });
    await volume[role].run(`${hang}; sleep 2`);
    const { length } = await readWrites(primary);
    await pause(30_000);
    note('writes in 30 s', (await readWrites(primary)).length - length);
    for (const node of [primary, volume.spare]) await attempt(node, 'state 0');
    assert.equal((await readWrites(primary)).length, length);
    if (role === 'spare') await attempt(primary, 'drbdadm disconnect --force r0');
    else await primary.run('dmsetup resume disk');
    await waitForWrites(primary, 5);
    await countHandlerCalls(primary);
  };

/** The spare takes over, and the old primary is released by these commands. */
const handlerRefuses =
  (release: string): Trial =>
  async (volume) => {
    const { primary, spare } = volume;
    await startWriting({ ...volume, net: 'ping-int 2; timeout 15; connect-int 2;' });
    await primary.run(`echo 1 >/run/handler-exit; ip route add blackhole 192.0.2.${spare.id}`);
    await waitForState(primary, 0, 'frozen');
    await waitForState(spare, 0, 'WFConnection');
    const before = await readWrites(primary);
    assert.equal(await countLost(spare, before), 0);
    await spare.run('echo new >/media/0/new; sync /media/0/new');
    assert.match(await attempt(primary, 'touch /run/stop; timeout 20 drbdadm secondary r0'), /exit [1-9]/);
    assert.equal((await readWrites(primary)).length, before.length);
    await attempt(primary, release);
    const pending = (await stopWriting(primary)).at(-1);
    note('the write that waited', JSON.stringify(pending));
    await attempt(spare, `cat /media/0/${pending?.file}`);
    await attempt(primary, 'umount /media/0 && drbdadm secondary r0 && drbdadm down r0');
    await attempt(primary, 'drbdadm up r0; drbdadm disconnect r0; state 0');
    await primary.run(`ip route delete blackhole 192.0.2.${spare.id}; drbdadm connect --discard-my-data r0`);
    note('in step after, s', await waitForState(spare, 0, healthy));
    await attempt(primary, "dmesg | grep -iE 'split|will sync'");
    await spare.run('grep -q new /media/0/new');
    await verify({ minor: 0, primary: spare });
  };

const quick = 'ping-int 2; timeout 15; ko-count 2;';

export const diskFaults: Readonly<Record<string, Trial>> = {
  'spare-fails': spareFails,
  'spare-data-fails': spareDataFails,
  'spare-fails-unseen': spareFailsUnseen,
  'primary-fails': primaryFails,
  'spare-hangs': spareHangs(''),
  'spare-hangs-ko-count': spareHangs(quick),
  'spare-hangs-disk-timeout': diskHangsUnnoticed('spare', { net: 'ko-count 0;', disk: 'disk-timeout 50;' }),
  'primary-hangs': diskHangsUnnoticed('primary', { net: quick }),
  'primary-hangs-disk-timeout': primaryTimesOut,
  'frozen-resume': handlerRefuses('drbdadm resume-io r0'),
  'frozen-detach': handlerRefuses(
    'drbdadm disconnect --force r0; timeout 20 drbdsetup detach 0 --force; state 0; drbdadm resume-io r0',
  ),
};
