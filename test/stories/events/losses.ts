/** Losses after which the admin types one command of the manual. */
import { copyFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect } from 'vitest';
import { runRelais } from '../../real/run-relais.ts';
import { databaseName } from '../../support/probes/tables.ts';
import { lookUntil } from '../look-until.ts';
import { folderOf, limitMs, type Scene } from '../scene.ts';
import type { StoryEvent } from '../story.ts';
import { untilTakenOver } from './faults.ts';
import { apply } from './planned.ts';

const sql = {
  mariadb: `mariadb --no-defaults ${databaseName} -e "$1"`,
  postgresql: `cd /; runuser -u postgres -- psql -X -v ON_ERROR_STOP=1 ${databaseName} -c "$1"`,
};

export const droppedTable: StoryEvent = {
  name: 'dropped table',
  happen: async (scene) => {
    const { on, relais } = scene.admin;
    const { engines } = scene.site;
    for (const engine of engines) {
      await scene.untilStored(4);
      await on((await scene.roles()).active, sql[engine], 'DROP TABLE entries');
      const which = engines.length > 1 ? ['--engine', engine] : [];
      await relais('backup', 'restore', `${databaseName}.entries`, '--before-drop', '--yes', ...which);
    }
  },
};

/** The new machine gets the visitors at the end, because a spare that is GREEN may still lack the site. */
export const machineReplaced: StoryEvent = {
  name: 'machine replaced',
  happen: async (scene) => {
    const { active } = await scene.roles();
    await scene.fail([active], () => scene.inLab('power', 'off', active));
    // A BMC switches the machine on again, so its disk has to be gone before it rejoins.
    const hasBmc = Boolean(scene.lab.bmcs?.length);
    if (hasBmc) await scene.inLab('reinstall', active);
    await untilTakenOver(scene, active);
    await (hasBmc ? scene.powerOn(active) : scene.inLab('reinstall', active));
    await scene.unnoticed(() => scene.admin.relais(...apply));
    await scene.expectAllWell();
    await scene.unnoticed(() => scene.admin.relais('move', 'web', active, '--yes'));
  },
};

/** @returns the store, and a moment up to which `status` says that it has everything */
const untilSaved = async ({ admin }: Scene): Promise<{ readonly store: string; readonly savedMs: number }> => {
  const fromMs = Date.now();
  return await lookUntil(async () => {
    const { store = '', whole } = (await admin.status()).offsite ?? {};
    const savedMs = Date.parse(whole?.at ?? '');
    expect(savedMs, 'the last complete backup').toBeGreaterThan(fromMs + 5000);
    // What visitors wrote in the last two seconds may not have reached the node that sends.
    return { store, savedMs: savedMs - 2000 };
  }, limitMs);
};

/** Both nodes and the admin's folder are lost. The store and its password are all that is left. */
export const fire: StoryEvent = {
  name: 'fire and restore',
  happen: async (scene) => {
    const { site, network, folder, nodes } = scene;
    const debian = await scene.admin.on(nodes[0] ?? '', 'cut -d . -f 1 /etc/debian_version');
    const { store, savedMs } = await untilSaved(scene);
    await scene.fail(nodes, () => scene.inLab('power', 'off', ...nodes));
    for (const visitors of scene.visitors) visitors.noteLoss(savedMs);
    await Promise.all(nodes.map((node) => scene.inLab('reinstall', node, '--debian', debian)));
    copyFileSync(path.join(folder, 'backup-password'), path.join(folderOf(site), 'backup-password'));
    rmSync(folder, { recursive: true });
    const restore = ['restore', '--from', store, network.web1, network.web2, '--folder', folder, '--yes'];
    const { exitCode, stderr } = await runRelais(folderOf(site), restore);
    expect(exitCode, stderr).toBe(0);
    const file = path.join(folder, 'relais.yaml');
    const paused = readFileSync(file, 'utf8');
    if (!paused.includes('pause-jobs:')) return;
    writeFileSync(file, paused.replace(/^pause-jobs:.*\n/m, ''));
    await scene.admin.relais('apply', '--yes');
  },
};
