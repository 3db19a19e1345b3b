/** The admin's daily work. Visitors must not notice it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, vi } from 'vitest';
import { openEngine } from '../../../src/extras/lab/choose-engine.ts';
import { hostOfLab } from '../../../src/extras/lab/log-in.ts';
import { patiently } from '../../real/admin.ts';
import { openBrowser } from '../../real/packaged/browser.ts';
import { siteName } from '../../support/probes/work/work-probe.ts';
import { limitMs, type Scene, writeFiles } from '../scene.ts';
import type { Version } from '../site.ts';
import type { StoryEvent } from '../story.ts';

export const apply = ['apply', '--yes', '--output', 'plain'] as const;

export const writeVersion = ({ folder, site, network }: Scene, version: Version): void =>
  writeFiles(folder, site.files(network, version));

export const move: StoryEvent = {
  name: 'move',
  happen: async (scene) => {
    const { spare } = await scene.roles();
    await scene.unnoticed(() => scene.admin.relais('move', 'web', spare, '--yes'));
    expect((await scene.roles()).active).toBe(spare);
  },
};

/** One visitor gets an error from a page that relais does not request. */
const failOnceWithout = (scene: Scene, gone: string, other: string): Promise<void> =>
  vi.waitFor(async () => {
    expect(await scene.admin.on(other, 'crm_mon -1')).toMatch(new RegExp(`${gone}: standby|OFFLINE.*${gone}`));
    expect((await openBrowser(scene.addresses[0] ?? '', siteName)('/failing.php')).status).toBe(500);
  }, patiently(limitMs));

export const reboot: StoryEvent = {
  name: 'reboot',
  happen: async (scene) => {
    const { active, spare } = await scene.roles();
    const boots = () => scene.admin.on(active, 'ps -o lstart= 1; cat /proc/sys/kernel/random/boot_id');
    const before = await boots();
    await scene.unnoticed(async () => {
      const [said] = await Promise.all([
        scene.admin.readAll('reboot', active, '--yes'),
        failOnceWithout(scene, active, spare),
      ]);
      expect(said.replace(/\s+/g, ' ')).toMatch(/of all visitors, \d+ got an error/);
    });
    expect(await boots()).not.toBe(before);
  },
};

const failingDeploy = (name: string, version: Version, error: string): StoryEvent => ({
  name,
  happen: async (scene) => {
    writeVersion(scene, version);
    await scene.unnoticed(async () => {
      const { exitCode, stderr } = await scene.admin.run(...apply);
      expect([exitCode, stderr]).toEqual([1, expect.stringContaining(error)]);
    });
    writeVersion(scene, '1');
  },
});

export const badDeploy = failingDeploy('bad deploy', 'broken', 'this version is broken');

/** Unlike a broken page, this shows only when the new containers run. So the apply has to start the former ones again. */
export const undoneDeploy = failingDeploy('undone deploy', 'half', 'this worker is broken');

export const deploy: StoryEvent = {
  name: 'deploy',
  happen: async (scene) => {
    writeVersion(scene, '2');
    await scene.unnoticed(() => scene.admin.relais(...apply));
    scene.version = '2';
  },
};

export const rollback: StoryEvent = {
  name: 'rollback',
  happen: async (scene) => {
    await scene.unnoticed(() => scene.admin.relais('rollback', '--yes', '--output', 'plain'));
    writeVersion(scene, '1');
    scene.version = '1';
  },
};

export const leave: StoryEvent = {
  name: 'leave',
  happen: async (scene) => {
    const { active } = await scene.roles();
    await scene.unnoticed(() => scene.admin.relais('leave', '--keep', active, '--yes'));
    scene.nodes = [active];
  },
};

/** The lab leaves a host off after a reboot. */
export const rebootAlone: StoryEvent = {
  name: 'reboot of the plain server',
  happen: async (scene) => {
    const [server = ''] = scene.nodes;
    scene.outages.push({ node: 'all', fromMs: Date.now(), untilMs: Number.POSITIVE_INFINITY });
    await scene.admin.tryOn(server, 'systemctl reboot; sleep 600');
    const engine = await openEngine(scene.lab.engine);
    const { container } = hostOfLab(scene.lab, server);
    await vi.waitFor(async () => expect(await engine.pidOf(container)).toBeUndefined(), patiently(limitMs));
    await scene.powerOn(server);
  },
};

/** A job counts as left out only 75 s after its time. Without this, the story would end before those of `leave` are judged. */
export const minuteAlone: StoryEvent = { name: 'a minute of the plain server', happen: () => sleep(60_000) };
