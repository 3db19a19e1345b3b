/** Two stacks and a PHP site become isolated, get further ports, and keep both through their life. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../../src/extras/lab/choose-engine.ts';
import { hostOfLab } from '../../../src/extras/lab/log-in.ts';
import { writeFiles } from '../../stories/scene.ts';
import { labForTests } from '../../support/lab-for-tests.ts';
import { adminOf, patiently } from '../admin.ts';
import { openBrowser } from '../packaged/browser.ts';
import {
  answersDuring,
  appService,
  askTcp,
  codeFiles,
  dataServices,
  openUdp,
  reloadFirewall,
} from './isolated-sites.ts';
import { prepareNode } from './overlap-site.ts';

const impossible = await realHostsImpossible();
const apply = ['apply', '--yes', '--output', 'plain'];

describe.skipIf(impossible !== undefined)('two stacks and a PHP site', () => {
  const nodes = ['web1', 'web2', 'arbiter'];
  const { lab } = labForTests({ name: 'isolation', nodes, hosts: 'both-databases-and-stacks' });
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-isolation-'));
  afterAll(() => rmSync(folder, { recursive: true }));
  const { on, relais, remedyFor, run, status } = adminOf(lab, () => folder);
  const addressOf = (host: string): string => hostOfLab(lab(), host).address;
  const ip = (last = 100): string => addressOf('web1').replace(/\d+$/, String(last));
  const holder = async () => ((await on('web1', 'ip -o address show to "$1"', ip())) ? 'web1' : 'web2');
  const here = async (script: string, ...words: readonly string[]) => on(await holder(), script, ...words);
  const until = (check: () => Promise<unknown>) => vi.waitFor(check, { timeout: 60_000, interval: 1000 });
  const ask = (site: string, query = '') =>
    openBrowser(ip(), `${site}.test`)(`/${query}`).then(({ text }) => text, String);
  const askAll = async () => (await Promise.all(['blog', 'git', 'wiki'].map((site) => ask(site)))).join();
  const askUdp = openUdp();
  const withPorts = 'overlap: yes, ports: [222, 5001/udp]';

  const write = (version: number, ofGit = '', ofWiki = ''): void =>
    writeFiles(folder, {
      ...codeFiles,
      'git.yaml': appService(version, 1000, 'files:/files') + dataServices('git'),
      'wiki.yaml': appService(1, 33, 'files:/files') + dataServices('wiki'),
      'relais.yaml': `cluster: isolation
nodes: { web1: ${addressOf('web1')}, web2: ${addressOf('web2')} }
arbiter: ${addressOf('arbiter')}
fencing: none
accept: [asynchronous-files:git, asynchronous-files:wiki]
failover: patient
services:
  web:
    address: ${ip()}/24
    database: postgresql
    nginx:
      sites:
        blog.test: { root: ./blog, php: yes, user: www-data }
        git.test: { compose: { file: ./git.yaml, volumes: { /usr: no, files: sync }, ${ofGit} } }
        wiki.test: { compose: { file: ./wiki.yaml, volumes: { /usr: no, files: sync }, ${ofWiki} } }
`,
    });

  const valkeyOf = (name: string) => here(`cat /etc/*/*s/${name}.*conf | awk '/^bind/ { print $2; exit }'`);
  const connects = (stack: string, host: string, port: number) =>
    here(`podman exec ${stack}-app timeout 5 bash -c ': </dev/tcp/${host}/${port}' && echo open || echo closed`);
  const expectReach = (name: 'git' | 'wiki', wanted: 'open' | 'closed') =>
    until(async () => {
      const inner = await here(
        `podman inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' ${name}-app`,
      );
      const file = `/srv/volumes/${name}/files/secret`;
      expect(await here(`cat ${file}; podman exec ${name}-app valkey-cli -h cache set a b`)).toBe('secretOK');
      expect({
        stack: await connects(name === 'git' ? 'wiki' : 'git', inner, 9000),
        port: await ask('blog', `?port=${inner}:9000`),
        valkey: await ask('blog', `?port=${await valkeyOf(name)}:6378`),
        volume: await ask('blog', `?file=${file}`),
      }).toEqual({ stack: wanted, port: wanted, valkey: wanted, volume: wanted });
    });
  const expectBoth = (wanted: 'open' | 'closed') =>
    Promise.all([expectReach('git', wanted), expectReach('wiki', wanted)]);
  const answerOf = (version: number): string => `${version} ${ip(1)}`;
  const expectPorts = (version: number) =>
    until(async () => expect([await askUdp(ip()), await askTcp(ip())]).toEqual([answerOf(version), answerOf(version)]));
  const expectHealthy = () =>
    vi.waitFor(async () => {
      const { verdict, findings } = await status();
      expect(verdict, JSON.stringify(findings)).toBe('green');
    }, patiently(90_000));

  beforeAll(() => Promise.all(['web1', 'web2'].map((each) => on(each, prepareNode))));

  it('reach each other with isolated: no', async () => {
    write(1, 'isolated: no', 'isolated: no');
    await relais(...apply);
    await expectBoth('open');
  });

  it('are isolated by the next apply, as its plan says, without a failed request', async () => {
    write(1);
    expect((await run('plan')).stdout).toContain('PHP does not see the volumes of stacks');
    expect(await answersDuring(askAll, () => relais(...apply))).toEqual(['ok,ok,ok']);
    await expectBoth('closed');
    expect(await ask('blog', '?file=/var/lib/relais-files/compose-wiki/cert.pem')).toBe('closed');
    expect(await here('runuser -u nobody -- ls /srv/volumes/wiki/files 2>&1 || :')).toContain('denied');
    expect(await connects('git', addressOf('arbiter'), 22)).toBe('open');
    expect(await connects('git', ip(), 80)).toBe('open');
    expect(await remedyFor('9000 of the stack git was refused')).toContain('isolated: no');
  });

  it('do not reach a Valkey through another one', async () => {
    const copy = `podman exec git-app valkey-cli -h cache migrate ${await valkeyOf('wiki')} 6378 a 1 1000 copy replace`;
    expect(await here(`${copy} 2>&1 || :`)).toContain('IOERR');
  });

  it('are as before after a rollback', async () => {
    await relais('rollback', '--yes');
    await expectBoth('open');
  });

  it('get further ports, and one stack stays open on request', async () => {
    write(1, withPorts, 'isolated: no');
    await relais(...apply);
    await Promise.all([expectReach('git', 'closed'), expectReach('wiki', 'open'), expectPorts(1)]);
    for (const stack of ['git', 'wiki']) expect(await connects(stack, ip(), 222)).toBe('open');
  });

  it('keep the ports during a deploy with overlap', async () => {
    write(2, withPorts);
    expect(
      await answersDuring(
        () => askTcp(ip()),
        () => relais(...apply),
      ),
    ).toEqual([1, 2].map(answerOf));
    await Promise.all([expectBoth('closed'), expectPorts(2)]);
  });

  it('keep all through a reload of the firewall', async () => {
    await here(reloadFirewall);
    await expectPorts(2);
    await here('nft delete table inet filter');
    await expectBoth('closed');
  });

  it('keep all through a move, and their files are copied', async () => {
    write(2, withPorts);
    await here('for name in git wiki; do podman exec $name-app touch /files/new; done');
    const other = (await holder()) === 'web1' ? 'web2' : 'web1';
    expect(
      await answersDuring(
        () => askTcp(ip()),
        () => relais('move', 'web', other, '--yes'),
      ),
    ).toEqual([answerOf(2)]);
    await Promise.all([expectBoth('closed'), expectPorts(2)]);
    await on(other, 'ls /srv/volumes/git/files/new /srv/volumes/wiki/files/new');
    await expectHealthy();
    await relais('plan');
  });

  it('leave database connections to the others', async () => {
    const greedy = `import psycopg2, time
kept = [psycopg2.connect("host=db user=git password=secret sslmode=disable") for _ in range(120)]`;
    const count = `runuser -u postgres -- psql -XAtc "SELECT count(*) FROM pg_stat_activity WHERE usename = 'git'"`;
    await here('podman exec --detach git-app sh -c \'echo $$ >/files/pid; exec python3 -c "$0"\' "$1"', greedy);
    await remedyFor('git waited for a database connection');
    expect(await here(count)).toBe('75');
    await here(`podman exec wiki-app python3 -c 'import psycopg2; psycopg2.connect("postgres://wiki:secret@db")'`);
    await here("podman exec git-app sh -c 'kill $(cat /files/pid)'");
  });

  it('have the kernel choose the largest stack only while memory is short', async () => {
    const scores = () => here('for name in git wiki; do podman exec $name-app cat /proc/1/oom_score_adj; done | xargs');
    await here(`podman exec --detach wiki-app python3 -c 'import time; kept = b"x" * 60_000_000; time.sleep(60)'`);
    expect(await scores()).toBe('0 0');
    // The hosts of a lab share the memory of this machine, so only that unit sees a small one.
    await here(`printf 'MemTotal: 150000 kB\\nMemAvailable: 10000 kB\\n' >/run/meminfo
mkdir -p /run/systemd/system/stack-isolation.service.d; cd /run/systemd/system/stack-isolation.service.d
printf '[Service]\\nBindReadOnlyPaths=/run/meminfo:/proc/meminfo\\n' >small.conf
systemctl daemon-reload; systemctl restart stack-isolation; rm small.conf; systemctl daemon-reload`);
    await until(async () => expect(await scores()).toBe('0 999'));
    await here('systemctl kill --signal=KILL stack-isolation');
    await until(async () => expect(await scores()).toBe('0 0'));
  });

  it('keep all when relais leaves, and after a restart', async () => {
    write(2, withPorts);
    const kept = await holder();
    expect(
      await answersDuring(
        () => askTcp(ip()),
        () => relais('leave', '--keep', kept, '--yes'),
      ),
    ).toEqual([answerOf(2)]);
    await expectBoth('closed');
    expect(await on(kept === 'web1' ? 'web2' : 'web1', 'nft list tables')).not.toContain('relais');
    await here('nft flush ruleset; systemctl restart stack-isolation compose-git compose-wiki php8.4-fpm');
    await Promise.all([expectBoth('closed'), expectPorts(2)]);
  });
});
