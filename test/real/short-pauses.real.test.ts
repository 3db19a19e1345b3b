/**
 * The node that serves stands still for about as long as the other one waits for it, as during a snapshot of its virtual machine. Without fencing it
 * returns in the midst of the takeover. The address has to end up where PostgreSQL accepts writes.
 */
import { rmSync } from 'node:fs';
import { setTimeout as pass } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { freeze, thaw } from '../../src/extras/lab/power.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { databaseName, rowsIn } from '../support/probes/tables.ts';
import { startVisitors, type Visitors } from '../support/probes/visitors.ts';
import { adminOf, patiently } from './admin.ts';
import { runNumbers } from './extent.ts';
import { keepLogs } from './keep-logs.ts';
import { arbiter, nodes, siteWithData } from './site-with-data.ts';

const impossible = await realHostsImpossible();

const rows = rowsIn.postgresql;
const pausesMs = runNumbers.flatMap(() => [1200, 1500, 1800, 2100, 2400, 2700]);

describe.skipIf(impossible !== undefined)('a node with PostgreSQL that stands still', () => {
  const { lab } = labForTests({ name: 'pauses', nodes: [...nodes, arbiter], hosts: 'postgresql-and-all' });
  let site: ReturnType<typeof siteWithData>;
  let visitors: Visitors;
  const { relais, status, serving } = adminOf(lab, () => site.folder);

  const untilGreen = (): Promise<void> =>
    vi.waitFor(async () => {
      const { verdict, findings } = await status();
      expect(verdict, findings.map(({ message }) => message).join('\n')).toBe('green');
    }, patiently(120_000));

  beforeAll(async () => {
    site = siteWithData(lab(), {
      probes: [rows],
      service: [`database: { engine: postgresql, names: [${databaseName}] }`],
    });
    await relais('apply', '--yes', '--output', 'plain');
    visitors = await startVisitors(site, [rows]);
    await untilGreen();
  });
  afterAll(async () => {
    await visitors?.pause();
    if (site !== undefined) rmSync(site.folder, { recursive: true });
  });

  it.for(pausesMs)('for %i ms costs no row, and orders are stored again', async (pauseMs) => {
    const node = await serving();
    await freeze(lab(), node);
    await pass(pauseMs);
    await thaw(lab(), node);
    const thawedMs = Date.now();
    try {
      // The last 20 in a row, and none from before the nodes have found each other.
      await vi.waitFor(
        () => {
          const last = visitors.writes(rows).slice(-21, -1);
          const stored = last.filter(({ acknowledged, sentMs }) => acknowledged && sentMs > thawedMs + 3000);
          expect(stored.length, visitors.lastError(rows)).toBe(20);
        },
        { timeout: 120_000, interval: 200 },
      );
      const refused = visitors
        .writes(rows)
        .findLast(({ acknowledged, sentMs }) => !acknowledged && sentMs < Date.now() - 2000);
      const seconds = Math.max(0, (refused?.sentMs ?? 0) - thawedMs) / 1000;
      process.stdout.write(`${node}, ${pauseMs} ms: the last order failed ${seconds.toFixed(1)} s later\n`);
      await untilGreen();
      expect((await visitors.check(rows, 45_000)).problems).toEqual([]);
    } catch (error) {
      expect.fail(`${error}\nThe logs are in ${await keepLogs(lab(), thawedMs - 10_000, {})}`);
    }
  });
});
