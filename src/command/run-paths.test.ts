import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { packageTexts } from './package-texts.ts';
import { runPaths, withRunPaths } from './run-paths.ts';

it('gives a program the paths that it uses, after its first comment', () => {
  const program = withRunPaths('#!/bin/sh\n# Says where.\necho "$run_behind/files" "$run_work_paused-1"\n');
  expect(program).toMatch(/^#!\/bin\/sh\n# Says where.\nrun_behind=/);
  expect(spawnSync('sh', ['-uc', program], { encoding: 'utf8' }).stdout).toBe(
    '/run/relais-behind/files /run/relais-work-rests-1\n',
  );
  expect(() => withRunPaths('rm -r "$run_behnid/"')).toThrow('$run_behnid is not in runPaths.');
});

it('has the same paths as the Python package, by the same names', () => {
  const python = packageTexts()['relais/system/paths.py'] ?? '';
  const theirs = [...python.matchAll(/^(?:RUN_)?([A-Z_]+) = "(\/run\/.*)"$/gm)].map(([, name = '', path]) => ({
    name: name.toLowerCase().replaceAll(/_(.)/g, (_, letter: string) => letter.toUpperCase()),
    path,
  }));
  const ours = Object.entries(runPaths).map(([name, path]) => ({ name, path }));
  const shared = theirs.filter((one) => ours.some(({ name, path }) => name === one.name || path === one.path));
  expect(shared.length).toBeGreaterThan(10);
  expect(ours).toEqual(expect.arrayContaining(shared));
});
