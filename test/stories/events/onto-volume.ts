/** A running stack moves from Syncthing onto a mirrored volume, and back. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { runEarlierRelais } from '../../real/run-relais.ts';
import { makeImageOf } from '../../support/php-image.ts';
import { lookUntil } from '../look-until.ts';
import { limitMs, type Scene, writeFiles } from '../scene.ts';
import type { StoryEvent } from '../story.ts';
import { untilTakenOver } from './faults.ts';
import { apply, writeVersion } from './planned.ts';
import { expectAllOn } from './volume.ts';

const folder = '/srv/volumes/app';

const editFile = (scene: Scene, change: (text: string) => string): void => {
  writeVersion(scene, '1');
  const text = readFileSync(path.join(scene.folder, 'relais.yaml'), 'utf8');
  writeFiles(scene.folder, { 'relais.yaml': change(text) });
};

const withSyncthing = (text: string): string => `${text}accept: [asynchronous-files:app]\n`;

/** Files that no probe changes, with another owner and a link. */
const addOldFiles = `cd ${folder}/old && seq 2000 | split -l 1 - page- && head -c 60M /dev/urandom >film
echo private >key && chown 4711:4712 key && chmod 600 key && ln -s key link`;

const describeOldFiles = `cd ${folder}/old && { find . -mindepth 1 -printf '%p %y %U %G %m %l\\n' | sort; cat film page-*; } | sha256sum`;

const expectOldFiles = async (scene: Scene, node: string): Promise<void> =>
  expect(await scene.admin.on(node, describeOldFiles)).toBe(readFileSync(path.join(scene.folder, 'old-files'), 'utf8'));

/** With RELAIS_EARLIER, that bin/relais sets it up. It knows no volumes, so its file needs no `accept:`. */
export const firstApplyWithSyncthing: StoryEvent = {
  name: 'apply',
  happen: async (scene) => {
    const [{ on, readAll }, earlier] = [scene.admin, process.env.RELAIS_EARLIER];
    await on('web1', makeImageOf('php', ['php-cli', 'php-sqlite3']));
    editFile(scene, earlier ? (text) => text.replace(', default: yes', '') : withSyncthing);
    if (earlier) expect(await runEarlierRelais(earlier, scene.folder, apply)).toMatchObject({ exitCode: 0 });
    else await readAll(...apply);
    const { active, spare } = await scene.roles();
    await on(active, addOldFiles);
    const oldFiles = await on(active, describeOldFiles);
    writeFiles(scene.folder, { 'old-files': oldFiles });
    await lookUntil(async () => expect(await on(spare, describeOldFiles)).toBe(oldFiles), limitMs);
    await scene.welcomeVisitors();
    writeVersion(scene, '1');
    expect((await readAll('plan')).replaceAll(/\s+/g, ' ')).toContain('which takes 2.2 GiB on each node');
    await scene.unnoticed(() => readAll(...apply));
    await expectOldFiles(scene, (await scene.roles()).active);
    expect(await on(active, 'findmnt -no OPTIONS "$1"', folder)).toContain('data=journal');
    for (const node of scene.nodes) {
      expect(await on(node, 'stat -c "%U %a" "$1".before-volume-*', folder)).toBe('root 700');
      expect(await scene.admin.tryOn(node, 'pgrep syncthing; ls /var/lib/relais-files')).toMatch(
        /^compose-app\.before\S+$/,
      );
    }
  },
};

/** The second round may be undone: the files stay on the volume. The first one must not. */
export const rollbacks: StoryEvent = {
  name: 'rollback',
  isPlanned: true,
  happen: async ({ admin }) => {
    const [, firstRound = ''] = (await admin.on('web1', 'ls /var/lib/relais/history')).split('\n');
    await admin.relais('rollback', '--yes', '--output', 'plain');
    const { exitCode, stderr } = await admin.run('rollback', firstRound, '--yes', '--output', 'plain');
    expect([exitCode, stderr]).toEqual([1, expect.stringContaining('rollback/data-moved')]);
    await admin.relais(...apply);
  },
};

/** By the remedy of the refusal, as it is printed. */
export const offTheVolume: StoryEvent = {
  name: 'off the volume',
  happen: async (scene) => {
    const [{ on, run, relais }, { active }] = [scene.admin, await scene.roles()];
    editFile(scene, withSyncthing);
    const { stderr } = await run(...apply);
    const [copy = '', aside = ''] = [/mount -o loop .*/, /mv \S+ \S+\.old/].map((line) => line.exec(stderr)?.[0]);
    expect([copy, aside], stderr).not.toContain('');
    await Promise.all(scene.visitors.map((visitors) => visitors.pause()));
    editFile(scene, (text) => text.replace(/ +app\.test: .*\n/, ''));
    await relais(...apply, '--allow', 'stop:app.test', '--allow', 'stop:compose-app');
    await on(active, copy);
    for (const node of scene.nodes) await on(node, `${aside}; rm -r ${folder}.before-volume-*`);
    editFile(scene, withSyncthing);
    await relais(...apply);
    for (const visitors of scene.visitors) visitors.resume();
    await expectOldFiles(scene, (await scene.roles()).active);
  },
};

/** Cuts the power of the active node as soon as that is mounted there, and judges the other one. */
const cutWhenMounted = async (scene: Scene, mounted: string, before: () => Promise<unknown>): Promise<void> => {
  const { active, spare } = await scene.roles();
  const applied = scene.admin.run(...apply);
  await scene.admin.on(
    active,
    'for _ in $(seq 6000); do grep -q " $1 " /proc/mounts && exit; sleep 0.05; done; false',
    mounted,
  );
  await before();
  await scene.failNow([active], () => scene.inLab('power', 'off', active));
  for (const visitors of scene.visitors) visitors.resume();
  await untilTakenOver(scene, active);
  await expectAllOn(scene, spare);
  await expectOldFiles(scene, spare);
  // Once the nodes have their timers, the apply waits for the lost one.
  await scene.powerOn(active);
  expect((await applied).exitCode).toBe(1);
};

export const cutsOnTheWay: StoryEvent = {
  name: 'power cuts on the way',
  happen: async (scene) => {
    const { on, relais, status } = scene.admin;
    writeVersion(scene, '1');
    // Syncthing still has the files, and may lose the last two seconds. So the copy is held for longer, without visitors.
    const hold = `printf '#!/bin/sh\\nsleep 60\\n' >/usr/local/sbin/rsync && chmod +x /usr/local/sbin/rsync`;
    const { active } = await scene.roles();
    await on(active, hold);
    await cutWhenMounted(scene, '/run/relais-volumes/app/draft', async () => {
      await Promise.all(scene.visitors.map((visitors) => visitors.pause()));
      await on(active, 'rm /usr/local/sbin/rsync; sync /usr/local/sbin');
      await sleep(8000);
    });
    expect(await scene.admin.tryOn((await scene.roles()).active, 'findmnt "$1"', folder)).toBe('');
    await lookUntil(
      async () => expect((await status()).nodes.map(({ state }) => state)).toEqual(['online', 'online']),
      limitMs,
    );
    await cutWhenMounted(scene, folder, () => scene.untilStored(1));
    await lookUntil(
      async () => expect((await status()).nodes.map(({ state }) => state)).toEqual(['online', 'online']),
      limitMs,
    );
    await relais(...apply);
  },
};
