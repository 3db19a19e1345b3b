/** Five applications with their default settings live through a move, five power cuts and a fire, while their real clients write. */
import { setTimeout as pass } from 'node:timers/promises';
import { expect } from 'vitest';
import { fire } from '../../stories/events/losses.ts';
import { apply, writeVersion } from '../../stories/events/planned.ts';
import { quickenStore } from '../../stories/events/quick-store.ts';
import { expectAllOn as expectDataOn } from '../../stories/events/volume.ts';
import type { Scene } from '../../stories/scene.ts';
import type { Site } from '../../stories/site.ts';
import { type StoryEvent, tell } from '../../stories/story.ts';
import { holdersOf, oneHolder } from '../../support/probes/work/served.ts';
import { siteName } from '../../support/probes/work/work-probe.ts';
import { type Application, checkOf, installPackages } from './application.ts';
import { fossil } from './fossil.ts';
import { gitea } from './gitea.ts';
import { radicale } from './radicale.ts';
import { subversion } from './subversion.ts';
import { verdaccio } from './verdaccio.ts';

const behindNginx = [gitea, verdaccio, radicale, fossil];
const applications = [...behindNginx, subversion];

const site: Site = {
  name: 'applications',
  debian: '13',
  hosts: 'both-databases-and-volumes',
  engines: [],
  services: [behindNginx.flatMap(({ probes }) => probes), subversion.probes],
  // A push or an `npm publish` takes most of a second of processor time. Before a power cut they come faster.
  writeEveryMs: 10_000,
  isCheckedAtRest: true,
  // Rows of SQLite from a lost node's last moment that clash with newer ones, in a folder that Syncthing copies.
  // Nobody attends to them here. The probes still miss each write that is older than a cut may cost.
  mayReport: ({ code }) => code === 'status/entries-kept',
  work: [oneHolder, ...applications.map(checkOf)],
  files: ({ web1, web2, arbiter, addresses }) => ({
    ...Object.fromEntries(applications.flatMap(({ files }) => Object.entries(files))),
    'node.conf': `server {\n  listen 80;\n  server_name ${siteName};\n  location / { return 200 "ok $hostname"; }\n}\n`,
    'relais.yaml': `cluster: applications
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing: none
failover: patient
backups: arbiter
services:
  web:
    address: ${addresses[0]}/24
    sync: [${radicale.folder}, ${fossil.folder}]
    nginx:
      packages: [git]
      sites:
        ${siteName}: { conf: ./node.conf }
        git.test: { compose: { file: ./gitea/compose.yaml, volumes: { data: sync } } }
        npm.test: { compose: { file: ./verdaccio/compose.yaml, volumes: { data: sync } } }
        calendar.test: { proxy: "http://127.0.0.1:5232" }
        fossil.test: { proxy: "http://127.0.0.1:8081" }
  calendar: { unit: radicale, once: yes, expect: "http://127.0.0.1:5232/.web/" }
  fossil:
    unit: { name: fossil, file: ./fossil.service, packages: [fossil] }
    once: yes
    expect: http://127.0.0.1:8081/
  svn:
    address: ${addresses[1]}/24
    unit: { name: svnserve, file: ./svnserve.service, packages: [subversion] }
    once: yes
    ports: [3690]
    sync: [/srv/svn]
`,
  }),
};

const firstApply: StoryEvent = {
  name: 'apply',
  happen: async (scene) => {
    const { on, relais } = scene.admin;
    writeVersion(scene, '1');
    const names = 'printf "%s\\n" "$1 git.test npm.test calendar.test fossil.test" "$2 svn.test" >>/etc/hosts';
    await on('client', names, ...scene.addresses);
    await on('client', installPackages, ...applications.flatMap(({ clients }) => clients));
    for (const { install } of applications) await install?.(scene);
    await relais(...apply);
    await quickenStore(scene, `/var/lib/relais-store/clusters/${site.name}`);
    for (const { setUp } of applications) await setUp(scene);
  },
};

/** Both addresses move, and end on one node. */
const move: StoryEvent = {
  name: 'move',
  happen: async (scene) => {
    const { active, spare } = await scene.roles();
    await scene.unnoticed(() => scene.admin.relais('move', 'web', spare, '--yes'));
    // At an address of its own, nothing holds the clients while a program starts: docs/programs.md
    const [holder] = await holdersOf(scene, scene.network.addresses[1]);
    for (const node of holder === spare ? [active, spare] : [spare])
      await scene.admin.relais('move', 'svn', node, '--yes');
    await expectAllOn(scene, spare);
  },
};

const expectAllOn = async (scene: Scene, node: string): Promise<void> => {
  for (const address of scene.addresses) expect(await holdersOf(scene, address), address).toEqual([node]);
};

/** Each application has to accept writes again before the lost node returns. Each has to have all it acknowledged by then. */
const powerCut = (last: Application, at: number): StoryEvent => ({
  name: `power cut ${at + 1}`,
  happen: async (scene) => {
    const { active, spare } = await scene.roles();
    await expectAllOn(scene, active);
    await scene.fail([active], () => whileAllWrite(scene, last, () => scene.inLab('power', 'off', active)));
    await scene.untilStored(1);
    await expectDataOn(
      scene,
      spare,
      applications.flatMap(({ probes }) => probes),
    );
    await scene.powerOn(active);
  },
});

/** Each client pauses for only a second. The work begins right after a write of `last`, whose files are then on their way. */
const whileAllWrite = async (scene: Scene, last: Application, work: () => Promise<unknown>): Promise<void> => {
  let isOver = false;
  for (const application of applications)
    void (async () => {
      for (; !isOver; await pass(1000)) await storeWith(scene, application);
    })();
  try {
    await storeWith(scene, last);
    await work();
  } finally {
    isOver = true;
  }
};

const storeWith = ({ visitors }: Scene, application: Application): Promise<unknown> =>
  Promise.all(application.probes.map(async (probe) => visitors[application === subversion ? 1 : 0]?.store(probe, 0)));

/** RELAIS_RUNS repeats the power cuts. */
const cuts = Array.from({ length: Number(process.env.RELAIS_RUNS ?? 1) }, () => applications).flat();

tell(site, [firstApply, move, ...cuts.map(powerCut), fire]);
