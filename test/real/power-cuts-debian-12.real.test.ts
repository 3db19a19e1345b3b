/** A site with every kind of data on Debian 12 loses its power while visitors write. The stories and `power-cuts` have Debian 13. */
import { rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { powerOffAll, powerOn, waitForLogin } from '../../src/extras/lab/power.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { logins } from '../support/probes/logins.ts';
import { databaseName, rowsIn, sqlite } from '../support/probes/tables.ts';
import { uploads } from '../support/probes/uploads.ts';
import { startVisitors, type Visitors } from '../support/probes/visitors.ts';
import { adminOf, patiently } from './admin.ts';
import { keepLogs } from './keep-logs.ts';
import { arbiter, nodes, siteWithData } from './site-with-data.ts';

const impossible = await realHostsImpossible();

/** These only end a wait for something that will not come. */
const limitMs = 240_000;
const copyLimitMs = 60_000;

describe.skipIf(impossible !== undefined)('power cuts on Debian 12', () => {
  const { lab } = labForTests({ name: 'cuts-12', nodes: [...nodes, arbiter], debian: '12' });
  // Debian 12 has no Valkey.
  const probes = [rowsIn.mariadb, uploads, sqlite, logins];
  let site: ReturnType<typeof siteWithData>;
  let visitors: Visitors;
  const { run, relais, status, serving } = adminOf(lab, () => site.folder);

  const untilStored = async (count: number): Promise<void> => {
    const sinceMs = Date.now();
    await vi.waitFor(
      () => {
        for (const probe of probes) {
          const stored = visitors.writes(probe).filter(({ acknowledged, sentMs }) => acknowledged && sentMs >= sinceMs);
          expect(stored.length, `${probe.name}: ${visitors.lastError(probe)}`).toBeGreaterThanOrEqual(count);
        }
      },
      { timeout: limitMs, interval: 200 },
    );
  };

  const expectAllWellAfter = async (event: () => Promise<void>): Promise<void> => {
    const fromMs = Date.now();
    try {
      await untilStored(5);
      await event();
      await untilStored(2);
      await vi.waitFor(async () => {
        const { verdict, findings } = await status();
        expect(verdict, findings.map(({ message }) => message).join('\n')).toBe('green');
      }, patiently(limitMs));
      const checked = await Promise.all(probes.map((probe) => visitors.check(probe, copyLimitMs)));
      expect(checked.flatMap(({ problems }) => problems)).toEqual([]);
      await relais('plan', '--detailed-exitcode');
    } catch (error) {
      const folder = await keepLogs(lab(), fromMs, { 'status.txt': (await run('status')).stdout });
      process.stdout.write(`The logs are in ${folder}\n`);
      throw error;
    }
  };

  const cutPower = async (cut: readonly string[]): Promise<void> => {
    const fromMs = Date.now();
    await powerOffAll(lab(), cut, 'data');
    visitors.noteCut(cut, fromMs, Date.now());
    if (cut.length === 1) await untilStored(3);
    await Promise.all(cut.map((host) => powerOn(lab(), host)));
    await Promise.all(cut.map((host) => waitForLogin(lab(), host, limitMs)));
  };

  beforeAll(async () => {
    const service = [`database: { engine: mariadb, names: [${databaseName}] }`];
    site = siteWithData(lab(), { probes, service, top: ['backups: none'] });
    await relais('apply', '--yes', '--output', 'plain');
    visitors = await startVisitors(site, probes, 1000);
  }, 1_800_000);
  afterAll(async () => {
    await visitors?.pause();
    if (site !== undefined) rmSync(site.folder, { recursive: true });
  });

  it('survives a power cut of the serving node', () => expectAllWellAfter(async () => cutPower([await serving()])));

  it('survives a power cut of all machines', () => expectAllWellAfter(() => cutPower([...nodes, arbiter])));
});
