/** A cluster of the first release with databases takes today's relais while visitors write. Its nightly backup is restored afterwards. */
import { rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { databaseName, rowsIn } from '../support/probes/tables.ts';
import { startVisitors, type Visitors } from '../support/probes/visitors.ts';
import { adminOf, patiently } from './admin.ts';
import { checkOutRelais, isEarlierRelaisThere } from './earlier-relais.ts';
import { arbiter, nodes, siteWithData } from './site-with-data.ts';

const impossible = (await realHostsImpossible()) ?? (isEarlierRelaisThere ? undefined : 'no history of relais is here');

const released = '201a5436';
const everyMs = 400;

describe.skipIf(impossible !== undefined).each(['mariadb', 'postgresql'] as const)('%s', (engine) => {
  const { lab } = labForTests({ name: `nightly-${engine}`, nodes: [...nodes, arbiter], hosts: engine });
  const rows = rowsIn[engine];
  let site: ReturnType<typeof siteWithData>;
  let visitors: Visitors;
  let inBackup: Awaited<ReturnType<typeof rows.read>>;
  const { relais, readAll, status } = adminOf(lab, () => site.folder);
  const readRows = async (node: string) =>
    (await rows.read(lab(), node)).toSorted((one, other) => one.key.localeCompare(other.key));

  beforeAll(async () => {
    const service = [`database: { engine: ${engine}, names: [${databaseName}] }`];
    site = siteWithData(lab(), { probes: [rows], service, fields: ', user: www-data' });
    using earlier = checkOutRelais(released);
    const runEarlier = async (...words: readonly string[]): Promise<void> => {
      const { exitCode, stderr } = await earlier.run(site.folder, words);
      expect(exitCode, stderr).toBe(0);
    };
    await runEarlier('apply', '--yes');
    visitors = await startVisitors(site, [rows], everyMs);
    await vi.waitUntil(() => visitors.writes(rows).filter(({ acknowledged }) => acknowledged).length > 20, 120_000);
    await visitors.pause();
    await runEarlier('backup', 'now');
    inBackup = await readRows(nodes[0]);
    visitors.resume();
  }, 1_800_000);
  afterAll(async () => {
    await visitors?.pause();
    if (site !== undefined) rmSync(site.folder, { recursive: true });
  });

  it('takes the new version without a lost row, and fails requests only in a restart that the plan names', async () => {
    const sinceMs = Date.now();
    const plan = await readAll('plan');
    await relais('apply', '--yes', '--output', 'plain');
    const failures = await visitors.failures(rows, sinceMs);
    if (engine === 'mariadb') expect(failures).toEqual([]);
    else {
      // That release listened on all addresses, which only a restart changes.
      expect(plan).toMatch(/PostgreSQL starts again .*in about 3 s/);
      expect(failures.length * everyMs, failures.join('\n')).toBeLessThanOrEqual(3000);
    }
    await vi.waitFor(async () => expect(await status()).toMatchObject({ verdict: 'green' }), patiently(240_000));
    expect((await visitors.check(rows, 60_000)).problems).toEqual([]);
    await relais('plan', '--detailed-exitcode');
  });

  it('restores the backup of the earlier version on both nodes', async () => {
    await visitors.pause();
    expect(inBackup.length).toBeGreaterThan(5);
    expect(await readRows(nodes[0])).not.toEqual(inBackup);
    await relais('backup', 'restore', databaseName, '--yes');
    for (const node of nodes)
      await vi.waitFor(async () => expect(await readRows(node)).toEqual(inBackup), patiently(30_000));
  });
});
