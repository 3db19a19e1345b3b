/** scripts/python-lint.ts with the real ruff and mypy, on a small checkout of its own. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';

const script = path.join(import.meta.dirname, '../scripts/python-lint.ts');
const list = 'scripts/python-exempt.txt';
const unusedImport = 'import os\n';
const wrongType = 'COUNT: int = "one"\n';
/** `npm run lint` installs it. */
const hasMypy = spawnSync('mypy', ['--version']).status === 0;

let checkout = '';

const git = (...words: readonly string[]): void => {
  const settings = ['-c', 'user.name=test', '-c', 'user.email=test@example.test', '-c', 'commit.gpgsign=false'];
  execFileSync('git', [...settings, ...words], { cwd: checkout, stdio: 'pipe' });
};

const write = (files: Readonly<Record<string, string>>): void => {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(checkout, name)), { recursive: true });
    writeFileSync(path.join(checkout, name), text);
  }
};

const lint = (files: Readonly<Record<string, string>>): { readonly status: number | null; readonly text: string } => {
  write(files);
  const { status, stdout, stderr } = spawnSync(process.execPath, [script], { cwd: checkout, encoding: 'utf8' });
  return { status, text: stdout + stderr };
};

const failsWith = (text: string): unknown => ({ status: 1, text: expect.stringContaining(text) });

beforeAll(() => {
  checkout = mkdtempSync(path.join(tmpdir(), 'relais-python-lint-'));
  write({ '.gitignore': 'node_modules\n', [list]: '# exempt\nsrc/old.py\n', 'src/old.py': unusedImport + wrongType });
  git('init');
  git('add', '.');
  git('commit', '-m', 'First');
  git('tag', 'first');
});
beforeEach(() => {
  git('reset', '--hard', 'first');
  git('clean', '-fd');
});
afterAll(() => rmSync(checkout, { recursive: true, force: true }));

describe('the list of exempt files', () => {
  it('spares its files', () => {
    expect(lint({})).toEqual({ status: 0, text: '0 Python files checked, 1 exempt\n' });
  });

  it('accepts no new name, even in a commit', () => {
    write({ [list]: 'src/old.py\nsrc/new.py\n', 'src/new.py': '' });
    git('add', '.');
    git('commit', '-m', 'Second');
    expect(lint({})).toEqual(failsWith('src/new.py was added'));
  });

  it('follows a file into another folder, but not its copy', () => {
    write({ [list]: 'src/old.py\nsrc/moved/old.py\n', 'src/moved/old.py': unusedImport });
    expect(lint({})).toEqual(failsWith('src/moved/old.py was added'));
    rmSync(path.join(checkout, 'src/old.py'));
    expect(lint({ [list]: 'src/moved/old.py\n' }).status).toBe(0);
  });

  it('keeps no name of a deleted file', () => {
    rmSync(path.join(checkout, 'src/old.py'));
    expect(lint({})).toEqual(failsWith('src/old.py does not exist'));
  });
});

describe('Python in tests', () => {
  it('is checked by ruff', () => {
    expect(lint({ 'test/writer.py': unusedImport })).toEqual(failsWith('test/writer.py:1:8: ruff F401'));
  });

  it('needs no types', () => {
    const text = `${wrongType}\n\ndef same(value):\n    return value\n`;
    expect(lint({ 'test/writer.py': text, 'src/a/test_same.py': text }).status).toBe(0);
  });
});

describe.skipIf(!hasMypy)('new programs', { timeout: 120_000 }, () => {
  const first = 'src/node/relais/a';
  const second = 'src/node/relais/b';
  const packages = {
    [`${first}/__init__.py`]: '',
    [`${first}/state.py`]: 'def double(count: int) -> int:\n    return 2 * count\n',
    [`${second}/state.py`]: 'import yaml\n\nfrom relais.a.state import double\n\nprint(yaml.dump(double(1)))\n',
  };

  it('may be several folders that import each other, with modules of the same name', () => {
    expect(lint(packages)).toEqual({ status: 0, text: '3 Python files checked, 1 exempt\n' });
  });

  it('fail with a wrong type in a call of another folder', () => {
    const call = 'from relais.a.state import double\n\ndouble("one")\n';
    expect(lint({ ...packages, [`${second}/state.py`]: call })).toEqual(failsWith('[arg-type]'));
  });

  it('fail with what only strict mypy refuses', () => {
    expect(lint({ 'src/one-file.py': 'NAMES: list = []\n' })).toEqual(failsWith('[type-arg]'));
  });

  it('fail with a line of 121 columns', () => {
    const line = (columns: number): string => `print("${'a '.repeat(60).slice(0, columns - 9)}")\n`;
    const { status, text } = lint({ 'src/wide.py': line(120) + line(121) });
    expect([status, text.match(/:\d+:\d+: ruff \w+/g)]).toEqual([1, [':2:121: ruff E501']]);
  });

  it('fail with syntax that Python 3.11 does not have', () => {
    expect(lint({ 'src/new.py': 'type Count = int\n' })).toEqual(failsWith('ruff invalid-syntax'));
  });
});
