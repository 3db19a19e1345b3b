/** The way of an admin through relais, on one lab of bare hosts: what `npm test` proves each time. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import type { DrillResult } from '../../src/work/drill-result.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { adminOf } from './admin.ts';
import { visit } from './ask-page.ts';
import { nodeState } from './node-state.ts';
import { type Project, twoNodes } from './two-nodes.ts';
import { visitWhile } from './visitors.ts';

const impossible = await realHostsImpossible();

/** Seen on two quiet cores: some 0.1 s for what is planned, 0.9 s for a power cut. What else the machine does has to fit in, too. */
const plannedMs = 2000;
const unplannedMs = 6000;

describe.skipIf(impossible !== undefined)('from bare hosts to a cluster that lives', () => {
  const { lab } = labForTests({ name: 'journey', nodes: ['one', 'two', 'three'] });
  let project: Project;
  const { run, relais } = adminOf(lab, () => project.folder);
  let whole: string;
  const write = (text: string): void => writeFileSync(path.join(project.folder, 'relais.yaml'), text);
  const withoutThree = (): string => whole.replace(/^ {2}three: .*\n/m, '');
  /** The newest versions of a site's content are kept beside the one that is served. */
  const state = async (): Promise<string> =>
    (await Promise.all(['one', 'two'].map((host) => nodeState(lab(), host))))
      .join('\n')
      .replaceAll(/^.*srv\/relais\/.*\/versions.*\n/gm, '');

  beforeAll(() => {
    project = twoNodes(lab());
    const file = path.join(project.folder, 'relais.yaml');
    // The drills' records are kept under the cluster's name.
    whole = readFileSync(file, 'utf8').replace(/^cluster: .*/, `cluster: ${lab().name}`);
    write(withoutThree());
  });
  afterAll(() => rmSync(project.folder, { recursive: true }));

  it('makes two bare hosts a cluster whose page answers at the address', async () => {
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
    write(withoutThree().replace(/inform\.test: .*/, (line) => `${line}\n        other.test: { root: ./site }`));
    const changed = await visitWhile(project.ip, async () => {
      await relais('apply', '--output', 'plain');
    });
    expect(changed.unserved).toBe(0);
    expect(await visit(project.ip)).toMatchObject({ bytes: project.page.length + '<p>Changed.'.length });
    const back = await visitWhile(project.ip, async () => {
      await relais('rollback', '--yes', '--output', 'plain');
    });
    expect(back.unserved).toBe(0);
    expect(await state()).toBe(before);
    expect(await visit(project.ip)).toMatchObject({ bytes: project.page.length });
    writeFileSync(page, project.page);
  });

  it('refuses what Corosync would not start with, before anything is touched', async () => {
    const before = await state();
    write(`${withoutThree()}\ncorosync:\n  totem: { hold: 1 }\n`);
    const { exitCode, stderr } = await run('apply', '--yes', '--output', 'plain');
    expect(exitCode).toBe(1);
    expect(stderr).toMatch(/error\[apply\/refused-beforehand\].*token hold timeout/s);
    expect(await state()).toBe(before);
    write(withoutThree());
  });

  it.each([
    ['stop-cluster', plannedMs],
    ['power-off', unplannedMs],
  ])('lives through a drill: %s', async (name, limitMs) => {
    const { stdout, stderr } = await run('drill', name, '--yes', '--output', 'json');
    expect(stdout, stderr).not.toBe('');
    const result = JSON.parse(stdout) as DrillResult;
    expect(result, result.reasons.join('\n')).toMatchObject({
      node: 'one',
      oneHolder: { verdict: 'held' },
      restored: { outcome: 'as-before' },
      takeover: { servedBefore: 'one', servedAfter: 'two', gapEnded: 'answered' },
      back: { servedBefore: 'two', servedAfter: 'one' },
    });
    expect(result.takeover?.longestGapMs).toBeLessThan(limitMs);
    expect(result.back?.longestGapMs).toBeLessThan(plannedMs);
  });

  it('takes a third node in while the site answers', async () => {
    write(whole);
    const { longestGapMs } = await visitWhile(project.ip, async () => {
      await relais('apply', '--yes', '--output', 'plain');
    });
    expect(longestGapMs).toBeLessThan(plannedMs);
    const { stdout } = await runOn(lab(), 'three', ['corosync-quorumtool', '-s']);
    expect(stdout).toMatch(/Total votes: +3/);
    expect(await relais('status')).toContain('GREEN');
  });
});
