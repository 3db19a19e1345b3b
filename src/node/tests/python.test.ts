/** Runs each test_*.py of this folder with unittest. */
import { readdirSync } from 'node:fs';
import { execa } from 'execa';
import { expect, it } from 'vitest';

const cwd = import.meta.dirname;

it.each(readdirSync(cwd).filter((file) => /^test_\w+\.py$/.test(file)))('%s', async (file) => {
  const { exitCode, stderr } = await execa('python3', ['-B', '-m', 'unittest', file], { cwd, reject: false });
  expect(exitCode, stderr).toBe(0);
  expect(stderr).toMatch(/^Ran [1-9]/m);
});
