/** From bare machines to a site. */
import { expect } from 'vitest';
import { raisePebble } from '../../real/pebble.ts';
import { makeImage } from '../../support/php-image.ts';
import { type Scene, writeFiles } from '../scene.ts';
import type { StoryEvent } from '../story.ts';
import { liveOrdinaryDay } from './ordinary-day.ts';
import { apply, writeVersion } from './planned.ts';
import { quickenStore } from './quick-store.ts';

const storeOf = ({ site }: Scene): string => `/var/lib/relais-store/clusters/${site.name}`;

export const firstApplyOfA: StoryEvent = {
  name: 'apply',
  happen: async (scene) => {
    writeVersion(scene, '1');
    writeFiles(scene.folder, { 'ca.pem': (await raisePebble(scene.lab, scene.network.addresses[0])).ca });
    expect(await scene.admin.readAll(...apply)).toMatch(/: applied, .*: relais backup check-password\n/s);
    await quickenStore(scene, storeOf(scene));
  },
};

/** Tutorials for keepalived set this. A node must not take it for having the address. */
const allowAnyBind = `mkdir -p /etc/sysctl.d && echo net.ipv4.ip_nonlocal_bind=1 >/etc/sysctl.d/keepalived.conf &&
echo 1 >/proc/sys/net/ipv4/ip_nonlocal_bind`;

export const firstApplyOfB: StoryEvent = {
  name: 'apply',
  happen: async (scene) => {
    writeVersion(scene, '1');
    await scene.admin.on('web1', makeImage, 'miniflux');
    for (const node of ['web1', 'web2']) await scene.admin.on(node, allowAnyBind);
    await scene.admin.relais(...apply);
    await quickenStore(scene, storeOf(scene));
  },
};

export const firstApplyWithStack: StoryEvent = {
  name: 'apply',
  happen: async (scene) => {
    writeVersion(scene, '1');
    await scene.admin.on('web1', makeImage);
    await scene.admin.relais(...apply);
  },
};

export const firstApplyOfCi: StoryEvent = {
  name: 'apply',
  happen: async (scene) => {
    await firstApplyWithStack.happen(scene);
    await quickenStore(scene, storeOf(scene));
    await liveOrdinaryDay(scene);
  },
};
