/** Site C: one server gets backups and a twin at another provider, loses a machine, goes to the next Debian, burns, and is a plain server again. */
import { mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect } from 'vitest';
import { addMailAndAcls, bootImages } from '../real/twin/two-providers.ts';
import { databaseName } from '../support/probes/tables.ts';
import { reportingCrontab } from '../support/probes/work/reported.ts';
import { siteName } from '../support/probes/work/work-probe.ts';
import { changedByHand, withMailAndAcls, withSameSetup } from './events/by-hand.ts';
import { powerCut } from './events/faults.ts';
import { fire, machineReplaced } from './events/losses.ts';
import { apply, leave, rebootAlone } from './events/planned.ts';
import { quickenStore } from './events/quick-store.ts';
import { siteC, townPages } from './sites/site-c.ts';
import { type StoryEvent, tell } from './story.ts';

const byHand: StoryEvent = {
  name: 'one server',
  happen: async (scene) => {
    const { admin, network, folder } = scene;
    mkdirSync(folder);
    await bootImages(admin);
    const script = readFileSync(path.join(import.meta.dirname, 'sites', 'site-c.sh'), 'utf8');
    await admin.on('web1', script, siteName, reportingCrontab(network.gateway), databaseName);
    for (const [name, text] of Object.entries(townPages))
      await admin.on('web1', 'printf %s "$2" >/var/www/"$1"', name, text);
    await addMailAndAcls(admin, network);
    scene.nodes = ['web1'];
    scene.addresses = [network.web1];
  },
};

const backupStart: StoryEvent = {
  name: 'backup start',
  happen: async (scene) => {
    const { on, run, relais } = scene.admin;
    const { network } = scene;
    await on('arbiter', "useradd --create-home --password '*' keeper");
    const start = ['backup', 'start', network.web1, '--to', `sftp://keeper@${network.arbiter}/town`, '--yes'];
    // The first try prints the command that lets the server into the store.
    const { stderr } = await run(...start);
    expect(stderr).toContain('backups/key-refused');
    const [, key = '', there = ''] = /echo '(.*)' \| ssh .* '(.*)'/.exec(stderr) ?? [];
    await on('arbiter', 'echo "$1" | runuser -l keeper -c "$2"', key, there);
    await relais(...start);
    await quickenStore(scene, '/home/keeper/town');
    expect(await relais('backup', 'test', '--server', network.web1)).toMatch(/ 0 rows missing of [1-9]/);
  },
};

const twin: StoryEvent = {
  name: 'twin',
  happen: async (scene) => {
    const { on, readAll, relais } = scene.admin;
    const { web1, web2, arbiter, addresses } = scene.network;
    await scene.unnoticed(async () => {
      const said = await readAll('twin', web1, web2, '--address', addresses[0], '--arbiter', arbiter, '--yes');
      expect(said).toContain('archive.visits (no primary key)');
      await on('web1', 'mariadb -e "ALTER TABLE archive.visits ADD PRIMARY KEY (day)"');
      await relais(...apply);
    });
    scene.nodes = ['web1', 'web2'];
    expect(await relais('status')).toMatch(/^jobs +town +\* \* \* \* \* /m);
    // The admin changes the DNS.
    scene.addresses = [addresses[0]];
    expect(await relais('twin', '--compare', web1, web2)).toMatch(/^([1-9]\d*) of \1 pages are the same/m);
  },
};

const nextDebian: StoryEvent = {
  name: 'upgrade to Debian 13',
  happen: async (scene) => {
    await scene.unnoticed(() => scene.admin.relais('upgrade', '--release', '13', '--yes'));
    for (const node of scene.nodes) expect(await scene.admin.on(node, 'cat /etc/debian_version')).toMatch(/^13/);
  },
};

tell(siteC, [
  withMailAndAcls(byHand),
  backupStart,
  withMailAndAcls(twin),
  powerCut,
  withMailAndAcls(changedByHand),
  withMailAndAcls(withSameSetup(machineReplaced)),
  nextDebian,
  withMailAndAcls(withSameSetup(fire)),
  leave,
  rebootAlone,
]);
