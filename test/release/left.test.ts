/** What a released version left behind opens: the history of a node, and from an admin's machine a saved plan, a drill's record and labs. See left/README.md. */
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, expect, it, vi } from 'vitest';
import { drilledGaps } from '../../src/actions/predict-impact.ts';
import { diskOf, fileOf, rootOf } from '../../src/extras/lab/disks/own-disk.ts';
import { readLab } from '../../src/extras/lab/lab-folder.ts';
import { snapshotOf } from '../../src/extras/lab/snapshot.ts';
import { parseSavedPlan } from '../../src/plan/saved-plan.ts';
import { listHistory, mergeHistory, readRecord } from '../../src/work/history/list-history.ts';
import { askHere } from '../ask-here.ts';
import { recordedConfig } from '../status-of-recording.ts';
import { recordedHost } from '../support/recorded-host.ts';

const left = path.join(import.meta.dirname, 'left');
const state = path.join(left, 'state');

const scratch = mkdtempSync(path.join(tmpdir(), 'relais-left-'));
afterAll(() => rmSync(scratch, { recursive: true }));

/** relais writes such a file as one line; an editor's formatter does not. */
const asWritten = (folder: string): string => {
  cpSync(folder, scratch, { recursive: true });
  for (const name of readdirSync(scratch, { recursive: true, encoding: 'utf8' })) {
    const file = path.join(scratch, name);
    if (name.endsWith('.json')) writeFileSync(file, `${JSON.stringify(JSON.parse(readFileSync(file, 'utf8')))}\n`);
  }
  return scratch;
};

afterEach(() => void vi.unstubAllEnvs());

it('a saved plan', () => {
  const saved = parseSavedPlan(readFileSync(path.join(left, 'saved.plan'), 'utf8'));
  expect(saved).toMatchObject({ plan: { format: 'relais.plan/1' }, basis: { relais: '0.1.0' } });
});

it('the history of a node, with each step', async () => {
  const { ask } = listHistory;
  const folder = asWritten(path.join(left, 'history'));
  const history = listHistory.read(askHere({ ...ask, argv: [...ask.argv.slice(0, 4), folder, '/none'] }));
  const [entry] = mergeHistory(new Map([['one', history]]));
  if (entry === undefined) throw new Error('The history is empty.');
  expect(entry).toMatchObject({ state: 'done', about: { doing: 'apply', cluster: 'rel' } });
  const host = recordedHost('one', []);
  const texts = ['relais.yaml', 'plan.txt', 'steps.ndjson'].map((name) =>
    readFileSync(path.join(folder, readdirSync(folder)[0] ?? '', name), 'utf8'),
  );
  host.ask = async () => texts.map((stdout) => ({ exitCode: 0, stdout, stderr: '', elapsedMs: 1 }));
  const { file, steps } = await readRecord(entry, new Map([['one', host]]));
  expect(file).toContain('cluster: rel');
  expect(steps.length).toBeGreaterThan(50);
  // Each node writes down its own.
  expect(steps.filter(({ node, outcome }) => node === 'one' && outcome !== 'done')).toEqual([]);
});

it('the record of a drill, by which gaps are foretold', async () => {
  expect((await drilledGaps(recordedConfig(), { XDG_STATE_HOME: state })).get('web')).toMatchObject({
    moveMs: expect.any(Number),
  });
});

it('a lab', async () => {
  vi.stubEnv('XDG_STATE_HOME', state);
  expect(await readLab('rel')).toMatchObject({ name: 'rel', hosts: [{ name: 'one' }, { name: 'two' }] });
});

it('a lab in several places, with the files of its disks and of a snapshot', async () => {
  const own = path.join(left, 'adfa4f22/state');
  vi.stubEnv('XDG_STATE_HOME', own);
  const lab = await readLab('brec');
  expect(lab?.sites).toMatchObject({ delegation: { name: 'at.shop.test' }, distance: { roundTripMs: 20 } });
  const disk = diskOf('brec', 'two');
  expect(lab?.hosts[1]?.disk).toBe(disk.replace(own, '/root/.local/state'));
  const listed = readFileSync(path.join(left, 'adfa4f22/disks.txt'), 'utf8');
  for (const each of [fileOf(disk), rootOf(disk), fileOf(snapshotOf(disk))])
    expect(listed).toContain(` ${path.relative(path.join(own, 'relais'), each)} `);
});
