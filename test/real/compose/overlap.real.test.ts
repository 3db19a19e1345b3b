/** Deploys with `overlap: yes` behind nginx, while visitors ask all the time, and faults in the middle of one. */

import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pass } from 'node:timers/promises';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../../src/extras/lab/choose-engine.ts';
import { hostOfLab } from '../../../src/extras/lab/log-in.ts';
import { compose } from '../../../src/subjects/compose/compose.ts';
import { writeFiles } from '../../stories/scene.ts';
import { labForTests } from '../../support/lab-for-tests.ts';
import { adminOf, patiently } from '../admin.ts';
import { openBrowser } from '../packaged/browser.ts';
import { prepareNode, stackFields, stackFiles } from './overlap-site.ts';
import { type On, prepareHost, startStack } from './watched-host.ts';

const impossible = await realHostsImpossible();
const nodes = ['web1', 'web2'] as const;
const apply = ['apply', '--yes', '--output', 'plain'];
const running = ['shop-app', 'shop-mailer', 'shop-needed'];

describe.skipIf(impossible !== undefined)('a stack with overlap', () => {
  const { lab } = labForTests({ name: 'stack-overlap', nodes, hosts: 'both-databases-and-stacks' });
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-overlap-'));
  afterAll(() => rmSync(folder, { recursive: true }));
  const { on, relais, readAll, run, serving, status } = adminOf(lab, () => folder);
  const addressOf = (host: string): string => hostOfLab(lab(), host).address;
  const ip = (): string => addressOf('web1').replace(/\d+$/, '100');
  let node = 'web2';
  const here = (script: string) => on(node, script);
  const until = (check: () => Promise<unknown>) => vi.waitFor(check, { timeout: 120_000, interval: 500 });
  const ask = (page = '/'): Promise<string> =>
    openBrowser(ip(), 'shop.test')(page).then(({ status, text }) => (status === 200 ? text : `HTTP ${status}`), String);
  const untilServed = (version: number) => until(async () => expect(await ask()).toBe(String(version)));
  const untilOnlyOneVersion = () =>
    until(async () => expect((await here('podman ps --format {{.Names}} | sort')).split('\n')).toEqual(running));
  const idOfApp = () => here('podman inspect -f {{.Id}} shop-app');

  const write = (version: number, overlap = 'yes'): void =>
    writeFiles(folder, {
      ...stackFiles(version),
      'relais.yaml': `cluster: stack-overlap
nodes: { web1: ${addressOf('web1')}, web2: ${addressOf('web2')} }
fencing: none
accept: [split-brain, asynchronous-files:shop]
backups: none
failover: patient
services:
  web:
    address: ${ip()}/24
    nginx: { sites: { shop.test: { compose: { ${stackFields}, overlap: ${overlap} } } } }
`,
    });

  /** Returns the answers in their order, without repetitions. */
  const answersDuring = async (what: string, work: () => Promise<unknown>): Promise<readonly string[]> => {
    const answers: string[] = [];
    let [isOver, longestMs] = [false, 0];
    const visit = async (): Promise<void> => {
      for (; !isOver; await pass(25)) {
        const fromMs = performance.now();
        answers.push(await ask());
        longestMs = Math.max(longestMs, performance.now() - fromMs);
      }
      answers.push(await ask());
    };
    await Promise.all([visit(), work().finally(() => (isOver = true))]);
    const figures = `${answers.length} requests, longest wait ${longestMs.toFixed()} ms, load ${loadavg()[0]}`;
    process.stderr.write(`${what}: ${figures}\n`);
    return answers.filter((each, at) => each !== answers[at - 1]);
  };

  /** Does on the serving node what an apply does. The new version stays in its start. */
  const beginDeploy = async (version: number): Promise<void> => {
    await here(`touch /srv/signs/waits-${version}
sed -i -E 's/(waits-|"code.version": ")[0-9]+/\\1${version}/' /etc/relais/stacks/shop.json
systemd-run --collect --unit=deploy-${version} /usr/local/lib/relais/stack overlap shop`);
    await until(() => here(`test -e /srv/signs/waits-${version}.reached`));
  };
  const finishStart = () => here('rm /srv/signs/waits-*');

  it('restarts once when it gets the field, as its plan says', async () => {
    await Promise.all(nodes.map((each) => on(each, prepareNode)));
    write(0, 'no');
    await relais(...apply);
    await untilServed(0);
    // By the order of the file, the spare would get each version first.
    if ((await serving()) !== node) await relais('move', 'web', node, '--yes');
    write(1);
    expect((await run('plan')).stdout).toContain('the visitors of its site wait');
    expect(await answersDuring('restart', () => relais(...apply))).toEqual(['0', '1']);
  });

  it('serves with the old version until the new one is healthy, and lets its requests end', async () => {
    write(2);
    expect((await run('plan')).stdout).toContain('without a pause');
    const since = await here('touch /srv/signs/waits-2 /srv/signs/slow; date +@%s');
    const steer = async (): Promise<void> => {
      await until(() => here('test -e /srv/signs/waits-2.reached'));
      const slow = ask('/slow');
      await until(() => here('test -e /srv/signs/slow.reached'));
      await finishStart();
      await untilServed(2);
      expect(await relais('exec', 'shop', 'app.outgoing', '--', 'sh', '-c', 'sleep 3; cat /code/version')).toBe('1');
      await here('rm /srv/signs/slow');
      expect(await slow).toBe('1');
    };
    expect(await answersDuring('deploy', () => Promise.all([relais(...apply), steer()]))).toEqual(['1', '2']);
    await untilOnlyOneVersion();
    for (const worker of ['needed', 'mailer'])
      expect(await here(`journalctl -o cat --since ${since} | grep '^${worker} '`)).toBe(
        `${worker} 1 stops\n${worker} 2 works`,
      );
    expect(await relais('exec', 'shop', '--', 'cat', '/code/version')).toBe('2');
    expect(await relais('logs', 'shop:app')).toContain('version 2 starts for visitors');
  });

  it('is rolled back without a pause', async () => {
    const rollBack = async () => expect(await readAll('rollback', '--yes')).toContain('without a pause');
    expect(await answersDuring('rollback', rollBack)).toEqual(['2', '1']);
    expect(await here('journalctl -u compose-shop | grep -c "gets the visitors"')).toBe('2');
  });

  it.each([
    ['ends at once', 'touch /srv/signs/ends-3', 'still serves with the old version'],
    ['would share SQLite', 'sqlite3 /srv/signs/db "CREATE TABLE a (b)"', '/srv/signs/db is a file of SQLite'],
  ])('keeps the very same container if the new version %s', async (what, cause, message) => {
    const before = await idOfApp();
    await here(cause);
    write(3);
    const fail = async (): Promise<void> => {
      const { exitCode, stdout, stderr } = await run(...apply);
      expect([exitCode, stdout + stderr]).toEqual([1, expect.stringContaining(message)]);
    };
    expect(await answersDuring(what, fail)).toEqual(['1']);
    await here('rm /srv/signs/*');
    for (const each of nodes) expect(await on(each, 'grep /version.: /etc/relais/stacks/shop.json')).toContain('"1"');
    expect(await idOfApp()).toBe(before);
    await untilOnlyOneVersion();
  });

  it('keeps the old version if the deploy is interrupted', async () => {
    const interrupt = async (): Promise<void> => {
      await beginDeploy(4);
      await here('systemctl stop deploy-4');
      await untilOnlyOneVersion();
    };
    expect(await answersDuring('interrupted', interrupt)).toEqual(['1']);
  });

  it.each([
    [1, 5],
    [5, 6],
  ])('continues from %i to %i after a reload of the firewall', async (old, version) => {
    await beginDeploy(version);
    await here('nft flush ruleset');
    const areRestored = `[ "$(nft list table inet netavark | grep -c 'dnat ip to')" = 2 ]`;
    await until(() => here(areRestored));
    await untilServed(old);
    await finishStart();
    await untilServed(version);
    await untilOnlyOneVersion();
  });

  it.each([
    ['killed', 'systemctl kill --kill-whom=main --signal=KILL compose-shop', 7],
    ['stopped', 'systemctl stop compose-shop', 8],
  ])('leaves no container and no rule behind if it is %s while the old version drains', async (_, fault, version) => {
    await beginDeploy(version);
    await here('touch /srv/signs/slow');
    const slow = ask('/slow');
    await finishStart();
    await untilServed(version);
    const before = await idOfApp();
    await here(fault);
    await slow;
    await until(async () => expect(await idOfApp()).not.toBe(before));
    await untilOnlyOneVersion();
    await untilServed(version);
    expect(await here('rm /srv/signs/slow; nft list tables')).not.toContain('_overlap');
    expect(await here('journalctl -u compose-shop')).not.toContain('Control process exited');
  });

  it('really restarts for relais restart', async () => {
    const before = await idOfApp();
    expect(await answersDuring('relais restart', () => relais('restart', 'shop'))).toEqual(['8']);
    expect(await idOfApp()).not.toBe(before);
  });

  it('ends both versions before its address moves', async () => {
    const other = 'web1';
    await beginDeploy(9);
    const whenReleased = here(`while [ -e /run/relais-stacks/.at/${ip()}/shop ]; do sleep 0.05; done
pgrep -fa '/code/[aw]' || :`);
    expect(await answersDuring('move', () => relais('move', 'web', other, '--yes'))).toEqual(['8', '1']);
    expect(await whenReleased).toBe('');
    await until(async () => expect(await here('podman ps -aq')).toBe(''));
    node = other;
  });

  it('keeps serving after a deploy when relais leaves', async () => {
    write(10);
    expect(await answersDuring('deploy', () => relais(...apply))).toEqual(['1', '10']);
    await vi.waitFor(async () => expect((await status()).verdict).not.toBe('red'), patiently(120_000));
    expect(await answersDuring('leave', () => relais('leave', '--keep', node, '--yes'))).toEqual(['10']);
    await here('systemctl restart compose-shop');
    await until(() => here('nft list table inet netavark | grep "dnat ip to"'));
    await untilServed(10);
    expect(await here('nft list tables')).not.toContain('_overlap');
  });
});

/** Its page is a number that changes with each start. */
const deployWhileVisited = `set -e; cd "$(mktemp -d)"
trap 'touch over' EXIT
ask() { curl -s -m 10 http://127.0.0.1:61000/ || printf failed; echo; }
for turn in $(seq 60); do [ -e /run/relais-stacks/.work-shop/overlap ] || sleep 1; done
for turn in $(seq 3000); do ask; [ ! -e over ] || break; sleep 0.05; done >answers &
for turn in 1 2 3; do
  sed -i 's/"999/&9/' /etc/relais/stacks/shop.json
  /usr/local/lib/relais/stack overlap shop >&2
done
touch over; wait; uniq answers; podman ps --all --format {{.Names}} | sort`;

describe.skipIf(impossible !== undefined)('podman 4 with iptables, on Debian 12', () => {
  const { lab } = labForTests({ name: 'stack-overlap-12', debian: '12', nodes: ['web1'] });
  const on: On = (...words) => adminOf(lab, tmpdir).on('web1', ...words);

  it('deploys into both slots without a failed request', async () => {
    await on('apt-get -qq update && apt-get -qq install --no-install-recommends "$@" >/dev/null', ...compose.packages);
    await prepareHost(on);
    await startStack(on, 'shop', 61_000, { overlap: true });
    expect(await on(deployWhileVisited)).toMatch(/^(\d+\n){4}shop-app\nshop-worker$/);
  });
});
