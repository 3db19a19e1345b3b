/** A cluster of the last released relais gets this version while visitors write. */
import { expect } from 'vitest';
import { checkOutRelais } from '../../real/earlier-relais.ts';
import { makeImage } from '../../support/php-image.ts';
import type { Scene } from '../scene.ts';
import type { StoryEvent } from '../story.ts';
import { apply, writeVersion } from './planned.ts';

const moveAway = async (scene: Scene): Promise<void> => {
  const { spare } = await scene.roles();
  await scene.unnoticed(() => scene.admin.relais('move', 'web', spare, '--yes'));
  expect((await scene.roles()).active).toBe(spare);
};

export const fromReleased: StoryEvent = {
  name: 'upgrade of relais',
  happen: async (scene) => {
    using released = checkOutRelais('23b1ea40');
    writeVersion(scene, '1');
    await scene.admin.on('web1', makeImage);
    const { exitCode, stderr } = await released.run(scene.folder, apply);
    expect(exitCode, stderr).toBe(0);
    await scene.welcomeVisitors();
    await scene.unnoticed(() => scene.admin.relais(...apply));
    await scene.unnoticed(() => scene.admin.relais('rollback', '--yes', '--output', 'plain'));
    await moveAway(scene);
    await scene.unnoticed(() => scene.admin.relais(...apply));
  },
};
