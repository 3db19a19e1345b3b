import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';

const program = readFileSync(path.join(import.meta.dirname, 'apply.pl'), 'utf8')
  .replace(/qx\(du -sm .*?2>\/dev\/null\)/, 'megabytes()')
  .replaceAll('select undef, undef, undef,', '$::clock +=');

/** @param megabytes the size of the data at the second `$::clock`. The copy is complete after an hour. */
const awaitCopy = (megabytes: string) => {
  const around = `$::clock = 0;
sub now { $::clock }
sub look { return { state => $::clock < 3600 ? 'copying' : 'ready' } }
sub megabytes { ${megabytes} }
sub behind_file { '' }
sub await_upgrade { } sub run_file { '' } sub configuration { '' } sub text_lines { () }
await(180);`;
  return spawnSync('perl', ['-e', `${program}\n${around}`], { encoding: 'utf8' });
};

it('waits for a copy that first deletes more than it will have', () => {
  expect(awaitCopy('$::clock < 50 ? 9000 - 180 * $::clock : $::clock').status).toBe(0);
});

it('gives up a copy that begins again and again', () => {
  const { status, stderr } = awaitCopy('$::clock % 12');
  expect([status, stderr]).toEqual([1, expect.stringMatching(/^copies the data: \d+ MB, after 180 s/)]);
});
