/** The questions that the watcher asks the kernel itself. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { nodeProgram } from './program.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(`${tmpdir()}/relais-watch-`);
});
afterEach(() => rmSync(folder, { recursive: true }));

const run = (code: string): string => {
  const input = `${nodeProgram.split('# ==== verbs')[0]?.replaceAll('/run/', `${folder}/`)}
no warnings;
sub folder_of_this_start { '${folder}' }
sub run_sql { print "$_[0]\\n"; (1, "0\\n") }
sub listed { '127.0.0.1' }
sub now { our $now += 10 }
${code}`;
  const { stdout, stderr } = spawnSync('perl', { input, encoding: 'utf8' });
  expect(stderr).toBe('');
  return stdout;
};

it('runs no events while the address is still arriving', () => {
  const mark = `${folder}/relais-arriving-127.0.0.1`;
  writeFileSync(mark, '');
  expect(run('keep_events(1)')).toContain('event_scheduler=OFF');
  expect(run('keep_events(0)')).not.toContain('event_scheduler=ON');
  rmSync(mark);
  expect(run('keep_events(0)')).toContain('event_scheduler=ON');
});

it('offers its events to the serving node only when there is a table for them', () => {
  mkdirSync(`${folder}/relais`);
  writeFileSync(`${folder}/relais/arriving.frm`, '');
  expect(run('offer_events()')).toBe('');
  writeFileSync(`${folder}/relais/events.frm`, '');
  expect(run('offer_events()')).toContain('INSERT INTO relais.events');
});

it('knows the free room of the disk without df', () => {
  const { bavail, bsize } = statfsSync(folder);
  // Other programs write meanwhile.
  expect(Number(run('$ENV{PATH} = "/none"; print free_mb()')) / ((bavail * bsize) / 2 ** 20)).toBeCloseTo(1, 1);
});
