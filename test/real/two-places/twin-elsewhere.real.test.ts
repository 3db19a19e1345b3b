/** A running server with Debian 12 gets a twin in another place, behind somebody else's load balancer. */
import { mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, vi } from 'vitest';
import { servingPort } from '../../../src/config/door.ts';
import { untilTakenOver } from '../../stories/events/faults.ts';
import { apply, leave } from '../../stories/events/planned.ts';
import { addressOf } from '../../stories/events/two-places.ts';
import { limitMs, type Scene } from '../../stories/scene.ts';
import type { Site } from '../../stories/site.ts';
import { siteC, townPages } from '../../stories/sites/site-c.ts';
import { type StoryEvent, tell } from '../../stories/story.ts';
import { databaseName } from '../../support/probes/tables.ts';
import { oneHolder, pages } from '../../support/probes/work/served.ts';
import { siteName } from '../../support/probes/work/work-probe.ts';

const site: Site = {
  ...siteC,
  name: 'twin-elsewhere',
  isApart: true,
  work: [oneHolder, pages],
  files: ({ web1, web2, arbiter }) => ({
    'lab.yaml': `cluster: twin-elsewhere
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing: none
services: { web: { address: nodes, sync: [/srv/files] } } # so that the hosts get DRBD
`,
  }),
};

const oneServer: StoryEvent = {
  name: 'one server',
  happen: async (scene) => {
    const { on } = scene.admin;
    mkdirSync(scene.folder);
    const byHand = readFileSync(path.join(import.meta.dirname, '../../stories/sites/site-c.sh'), 'utf8');
    await on('web1', byHand, siteName, '', databaseName);
    for (const [name, text] of Object.entries(townPages)) await on('web1', 'printf %s "$2" >/var/www/"$1"', name, text);
    scene.nodes = ['web1'];
  },
};

/** What a load balancer asks. @returns the nodes that claim to serve */
const claiming = async (scene: Scene): Promise<readonly string[]> => {
  const ask = (node: string) =>
    fetch(`http://${addressOf(scene, node)}:${servingPort}/serving`, { signal: AbortSignal.timeout(2000) }).then(
      ({ status }) => (status === 200 ? [node] : []),
      () => [],
    );
  return (await Promise.all(scene.nodes.map(ask))).flat();
};

const twin: StoryEvent = {
  name: 'twin',
  happen: async (scene) => {
    const { run, relais } = scene.admin;
    const { web1, web2, arbiter } = scene.network;
    const [, remedy = ''] = /(--address) at\.example\.org --arbiter/.exec((await run('twin', web1, web2)).stderr) ?? [];
    await scene.unnoticed(async () => {
      await relais('twin', web1, web2, remedy, 'nodes', '--arbiter', arbiter, '--yes');
      await relais(...apply);
    });
    scene.nodes = ['web1', 'web2'];
    expect(await claiming(scene)).toEqual(['web1']);
  },
};

const standby: StoryEvent = {
  name: 'standby',
  happen: (scene) =>
    scene.unnoticed(async () => {
      await scene.admin.relais('standby', 'web1', '--yes');
      expect(await claiming(scene)).toEqual(['web2']);
      await scene.untilStored(2);
      await scene.admin.relais('resume', 'web1');
    }),
};

const powerCut: StoryEvent = {
  name: 'power cut',
  happen: async (scene) => {
    const { active, spare } = await scene.roles();
    await scene.fail([active], () => scene.inLab('power', 'off', active));
    await vi.waitFor(async () => expect(await claiming(scene)).toEqual([spare]), limitMs);
    scene.addresses = [addressOf(scene, spare)];
    await untilTakenOver(scene, active);
    await scene.powerOn(active);
  },
};

/** The load balancer stays with one node, whichever serves. */
const leaveThere: StoryEvent = {
  ...leave,
  happen: async (scene) => {
    scene.addresses = [addressOf(scene, (await scene.roles()).active)];
    await leave.happen(scene);
  },
};

tell(site, [oneServer, twin, standby, powerCut, leaveThere]);
