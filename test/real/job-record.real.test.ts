/** The record of jobs through true power cuts and a snapshot: a run that was done is not done again. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pass } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { powerOffAll, powerOn, waitForLogin } from '../../src/extras/lab/power.ts';
import { revertHost, snapshotHost } from '../../src/extras/lab/snapshot.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { adminOf, patiently } from './admin.ts';

const impossible = await realHostsImpossible();

describe.skipIf(impossible !== undefined)('the record of jobs', { timeout: 900_000 }, () => {
  const { lab } = labForTests({ name: 'job-record', nodes: ['one', 'two', 'three'], hosts: 'furnished' });
  let folder = '';
  const { relais, status, serving, on } = adminOf(lab, () => folder);

  beforeAll(async () => {
    const [one, two, three] = lab().hosts;
    folder = mkdtempSync(path.join(tmpdir(), 'relais-job-record-'));
    mkdirSync(path.join(folder, 'site'));
    writeFileSync(path.join(folder, 'site/index.html'), 'Open');
    writeFileSync(
      path.join(folder, 'relais.yaml'),
      `cluster: jobs
nodes: { one: ${one?.address}, two: ${two?.address} }
arbiter: ${three?.address}
fencing: none
services:
  web:
    address: ${one?.address.replace(/\d+$/, '100')}/24
    jobs: { mail: { at: "*-01-01 07:00", run: "(sleep 4; touch /var/tmp/mailed) &" } }
    apache: { sites: { shop.test: { root: ./site } } }
`,
    );
    await relais('apply', '--yes', '--output', 'plain');
  }, 900_000);
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  /** BEGUN:NODE:STATE of the last run, on the disk of a node. */
  const lastRun = (node: string): Promise<string> => on(node, 'cut -d: -f2-4 /var/lib/relais/jobs/web');

  const start = async (...hosts: readonly string[]): Promise<void> => {
    for (const host of hosts) await powerOn(lab(), host);
    for (const host of hosts) await waitForLogin(lab(), host, 180_000);
  };

  it('has a run on the node that returns alone, and on the one that returns from a snapshot', async () => {
    const first = await serving();
    const other = first === 'one' ? 'two' : 'one';
    await snapshotHost(lab(), first);
    const done = await vi.waitFor(async () => {
      await on(first, 'systemctl start --wait relais-job-web:mail');
      const run = await lastRun(first);
      expect(run).toMatch(new RegExp(`:${first}:ok$`));
      return run;
    }, patiently(120_000));
    await on(first, 'ls /var/tmp/mailed');
    await pass(2000);
    await powerOffAll(lab(), ['one', 'two', 'three']);
    await start(other, 'three');
    expect(await lastRun(other)).toBe(done);
    await revertHost(lab(), first);
    await start(first);
    await vi.waitFor(async () => expect(await status()).toMatchObject({ verdict: 'green' }), patiently(240_000));
    expect([await lastRun('one'), await lastRun('two')]).toEqual([done, done]);
  });
});
