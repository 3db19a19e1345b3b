/** Counts that only fall. Each is a text search over the tracked files. If yours is lower, lower its ceiling. */
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { expect, it } from 'vitest';

const grep = (options: string, pattern: string, ...paths: readonly string[]): readonly string[] =>
  spawnSync('git', ['grep', '--untracked', options, pattern, '--', ...paths], {
    cwd: path.join(import.meta.dirname, '..'),
    encoding: 'utf8',
    maxBuffer: 1 << 26,
  })
    .stdout.split('\n')
    .slice(0, -1);

const python = ['src/*.py', ':!src/node/tests'];
const programs = [...python, 'src/*.pl', 'src/*.sh'];
const code = [...programs, 'src/*.ts', ':!*.test.ts'];

const lengths = (...paths: readonly string[]): readonly number[] =>
  grep('-hc', '', ...paths).map((count) => Number(count));
const lines = (...paths: readonly string[]): number => lengths(...paths).reduce((sum, each) => sum + each, 0);
const matches = (pattern: string, ...paths: readonly string[]): number => grep('-hoE', pattern, ...paths).length;
const filesWith = (pattern: string, ...paths: readonly string[]): number => grep('-lE', pattern, ...paths).length;

/** Scripts read these names in relais's JSON, so they stay: a kind of progress, a code, and a key of the arbiter's status. */
const isOurWord = (line: string): boolean => !/'said'|not-said|said\?: string|said: answer|[{,] said \}/.test(line);

const onNodes = '^[^ ].*: file ';

const privateFormats = (): number => {
  const paths = grep('-hoE', `${onNodes}/etc/relais/[a-z/-]+$`, 'test/machines/*.txt').map((line) => line.split(' '));
  return new Set(
    paths.map((words) => words.at(-1) ?? '').filter((each) => !/\/(key|password|provider-\w+)$/.test(each)),
  ).size;
};

const ceilings: readonly (readonly [string, number, () => number])[] = [
  ['lines of Perl', 3253, () => lines('src/*.pl')],
  ['lines of Python outside of the package', 0, () => lines(...python, ':!src/node/relais')],
  ['programs of more than 300 lines', 0, () => lengths(...programs).filter((count) => count > 300).length],
  ['Python files that import subprocess', 1, () => filesWith('^ *(import|from) .*\\bsubprocess\\b', ...python)],
  [
    'functions that write a file',
    1,
    () => matches('^(def|sub) (write_text|write_json|write_file|spew)\\b', ...programs),
  ],
  [
    'files that define "is the address here"',
    2,
    () => filesWith('^(def|sub) (is_here|is_local|serves|has_address|find_held)\\b|^is_local\\(', ...programs),
  ],
  ['files that spell a name under /run/relais-', 7, () => filesWith('/run/relais-', ...code)],
  ['settings files in a private format', 0, privateFormats],
  [
    'program files of one example',
    6,
    () => matches(`${onNodes}/usr/(local/lib/relais|lib/ocf|sbin)/`, 'test/machines/fence-devices.txt'),
  ],
  ['daemons', 30, () => matches('Restart=always', 'src/subjects/*.ts', ':!*.test.ts')],
  [
    're-exports above the subjects',
    0,
    () => matches("^(export .*|\\}) from '\\./", ':(glob)src/subjects/*.ts', ':!*.test.ts'),
  ],
  ['files that build an old commit', 0, () => filesWith('worktree', 'test/*.ts', 'bench', ':!test/ceilings.*')],
  ['said, in the place of output', 0, () => grep('-hw', 'said', ...code).filter(isOurWord).length],
  ['Wishes, in the place of Options', 0, () => matches('Wishes', ...code)],
];

it.each(ceilings)('%s: %i', (_, ceiling, count) => {
  expect(count()).toBe(ceiling);
});
