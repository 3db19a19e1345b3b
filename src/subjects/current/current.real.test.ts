/** A node that may lack uploads, sessions or runs of jobs refuses visitors, and one that has them all goes on alone. No database is involved. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pass } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { adminOf, patiently } from '../../../test/real/admin.ts';
import { labForTests } from '../../../test/support/lab-for-tests.ts';
import { realHostsImpossible } from '../../extras/lab/choose-engine.ts';
import { hostOfLab } from '../../extras/lab/log-in.ts';
import { powerOffAll, powerOn, waitForLogin } from '../../extras/lab/power.ts';
import { revertHost, snapshotHost } from '../../extras/lab/snapshot.ts';

const impossible = await realHostsImpossible();

const page = `<?php
if (isset($_POST['name'])) file_put_contents('/var/www/uploads/' . basename($_POST['name']), 'x') or http_response_code(500);
echo 'uploads: ', implode(' ', array_map('basename', glob('/var/www/uploads/*')));
`;

const limitMs = 180_000;

describe.skipIf(impossible !== undefined)('a node that is behind', { timeout: 600_000 }, () => {
  const { lab } = labForTests({ name: 'current', nodes: ['one', 'two', 'arbiter'], hosts: 'postgresql-and-all' });
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-project-'));
  const { run, relais, status, serving, on, tryOn } = adminOf(lab, () => folder);
  const addressOf = (host: string): string => hostOfLab(lab(), host).address;
  const ip = (): string => addressOf('one').replace(/\d+$/, '100');
  const otherThan = (node: string): string => (node === 'one' ? 'two' : 'one');
  const acknowledged: string[] = [];

  const ask = (site: string, form = '') =>
    new Promise<{ status?: number | undefined; retryAfter?: string | undefined; text: string }>((resolve) => {
      const headers = { host: site, 'content-type': 'application/x-www-form-urlencoded' };
      const options = {
        method: form === '' ? 'GET' : 'POST',
        headers,
        agent: false,
        signal: AbortSignal.timeout(2000),
      };
      request(`http://${ip()}/`, options, (answer) => {
        answer.toArray().then(
          (parts) =>
            resolve({ status: answer.statusCode, retryAfter: answer.headers['retry-after'], text: parts.join('') }),
          () => resolve({ text: '' }),
        );
      })
        .on('error', () => resolve({ text: '' }))
        .end(form);
    });

  const upload = async (name: string): Promise<void> => {
    expect((await ask('shop.test', `name=${name}`)).status).toBe(200);
    acknowledged.push(name);
  };

  /** The first page has every upload. @returns how many requests were refused before it */
  const untilServed = async (): Promise<number> => {
    for (let [refused, untilMs] = [0, Date.now() + limitMs]; Date.now() < untilMs; await pass(50)) {
      const answer = await ask('shop.test');
      if (answer.status === 503) refused++;
      if (answer.status !== 200) continue;
      expect(answer.text.split(' ')).toEqual(expect.arrayContaining(acknowledged));
      return refused;
    }
    return expect.fail('The shop is not served.');
  };

  const untilGreen = () =>
    vi.waitFor(async () => {
      const { verdict, findings } = await status();
      expect(verdict, JSON.stringify(findings)).toBe('green');
    }, patiently(limitMs));

  const cut = (...hosts: readonly string[]) => powerOffAll(lab(), hosts);
  const start = (...hosts: readonly string[]) =>
    Promise.all(hosts.map((host) => powerOn(lab(), host).then(() => waitForLogin(lab(), host, limitMs))));

  /** A power cut may cost the last two seconds. */
  const uploadAndWait = (name: string) => upload(name).then(() => pass(4000));

  const expectRefusal = async (node: string): Promise<void> => {
    await vi.waitFor(
      async () => {
        expect((await ask('shop.test')).status).not.toBe(200);
        expect(await ask('static.test')).toMatchObject({ status: 200, text: 'static\n' });
      },
      { timeout: limitMs, interval: 100 },
    );
    expect(await ask('shop.test', 'name=refused')).toMatchObject({ status: 503, retryAfter: '10' });
    await vi.waitFor(async () => {
      const [first] = (await status()).findings.filter(({ code }) => code === 'status/behind');
      expect(first?.remedy).toMatch(new RegExp(`^Start ${otherThan(node)}\\..*relais recover`));
    }, patiently(60_000));
    // Longer than Pacemaker's monitor of jobs and workers.
    await pass(12_000);
    await tryOn(node, 'systemctl start relais-job-web:tidy');
    expect(await on(node, 'ls /var/www/uploads /run/lock')).not.toMatch(/refused|job-ran|worker-ran/);
    expect((await ask('shop.test')).status).toBe(503);
    await vi.waitFor(
      async () => expect((await status()).visitors?.some(({ errors }) => errors > 0)).toBe(true),
      60_000,
    );
  };

  const untilWorking = (node: string) =>
    vi.waitFor(
      () => on(node, 'systemctl start relais-job-web:tidy; ls /run/lock/job-ran /run/lock/worker-ran'),
      patiently(60_000),
    );

  beforeAll(async () => {
    for (const [name, text] of Object.entries({ 'shop/index.php': page, 'static/index.html': 'static\n' })) {
      mkdirSync(path.join(folder, path.dirname(name)));
      writeFileSync(path.join(folder, name), text);
    }
    writeFileSync(
      path.join(folder, 'relais.yaml'),
      `cluster: ${lab().name}
nodes: { one: ${addressOf('one')}, two: ${addressOf('two')} }
arbiter: ${addressOf('arbiter')}
fencing: none
accept: [asynchronous-files:web]
services:
  web:
    address: ${ip()}/24
    sync: [/var/www/uploads]
    valkey: yes
    jobs: { tidy: { site: shop.test, every: 1 minute, run: touch /run/lock/job-ran } }
    workers: { queue: { site: shop.test, run: touch /run/lock/worker-ran; sleep infinity } }
    apache:
      sites:
        shop.test: { root: ./shop, php: yes, user: www-data }
        static.test: { root: ./static }
`,
    );
    await relais('apply', '--yes', '--output', 'plain');
    await untilGreen();
  }, 900_000);
  afterAll(() => rmSync(folder, { recursive: true }));

  it('refuses visitors and runs no job, until the newer node is back', async () => {
    const stale = await serving();
    const newer = otherThan(stale);
    await uploadAndWait('before');
    await cut(stale);
    expect(await untilServed(), 'requests that an ordinary failover has refused').toBe(0);
    await uploadAndWait('alone');
    await cut(newer);
    await start(newer);
    expect(await untilServed(), 'requests that the survivor has refused after its reboot').toBe(0);
    await cut(newer);
    await start(stale);
    await expectRefusal(stale);
    await start(newer);
    await untilServed();
    await untilGreen();
    await untilWorking(await serving());
  });

  it('is not one that returns with the arbiter from a power cut of all machines', async () => {
    const active = await serving();
    await uploadAndWait('all');
    await cut('one', 'two', 'arbiter');
    await start(otherThan(active), 'arbiter');
    await untilServed();
    await start(active);
    await untilGreen();
  });

  it('is one that boots from a snapshot, until relais recover chooses it', async () => {
    const spare = otherThan(await serving());
    await snapshotHost(lab(), spare);
    await untilGreen();
    await uploadAndWait('after-snapshot');
    await cut('one', 'two');
    await revertHost(lab(), spare);
    await start(spare);
    await expectRefusal(spare);
    expect((await run('recover')).exitCode, 'without a confirmation').toBe(2);
    const { stderr } = await run('recover', '--off', otherThan(spare));
    expect(stderr).toContain('What it lacks will be missing on the site');
    await upload('recovered');
    await untilWorking(spare);
    await start(otherThan(spare));
    await untilGreen();
    await vi.waitFor(untilServed, patiently(30_000));
  });

  it('is one that has got no files for a minute', async () => {
    const spare = otherThan(await serving());
    await on(spare, 'systemctl stop relais-files@www-data');
    await upload('not-copied');
    await vi.waitFor(() => on(spare, 'grep outdated /run/relais-behind/files'), patiently(limitMs));
    await on(spare, 'systemctl start relais-files@www-data');
    await untilGreen();
  });

  it('is not made by the loss of the arbiter, or of its record', async () => {
    await cut('arbiter');
    await relais('move', '--yes');
    expect(await untilServed()).toBe(0);
    await start('arbiter');
    await on(
      'arbiter',
      'systemctl stop "$1" && rm -r /var/lib/relais-current/*/member && systemctl start "$1"',
      `relais-current-${lab().name}`,
    );
    await relais('rotate-key');
    await untilGreen();
    await cut(await serving());
    expect(await untilServed()).toBe(0);
  });
});
