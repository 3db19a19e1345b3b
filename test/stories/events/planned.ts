/** The admin's daily work. Visitors must not notice it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, vi } from 'vitest';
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
  isPlanned: true,
  happen: async (scene) => {
    const { active, spare } = await scene.roles();
    await scene.admin.relais('move', 'web', spare, '--dry-run', '-y');
    expect((await scene.roles()).active).toBe(active);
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

const bootOf = ({ admin }: Scene, host: string): Promise<string> =>
  admin.on(host, 'cat /proc/sys/kernel/random/boot_id');

export const reboot: StoryEvent = {
  name: 'reboot',
  isPlanned: true,
  happen: async (scene) => {
    const { active, spare } = await scene.roles();
    const before = await bootOf(scene, active);
    await scene.unnoticed(async () => {
      const [said] = await Promise.all([
        scene.admin.readAll('reboot', active, '--yes'),
        failOnceWithout(scene, active, spare),
      ]);
      expect(said.replace(/\s+/g, ' ')).toMatch(/of all visitors, \d+ got an error/);
    });
    expect(await bootOf(scene, active)).not.toBe(before);
  },
};

export const rebootByHand: StoryEvent = {
  name: 'reboot by hand',
  isPlanned: true,
  happen: async (scene) => {
    const { active, spare } = await scene.roles();
    const before = await bootOf(scene, active);
    await scene.unnoticed(async () => {
      await scene.admin.tryOn(active, 'systemctl reboot');
      await vi.waitFor(async () => expect(await bootOf(scene, active)).not.toBe(before), patiently(limitMs));
    });
    expect((await scene.roles()).active).toBe(spare);
  },
};

const failingDeploy = (name: string, version: Version, error: string): StoryEvent => ({
  name,
  isPlanned: true,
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
  isPlanned: true,
  happen: async (scene) => {
    writeVersion(scene, '2');
    await scene.unnoticed(() => scene.admin.relais(...apply));
    scene.version = '2';
  },
};

export const rollback: StoryEvent = {
  name: 'rollback',
  isPlanned: true,
  happen: async (scene) => {
    await scene.unnoticed(() => scene.admin.relais('rollback', '--yes', '--output', 'plain'));
    writeVersion(scene, '1');
    scene.version = '1';
  },
};

export const leave: StoryEvent = {
  name: 'leave',
  isPlanned: true,
  happen: async (scene) => {
    const { active } = await scene.roles();
    await scene.unnoticed(() => scene.admin.relais('leave', '--keep', active, '--yes'));
    scene.nodes = [active];
  },
};

export const rebootAlone: StoryEvent = {
  name: 'reboot of the plain server',
  happen: async (scene) => {
    const [server = ''] = scene.nodes;
    scene.outages.push({ node: 'all', fromMs: Date.now(), untilMs: Number.POSITIVE_INFINITY });
    const before = await bootOf(scene, server);
    await scene.admin.tryOn(server, 'systemctl reboot');
    await vi.waitFor(async () => expect(await bootOf(scene, server)).not.toBe(before), patiently(limitMs));
  },
};

/** A job counts as left out only 75 s after its time. Without this, the story would end before those of `leave` are judged. */
export const minuteAlone: StoryEvent = { name: 'a minute of the plain server', happen: () => sleep(60_000) };
