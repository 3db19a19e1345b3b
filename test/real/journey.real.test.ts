/** The way of an admin through relais, on one lab of bare hosts: what `npm test` proves each time. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import type { DrillResult } from '../../src/work/drill-result.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { databaseName, rowsIn } from '../support/probes/tables.ts';
import { uploads } from '../support/probes/uploads.ts';
import { startVisitors } from '../support/probes/visitors.ts';
import { adminOf, patiently } from './admin.ts';
import { visit } from './ask-page.ts';
import { nodeState } from './node-state.ts';
import { arbiter, nodes, siteWithData } from './site-with-data.ts';
import { expectServedWhile } from './visitors.ts';

const impossible = await realHostsImpossible();

const probes = [rowsIn.mariadb, uploads];

describe.skipIf(impossible !== undefined)('from bare hosts to a cluster that lives', () => {
  const { lab } = labForTests({ name: 'journey', nodes: [...nodes, arbiter] });
  let project: ReturnType<typeof siteWithData>;
  const { run, relais } = adminOf(lab, () => project.folder);
  /** The newest versions of a site's content are kept beside the one that is served. */
  const state = async (): Promise<string> =>
    (await Promise.all(nodes.map((host) => nodeState(lab(), host))))
      .join('\n')
      .replaceAll(/^.*srv\/relais\/.*\/versions.*\n/gm, '');

  beforeAll(() => {
    project = siteWithData(lab(), {
      probes,
      // The story of CI has them.
      top: ['backups: none'],
      service: ['prefer: one', `database: { engine: mariadb, names: [${databaseName}] }`],
    });
  });
  afterAll(() => rmSync(project.folder, { recursive: true }));

  it('makes three bare hosts a cluster with a database, whose page answers at the address', async () => {
    await relais('apply', '--output', 'plain');
    expect(await visit(project.ip)).toMatchObject({
      ...{ kind: 'answered', status: 200, node: 'one', bytes: project.page.length },
    });
    expect(await relais('status')).toMatch(/GREEN {2}web is on one; both nodes are online\./);
  });

  it('changes nothing the second time, and asks every host once', async () => {
    expect(JSON.parse(await relais('apply', '--output', 'json'))).toMatchObject({
      ...{ outcome: 'unchanged', verdict: 'green', roundTrips: { one: 1, two: 1 } },
    });
  });

  it('changes pages and sites unnoticed by visitors, and takes the change back as unnoticed', async () => {
    const before = await state();
    const page = path.join(project.folder, 'site', 'index.html');
    writeFileSync(page, `${project.page}<p>Changed.`);
    const file = path.join(project.folder, 'relais.yaml');
    const yaml = readFileSync(file, 'utf8');
    // Next to a second site, the first one has to name what is its own.
    const named = yaml
      .replace(/sync: \[(.*)\]/, `sync: [{ folder: $1, site: ${project.site} }]`)
      .replace('php: yes', `$&, database: ${databaseName}, default: yes`);
    writeFileSync(file, `${named}        other.test: { root: ./site, php: yes }\n`);
    await expectServedWhile(project.ip, async () => {
      await relais('apply', '--output', 'plain');
    });
    expect(await visit(project.ip)).toMatchObject({ bytes: project.page.length + '<p>Changed.'.length });
    await expectServedWhile(project.ip, async () => {
      await relais('rollback', '--yes', '--output', 'plain');
    });
    expect(await state()).toBe(before);
    expect(await visit(project.ip)).toMatchObject({ bytes: project.page.length });
    writeFileSync(page, project.page);
    writeFileSync(file, yaml);
  });

  it('keeps rows and uploads when the node that serves loses its power, and all that its disk had not synced', async () => {
    const visitors = await startVisitors(project, probes);
    try {
      const answersOf = (node: string) =>
        visitors
          .writes(uploads)
          .flatMap(({ acknowledged }) => (acknowledged?.node === node ? [acknowledged.atMs] : []));
      // Some are older than what a cut may cost, and younger than what the kernel writes on its own.
      await vi.waitFor(() => expect(answersOf('one').length).toBeGreaterThan(10), { timeout: 60_000 });
      const fromMs = Date.now();
      const { stdout, stderr } = await run('drill', 'power-off', '--yes', '--output', 'json');
      expect(stdout, stderr).not.toBe('');
      const result = JSON.parse(stdout) as DrillResult;
      expect(result, result.reasons.join('\n')).toMatchObject({
        node: 'one',
        oneHolder: { verdict: 'held' },
        restored: { outcome: 'as-before' },
        takeover: { servedBefore: 'one', servedAfter: 'two', gapEnded: 'answered' },
        back: { servedBefore: 'two', servedAfter: 'one' },
      });
      visitors.noteCut(['one'], fromMs, answersOf('two')[0] ?? fromMs);
      for (const probe of probes) {
        const answered = new Set(visitors.writes(probe).flatMap(({ acknowledged }) => acknowledged?.node ?? []));
        expect([...answered], probe.name).toEqual(['one', 'two']);
      }
      const checked = await Promise.all(probes.map((probe) => visitors.check(probe, 60_000)));
      expect(checked.flatMap(({ problems }) => problems)).toEqual([]);
    } finally {
      await visitors.pause();
    }
    await vi.waitFor(async () => expect(await relais('status')).toContain('GREEN'), patiently(120_000));
  });
});
