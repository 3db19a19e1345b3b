import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { dependentWork } from './dependent-work.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-dependent-'));
afterAll(() => rmSync(folder, { recursive: true }));

const programs = {
  attrd_updater:
    'case $3 in well) echo \'value="1"\' ;; lost) echo \'value="0"\' ;; stops) echo \'value="leaving"\' ;; *) exit 1 ;; esac',
  // It can only end if the worker is ended at the same time.
  jobs: 'until [ -e "ended-$2" ]; do sleep 0.01; done; echo "jobs $*"',
  worker: 'echo "worker $*"; touch "ended-$2"',
  stack: 'echo "stack $*"',
};
for (const [name, body] of Object.entries(programs))
  writeFileSync(path.join(folder, name), `#!/bin/sh\n${body}\n`, { mode: 0o755 });
const attributes = {
  '192.0.2.1': ['well'],
  '192.0.2.10': ['well', 'lost'],
  '192.0.2.2': ['silent'],
  '192.0.2.4': ['stops'],
};
for (const ip of ['192.0.2.1', '192.0.2.10']) mkdirSync(path.join(folder, '.at', ip, 'shop'), { recursive: true });

const text = dependentWork(new Map(Object.entries(attributes))).replaceAll(
  /\/(usr\/\S+|run)\/relais(-stacks)?\b/g,
  folder,
);
const call = (...words: readonly string[]) =>
  spawnSync('sh', ['-c', text, 'sh', ...words], {
    ...{ cwd: folder, encoding: 'utf8' },
    env: { PATH: `${folder}:${process.env.PATH}` },
  });

it.each([
  ['accepts writes', '192.0.2.1', 1],
  ['is one of two, and accepts none', '192.0.2.10', 0],
  ['serves its last visitors before a stop', '192.0.2.4', 1],
  ['is unknown to the cluster', '192.0.2.2', 1],
  ['is not used at that address', '192.0.2.3', 1],
])('tells whether a database is lost that %s', (_, ip, exitCode) => {
  expect(call('is-lost', ip).status).toBe(exitCode);
});

it('ends jobs and workers together, and then the workers in containers', () => {
  expect(call('end', '192.0.2.1').stdout).toBe('worker rest 192.0.2.1\njobs rest 192.0.2.1\nstack stop-workers shop\n');
});

it('does not wait for containers whose database is lost', () => {
  expect(call('end', '192.0.2.10').stdout).toBe('worker rest 192.0.2.10\njobs rest 192.0.2.10\n');
});
