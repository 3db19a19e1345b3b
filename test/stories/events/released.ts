/** A cluster of the last released relais gets this version while visitors write. */
import { expect } from 'vitest';
import { checkOutRelais } from '../../real/earlier-relais.ts';
import { runRelais } from '../../real/run-relais.ts';
import { makeImage } from '../../support/php-image.ts';
import type { Scene } from '../scene.ts';
import type { StoryEvent } from '../story.ts';
import { storeOf } from './first-apply.ts';
import { apply, writeVersion } from './planned.ts';
import { quickenStore } from './quick-store.ts';

/** All that a hand-over starts on a node. */
const programs = [
  '/usr/lib/ocf/resource.d/relais/address',
  ...['hand-over*', 'while-visitors-wait', 'patroni.py', 'relais_postgresql', 'relais_valkey'].map(
    (name) => `/usr/local/lib/relais/${name}`,
  ),
].join(' ');

const moveAway = async (scene: Scene): Promise<void> => {
  const { spare } = await scene.roles();
  await scene.unnoticed(() => scene.admin.relais('move', 'web', spare, '--yes'));
  expect((await scene.roles()).active).toBe(spare);
};

export const fromReleased: StoryEvent = {
  name: 'upgrade of relais',
  happen: async (scene) => {
    using released = checkOutRelais('adfa4f22');
    writeVersion(scene, '1');
    await scene.admin.on('web1', makeImage);
    const { exitCode, stderr } = await runRelais(scene.folder, apply, undefined, {}, released.program);
    expect(exitCode, stderr).toBe(0);
    await quickenStore(scene, storeOf(scene));
    await scene.admin.on('web2', `tar -cPf /var/tmp/released.tar ${programs}`);
    await scene.welcomeVisitors();
    await scene.unnoticed(() => scene.admin.relais(...apply));
    await scene.unnoticed(() => scene.admin.relais('rollback', '--yes', '--output', 'plain'));
    await moveAway(scene);
    await scene.unnoticed(() => scene.admin.relais(...apply));
  },
};

/** An apply changes all nodes at once, so one of them gets its former programs back by hand. */
export const mixedPair: StoryEvent = {
  name: 'only one node is new',
  isPlanned: true,
  happen: async (scene) => {
    await scene.admin.on(
      'web2',
      `set -e; systemctl stop relais-move-web; tar -cPf /var/tmp/current.tar --remove-files /usr/local/lib/relais/move
tar -rPf /var/tmp/current.tar ${programs}; tar -xPf /var/tmp/released.tar`,
    );
    await moveAway(scene);
    await moveAway(scene);
    await scene.admin.on('web2', 'tar -xPf /var/tmp/current.tar && systemctl start relais-move-web');
  },
};
