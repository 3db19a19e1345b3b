/** The examples as they stand, but for their addresses, one after the other on the same hosts: each answers, and lives through a drill. */

import { Resolver } from 'node:dns/promises';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { servedByHeader } from '../../src/config/site-names.ts';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import { powerOff, powerOn } from '../../src/extras/lab/power.ts';
import { askPage } from '../../src/hosts/ask-page.ts';
import type { DrillResult } from '../../src/work/drill-result.ts';
import type { ClusterStatus } from '../../src/work/status/cluster-status.ts';
import { labForTests, networksForTests } from '../support/lab-for-tests.ts';
import { patiently } from './admin.ts';
import { isAll } from './extent.ts';
import { runRelais } from './run-relais.ts';

const impossible = await realHostsImpossible();
const [network = ''] = impossible === undefined ? await networksForTests(1) : [];
const folder = mkdtempSync(path.join(tmpdir(), 'relais-examples-'));
const ip = `${network}.139`;

/** A busy machine makes gaps longer than the budget that the drill itself judges by. */
const patience = 3;

const page = (site: string, scheme?: 'https') =>
  askPage({
    ...{ ip, site, scheme, path: '/', timeoutMs: 5000, nodeHeader: servedByHeader },
    port: scheme === undefined ? 80 : 443,
  });

/** `always` is the drill that is tried without RELAIS_TESTS=all, too. Most other files have Apache and PHP. */
const withPages = [
  { name: 'two-nodes', always: undefined, ask: () => page('inform.test', 'https') },
  { name: 'php', always: undefined, ask: () => page('shop.test') },
  { name: 'proxy-to-app', always: 'stop-cluster', ask: () => page('app.test', 'https') },
  { name: 'haproxy', always: 'freeze-server', ask: () => page(ip) },
].filter(({ always }) => isAll || always !== undefined);
const drills = ['stop-cluster', 'freeze-server', 'power-off'] as const;

describe.skipIf(impossible !== undefined)('the example', () => {
  const nodes = [
    { name: 'web1', addresses: [`${network}.133`] },
    { name: 'web2', addresses: [`${network}.134`] },
  ];
  const { lab } = labForTests({ name: 'examples', nodes, hosts: 'furnished' });
  afterAll(() => rmSync(folder, { recursive: true }));

  /** What the example before it had goes, by name: that takes the admin's word. @returns the folder, and how long it took in s */
  const apply = async (name: string): Promise<{ readonly at: string; readonly tookS: number }> => {
    const at = path.join(folder, name);
    cpSync(path.join(import.meta.dirname, '..', '..', 'examples', name), at, { recursive: true });
    for (const each of readdirSync(at, { recursive: true, encoding: 'utf8' })) {
      const file = path.join(at, each);
      if (!statSync(file).isFile()) continue;
      const text = readFileSync(file, 'utf8').replaceAll('192.168.78', network);
      // This lab has no arbiter and no BMCs: fencing.real.test.ts tries both, with a file of its own.
      const alone = text.replace(/^arbiter: .*\n/m, '').replace(/^fencing: +#.*\n(?: .*\n)+/m, 'fencing: none\n');
      writeFileSync(file, alone);
    }
    const servers = ['apache2', 'nginx', 'haproxy', 'app', 'pages'];
    const gone = [...servers, 'web', 'front', 'inform.test', 'shop.test', 'app.test'];
    const allowed = gone.flatMap((each) => ['--allow', `stop:${each}`]);
    const { exitCode, stderr, elapsedMs } = await runRelais(at, ['apply', '--yes', ...allowed, '--output', 'plain']);
    expect(exitCode, stderr).toBe(0);
    return { at, tookS: Math.round(elapsedMs / 1000) };
  };

  it.each(withPages)('$name gives its page, and lives through its drills', async ({ name, always, ask }) => {
    const { at, tookS } = await apply(name);
    process.stderr.write(`${name}: applied in ${tookS} s\n`);
    expect(await ask()).toMatchObject({ kind: 'answered', status: 200, node: expect.stringMatching(/^web[12]$/) });
    expect((await runRelais(at, ['plan', '--detailed-exitcode'])).exitCode).toBe(0);
    for (const drill of drills.filter((each) => isAll || each === always)) {
      const { stdout, stderr } = await runRelais(at, ['drill', drill, '--yes', '--output', 'json']);
      expect(stdout, `${drill}: ${stderr}`).not.toBe('');
      const { takeover, restored, budgetMs, reasons } = JSON.parse(stdout) as DrillResult;
      process.stderr.write(`${name}, ${drill}: ${takeover?.longestGapMs} ms, budget ${budgetMs} ms\n`);
      expect(restored?.outcome, `${drill}: ${reasons.join('\n')}`).toBe('as-before');
      expect(takeover, drill).toMatchObject({ gapEnded: 'answered' });
      expect(takeover?.longestGapMs, drill).toBeLessThan(Math.max(2000, patience * budgetMs));
    }
  });

  it('dns gives its names, and goes on when the node that answers hangs or goes', async () => {
    const { at } = await apply('dns');
    const resolver = new Resolver({ timeout: 500, tries: 1 });
    resolver.setServers([ip]);
    expect(await resolver.resolve4('printer.home.arpa')).toEqual([`${network}.20`]);
    expect(await resolver.resolve4('ads.example.com')).toEqual(['0.0.0.0']);
    const status = async (): Promise<ClusterStatus> =>
      JSON.parse((await runRelais(at, ['status', '--output', 'json'])).stdout) as ClusterStatus;
    const holder = async (): Promise<string> => (await status()).services[0]?.carriers[0] ?? '';

    const trouble: Readonly<Record<string, (host: string) => Promise<unknown>>> = {
      'the server hung': (host) => runOn(lab(), host, ['systemctl', 'kill', '--signal=STOP', 'dns.service']),
      'the power was cut': (host) => powerOff(lab(), host),
    };
    for (const [what, make] of Object.entries(trouble)) {
      const before = await holder();
      await make(before);
      const beganMs = performance.now();
      // The first answer may still be that of a moment before.
      await vi.waitFor(async () => expect(await holder()).not.toBe(before), { timeout: 30_000, interval: 100 });
      await vi.waitFor(() => resolver.resolve4('printer.home.arpa'), { timeout: 30_000, interval: 100 });
      process.stderr.write(`dns: names are back ${Math.round(performance.now() - beganMs)} ms after ${what}\n`);
      await powerOn(lab(), before);
      // That it failed is remembered; all else is well again.
      await vi.waitFor(
        async () =>
          expect(
            (await status()).findings.filter(
              ({ severity, code }) => severity !== 'note' && code !== 'status/failed-action',
            ),
          ).toEqual([]),
        patiently(120_000),
      );
    }
  });
});
