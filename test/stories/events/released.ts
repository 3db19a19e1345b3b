/** A cluster of an earlier relais gets this version while visitors write. RELAIS_EARLIER names the bin/relais of its checkout. */
import { expect } from 'vitest';
import { runEarlierRelais } from '../../real/run-relais.ts';
import { makeImage } from '../../support/php-image.ts';
import type { Scene } from '../scene.ts';
import type { StoryEvent } from '../story.ts';
import { firstApplyWithStack } from './first-apply.ts';
import { apply, writeVersion } from './planned.ts';

const moveAway = async (scene: Scene): Promise<void> => {
  const { spare } = await scene.roles();
  await scene.unnoticed(() => scene.admin.relais('move', 'web', spare, '--yes'));
  expect((await scene.roles()).active).toBe(spare);
};

const upgradeFrom = (program: string): StoryEvent => ({
  name: 'upgrade of relais',
  happen: async (scene) => {
    writeVersion(scene, '1');
    await scene.admin.on('web1', makeImage);
    const { exitCode, stderr } = await runEarlierRelais(program, scene.folder, apply);
    expect(exitCode, stderr).toBe(0);
    await scene.welcomeVisitors();
    await scene.unnoticed(() => scene.admin.relais(...apply));
    await scene.unnoticed(() => scene.admin.relais('rollback', '--yes', '--output', 'plain'));
    await moveAway(scene);
    await scene.unnoticed(() => scene.admin.relais(...apply));
  },
});

const withoutUpgrade: StoryEvent = {
  name: 'apply',
  happen: (scene) => {
    process.stdout.write(
      `${scene.site.name}: no upgrade of relais. For that, set RELAIS_EARLIER to an earlier bin/relais.\n`,
    );
    return firstApplyWithStack.happen(scene);
  },
};

const earlier = process.env.RELAIS_EARLIER;

export const upgradeOrApply = earlier ? upgradeFrom(earlier) : withoutUpgrade;
