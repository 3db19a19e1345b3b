/** A database on three nodes. They fail one after the other, and the last one never returns: the two others differ in age. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { adminOf, patiently } from '../../../test/real/admin.ts';
import { addressIn, isSettled, put } from '../../../test/real/release/old-cluster.ts';
import { labForTests } from '../../../test/support/lab-for-tests.ts';
import { databases } from '../../../test/support/numbered-databases.ts';
import { writeRowsWhile } from '../../../test/support/numbered-rows.ts';
import { realHostsImpossible } from '../../extras/lab/choose-engine.ts';
import { hostOfLab } from '../../extras/lab/log-in.ts';
import { powerOff, powerOn } from '../../extras/lab/power.ts';

const impossible = await realHostsImpossible();
const patience = patiently(300_000);
const nodes = ['one', 'two', 'three'];

describe.skipIf(impossible !== undefined).each(['mariadb', 'postgresql'] as const)('%s on three nodes', (engine) => {
  const arbiter = engine === 'postgresql' ? ['arbiter'] : [];
  const { lab } = labForTests({ name: `three-${engine}`, nodes: [...nodes, ...arbiter], hosts: engine });
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-three-nodes-'));
  const admin = adminOf(lab, () => folder);
  const { on, relais, readAll, serving, remedyFor } = admin;
  const { field, phpPackage, pages, makeTable, findLost } = databases[engine];
  afterAll(() => rmSync(folder, { recursive: true }));

  const withAddresses = (names: readonly string[]): string =>
    names.map((name) => `${name}: ${hostOfLab(lab(), name).address}`).join(', ');

  const untilReports = (node: string, wanted: object): Promise<void> =>
    vi.waitFor(
      async () => expect(JSON.parse(await on(node, '/usr/local/lib/relais/database state'))).toMatchObject(wanted),
      patience,
    );

  it('continues with the newer of the two that return', { timeout: 1_800_000 }, async () => {
    const ip = addressIn(lab(), 100);
    for (const [file, text] of Object.entries(pages)) put(folder, `rows/${file}`, text);
    put(
      folder,
      'relais.yaml',
      `cluster: three
nodes: { ${withAddresses(nodes)} }
${withAddresses(arbiter)}
fencing: none
services:
  web:
    address: ${ip}/24
    database: ${field}
    apache: { packages: [${phpPackage}], sites: { rows.test: { root: ./rows, php: yes, user: www-data } } }
`,
    );
    await relais('apply', '--yes', '--output', 'plain');
    await on(await serving(), makeTable);
    await isSettled(admin);
    await relais('move', 'web', 'one', '--yes');

    const written = await writeRowsWhile({ ip, site: 'rows.test' }, async () => {
      await pause(3000);
      await powerOff(lab(), 'one');
      await vi.waitFor(async () => expect(await serving()).toMatch(/two|three/), patience);
      await untilReports(await serving(), { state: 'ready' });
      await pause(15_000);
    });
    expect(written.nodes.at(-1)).toMatch(/two|three/);
    await powerOff(lab(), 'two');
    // With the arbiter's vote, PostgreSQL continues on the last node.
    await untilReports('three', engine === 'mariadb' ? { state: 'waiting' } : { state: 'ready', complete: ['three'] });
    await powerOff(lab(), 'three');

    const remaining = ['one', 'two'];
    for (const node of remaining) await powerOn(lab(), node);
    for (const node of remaining) await untilReports(node, { state: 'waiting' });
    expect(await remedyFor(/for three, which may have newer|three has the newest/)).toContain('relais recover');
    const said = await readAll('recover', '--off', 'three');
    for (const node of remaining)
      await vi.waitFor(async () => expect(await findLost(lab(), node, written.acknowledged)).toEqual([]), patience);
    expect(said).toContain('two has the newest data');
  });
});
