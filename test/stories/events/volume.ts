/** What only a mirrored volume goes through. */
import { execFileSync } from 'node:child_process';
import { expect } from 'vitest';
import { runOn } from '../../../src/extras/lab/log-in.ts';
import type { Probe } from '../../support/probes/probe.ts';
import { lookUntil } from '../look-until.ts';
import { limitMs, type Scene } from '../scene.ts';
import { makeImages, mongodbFolder } from '../sites/site-on-volume.ts';
import type { StoryEvent } from '../story.ts';
import { untilTakenOver } from './faults.ts';
import { apply, writeVersion } from './planned.ts';
import { quickenStore } from './quick-store.ts';

const [folder, image] = ['/srv/volumes/app', '/var/lib/relais-volumes/app/data.img'];

const addMongodb = async ({ lab, admin }: Scene, node: string, from: string): Promise<void> => {
  const stdin = execFileSync('tar', ['-cC', from, 'bin/mongod', 'lib'], { maxBuffer: 1 << 30 });
  const unpack = ['sh', '-c', 'mkdir -p /opt/mongodb && tar -xC /opt/mongodb && sync /opt/mongodb'];
  expect((await runOn(lab, node, unpack, { stdin, timeoutMs: limitMs })).exitCode).toBe(0);
  await admin.on(node, 'apt-get -qq update && apt-get -qq install --no-install-recommends python3-pymongo >/dev/null');
};

export const firstApplyOnVolume: StoryEvent = {
  name: 'apply',
  happen: async (scene) => {
    const { on, tryOn, readAll } = scene.admin;
    writeVersion(scene, '1');
    await on('web1', makeImages);
    for (const node of scene.nodes) if (mongodbFolder) await addMongodb(scene, node, mongodbFolder);
    expect(await readAll('plan', '--verbose')).toContain('uploads: on the mirrored volume');
    await readAll(...apply);
    await quickenStore(scene, `/var/lib/relais-store/clusters/${scene.site.name}`);
    const { active, spare } = await scene.roles();
    expect(await on(active, 'findmnt -no OPTIONS "$1"', folder)).toContain('data=journal');
    expect(await tryOn(spare, 'ls -d "$1"', folder)).toBe('');
    const connect = `exec 2>&1; runuser -u "$1" -- bash -c ': >/dev/tcp/169.254.220.1/22' && echo connected`;
    expect([await tryOn(active, connect, 'root'), await tryOn(active, connect, 'nobody')]).toEqual([
      'connected',
      expect.stringMatching(/refused|not permitted/),
    ]);
  },
};

/** The dead node's disk does not count. */
export const expectAllOn = async (scene: Scene, survivor: string, only?: readonly Probe[]): Promise<void> => {
  const all = scene.nodes;
  scene.nodes = [survivor];
  for (const [at, visitors] of scene.visitors.entries())
    for (const probe of scene.site.services[at] ?? [])
      if (only?.includes(probe) !== false) expect((await visitors.check(probe, 0)).problems).toEqual([]);
  scene.nodes = all;
};

/** Prints the longest time without an acknowledgement since then. */
const reportGap = ({ visitors, site }: Scene, title: string, sinceMs: number): void => {
  const writes = visitors.flatMap((each, at) => (site.services[at] ?? []).flatMap((probe) => each.writes(probe)));
  const times = writes.flatMap(({ acknowledged }) => acknowledged?.atMs ?? []).toSorted((a, b) => a - b);
  const gapMs = Math.max(...times.map((atMs, at) => atMs - Math.max(sinceMs, times[at - 1] ?? atMs)));
  process.stdout.write(`  ${title}: no write for ${gapMs} ms; ${times.length} acknowledged so far\n`);
};

/** RELAIS_RUNS repeats it. */
export const powerCutsOnVolume: StoryEvent = {
  name: 'power cut',
  happen: async (scene) => {
    for (let run = 1; run <= Number(process.env.RELAIS_RUNS ?? 1); run += 1) {
      if (run > 1) await lookUntil(async () => expect((await scene.admin.status()).verdict).toBe('green'), limitMs);
      const [{ active, spare }, sinceMs] = [await scene.roles(), Date.now()];
      await scene.fail([active], () => scene.inLab('power', 'off', active));
      await untilTakenOver(scene, active);
      reportGap(scene, `power cut ${run}`, sinceMs);
      await expectAllOn(scene, spare);
      await scene.powerOn(active);
    }
  },
};

/** The spare misses some writes, and then it is the only node. @returns when it lost its power */
const leaveOlderCopy = async (scene: Scene, active: string, spare: string): Promise<number> => {
  const sinceMs = Date.now();
  await scene.fail([spare], () => scene.inLab('power', 'off', spare));
  await scene.untilStored(2);
  reportGap(scene, 'power cut of the spare', sinceMs);
  await scene.fail([active], () => scene.inLab('power', 'off', active));
  await scene.powerOn(spare);
  const remedy = await scene.admin.remedyFor(`${spare} may lack the newest data of ${folder}, which are on ${active}`);
  expect(remedy).toContain(`Start ${active}.`);
  const { exitCode } = await runOn(scene.lab, spare, ['drbdadm', 'primary', 'relais-app'], { timeoutMs: limitMs });
  expect([exitCode === 0, await scene.admin.tryOn(spare, 'ls -d "$1"', folder)]).toEqual([false, '']);
  return sinceMs;
};

export const olderCopyAlone: StoryEvent = {
  name: 'older copy alone',
  happen: async (scene) => {
    const { active, spare } = await scene.roles();
    await leaveOlderCopy(scene, active, spare);
    await scene.powerOn(active);
  },
};

export const recovered: StoryEvent = {
  name: 'recover',
  happen: async (scene) => {
    const { active, spare } = await scene.roles();
    const sinceMs = await leaveOlderCopy(scene, active, spare);
    for (const visitors of scene.visitors) visitors.noteLoss(sinceMs);
    await scene.admin.relais('recover', '--off', active);
    await untilTakenOver(scene, active);
    await scene.powerOn(active);
    const remedy = await scene.admin.remedyFor('from before relais recover');
    const [kept = ''] = /\S+\.kept-\S+\.img/.exec(remedy) ?? [];
    // As the remedy says. Only a mount replays the journal, without which the image may not open.
    const list = 'mount -o loop "$1" /mnt && ls -A /mnt/uploads && umount /mnt';
    expect(await scene.admin.on(active, list, kept)).toContain('.book.db');
    await scene.admin.on(active, 'rm "$1"', kept);
  },
};

/** DRBD itself would copy only what was written after the spare went off. */
export const spareFromSnapshot: StoryEvent = {
  name: 'spare from a snapshot',
  happen: async (scene) => {
    const { spare } = await scene.roles();
    await scene.inLab('snapshot', spare);
    await scene.expectAllWell();
    await scene.untilStored(10);
    await scene.failNow([spare], () => scene.inLab('revert', spare));
  },
};

/** The device mapper gives an error for each block of one node's copy, until that node has booted again. */
export const diskErrors: StoryEvent = {
  name: 'disk errors',
  happen: async (scene) => {
    const fail = 'dmsetup load "$1" --table "0 $(dmsetup table "$1" | cut -d " " -f 2) error" && dmsetup resume "$1"';
    const { active, spare } = await scene.roles();
    for (const [broken = '', whole = ''] of [
      [spare, active],
      [active, spare],
    ]) {
      await lookUntil(async () => expect((await scene.admin.status()).verdict).toBe('green'), limitMs);
      await scene.admin.on(broken, fail, 'relais-app');
      await scene.admin.remedyFor(`${broken} has given up its copy`);
      await lookUntil(async () => expect((await scene.roles()).active).toBe(whole), limitMs);
      await scene.untilStored(3);
      await expectAllOn(scene, whole);
      await scene.failNow([broken], () => scene.inLab('power', 'cycle', broken));
    }
  },
};

export const growth: StoryEvent = {
  name: 'growth',
  isPlanned: true,
  happen: async (scene) => {
    const [{ active }, { on, tryOn }] = [await scene.roles(), scene.admin];
    // Without CAP_SYS_RESOURCE, the lab's kernel grows no mounted file system. Then only its device counts.
    const hasRight = BigInt(await on(active, 'sed -n "s/^CapEff:./0x/p" /proc/self/status')) & (1n << 24n);
    const size = hasRight
      ? 'df -B1 --output=size "$1" | tail -n 1'
      : 'blockdev --getsize64 "$(findmnt -no SOURCE "$1")"';
    const sizeOf = async (): Promise<number> => Number(await on(active, size, folder));
    const before = await sizeOf();
    await on(active, 'fallocate -l 1200M "$1/large"', folder);
    await lookUntil(async () => expect(await sizeOf()).toBeGreaterThan(before + 2 ** 29), limitMs);
    if (!hasRight) {
      await scene.admin.remedyFor('Permission denied to resize');
      // Or the cluster would stay YELLOW for the rest of the story.
      await on(active, 'ln -s /bin/true /usr/local/sbin/resize2fs');
    }
    await on(active, 'rm "$1/large"; sync -f "$1"', folder);
    await tryOn(active, 'fstrim "$1"', folder);
    for (const node of scene.nodes) {
      const [bytes = 0, blocks = 0] = (await on(node, 'stat -c "%s %b" "$1"', image)).split(' ').map(Number);
      expect([bytes > before + 2 ** 29, blocks * 512 >= bytes], `${node}: grown, and without holes`).toEqual([
        true,
        true,
      ]);
    }
  },
};

export const newTunnelKey: StoryEvent = {
  name: 'new keys',
  isPlanned: true,
  happen: async (scene) => {
    const keyOf = (): Promise<string> => scene.admin.on('web1', 'wg show relais1 preshared-keys | sha256sum');
    const before = await keyOf();
    await scene.unnoticed(() => scene.admin.relais('rotate-key', '--output', 'plain'));
    expect(await keyOf()).not.toBe(before);
  },
};

export const leftAsFolder: StoryEvent = {
  name: 'leave',
  happen: async (scene) => {
    const { active } = await scene.roles();
    await scene.unnoticed(() => scene.admin.relais('leave', '--keep', active, '--yes'));
    scene.nodes = [active];
    const left =
      'findmnt "$1"; iptables-save -t mangle | grep relais; dmsetup ls | grep relais; ip -o link | grep relais';
    expect(await scene.admin.tryOn(active, left, folder)).toBe('');
  },
};
