import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import { hasPython } from '../../../test/support/python.ts';

it.skipIf(!hasPython)('compiles a module once, and no program runs the code of a replaced or removed one', () => {
  const cwd = mkdtempSync(`${tmpdir()}/relais-compile-`);
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const [source, cache] = [`${cwd}/relais_x/a.py`, `${cwd}/relais_x/__pycache__`];
  const python = (...words: readonly string[]) => spawnSync('python3', ['-BS', ...words], { cwd, encoding: 'utf8' });
  const start = () => python('-vc', 'import relais_x.a');
  const compile = (): readonly number[] => {
    expect(python('compile').status).toBe(0);
    return readdirSync(cache).map((name) => statSync(`${cache}/${name}`).ino);
  };
  const write = (version: number): void => {
    writeFileSync(source, `print(${version})`);
    utimesSync(source, 1, 1);
  };
  const fromCache = expect.stringContaining(`code object from '${cache}/a.`);
  mkdirSync(`${cwd}/relais_x`);
  cpSync(`${import.meta.dirname}/compile.py`, `${cwd}/compile`);

  write(1);
  expect(compile()).toEqual(compile());
  expect(start()).toMatchObject({ stdout: '1\n', stderr: fromCache });
  write(2);
  expect(start().stdout).toBe('2\n');
  compile();
  expect(start()).toMatchObject({ stdout: '2\n', stderr: fromCache });
  rmSync(source);
  expect(start().status).toBe(1);
  expect(compile()).toEqual([]);
});
