/**
 * Two places as they are found: one node behind NAT with firewalld, the other with ufw and Docker, IPv6, PostgreSQL, and a stack behind nginx.
 * Story A has the plain case.
 */
import { createHash, randomBytes } from 'node:crypto';
import { Resolver } from 'node:dns/promises';
import { readFileSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import path from 'node:path';
import { expect, vi } from 'vitest';
import { readLab } from '../../../src/extras/lab/lab-folder.ts';
import { powerCut } from '../../stories/events/faults.ts';
import { apply, rebootAlone, writeVersion } from '../../stories/events/planned.ts';
import { addressOf } from '../../stories/events/two-places.ts';
import { lookUntil } from '../../stories/look-until.ts';
import { limitMs, type Scene } from '../../stories/scene.ts';
import { type Network, pagesIn, type Site } from '../../stories/site.ts';
import { type StoryEvent, tell } from '../../stories/story.ts';
import { startCrowd } from '../../support/crowd.ts';
import { makeImage } from '../../support/php-image.ts';
import { logins } from '../../support/probes/logins.ts';
import { stackProbes, stackSite } from '../../support/probes/stack.ts';
import { databaseName } from '../../support/probes/tables.ts';
import { delegatedName } from '../../support/probes/work/delegated-name.ts';
import { containersOfSite, containersOnce, oneHolder, pageOfVersion, pages } from '../../support/probes/work/served.ts';
import { siteName } from '../../support/probes/work/work-probe.ts';
import { patiently } from '../admin.ts';

const ipv6Of = (address: string): string => address.replace(/^\d+\.(\d+)\.(\d+)\./, 'fd00:$1:$2::');

const compose = `services:
  app:
    image: localhost/php:1
    command: [php, -d, extension=pdo, -d, extension=pdo_pgsql, -q, -S, "0.0.0.0:8080", -t, /pages]
    init: true
    ports: ["8080:8080"]
    environment: { PASSWORD: of-a-story, PHP_CLI_SERVER_WORKERS: 6 }
    volumes: [./pages:/pages, "/etc/hostname:/etc/node:ro"]
    depends_on: [db]
  db:
    image: postgres:17
    environment: { POSTGRES_USER: ${databaseName}, POSTGRES_PASSWORD: of-a-story }
    volumes: [db:/var/lib/postgresql/data]
volumes: { db: }
`;

const site: Site = {
  name: 'hard-places',
  debian: '13',
  isApart: true,
  engines: ['postgresql'],
  services: [[stackProbes.rows, logins]],
  work: [oneHolder, delegatedName, pages, containersOfSite, containersOnce],
  files: ({ web1, web2, behindNat, arbiter }: Network, version) => ({
    'relais.yaml': `cluster: hard-places
nodes:
  web1: { address: ${web1}, public: [${web1}, "${ipv6Of(web1)}"] }
  web2: { address: ${web2}, private: ${behindNat}, public: [${web2}, "${ipv6Of(web2)}"] }
arbiter: ${arbiter}
fencing: none
services:
  web:
    address: { name: at.${siteName} }
    database: postgresql
    nginx:
      sites:
        ${siteName}: { root: ./members, php: yes, user: www-data, aliases: [www.${siteName}] }
        ${stackSite}: { compose: { file: ./compose.yaml, volumes: { ./pages: copy, /etc/hostname: no } } }
`,
    'compose.yaml': compose,
    ...pagesIn('pages', [stackProbes.rows]),
    'pages/index.php': pageOfVersion(version),
    ...pagesIn('members', [logins]),
    'members/index.php': pageOfVersion(version),
    'members/echo.php': "<?php header('Visitor: ' . $_SERVER['REMOTE_ADDR']); echo file_get_contents('php://input');",
  }),
};

const install =
  'apt-get -qq update; DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends "$@" >/dev/null';

const firstApply: StoryEvent = {
  name: 'apply',
  happen: async (scene) => {
    const { on, readAll } = scene.admin;
    writeVersion(scene, '1');
    await Promise.all([
      on('web1', `${install}; ufw allow ssh; ufw --force enable`, 'ufw').then(() => on('web1', makeImage)),
      on('web2', `${install}; systemctl enable --now firewalld; firewall-cmd --state`, 'firewalld'),
    ]);
    expect(await readAll(...apply)).toMatch(/^ +www\.shop\.test\. +CNAME +at\.shop\.test\.$/m);
  },
};

const inZone = (scene: Scene, edit: string): Promise<string> =>
  scene.admin.on('client', 'sed -i "$1" /etc/nsd/shop.test.zone; systemctl restart nsd', edit);

const check: StoryEvent = {
  name: 'check',
  happen: async (scene) => {
    const { readAll, run } = scene.admin;
    const whole = await readAll('check');
    expect(whole).toMatch(/takes 2\d ms\. So each commit/);
    // The arbiter has no IPv6.
    expect(whole.match(/check\/dns.*/g)).toEqual(scene.nodes.map(() => expect.stringMatching(/not tested at fd00:/)));
    // The nodes' own answers would hide this.
    await inZone(scene, 's/^at.*NS.*web2/;&/');
    const { spare } = await scene.roles();
    const dropAnswers =
      'table ip own { chain in { type filter hook input priority 0; ip saddr $1 udp sport 53 drop; }; }';
    await scene.admin.on('arbiter', `nft "${dropAnswers}"`, addressOf(scene, spare));
    const faulty = await readAll('check');
    expect(faulty).toMatch(/check\/dns-records.*: at\.shop\.test\.$[\s\S]* NS +at-web2\.shop\.test\./m);
    expect(faulty).toMatch(new RegExp(`port 53 of ${spare} .* by UDP,`));
    await scene.admin.on('arbiter', 'nft delete table ip own');
    await inZone(scene, 's/^;//');
    await scene.inLab('distance', '120');
    const far = await run('check');
    await scene.inLab('distance', '20');
    expect([far.exitCode, far.stdout + far.stderr]).toEqual([1, expect.stringMatching(/check\/too-far\].* 12\d ms/)]);
  },
};

const digestOf = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex');

/** Sends a body, which comes back. */
const echoAt = (host: string, body: Buffer) =>
  new Promise((resolve, reject) => {
    const options = { host, method: 'PUT', path: '/echo.php', headers: { host: siteName }, agent: false };
    const request = http.request({ ...options, signal: AbortSignal.timeout(30_000) }, (answer) => {
      const isSeenAsItself = answer.headers.visitor === answer.socket.localAddress;
      answer.toArray().then((parts) => {
        resolve({ host, node: answer.headers['relais-node'], isSeenAsItself, digest: digestOf(Buffer.concat(parts)) });
      }, reject);
    });
    request.on('error', reject).end(body);
  });

const expectAllDoors = async (scene: Scene): Promise<void> => {
  const [{ active: node }, body] = [await scene.roles(), randomBytes(900_000)];
  const hosts = scene.nodes.map((each) => addressOf(scene, each)).flatMap((ip) => [ip, ipv6Of(ip)]);
  expect(await Promise.all(hosts.map((host) => echoAt(host, body)))).toEqual(
    hosts.map((host) => ({ host, node, isSeenAsItself: true, digest: digestOf(body) })),
  );
};

/** Only the health check reaches the spare itself. */
const expectOwnCalls = async (scene: Scene): Promise<void> => {
  const { active, spare } = await scene.roles();
  const ask = 'curl -gs --max-time 20 --output /dev/null --write-out "%header{relais-node}" "$@"';
  // Only the spare's call to the other node leaves outside of the tunnel, where the lab routes no IPv6.
  for (const from of scene.nodes)
    for (const ip of scene.nodes.map((each) => addressOf(scene, each)))
      for (const host of from === spare && ip === addressOf(scene, active) ? [ip] : [ip, `[${ipv6Of(ip)}]`])
        expect(await scene.admin.on(from, ask, `http://${host}/`), `${from} calls ${host}`).toBe(active);
  expect(await scene.admin.on(active, ask, '--local-port', '600-1023', addressOf(scene, spare))).toBe(spare);
};

/** A spare that was silent, too, would be avoided by resolvers when it takes over. */
const expectStandIn = async (scene: Scene): Promise<void> => {
  const { active, spare } = await scene.roles();
  const untilSpareAnswers = async (ttl: number): Promise<void> => {
    for (const server of [addressOf(scene, spare), ipv6Of(addressOf(scene, spare))]) {
      const resolver = new Resolver({ timeout: 1000, tries: 1 });
      resolver.setServers([server]);
      const ask = () => resolver.resolve4(`at.${siteName}`, { ttl: true });
      await lookUntil(async () => expect(await ask()).toEqual([{ address: addressOf(scene, active), ttl }]), 60_000);
    }
  };
  const dropQueries =
    'table inet own { chain in { type filter hook input priority 0; iif != lo udp dport 53 drop; }; }';
  await scene.admin.on(active, 'nft "$1"', dropQueries);
  await untilSpareAnswers(2);
  await scene.admin.on(spare, 'nft delete table inet relais_door');
  await untilSpareAnswers(2);
  await scene.admin.on(active, 'nft delete table inet own');
  await untilSpareAnswers(10);
};

const portByHand: StoryEvent = {
  name: 'a port is added by hand',
  happen: async (scene) => {
    const { on } = scene.admin;
    const { active } = await scene.roles();
    const change = (script: string) =>
      Promise.all(
        scene.nodes.map((node) => on(node, `${script} /etc/nginx/conf.d/own.conf; systemctl reload nginx`, node)),
      );
    await Promise.all([on('web1', 'ufw allow 8448/tcp'), on('web2', 'firewall-cmd --add-port 8448/tcp')]);
    await change('echo "server { listen 8448; keepalive_timeout 0; return 200 $1; }" >');
    for (const node of scene.nodes)
      await vi.waitFor(
        async () => expect(await (await fetch(`http://${addressOf(scene, node)}:8448/`)).text()).toBe(active),
        patiently(limitMs),
      );
    await change('rm');
    await Promise.all([on('web1', 'ufw delete allow 8448/tcp'), on('web2', 'firewall-cmd --remove-port 8448/tcp')]);
  },
};

/** Some visitors keep each node's address for ever. */
const moves: StoryEvent = {
  name: 'moves',
  happen: async (scene) => {
    for (const _ of scene.nodes) {
      await expectAllDoors(scene);
      await expectOwnCalls(scene);
      await expectStandIn(scene);
      const { spare } = await scene.roles();
      const plan = { site: siteName, path: '/', perS: 5 };
      const crowds = scene.nodes.map((node) => startCrowd({ ...plan, ip: addressOf(scene, node) }));
      await scene.unnoticed(() => scene.admin.relais('move', 'web', spare, '--yes'));
      const visits = (await Promise.all(crowds.map(({ end }) => end()))).flat();
      expect(visits.filter(({ status }) => status !== 200)).toEqual([]);
      await scene.expectAllWell();
    }
  },
};

const startDocker = `mkdir -p /etc/docker
echo '{ "exec-opts": ["native.cgroupdriver=systemd"] }' >/etc/docker/daemon.json
${install}
podman save -q localhost/php:1 | docker load -q
docker run --detach --restart always --publish 8099:8080 localhost/php:1 php -S 0.0.0.0:8080 -t /etc`;

/** Docker drops all forwarded packets except its own. Its published port has to work next to the door. */
const dockerArrives: StoryEvent = {
  name: 'Docker arrives',
  happen: async (scene) => {
    await scene.unnoticed(() => scene.admin.on('web1', `set -e; ${startDocker}`, 'docker.io', 'docker-cli'));
    const published = `http://${addressOf(scene, 'web1')}:8099/hostname`;
    await vi.waitFor(async () => expect((await fetch(published)).status).toBe(200), patiently(limitMs));
  },
};

const olderVersions = `for name; do sed -i "/^Package: $name$/,/^$/s/^Version: .*/&~older/" /var/lib/dpkg/status; done
touch /run/reboot-required`;

/** The door's own packages are replaced, and each node reboots. */
const upgrade: StoryEvent = {
  name: 'upgrade',
  happen: async (scene) => {
    const packages = ['conntrack', 'nsd', 'wireguard-go', 'wireguard-tools', 'corosync'];
    const onNodes = (script: string) =>
      Promise.all(scene.nodes.map((node) => scene.admin.on(node, script, ...packages)));
    await onNodes(olderVersions);
    await scene.unnoticed(() => scene.admin.relais('upgrade', '--yes'));
    expect(await onNodes('dpkg-query --show "$@" | grep older; ls /run | grep reboot-required; :')).toEqual(['', '']);
    await expectAllDoors(scene);
  },
};

const firewallsReloaded: StoryEvent = {
  name: 'firewalls reloaded',
  happen: (scene) =>
    scene.unnoticed(async () => {
      await scene.admin.on('web1', 'ufw disable; ufw --force enable');
      await scene.admin.on('web2', 'firewall-cmd --reload');
      await expectAllDoors(scene);
    }),
};

const nameServerHangs: StoryEvent = {
  name: 'name server hangs',
  happen: async (scene) => {
    await scene.admin.on((await scene.roles()).active, 'systemctl kill --signal=STOP relais-name');
  },
};

/** The address stays with PostgreSQL's writes, so these have to leave. */
const phpGone: StoryEvent = {
  name: 'PHP can not start',
  happen: async (scene) => {
    const { active, spare } = await scene.roles();
    await scene.admin.on(active, 'systemctl mask --runtime --now php8.4-fpm');
    await lookUntil(async () => expect((await scene.admin.status()).services[0]?.carriers).toEqual([spare]), limitMs);
    await scene.untilStored(3);
    await scene.admin.on(active, 'systemctl unmask --runtime php8.4-fpm; systemctl start php8.4-fpm');
  },
};

const doorStopped: StoryEvent = {
  name: 'door stopped',
  happen: async (scene) => {
    await scene.unnoticed(() => scene.admin.relais('move', 'web', 'web2', '--yes'));
    await vi.waitFor(() => expect(scene.addresses).toEqual([addressOf(scene, 'web2')]), limitMs);
    await scene.admin.on('web1', 'systemctl stop relais-door');
    expect(await scene.admin.remedyFor('web1 answers visitors at')).toContain('systemctl restart relais-door');
    await scene.admin.on('web1', (await scene.admin.remedyFor('web1 may not pass')).replace('Type on web1: ', ''));
  },
};

const newKeys: StoryEvent = {
  name: 'new keys',
  happen: async (scene) => {
    const keys = () => Promise.all(scene.nodes.map((node) => scene.admin.on(node, 'wg show relais0 public-key')));
    const before = await keys();
    await scene.unnoticed(() => scene.admin.relais('rotate-key', '--output', 'plain'));
    expect((await keys()).filter((key) => before.includes(key))).toEqual([]);
  },
};

/** The admin rents another machine, with another name and other addresses. */
const placeBurns: StoryEvent = {
  name: 'a place burns',
  happen: async (scene) => {
    const { web1 } = scene.network;
    const web3 = web1.replace(/11$/, '21');
    await scene.fail(['web1'], () => scene.inLab('power', 'off', 'web1'));
    await scene.untilStored(3);
    const file = path.join(scene.folder, 'relais.yaml');
    const line = `web3: { address: ${web3}, public: [${web3}, "${ipv6Of(web3)}"] }`;
    writeFileSync(file, readFileSync(file, 'utf8').replace(/web1: .*/, line));
    await scene.admin.relais('lab', 'up');
    Object.assign(scene.lab, await readLab(site.name));
    await scene.unnoticed(async () => {
      expect(await scene.admin.readAll(...apply, '--allow', 'stop:web1')).toMatch(
        new RegExp(`at-web3.shop.test. +A +${web3}`),
      );
    });
    scene.nodes = ['web3', 'web2'];
    await scene.expectAllWell();
    await expectAllDoors(scene);
    await scene.unnoticed(() => scene.admin.relais('move', 'web', 'web3', '--yes'));
  },
};

/** The node behind NAT stays, which does not serve at that moment. */
const leave: StoryEvent = {
  name: 'leave',
  happen: async (scene) => {
    const kept = 'web2';
    await scene.unnoticed(() => scene.admin.relais('leave', '--keep', kept, '--yes'));
    scene.nodes = [kept];
    for (const node of ['web3', 'web2'])
      expect(
        await scene.admin.on(
          node,
          '{ ip link; ip rule; ip -6 rule; ip address; nft list ruleset; } | grep -E "relais0|blackhole|lo:relais|relais_door" || :',
        ),
        node,
      ).toBe('');
    expect(await scene.admin.on(kept, 'systemctl is-active nsd')).toBe('active');
  },
};

tell(site, [
  firstApply,
  check,
  dockerArrives,
  moves,
  portByHand,
  firewallsReloaded,
  nameServerHangs,
  phpGone,
  doorStopped,
  powerCut,
  newKeys,
  upgrade,
  placeBurns,
  leave,
  rebootAlone,
]);
