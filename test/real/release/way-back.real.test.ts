/** The ways back to Debian 12 that docs/updates.md describes, typed as it does, while visitors write. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { openEngine, realHostsImpossible } from '../../../src/extras/lab/choose-engine.ts';
import { hostOfLab } from '../../../src/extras/lab/log-in.ts';
import { powerOff } from '../../../src/extras/lab/power.ts';
import { raiseLab } from '../../../src/extras/lab/raise-lab.ts';
import { labForTests } from '../../support/lab-for-tests.ts';
import { adminOf } from '../admin.ts';
import { runAtTerminal } from '../at-a-terminal.ts';
import { isAll } from '../extent.ts';
import { applyFragileSite, isSettled, losesNothing, machines, nodes, rowsIn } from './old-cluster.ts';

const impossible = await realHostsImpossible();
const engines = isAll ? (['mariadb', 'postgresql'] as const) : (['mariadb'] as const);
const words = ['upgrade', '--release', '13'];

describe.skipIf(impossible !== undefined).each(engines)('back to Debian 12, with %s', (engine) => {
  const { lab } = labForTests({ name: `back-${engine}`, debian: '12', nodes: machines, hosts: engine });
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-release-'));
  const admin = adminOf(lab, () => folder);
  const { on, relais, run } = admin;
  afterAll(() => rmSync(folder, { recursive: true }));

  const installAgain = async (node: string): Promise<void> => {
    await powerOff(lab(), node);
    await (await openEngine(lab().engine)).removeHost(hostOfLab(lab(), node).container);
    await raiseLab({ name: lab().name, debian: '12', hosts: machines.map((name) => ({ name })) });
    await relais('apply', '--yes', '--output', 'plain');
    await relais('resume', node);
    await isSettled(admin);
    for (const each of nodes) expect(await on(each, 'cat /etc/debian_version')).toMatch(/^12/);
  };

  it('loses no row, after a page that fails and after the last question', { timeout: 5_400_000 }, async () => {
    const [old, first] = await applyFragileSite(lab(), admin, folder, engine);
    const [written] = await losesNothing(lab(), [rowsIn(engine)], async () => {
      expect((await run(...words, '--yes')).stderr).toContain('release/page-fails');
      await installAgain(first);

      await on(first, 'touch /var/lib/mended');
      const { text, questions } = await runAtTerminal(folder, words, [], 'no way back');
      expect([questions, await admin.serving()], text).toEqual([2, first]);
      await relais('move', 'web', old, '--yes');
      await installAgain(first);
      await relais('move', 'web', first, '--yes');
    });
    expect(written?.nodes).toEqual([old, first, old, first]);
  });
});
