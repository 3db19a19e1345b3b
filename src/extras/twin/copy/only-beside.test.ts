/** The condition of a twin's cron jobs, on a node of a cluster whose address is a file. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { guardProgram } from './cron-guard.ts';

/** The node has the address. @param meanwhile what happens while the condition waits; without it, no move is under way */
const runsJob = (meanwhile?: string): boolean => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-only-beside-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(path.join(folder, 'address'), 'inet 192.0.2.10/24');
  if (meanwhile !== undefined) writeFileSync(path.join(folder, 'relais-sends-web-ip'), '');
  const program = guardProgram.replace('find /run', 'find .').replace('/var/lib/pacemaker/cib/cib.xml', '.');
  const script = `ip() { cat address; }; sleep() { ${meanwhile ?? 'exit 2'}; rm relais-sends-web-ip; }\n${program}`;
  return spawnSync('sh', ['-c', script, 'sh', '192.0.2.10'], { cwd: folder }).status === 0;
};

it('runs a job at once on the node with the address', () => {
  expect(runsJob()).toBe(true);
});

it('leaves a job to the node that the address is moving to', () => {
  expect(runsJob(': >address')).toBe(false);
});

it('runs it after a move that has left the address here', () => {
  expect(runsJob(':')).toBe(true);
});
