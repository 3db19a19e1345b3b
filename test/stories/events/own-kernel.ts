/** What only a node with its own kernel can show. */
import { copyFileSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect } from 'vitest';
import { hostOfLab } from '../../../src/extras/lab/log-in.ts';
import { waitForLogin } from '../../../src/extras/lab/power.ts';
import { watchHolders } from '../../../src/extras/lab/watch-holders.ts';
import { raisePebble } from '../../real/pebble.ts';
import { makeImage } from '../../support/php-image.ts';
import { type Scene, writeFiles } from '../scene.ts';
import { virtualNode } from '../sites/sites-on-vm.ts';
import type { StoryEvent } from '../story.ts';
import { untilTakenOver } from './faults.ts';
import { apply, writeVersion } from './planned.ts';

export const plainApply: StoryEvent = {
  name: 'apply',
  happen: async (scene) => {
    writeVersion(scene, '1');
    await scene.admin.relais(...apply);
  },
};

export const applyWithCertificate: StoryEvent = {
  name: 'apply',
  happen: async (scene) => {
    writeVersion(scene, '1');
    writeFiles(scene.folder, { 'ca.pem': (await raisePebble(scene.lab, scene.network.addresses[0])).ca });
    await scene.admin.relais(...apply);
  },
};

export const applyWithStack: StoryEvent = {
  name: 'apply',
  happen: async (scene) => {
    writeVersion(scene, '1');
    await scene.admin.on('web1', makeImage);
    await scene.admin.relais(...apply);
  },
};

/** The event happens to the node that serves, so that has to be the virtual one. */
export const onVirtualNode = (event: StoryEvent): StoryEvent => ({
  ...event,
  happen: async (scene) => {
    if ((await scene.roles()).active !== virtualNode)
      await scene.unnoticed(() => scene.admin.relais('move', 'web', virtualNode, '--yes'));
    await event.happen(scene);
  },
});

const bootOf = ({ admin }: Scene): Promise<string> => admin.on(virtualNode, 'cat /proc/sys/kernel/random/boot_id');

export const rebootOfKernel = onVirtualNode({
  name: 'reboot',
  isPlanned: true,
  happen: async (scene) => {
    const before = await bootOf(scene);
    await scene.unnoticed(() => scene.admin.relais('reboot', virtualNode, '--yes'));
    expect(await bootOf(scene)).not.toBe(before);
  },
});

export const watchdogAdded: StoryEvent = {
  name: 'watchdog added',
  happen: async ({ admin, folder }) => {
    copyFileSync(path.join(folder, 'lab.yaml'), path.join(folder, 'relais.yaml'));
    await admin.relais(...apply);
  },
};

/** QEMU's lines about resets by the watchdog. */
const resetsOf = ({ lab }: Scene): readonly string[] =>
  readFileSync(path.join(hostOfLab(lab, virtualNode).vm?.folder ?? '', 'qemu.log'), 'utf8')
    .split('\n')
    .filter((line) => line.includes('"WATCHDOG"'));

export const frozen = onVirtualNode({
  name: 'frozen',
  happen: async (scene) => {
    expect(resetsOf(scene), 'resets without a cause').toEqual([]);
    const watch = await watchHolders(scene.lab, scene.addresses[0] ?? '');
    await scene.fail([virtualNode], () => scene.inLab('freeze', virtualNode));
    await untilTakenOver(scene, virtualNode);
    expect((await watch.stop()).turns.map(({ hosts }) => hosts)).toEqual([[virtualNode], [], ['web1']]);
    expect(resetsOf(scene)).toHaveLength(1);
    await waitForLogin(scene.lab, virtualNode, 60_000);
  },
});

/** An emulated node may need longer for the start of a container than a visitor waits. So requests may fail, but no upload may get lost. */
export const confinedStack: StoryEvent = {
  name: 'AppArmor',
  happen: async (scene) => {
    const { relais, on } = scene.admin;
    if ((await scene.roles()).active !== virtualNode) await relais('move', 'web', virtualNode, '--yes');
    await scene.untilStored(2);
    const profile = 'cat /proc/$(podman ps --filter label=relais.stack=app --format {{.Pid}})/attr/current';
    expect(await on(virtualNode, profile)).toMatch(/^containers-default\S+ \(enforce\)/);
  },
};

export const kernelTunnel = onVirtualNode({
  name: 'WireGuard',
  isPlanned: true,
  happen: async ({ admin }) => {
    expect(await admin.on(virtualNode, 'ip -o link show type wireguard')).toContain(',UP');
  },
});

/** More open connections than the 8,192 that Linux tracks with 1 GB. They are only entries: no packet is sent. */
const fillTable = `seq -f '-I -p tcp -s 192.0.2.1 -d 192.0.2.2 --sport %g --dport 80 --state ESTABLISHED -u SEEN_REPLY,ASSURED -t 1800' 9000 |
  conntrack --load-file - && conntrack --count`;

const limitTable = 'sysctl -q net.netfilter.nf_conntrack_max="$1"';

export const fullConntrackTable = onVirtualNode({
  name: 'full conntrack table',
  happen: async (scene) => {
    const { on, remedyFor } = scene.admin;
    await scene.unnoticed(async () => expect(Number(await on(virtualNode, fillTable))).toBeGreaterThan(9000));
    await on(virtualNode, limitTable, '11000');
    const remedy = await remedyFor(`The conntrack table of ${virtualNode}`);
    const ring = await on('web1', 'corosync-quorumtool | grep Ring');
    await on(virtualNode, `${limitTable}; sleep 30; dmesg | grep -q 'table full'`, '8192');
    expect(await on('web1', 'corosync-quorumtool | grep Ring'), 'no node has left').toBe(ring);
    await on(virtualNode, remedy.slice(remedy.indexOf('echo ')));
  },
});

export const machineFindings: StoryEvent = {
  name: 'lease, memory and clock',
  happen: async ({ admin }) => {
    expect(await admin.readAll('check')).toContain('check/address-from-dhcp');
    const scores = 'for name; do cat /proc/$(pidof -s "$name")/oom_score_adj; done';
    const names = ['corosync', 'pacemaker-controld', 'mariadbd', 'apache2'];
    expect((await admin.on(virtualNode, scores, ...names)).split('\n')).toEqual(['-1000', '-900', '-500', '0']);
    await admin.on(virtualNode, 'date -s +90seconds');
    await admin.remedyFor(`The clock of ${virtualNode}`);
    await admin.on(virtualNode, 'date -s -90seconds');
  },
};
