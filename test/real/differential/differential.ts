/**
 * The same sites on a plain server and behind relais, first with nginx and then with Apache. Each difference in what a client prints, or in the files
 * and rows of either node, fails unless docs/differences.md lists it.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { programText } from '../../../src/command/program-text.ts';
import { realHostsImpossible } from '../../../src/extras/lab/choose-engine.ts';
import { apply } from '../../stories/events/planned.ts';
import { lookUntil } from '../../stories/look-until.ts';
import { limitMs, type Scene, writeFiles } from '../../stories/scene.ts';
import { type Network, nodes, type Site } from '../../stories/site.ts';
import { raiseScene, takeDown } from '../../stories/story.ts';
import { makeImage } from '../../support/php-image.ts';
import { patiently } from '../admin.ts';
import { choresWith } from './chores.ts';
import { enterNames, expectSame, expectStackBack, visitorHost } from './compare.ts';
import {
  addPlainSites,
  install,
  plainHost,
  raiseLimits,
  servePlainWith,
  startPlainShop,
  writeOn,
} from './plain-server.ts';
import {
  applications,
  gitConf,
  inFolder,
  longName,
  programFiles,
  shopPages,
  sitePackages,
  storedFolder,
  unitText,
  type WebServer,
} from './sites.ts';
import { makeUnloggedTable, moveWithMyisam, playRandomStatements, runPgbench } from './sql.ts';
import { clientPackages, firstPages, otherVisits, quickVisits, slowDownload, slowVisits } from './visits.ts';

type Places = 'one-place' | 'two-places';

const impossible = await realHostsImpossible();

export const compareWithPlainServer = (places: Places): void => {
  const site: Site = {
    name: `plain-${places}`,
    debian: '13',
    hosts: 'both-databases-and-stacks',
    ...(places === 'two-places' ? { isApart: true } : {}),
    engines: [],
    services: [[]],
    work: [],
    files: (network) => clusterFiles(places, 'nginx', network),
  };
  let scene: Scene;

  describe.skipIf(impossible !== undefined)(places, () => {
    beforeAll(async () => {
      await takeDown(site);
      scene = await raiseScene(site);
      await prepareHosts(scene);
    });
    afterAll(() => (process.env.RELAIS_KEEP_LAB ? undefined : takeDown(site)));

    describe.for(['nginx', 'apache'] as const)('%s', (server) => {
      const slow = [...slowVisits, ...(server === 'nginx' ? [slowDownload] : [])];
      let slowResults: readonly Promise<void>[];
      let serving: string;

      beforeAll(async () => {
        writeFiles(scene.folder, clusterFiles(places, server, scene.network));
        const consent = server === 'apache' ? ['--allow', 'stop:nginx'] : [];
        await Promise.all([scene.admin.relais(...apply, ...consent), servePlainWith(scene.lab, server)]);
        serving = await scene.admin.serving();
        await openSites(scene, serving);
        slowResults = slow.map((visit) => expectSame(scene.lab, visit));
        // Their tests await them later. Until then, a failure must not count as unhandled.
        void Promise.allSettled(slowResults);
      });

      it.for([...quickVisits, ...otherVisits])('$name', (visit) => expectSame(scene.lab, visit));
      if (server === 'nginx') {
        it('random statements in MariaDB', () => playRandomStatements(scene, serving));
        it('pgbench', () => runPgbench(scene, serving));
        it('an unlogged table', () => makeUnloggedTable(scene, serving));
      }
      it('check names a name that only the server knows', () => expectIncludedName(scene, server));
      for (const [at, { name }] of slow.entries()) it(name, () => slowResults[at]);
      it('both nodes have the files of the plain server', () => expectSameFiles(scene));
      it('nothing has moved, and status is GREEN', async () => {
        await expectGreen(scene);
        expect(await scene.admin.serving()).toBe(serving);
      });

      it.for(Object.entries(choresWith(server)))('%s', async ([, chore]) => {
        const run = (host: string): Promise<string> => scene.admin.on(host, `set -e; ${chore}`);
        await Promise.all([run(plainHost), run('web1').then(() => run('web2'))]);
        await expectSame(scene.lab, firstPages);
        await expectStackBack(scene.lab, 'stack.test');
      });
      it("status is GREEN after the admin's day", () => expectGreen(scene));
    });

    it('a planned move keeps the rows of MyISAM and Aria tables', () => moveWithMyisam(scene));
  });
};

const prepareHosts = async ({ lab, admin }: Scene): Promise<void> => {
  await Promise.all([
    startPlainShop(lab).then(() => addPlainSites(lab)),
    install(lab, visitorHost, clientPackages),
    writeOn(lab, visitorHost, { '/srv/open_sockets.py': programText(import.meta.url, './programs/open_sockets.py') }),
    admin.on('web1', makeImage).then(() => install(lab, 'web1', sitePackages)),
    install(lab, 'web2', sitePackages),
  ]);
  for (const host of [plainHost, ...nodes]) await admin.on(host, raiseLimits);
  for (const node of nodes)
    await admin.on(node, `install -d -o www-data -g www-data ${storedFolder} && systemctl start fcgiwrap.socket`);
};

const emptyStore = `cd ${storedFolder} && rm -rf ./* && runuser -u www-data -- sh -c '
  git init -q --bare --template= -b main code.git && git -C code.git config http.receivepack true'`;

/** In two places, the names lead to the spare, which has to pass everything on. */
const openSites = async ({ lab, site, network, admin }: Scene, serving: string): Promise<void> => {
  const spare = serving === 'web1' ? network.web2 : network.web1;
  for (const host of [visitorHost, plainHost, ...nodes])
    await enterNames(lab, host, site.isApart ? spare : network.addresses[0]);
  for (const host of [plainHost, serving]) await admin.on(host, emptyStore);
};

const expectSameFiles = async ({ admin }: Scene): Promise<void> => {
  // litmus hangs up right after it has sent expect100, so any server may or may not store that.
  const list = `cd ${storedFolder} && find ./* -type f ! -name expect100 -exec md5sum {} + | sort -k 2`;
  const ofPlain = await admin.on(plainHost, list);
  expect(ofPlain).toMatch(/code\.git\/refs\/heads\/main.*\/upload/s);
  for (const node of nodes)
    await vi.waitFor(async () => expect(await admin.on(node, list), node).toBe(ofPlain), patiently(60_000));
};

const expectIncludedName = async ({ admin, folder }: Scene, server: WebServer): Promise<void> => {
  const [added, include] =
    server === 'nginx'
      ? ['server_name more.test;', 'include /run/names;']
      : ['ServerAlias more.test', 'Include /run/names'];
  const conf = readFileSync(path.join(folder, 'git.conf'), 'utf8');
  for (const node of nodes) await admin.on(node, 'echo "$1" >/run/names', added);
  writeFiles(folder, { 'git.conf': conf.replace(/git\.test;?/, `$&\n${include}\n`) });
  const { stdout, stderr } = await admin.run('check');
  writeFiles(folder, { 'git.conf': conf });
  expect(stdout + stderr).toMatch(/aliases:\s+\[more\.test\]/);
};

const expectGreen = ({ admin }: Scene): Promise<void> =>
  lookUntil(async () => {
    const { verdict, findings } = await admin.status();
    expect(verdict, findings.map(({ message }) => message).join('\n')).toBe('green');
  }, limitMs);

const clusterFiles = (places: Places, server: WebServer, network: Network): Readonly<Record<string, string>> => ({
  'relais.yaml': `cluster: plain-${places}
nodes: { web1: ${network.web1}, web2: ${network.web2} }
arbiter: ${network.arbiter}
fencing: none
failover: patient
accept: [asynchronous-files:web]
services:
  web:
    address: ${places === 'two-places' ? '{ name: at.shop.test }' : `${network.addresses[0]}/24`}
    tls: { issuer: own, redirect: no }
    database: [postgresql, mariadb]
    sync: [${storedFolder}]
    ${server}:
      ${server === 'apache' ? 'modules: [cgid]' : ''}
      sites:
        shop.test: { root: ./shop, php: yes, user: www-data, aliases: [${longName}.test] }
        git.test: { conf: ./git.conf }
        stack.test: { compose: { file: ./compose.yaml, volumes: { ./stack: copy } } }
${applications.map(({ name, port }) => `        ${name}.test: { proxy: "http://127.0.0.1:${port}" }\n`).join('')}
${applications.map(serviceOf).join('')}`,
  'git.conf': gitConf(server, 'git.test', `/etc/${server === 'nginx' ? 'nginx' : 'apache2'}/relais/web.pem`),
  'compose.yaml': `services:
  app:
    image: localhost/php:1
    command: [php, -q, -S, "0.0.0.0:8080", -t, /pages]
    init: true
    ports: ["8080:8080"]
    volumes: [./stack:/pages]
`,
  'stack/index.php': 'stack',
  ...inFolder('shop', { ...shopPages, 'index.php': 'shop' }),
  ...inFolder('programs', programFiles),
  ...Object.fromEntries(
    applications.map(({ name, run }) => [`${name}.service`, unitText(run, `/srv/relais/${name}/current`)]),
  ),
});

const serviceOf = ({ name, port }: (typeof applications)[number]): string => `  ${name}:
    unit: { name: ${name}, file: ./${name}.service, folder: ./programs }
    expect: http://127.0.0.1:${port}/
`;
