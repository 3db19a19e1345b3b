/** A running server gives its address to visitors, and goes on: through the copy, the apply, a power cut, the end of the cluster and its return. */
import { appendFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../../src/extras/lab/choose-engine.ts';
import type { Lab } from '../../../src/extras/lab/lab.ts';
import { runOn } from '../../../src/extras/lab/log-in.ts';
import { powerOff, powerOn } from '../../../src/extras/lab/power.ts';
import { labForTests, networksForTests } from '../../support/lab-for-tests.ts';
import { runRelais } from '../run-relais.ts';
import { visitWhile } from './visitors-of.ts';

const impossible = await realHostsImpossible();
const [network = ''] = impossible === undefined ? await networksForTests(1) : [];
const [address, own] = [`${network}.11`, `${network}.13`];
const site = 'shop.test';

describe.skipIf(impossible !== undefined)('a running server gives its address to visitors', () => {
  const { lab } = labForTests({
    name: 'own-address',
    nodes: [
      { name: 'old-shop', addresses: [address] },
      { name: 'new-shop', addresses: [`${network}.12`] },
    ],
    hosts: 'furnished',
  });
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-own-address-'));
  let files = '';

  const on = async (host: string, script: string, ...parameters: readonly string[]): Promise<string> => {
    const { exitCode, stdout, stderr } = await runOn(lab(), host, ['sh', '-ec', script, 'sh', ...parameters], {
      timeoutMs: 300_000,
    });
    expect(exitCode, `${host}: ${stdout}${stderr}`).toBe(0);
    return stdout.trim();
  };
  const relais = async (...words: readonly string[]): Promise<void> => {
    const { exitCode, stdout, stderr } = await runRelais(folder, words);
    process.stderr.write(`relais ${words.join(' ')}\n${stdout}${stderr}\n`);
    expect(exitCode, `${words.join(' ')}: ${stdout}${stderr}`).toBe(0);
  };
  /** Ten visitors a second. */
  const whileVisited = async (what: string, work: () => Promise<void>): Promise<void> => {
    const { requests, lost, longestMs } = await visitWhile({ ip: address, name: site, everyMs: 100 }, work);
    const load = loadavg()[0]?.toFixed(0);
    process.stderr.write(
      `${what}: ${requests} requests, ${lost.length} lost, the longest took ${longestMs.toFixed(0)} ms; load ${load}\n`,
    );
    expect(lost).toEqual([]);
  };
  const addresses = (host: string): Promise<string> =>
    on(host, "ip -o -4 address show dev eth0 | awk '{ print $4 }' | sort | xargs");
  const configuration = 'cat /etc/network/interfaces /etc/hosts; find /etc/network -type f';
  /** What the lab plugs in is the address that the machine has meanwhile. */
  const readdressed = (): Lab => ({
    ...lab(),
    hosts: lab().hosts.map((host) => ({
      ...host,
      links: host.links.map((link) => ({
        ...link,
        addresses: link.addresses.map((each) => each.replace(`${address}/`, `${own}/`)),
      })),
    })),
  });

  beforeAll(async () => {
    const program = readFileSync(path.join(import.meta.dirname, 'static-site.sh'), 'utf8');
    await on('old-shop', program, address, site);
    await powerOff(lab(), 'old-shop');
    await powerOn(lab(), 'old-shop');
    await vi.waitFor(() => on('old-shop', 'systemctl is-active nginx networking'), {
      timeout: 120_000,
      interval: 1000,
    });
    expect(await addresses('old-shop')).toBe(`${address}/24`);
    files = await on('old-shop', configuration);
  }, 600_000);
  afterAll(() => rmSync(folder, { recursive: true }));

  it('in relais twin', async () => {
    await whileVisited('twin', () => relais('twin', 'old-shop', 'new-shop', '--own-address', own, '--yes'));
    appendFileSync(path.join(folder, 'relais.yaml'), 'accept: [split-brain, asynchronous-files:web]\nbackups: none\n');
    expect(await addresses('old-shop')).toBe(`${address}/32 ${own}/24`);
    expect(await on('old-shop', 'ip route get 192.0.2.1')).toContain(` src ${own} `);
  });

  it('and has both after a boot without a cluster', async () => {
    await powerOff(lab(), 'old-shop');
    await powerOn(readdressed(), 'old-shop');
    await vi.waitFor(async () => expect(await addresses('old-shop')).toBe(`${address}/32 ${own}/24`), {
      timeout: 120_000,
      interval: 1000,
    });
    await vi.waitFor(() => on('old-shop', 'systemctl is-active nginx ssh'), { timeout: 120_000, interval: 1000 });
  });

  it('and becomes a cluster, which takes over the address', async () => {
    await whileVisited('apply', () => relais('apply', '--yes', '--output', 'plain'));
    expect(await on('old-shop', 'cat /etc/network/interfaces')).not.toContain(address);
  });

  it('so that the other machine serves after a power cut', async () => {
    await whileVisited('power cut', async () => {
      await powerOff(lab(), 'old-shop');
      await vi.waitFor(async () => expect(await addresses('new-shop')).toContain(`${address}/24`), {
        timeout: 25_000,
        interval: 500,
      });
      await powerOn(readdressed(), 'old-shop');
      await vi.waitFor(
        async () =>
          expect(await on('new-shop', 'crm_mon -1')).toMatch(/Online: \[ (old-shop new-shop|new-shop old-shop) \]/),
        { timeout: 120_000, interval: 1000 },
      );
      expect(await addresses('old-shop')).toBe(`${own}/24`);
    });
  });

  it('and after relais leave, relais apply alone brings the cluster back', async () => {
    await whileVisited('leave', () => relais('leave', '--keep', 'old-shop', '--yes'));
    await whileVisited('come back', () => relais('apply', '--yes', '--output', 'plain'));
    await whileVisited('leave again', () => relais('leave', '--keep', 'old-shop', '--yes'));
  });

  it('and has its own address back in the end', async () => {
    await whileVisited('undo', () => relais('twin', '--undo', 'old-shop', '--yes'));
    expect(await addresses('old-shop')).toContain(`${address}/24`);
    expect(await on('old-shop', configuration)).toBe(files);
  });
});
