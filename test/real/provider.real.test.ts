/**
 * Two rented servers: the lab answers for their provider, which moves the address and cuts their power. RELAIS_ROUNDS=7 tries each fault that
 * often, on either node in turn.
 */

import { randomBytes, randomInt } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import type { ProviderMode } from '../../src/extras/lab/providers/provider-api.ts';
import type { DrillResult } from '../../src/work/drill-result.ts';
import type { ClusterStatus } from '../../src/work/status/cluster-status.ts';
import { networksForTests } from '../support/lab-for-tests.ts';
import { patiently } from './admin.ts';
import { visit } from './ask-page.ts';
import { isAll } from './extent.ts';
import { type Ended, runRelais } from './run-relais.ts';
import { serverName } from './two-nodes.ts';
import { visitWhile } from './visitors.ts';

const impossible = await realHostsImpossible();
const rounds = Number(process.env.RELAIS_ROUNDS ?? 1);
const nodes = ['one', 'two'] as const;
const name = `test-provider-${randomBytes(3).toString('hex')}`;
/** Of networks for documentation (RFC 5737, RFC 3849), so that nobody else has them. */
const ip = `203.0.113.${randomInt(1, 255)}`;
const ip6 = `2001:db8:${randomInt(1, 10_000)}::10`;

describe.skipIf(impossible !== undefined)('two servers at a provider', () => {
  let folder: string;
  let network = '';
  let token = 'a-token-of-the-lab';
  const table: string[] = [];

  const relais = (...words: readonly string[]): Promise<Ended> =>
    runRelais(folder, words, undefined, { HCLOUD_TOKEN: token });
  const done = async (...words: readonly string[]): Promise<string> => {
    const { exitCode, stdout, stderr } = await relais(...words);
    expect(exitCode, `relais ${words.join(' ')}\n${stdout}${stderr}`).toBe(0);
    return stdout;
  };
  const behave = (mode: ProviderMode): Promise<string> => done('lab', 'provider', 'hetzner', mode, '--name', name);
  const status = async (): Promise<ClusterStatus> => {
    const { stdout, stderr } = await relais('status', '--output', 'json');
    expect(stdout, stderr).not.toBe('');
    return JSON.parse(stdout) as ClusterStatus;
  };
  const settled = (): Promise<void> =>
    vi.waitFor(
      async () => expect((await status()).findings.filter(({ severity }) => severity !== 'note')).toEqual([]),
      patiently(180_000),
    );
  const servedBy = async (address = ip): Promise<string | undefined> => {
    const answer = await visit(address);
    return answer.kind === 'answered' && answer.status === 200 ? answer.node : undefined;
  };
  const untilServedBy = (node: string, address = ip): Promise<void> =>
    vi.waitFor(async () => expect(await servedBy(address)).toBe(node), { timeout: 300_000, interval: 100 });
  const moving = (address: string): string => `{ ip: "${address}", provider: hetzner }`;
  /** @param more lines after those of the service */
  const applyFile = async (address: string, ...more: readonly string[]): Promise<void> => {
    const file = [
      `cluster: ${name}`,
      `nodes: { one: ${network}.11, two: ${network}.12 }`,
      'fencing: provider',
      'failover: balanced',
      'providers: { hetzner: { token: { env: HCLOUD_TOKEN } } }',
      'services:',
      `  web: { address: ${address}, apache: { sites: { ${serverName}: { root: ./site } } } }`,
      ...more,
    ];
    writeFileSync(path.join(folder, 'relais.yaml'), `${file.join('\n')}\n`);
    await done('lab', 'up', 'relais.yaml', '--name', name);
    await done('apply', '--yes', '--output', 'plain');
  };

  beforeAll(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'relais-provider-'));
    [network = ''] = await networksForTests(1);
    mkdirSync(path.join(folder, 'site'));
    writeFileSync(path.join(folder, 'site', 'index.html'), '<p>It is here.</p>\n');
  });
  afterAll(async () => {
    process.stderr.write(`${table.map((line) => `  ${line}\n`).join('')}`);
    await done('lab', 'down', '--name', name);
    rmSync(folder, { recursive: true, force: true });
  }, 120_000);

  it('serve the page at an address that only the provider can move', async () => {
    await applyFile(moving(ip));
    const first = await vi.waitFor(async () => {
      const node = await servedBy();
      expect(nodes).toContain(node);
      return node;
    });
    const other = first === 'one' ? 'two' : 'one';
    // Whoever else configures the address gets no visitors.
    await done('lab', 'run', '--name', name, other, 'ip', 'address', 'add', `${ip}/32`, 'dev', 'eth0');
    expect(await servedBy()).toBe(first);
    await done('lab', 'run', '--name', name, other, 'ip', 'address', 'del', `${ip}/32`, 'dev', 'eth0');
  });

  const arbiter = (): string => `arbiter: ${network}.13`;
  const tryFaults = (votes: string): void =>
    it.each(isAll ? ['power-off', 'freeze-node', 'pull-cable'] : ['power-off'])(
      `have one holder at a time, and the page is back ${votes}: %s`,
      { timeout: (1 + rounds) * 600_000 },
      async (fault) => {
        for (let round = 0; round < rounds; round += 1) {
          const holder = nodes[round % 2] ?? 'one';
          await settled();
          if ((await status()).services[0]?.carriers[0] !== holder) await done('move', 'web', holder, '--yes');
          const { stdout, stderr } = await relais('drill', fault, '--output', 'json');
          const result = JSON.parse(stdout === '' ? JSON.stringify(stderr) : stdout) as DrillResult;
          const took = result.took?.map(({ kind, ms }) => `${kind} ${(ms / 1000).toFixed(1)}`).join(', ');
          const awaySeconds = ((result.takeover?.longestGapMs ?? 0) / 1000).toFixed(1);
          const load = loadavg()[0]?.toFixed(1);
          table.push(`${fault} of ${holder} ${votes}, load ${load}: page away ${awaySeconds} s: ${took}`);
          expect(result, stdout + stderr).toMatchObject({
            ...{ node: holder, takeover: { gapEnded: 'answered' }, restored: { outcome: 'as-before' } },
            oneHolder: { verdict: 'held' },
          });
        }
      },
    );
  tryFaults('without an arbiter');

  /** Visits the page meanwhile. */
  const timed = async (what: string, work: () => Promise<void>): Promise<number> => {
    const beganMs = performance.now();
    const { longestGapMs } = await visitWhile(ip, work);
    const seconds = ((performance.now() - beganMs) / 1000).toFixed(0);
    table.push(`${what}: done in ${seconds} s, page away ${(longestGapMs / 1000).toFixed(2)} s`);
    return longestGapMs;
  };

  const modes: readonly (readonly [ProviderMode, why: string | undefined])[] = [
    ['slow', undefined],
    ['limit', undefined],
    ['down', 'status/provider-silent'],
    ['readonly', 'status/provider-refused'],
  ];

  it.each(modes.filter(([mode]) => isAll || mode === 'down'))(
    'apply a login, move and take over while the API is %s, or wait and say why',
    { timeout: 1_800_000 },
    async (mode, why) => {
      /** Nothing changes while the API refuses, and status names it. */
      const attempt = async (...words: readonly string[]): Promise<void> => {
        const { exitCode, stdout, stderr } = await relais(...words, '--yes');
        expect(exitCode === 0, `relais ${words.join(' ')}\n${stdout}${stderr}`).toBe(why === undefined);
      };
      const statusSaysWhy = (): Promise<void> =>
        vi.waitFor(
          async () => expect((await status()).findings.map(({ code }) => code)).toContain(why),
          patiently(120_000),
        );
      await settled();
      const first = await servedBy();
      const second = first === 'one' ? 'two' : 'one';
      await behave(mode);
      token = `a-token-while-${mode}`;
      expect(await timed(`apply, API ${mode}`, () => attempt('apply'))).toBeLessThan(5000);
      expect(await timed(`move, API ${mode}`, () => attempt('move', 'web', second))).toBeLessThan(5000);
      if (why !== undefined) await statusSaysWhy();
      const [lost, next] = why === undefined ? [second, first ?? ''] : [first ?? '', second];
      expect(await servedBy()).toBe(lost);
      await timed(`takeover, API ${mode}`, async () => {
        await done('lab', 'power', 'off', lost, '--name', name);
        if (why !== undefined) {
          await statusSaysWhy();
          expect(await servedBy()).toBeUndefined();
          await timed(`takeover, API works again after it was ${mode}`, async () => {
            await behave('ok');
            await untilServedBy(next);
          });
        }
        await untilServedBy(next);
      });
      await behave('ok');
      // The lost one gets its power back, and then what it has missed.
      await vi.waitFor(() => done('apply', '--yes'), { timeout: 300_000, interval: 5000 });
    },
  );

  if (!isAll) return;

  it('get an arbiter', { timeout: 900_000 }, async () => {
    await settled();
    await applyFile(moving(ip), arbiter());
  });
  tryFaults('with an arbiter');

  it('move an IPv6 address with its IPv4 address, and a private one', { timeout: 1_800_000 }, async () => {
    const inside = `${network}.100`;
    await applyFile(
      `[${moving(ip)}, ${moving(ip6)}]`,
      `  inside: { address: ${moving(inside)}, apache: { sites: { inside.test: { root: ./site } } } }`,
      arbiter(),
    );
    const all = (node: string): Promise<unknown> =>
      Promise.all([ip, ip6, inside].map((address) => untilServedBy(node, address)));
    for (const node of nodes) {
      for (const service of ['web', 'inside']) await done('move', service, node, '--yes');
      await all(node);
    }
    const beganMs = performance.now();
    await done('lab', 'power', 'off', 'two', '--name', name);
    for (const address of [ip, ip6, inside]) {
      // The lost node may be back sooner than the last address has moved.
      await vi.waitFor(async () => expect(nodes).toContain(await servedBy(address)), 120_000);
      table.push(`power off, ${address}: page back after ${((performance.now() - beganMs) / 1000).toFixed(1)} s`);
    }
  });
});
