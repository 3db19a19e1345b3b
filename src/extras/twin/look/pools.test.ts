import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { poolsProgram } from './rows.ts';

const program = `use strict; use JSON::PP; sub text_of { $_[0] }\n${poolsProgram}print encode_json({ pools_in(@ARGV) })`;

it('reads all pools of a file, however their values are written', async () => {
  const style = fc.tuple(
    fc.constantFrom('', '"', "'"),
    fc.constantFrom('', ' ', '\t'),
    fc.constantFrom('\n', '\r\n', ' ; user = other\n'),
  );
  await fc.assert(
    fc.property(style, ([quote, gap, end]) => {
      const set = (key: string, value: string): string => `${gap}${key}${gap}=${gap}${quote}${value}${quote}${end}`;
      const files = [
        `[global]${end}${set('pid', '/run/x')}[a]${end}${set('user', '$pool')};user = no\n[b]${end}${set('user', '0')}`,
        `[a]${end}php_value[session.save_path] = "2;0600;/srv/$pool/"`,
      ];
      expect(JSON.parse(execFileSync('perl', ['-e', program, ...files], { encoding: 'utf8' }))).toEqual({
        a: { user: 'a', sessions: '/srv/a', 'session.save_path': '2;0600;/srv/a/' },
        b: { user: 'root' },
      });
    }),
    { numRuns: 20 },
  );
});
