import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { afterAll, expect, it } from 'vitest';
import { answerIn } from '../facts/answer.ts';
import { type NodePackageElement, withPrograms } from '../plan/element.ts';
import { nodePackageKind } from '../plan/elements/node-package.ts';
import { nothingApplied } from '../plan/record/applied.ts';
import { causeOf } from '../plan/record/cause.ts';
import { elementDigest } from '../plan/record/made.ts';
import type { Command } from './command.ts';
import { installPackage, modulesFor, packageDigest, programsFolder, sentProgram } from './node-package.ts';

const top = mkdtempSync(`${tmpdir()}/relais-package-`);
afterAll(() => rmSync(top, { recursive: true }));

const run = ({ argv: [program = '', ...words], stdin }: Pick<Command, 'argv' | 'stdin'>): string => {
  const { stdout, stderr } = spawnSync(program, words, { input: stdin as string, encoding: 'utf8' });
  expect(stderr).toBe('');
  return stdout;
};

it('is installed with its compiled modules, and an edit by hand changes its digest', () => {
  const origin = { file: '', line: 1, column: 1, length: 1 };
  const { argv } = nodePackageKind.query({ kind: 'node-package', node: '', origin, digest: '', programs: [] });
  const found = () => run({ argv: [...argv.slice(0, -1), `${top}/a/python/current`] }).slice(8, 72);
  expect(found()).toBe('');
  run(installPackage(`${top}/a`));
  expect(found()).toBe(packageDigest());
  expect(readdirSync(`${top}/a/python/current/relais/__pycache__`).join(' ')).toMatch(/__main__\S+\.pyc/);
  appendFileSync(`${top}/a/python/current/relais/system/files.py`, '\n');
  expect(found()).not.toBe(packageDigest());
});

it('keeps the last ten versions, and an older one while a process runs it', async () => {
  const install = (age: number): string => {
    const texts = { ...modulesFor('__main__'), 'relais/age.py': `AGE = ${age}` };
    run({ ...installPackage(`${top}/b`), stdin: JSON.stringify(texts) });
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

it('switches its programs with one link, and shares what is unchanged, so that no daemon ends', () => {
  const folder = `${top}/c`;
  const saying = (word: string): string => `#!/bin/sh\necho ${word}\n`;
  const install = (words: Readonly<Record<string, string>>): string => {
    const programs = Object.entries(words).map(([name, word]) => [`programs/${name}`, saying(word)]);
    run({
      ...installPackage(folder),
      stdin: JSON.stringify({ ...modulesFor('__main__'), ...Object.fromEntries(programs) }),
    });
    return realpathSync(`${folder}/python/current`);
  };
  const outputOf = (...names: readonly string[]) => names.map((name) => run({ argv: [`${folder}/${name}`] }).trim());
  mkdirSync(folder);
  writeFileSync(`${folder}/changed`, saying('released'), { mode: 0o755 });
  const first = install({ same: 'one', changed: 'one', dropped: 'one' });
  const { ino } = statSync(`${folder}/same`);

  install({ same: 'one', changed: 'two', added: 'two' });
  expect(outputOf('same', 'changed', 'added', 'dropped')).toEqual(['one', 'two', 'two', 'one']);
  expect(statSync(`${folder}/same`).ino).toBe(ino);
  const asks = `import sys; sys.path.append("${first}"); from relais.system import package; print(package.is_replaced())`;
  expect(run({ argv: ['python3', '-BIc', asks] })).toBe('False\n');

  rmSync(`${folder}/dropped`);
  chmodSync(`${folder}/same`, 0o777);
  expect(readdirSync(`${install({ same: 'one' })}/programs`).toSorted()).toEqual(['added', 'changed', 'same']);
  expect(statSync(`${folder}/same`).mode & 0o777).toBe(0o755);

  run({ argv: ['ln', '-sfn', first, `${folder}/python/current`] });
  expect([outputOf('changed'), existsSync(`${folder}/added`)]).toEqual([['one'], false]);
});

it('names the programs that differ on a node, and tells an edit by hand from a change of the file', () => {
  const origin = { file: '', line: 1, column: 1, length: 1 };
  const owner = run({ argv: ['stat', '-c', '%U:%G', top] }).trim();
  const having = (...names: readonly string[]): NodePackageElement => ({
    ...{ kind: 'node-package', node: '', origin, digest: '' },
    programs: names.map((name) => ({
      ...{ kind: 'file', node: '', origin, of: 'systemd' },
      ...{ path: `${top}/${name}`, content: name, mode: 0o755, owner },
    })),
  });
  const last = having('kept', 'dropped');
  const digests = [...withPrograms(new Map([['node-package', last]]))].map(([id, each]) => [id, elementDigest(each)]);
  const compare = (desired: NodePackageElement) => {
    const stdout = run({ argv: nodePackageKind.query(desired).argv.map((word) => word.replace(programsFolder, top)) });
    const seen = nodePackageKind.read(answerIn({ exitCode: 0, stdout, stderr: '', elapsedMs: 0 }), desired);
    const cause = causeOf('node-package', desired, seen, {
      ...nothingApplied(''),
      elements: Object.fromEntries(digests),
    });
    return [nodePackageKind.change(desired, seen)?.difference.detail, cause];
  };
  for (const name of ['kept', 'dropped']) writeFileSync(`${top}/${name}`, name, { mode: 0o755 });
  expect(compare(last)).toEqual([undefined, undefined]);
  expect(compare(having('kept', 'added'))).toEqual([[`+ ${top}/added`], 'new-in-file']);
  appendFileSync(`${top}/kept`, '\n');
  expect(compare(last)).toEqual([[`~ ${top}/kept`], 'changed-by-hand']);
});

it('sends a module with those that it imports, and no others', () => {
  expect(Object.keys(modulesFor('system.nftables'))).toEqual(
    ['__init__', 'system/__init__', 'system/nftables', 'system/process'].map((name) => `relais/${name}.py`),
  );
  const [program = '', ...words] = sentProgram('system.nftables');
  expect(spawnSync(program, words, { encoding: 'utf8' }).stderr).toContain(
    "'relais.system.nftables' has no attribute 'main'",
  );
});
