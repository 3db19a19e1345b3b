import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { backupTargetsOf } from '../work/history/journal.ts';
import type { Step } from './step.ts';
import { switchPrograms, withProgramsTogether } from './switch-programs.ts';

let parent = '';
const at = (name = ''): string => path.join(parent, 'relais', name);
const read = (name: string): string => readFileSync(at(name), 'utf8');

/** @param change edits the program and its input. @returns the exit code */
const write = (texts: Readonly<Record<string, string>>, change = (text: string) => text): number | null => {
  const files = Object.entries(texts).map(([name, text]) => ({ name, mode: 0o755, text }));
  const { argv, stdin } = switchPrograms(at(), files);
  return spawnSync(argv[0] ?? '', argv.slice(1).map(change), { input: change(String(stdin)) }).status;
};

beforeEach(() => {
  parent = mkdtempSync(path.join(tmpdir(), 'relais-programs-'));
  write({ 'package/one.py': 'old', move: 'old', health: 'old' });
});
afterEach(() => rmSync(parent, { recursive: true }));

it.each([
  ['at once', undefined],
  ['one by one where the file system refuses', (text: string) => text.replace('-100, 2', '-100, 999')],
])('replaces files %s, and leaves the others as they are', (_, change) => {
  const [{ ino, mtimeMs }, folder] = [statSync(at('health')), statSync(at()).ino];
  expect(write({ 'package/one.py': 'né\n', move: 'new' }, change)).toBe(0);
  expect([read('package/one.py'), read('move'), statSync(at('move')).mode & 0o777]).toEqual(['né\n', 'new', 0o755]);
  expect(statSync(at('health'))).toMatchObject({ ino, mtimeMs });
  expect(statSync(at()).ino === folder).toBe(change !== undefined);
  expect([readdirSync(parent), readdirSync(at())]).toEqual([['relais'], ['health', 'move', 'package']]);
});

it('changes nothing if a later file fails, the input is cut off, or it is killed', () => {
  expect(write({ move: 'new', 'health/below': 'new' })).toBe(1);
  expect(write({ move: 'new' }, (text) => text.replace(/\]$/, ''))).toBe(1);
  expect(write({ move: 'new' }, (text) => text.replace('if exchange(copy, folder)', 'if os._exit(9)'))).toBe(9);
  expect(write({ health: 'new' })).toBe(0);
  expect([read('move'), readdirSync(parent)]).toEqual(['old', ['relais']]);
});

it('makes one step for each node with modules, which a rollback can undo', () => {
  const step = (node: string, name: string): Step => ({
    ...{ id: `${node} ${name}`, node, wave: 'files', title: name },
    action: {
      ...{ kind: 'write', path: path.resolve('/usr/local/lib/relais', name) },
      ...{ content: '', mode: 0o644, owner: 'root:root' },
    },
  });
  const before = [step('a', 'p/one.py'), step('a', '/etc/x'), step('a', 'move'), step('b', 'due'), step('b', 'jobs')];
  const after = withProgramsTogether(before);
  expect(after.map(({ id }) => id)).toEqual(['a/programs', 'a /etc/x', 'b due', 'b jobs']);
  expect(new Set(after.flatMap(backupTargetsOf))).toEqual(new Set(before.flatMap(backupTargetsOf)));
});
