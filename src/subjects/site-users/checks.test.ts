import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, it } from 'vitest';
import { readRules } from './checks.ts';

it.each([
  ['a folder that was just deleted', 0, `echo "find: './cache/1': No such file or directory" >&2`],
  ['an error of the disk', 1, `echo "find: './cache': Input/output error" >&2`],
  ['a find that ends without a word', 1, ':'],
])('reading the .htaccess files, with %s, exits with %i', (_, status, end) => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/relais-htaccess-`);
  writeFileSync(`${folder.path}/.htaccess`, 'Require all denied\n');
  const find = `find() { command find "$@"; ${end}; return 1; }\n`;
  expect(
    spawnSync('sh', ['-c', find + readRules, 'sh', `${folder.path}/none`, folder.path], { encoding: 'utf8' }),
  ).toMatchObject({ status, stdout: '\0./.htaccess\0Require all denied\n' });
});
