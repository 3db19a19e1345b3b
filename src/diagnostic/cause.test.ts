import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { causeIn, causeOf } from './cause.ts';

const stack = Array.from({ length: 30 }, (_, index) => `/usr/lib/ruby/a.rb:${index + 1}`);

const ofApt = `Unpacking tix-mysql (1) ...
Setting up ruby (1:3.3) ...
Setting up tix (1) ...
rake aborted!
Mysql2::Error: Unknown column x
${stack.join('\n')}
dpkg: error processing package tix (--configure):
 installed tix package post-installation script subprocess returned error exit status 1
dpkg: dependency problems prevent configuration of tix-mysql:
 tix-mysql depends on tix; however:
  Package tix is not configured yet.

dpkg: error processing package tix-mysql (--configure):
 dependency problems - leaving unconfigured
Errors were encountered while processing:
 tix
 tix-mysql
E: Sub-process /usr/bin/dpkg returned an error code (1)
`;

test('of an installation, it is what the first package that failed has printed', () => {
  expect(causeOf({ stdout: ofApt, stderr: ofApt.slice(-300) }).split('\n')).toEqual([
    ...['Setting up tix (1) ...', 'rake aborted!', 'Mysql2::Error: Unknown column x'],
    ...[...stack.slice(0, 3), '…', ...stack.slice(-6)],
    'dpkg: error processing package tix (--configure):',
    ' installed tix package post-installation script subprocess returned error exit status 1',
  ]);
});

test('of another program, it is the end of its errors, or else of its output', () => {
  expect(causeOf({ stdout: 'begun\n', stderr: 'a\nb\n\nc\n' }, 2)).toBe('b\nc');
  expect(causeOf({ stdout: 'refused\n', stderr: '\n' })).toBe('refused');
});

test('it fits on a screen, and has only lines of the output', async () => {
  const line = fc.oneof(fc.constantFrom(...ofApt.split('\n')), fc.string());
  await fc.assert(
    fc.property(fc.array(line, { maxLength: 200, size: 'max' }), (lines) => {
      const found = causeIn(lines.join('\n')).split('\n');
      expect(found.length).toBeLessThanOrEqual(17);
      expect(found.filter((each) => !['…', '', ...lines].includes(each))).toEqual([]);
    }),
    { seed: 1 },
  );
});
