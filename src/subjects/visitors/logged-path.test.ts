import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { runs } from '../../../test/fuzz/runs.ts';
import { loggedPath } from './servers.ts';

/** As the web servers log it. The expression means the same in PCRE. */
const logged = (target: string): string => new RegExp(loggedPath).exec(target)?.slice(1).join('/') ?? '';

it.each([
  ['/', '/'],
  ['/?mail=ada', '/'],
  ['/wp-admin/admin-ajax.php?nonce=1', '/wp-admin/admin-ajax.php/'],
  ['/api/v2/orders/4711', '/api/v2/orders//'],
  ['/orders/', '/orders/'],
  ['/Xy7', '//'],
  ['/users/ada@shop.test', '/users//'],
  ['/reset/abcdef', '/reset//'],
  ['/cart;jsessionid=abc', '//'],
])('logs %s as %s', (target, expected) => {
  expect(logged(target)).toBe(expected);
});

it('logs nothing of a token, and nothing that follows it', async () => {
  const words = fc.array(fc.constantFrom('/shop', '/a.php', '/v1', '/my-page'), { maxLength: 4 });
  const token = fc.oneof(
    fc.uuid(),
    fc.stringMatching(/^[a-z]{15,40}$/),
    fc.stringMatching(/^[\w-]{0,20}[A-Z][\w-]{0,20}$/),
  );
  await fc.assert(
    fc.property(words, fc.constantFrom('/', '?', '/?'), token, fc.string(), (before, mark, secret, rest) => {
      expect(logged(`${before.join('') || '/a'}${mark}${secret}/${rest}`).replace(/\/+$/, '')).toBe(
        before.slice(0, 3).join('') || '/a',
      );
    }),
    { seed: 3, numRuns: runs(300) },
  );
});
