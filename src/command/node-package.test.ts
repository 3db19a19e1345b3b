import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, existsSync, mkdtempSync, readdirSync, realpathSync, rmSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterAll, expect, it } from 'vitest';
import { nodePackageKind } from '../plan/elements/node-package.ts';
import type { Command } from './command.ts';
import { installPackage, modulesFor, packageDigest, sentProgram } from './node-package.ts';

const top = mkdtempSync(`${tmpdir()}/relais-package-`);
afterAll(() => rmSync(top, { recursive: true }));

const run = ({ argv: [program = '', ...words], stdin }: Pick<Command, 'argv' | 'stdin'>): string => {
  const { stdout, stderr } = spawnSync(program, words, { input: stdin as string, encoding: 'utf8' });
  expect(stderr).toBe('');
  return stdout;
};

it('is installed with its compiled modules, and an edit by hand changes its digest', () => {
  const origin = { file: '', line: 1, column: 1, length: 1 };
  const { argv } = nodePackageKind.query({ kind: 'node-package', node: '', origin, digest: '' });
  const found = () => run({ argv: [...argv.slice(0, -1), `${top}/a/python/current`] }).slice(0, 64);
  expect(found()).toBe('');
  run(installPackage(`${top}/a`));
  expect(found()).toBe(packageDigest());
  expect(readdirSync(`${top}/a/python/current/relais/__pycache__`).join(' ')).toMatch(/__main__\S+\.pyc/);
  appendFileSync(`${top}/a/python/current/relais/system/files.py`, '\n');
  expect(found()).not.toBe(packageDigest());
});

it('keeps the last ten versions, and an older one while a process runs it', async () => {
  const install = (age: number): string => {
    run({ ...installPackage(`${top}/b`), stdin: JSON.stringify(modulesFor('__main__')) });
    const version = realpathSync(`${top}/b/python/current`);
    utimesSync(version, age, age);
    return version;
  };
  const [unused, used] = [install(1), install(2)];
  const program = `from relais.system import package
package.keep_installed(); print(flush=True); input(); print(package.is_replaced())`;
  const child = spawn('python3', ['-Bc', program], { env: { ...process.env, PYTHONPATH: used } });
  await once(child.stdout, 'data');
  for (let age = 3; age < 14; age++) install(age);
  child.stdin.end('\n');
  expect(String(await once(child.stdout, 'data'))).toContain('True');
  expect([existsSync(unused), existsSync(used)]).toEqual([false, true]);
}, 120_000);

it('sends a module with those that it imports, and no others', () => {
  expect(Object.keys(modulesFor('system.nftables'))).toEqual(
    ['__init__', 'system/__init__', 'system/nftables', 'system/process'].map((name) => `relais/${name}.py`),
  );
  const [program = '', ...words] = sentProgram('system.nftables');
  expect(spawnSync(program, words, { encoding: 'utf8' }).stderr).toContain(
    "'relais.system.nftables' has no attribute 'main'",
  );
});
