/** Visitors of examples/guestbook write five entries with pictures a second while its service moves: how many that were accepted are gone? */

import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import { powerOff, powerOn } from '../../src/extras/lab/power.ts';
import { watchHolders } from '../../src/extras/lab/watch-holders.ts';
import { labForTests, networksForTests } from '../support/lab-for-tests.ts';
import { adminOf, patiently } from './admin.ts';
import { isAll } from './extent.ts';
import { findLost, type Written, writeWhile } from './uploads-visitors.ts';

const impossible = await realHostsImpossible();
const [network = ''] = impossible === undefined ? await networksForTests(1) : [];
const folder = path.join(mkdtempSync(path.join(tmpdir(), 'relais-guestbook-')), 'guestbook');
const ip = `${network}.139`;

/** Files follow within a second; on a busy machine it takes longer. */
const patience = patiently(60_000);

/** As in drills: see handOverUs in src/extras/drills/make-result.ts. */
const longestOverlapMs = 2000;

/** Snapshots of the entries come every second or two; several times that where others have the processors. */
const mostLostInACut = 50;

describe.skipIf(impossible !== undefined)('the entries of a guestbook', () => {
  const nodes = [
    { name: 'web1', addresses: [`${network}.133`] },
    { name: 'web2', addresses: [`${network}.134`] },
  ];
  const arbiter = { name: 'arbiter', addresses: [`${network}.140`] };
  const { lab } = labForTests({ name: 'uploads', nodes: [...nodes, arbiter], hosts: 'uploads', volumes: true });
  const { relais, status, serving } = adminOf(lab, () => folder);
  const accepted: string[] = [];

  const isUp = (node: string): Promise<boolean> =>
    runOn(lab(), node, ['true']).then(
      ({ exitCode }) => exitCode === 0,
      () => false,
    );
  const addressOf = (name: string): string => nodes.find((node) => node.name === name)?.addresses[0] ?? '';
  const report = (what: string, { accepted: all, refused, longestMs }: Written, lost: readonly string[]): void => {
    process.stderr.write(
      `${what}: ${all.length} accepted, ${lost.length} lost, ${refused} refused, longest wait ${longestMs} ms\n`,
    );
  };

  beforeAll(async () => {
    cpSync(path.join(import.meta.dirname, '..', '..', 'examples', 'guestbook'), folder, { recursive: true });
    const file = path.join(folder, 'relais.yaml');
    writeFileSync(file, readFileSync(file, 'utf8').replaceAll('192.168.78', network));
    await relais('apply', '--yes', '--output', 'plain');
  });
  afterAll(() => rmSync(path.dirname(folder), { recursive: true }));

  const ways: readonly (readonly [string, () => Promise<unknown>])[] = [
    [
      'relais standby, relais resume',
      async () => {
        const node = await serving();
        await relais('standby', node, '--yes');
        await relais('resume', node, '--yes');
      },
    ],
    [
      // What relais reboot does, on one node after the other.
      'relais upgrade, with a reboot of each node',
      async () => {
        for (const { name } of nodes) await runOn(lab(), name, ['touch', '/run/reboot-required']);
        await relais('upgrade', '--yes');
      },
    ],
    [
      'an admin who moves it with Pacemaker’s own tool',
      async () => {
        const node = await serving();
        const other = nodes.find(({ name }) => name !== node)?.name ?? '';
        const move =
          'crm_resource --move --resource web-ip --node "$1" && crm_resource --wait; crm_resource --clear --resource web-ip';
        await runOn(lab(), node, ['sh', '-c', move, 'sh', other], { timeoutMs: 300_000 });
        expect(await serving()).toBe(other);
      },
    ],
    [
      'a shutdown',
      async () => {
        const node = await serving();
        await runOn(lab(), node, ['systemctl', '--no-block', 'poweroff']);
        await vi.waitFor(async () => expect(await serving()).not.toBe(node), patience);
        // It takes its time after the address has left: switched on before it is off, it would stay off.
        await vi.waitFor(async () => expect(await isUp(node)).toBe(false), patience);
        await vi.waitFor(() => powerOn(lab(), addressOf(node)), patience);
      },
    ],
  ];
  const tried = ways.filter(([what]) => isAll || what === 'a shutdown');

  it.each(tried)('are all there after %s', async (what, work) => {
    const watch = await watchHolders(lab(), ip);
    const written = await writeWhile(ip, what.replaceAll(/\W/g, '-'), work);
    const held = await watch.stop();
    accepted.push(...written.accepted);
    // All of them are looked for at the end, after the power cut.
    const lost = await findLost(ip, written.accepted);
    report(what, written, lost);
    expect(held.longestOverlapMs).toBeLessThan(longestOverlapMs);
    expect(lost).toEqual([]);
    expect(written.accepted.length).toBeGreaterThan(10);
  });

  it('lack those of the last seconds after a power cut, and have them again when the machine is back', async () => {
    await vi.waitFor(async () => expect((await status()).verdict).toBe('green'), { timeout: 180_000, interval: 2000 });
    const node = await serving();
    const written = await writeWhile(ip, 'power-cut', async () => {
      await powerOff(lab(), addressOf(node));
      await vi.waitFor(async () => expect(await serving()).not.toBe(node), patience);
    });
    accepted.push(...written.accepted);
    const lost = await findLost(ip, accepted);
    report('a power cut', written, lost);
    expect(lost.length).toBeLessThan(mostLostInACut);
    expect(lost.filter((text) => !text.startsWith('power-cut'))).toEqual([]);
    await powerOn(lab(), addressOf(node));
    const list = 'runuser -u www-data -- sqlite3 -readonly /var/www/guestbook/guestbook.db .dump';
    await vi.waitFor(
      async () => {
        const { stdout } = await runOn(lab(), addressOf(await serving()), ['sh', '-c', list]);
        expect(lost.filter((text) => !stdout.includes(`'${text}'`))).toEqual([]);
      },
      { timeout: 120_000, interval: 2000 },
    );
  });
});
